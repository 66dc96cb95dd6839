const byId = id => document.getElementById(id)
let followed
let subscription
let silence

// Changes only the elements that differ, so that an update loses no click and no focus
const showIn = id => message =>
  Turbo.morphChildren(byId(id), new DOMParser().parseFromString(message.body, 'text/html').body)

function showConnection(state, text) {
  clearTimeout(silence)
  if (byId('connection').textContent === text) return // or screen readers would repeat it
  byId('connection').dataset.state = state
  byId('connection').textContent = text
}

// The list arrives twice a second. A frozen instance keeps its socket open, so only the silence shows it
function showLive() {
  showConnection('live', 'Live')
  silence = setTimeout(() => showConnection('lost', 'Waiting for updates…'), 3000)
}

function follow(name) {
  followed = name
  if (followed && stomp.connected) {
    subscription?.unsubscribe()
    subscription = stomp.subscribe('/user/queue/hero', showIn('hero'), { hero: followed })
  }
}

async function request(method, url) {
  const answer = await fetch(url, { method }).catch(() => null)
  byId('message').textContent = !answer ? 'This instance does not answer'
    : answer.ok ? '' : (await answer.json()).detail ?? 'That is not possible now'
  return answer?.ok
}

const stomp = new StompJs.Client({
  brokerURL: location.origin.replace('http', 'ws') + '/stomp',
  reconnectDelay: 1000,
  onConnect() {
    showLive()
    stomp.subscribe('/topic/city', message => {
      showLive()
      showIn('city')(message)
    })
    follow(followed)
  },
  onWebSocketClose() {
    showConnection('lost', 'Reconnecting…')
    subscription = undefined
  },
})
stomp.activate()

byId('city').onclick = ({ target, detail: clicks }) => {
  if (target.matches('.follow')) follow(target.value)
  // The second click of a double click can hit the next hero, whose row has moved up
  if (target.matches('.terminate') && clicks < 2) request('DELETE', '/heroes?name=' + encodeURIComponent(target.value))
}

byId('create').onsubmit = async event => {
  event.preventDefault()
  const name = new FormData(event.target).get('name')
  if (await request('POST', '/heroes?name=' + encodeURIComponent(name))) {
    event.target.reset()
    follow(name)
  }
}

byId('shutdown').onclick = () => request('POST', '/actuator/shutdown')
