/*
 * The STOMP connection. If the serving center does not answer, the page fails over to the first other center that does.
 * If no center accepts the login of this browser, the page leaves for the login.
 * Events: dispatch:connected, dispatch:disconnected, dispatch:moved with the city that failed, and dispatch:blocked after each attempt
 * that shows that the page can be loaded, but not connected.
 */
import { addCenter, ask, cityAt, liveAddress, LoginNeeded, origins, publishedPorts, serveFrom, servingOrigin } from "./centers.js";

const { Client, Versions } = window.StompJs;

/** Milliseconds. "same" and "others" together stay below the three seconds within which a page has to fail over. */
const TIMEOUT = { first: 3000, same: 700, others: 1500, retry: 6000 };
const BACKOFF = { first: 500, max: 2500, factor: 1.5, blocked: 5000 };

/** Milliseconds. Every second the center sends something, so a page that handles nothing for so long was frozen. */
const FROZEN = 5000;

/** Why there is no connection to a center that answers other requests. */
const BLOCKED = new Error("The WebSocket does not open");

let client = null;

/** The STOMP client, or null while the page is not connected. */
export function connection() {
  return client;
}

export function showStatus(state, text) {
  const status = document.getElementById("connection");
  status.dataset.state = state;
  if (status.textContent !== text) status.textContent = text;
}

function emit(name, detail) {
  document.dispatchEvent(new CustomEvent(name, { detail }));
}

/** Opens a WebSocket that drops what arrived while the page was frozen: a new connection gets the present state at once. */
function openSocket(address, disconnect) {
  const socket = new WebSocket(address, Versions.default.protocolVersions());
  let heardAt = Date.now();
  socket.addEventListener("message", (event) => {
    const silence = Date.now() - heardAt;
    heardAt += silence;
    if (silence > FROZEN) {
      event.stopImmediatePropagation();
      disconnect();
    }
  });
  return socket;
}

/**
 * Opens a connection; rejects if it is not open before the signal, with BLOCKED if not even its WebSocket was open. The signal
 * also closes it afterwards, unless its reason is this connection.
 */
function dial(origin, signal) {
  return new Promise((resolve, reject) => {
    let failure = BLOCKED;
    const stomp = new Client({
      webSocketFactory: () => {
        const socket = openSocket(liveAddress(origin).replace(/^http/, "ws"), () => stomp.forceDisconnect());
        socket.addEventListener("open", () => (failure = new Error(`No answer from ${origin}`)));
        return socket;
      },
      reconnectDelay: 0,
      heartbeatIncoming: 1000,
      // browsers throttle the timers of hidden pages, so the center would take a hidden page for dead
      heartbeatOutgoing: 0,
      discardWebsocketOnCommFailure: true,
      onConnect: () => resolve({ stomp, origin }),
      onWebSocketClose: () => {
        if (stomp === client) reconnect();
        else reject(failure);
      },
    });
    signal.addEventListener("abort", () => {
      if (signal.reason === stomp) return;
      reject(failure);
      stomp.deactivate({ force: true });
    });
    stomp.activate();
  });
}

/**
 * Opens a connection to a center that answers. Firefox opens one WebSocket at a time, and waits up to a minute after failures,
 * so one to a center that is down or frozen would delay the others.
 */
async function dialIfAnswering(origin, signal) {
  await ask(origin, signal);
  return dial(origin, signal);
}

/** Dials all at once, keeps the first connection and ends the others. */
async function dialAll(all, timeout, dialOne = dialIfAnswering) {
  const end = new AbortController();
  const timer = setTimeout(() => end.abort(), timeout);
  try {
    const first = await Promise.any([...new Set(all)].map((origin) => dialOne(origin, end.signal)));
    end.abort(first.stomp);
    return first;
  } finally {
    clearTimeout(timer);
  }
}

function publishedOrigins() {
  return publishedPorts().map((port) => `${location.protocol}//${location.hostname}:${port}`);
}

async function dialServingOrOthers(timeout) {
  const serving = servingOrigin();
  try {
    return await dialAll([serving], timeout, dial);
  } catch {
    return dialAll(origins().filter((origin) => origin !== serving), TIMEOUT.others);
  }
}

async function connectWithin(timeout) {
  let attempt = dialServingOrOthers(timeout);
  let isFirst = true;
  for (let pause = BACKOFF.first; ; pause = Math.min(pause * BACKOFF.factor, BACKOFF.max)) {
    try {
      return connected(await attempt);
    } catch ({ errors }) {
      const refusal = errors.find((error) => error instanceof LoginNeeded);
      if (refusal) {
        // Only the later attempts also ask the serving center, which comes first. The center leads to its login, and back to this view
        if (!isFirst) return location.assign(refusal.origin + location.pathname + location.search);
      } else if (errors.includes(BLOCKED)) {
        showStatus("lost", "Live updates are blocked, probably by a proxy that does not pass WebSockets on");
        emit("dispatch:blocked");
        pause = BACKOFF.blocked;
      } else if (errors.length) {
        showStatus("lost", "No center is reachable; retrying…");
      }
    }
    await new Promise((resolve) => setTimeout(resolve, pause));
    attempt = dialAll([servingOrigin(), ...origins(), ...publishedOrigins()], TIMEOUT.retry);
    isFirst = false;
  }
}

function reconnect() {
  client = null;
  emit("dispatch:disconnected");
  showStatus("lost", `Reconnecting to ${cityAt(servingOrigin())}…`);
  connectWithin(TIMEOUT.same);
}

function connected({ stomp, origin }) {
  const before = servingOrigin();
  client = stomp;
  addCenter(origin);
  if (origin !== before) {
    serveFrom(origin);
    emit("dispatch:moved", { from: cityAt(before) });
  }
  if (!stomp.connected) return reconnect();
  emit("dispatch:connected");
}

export function connect() {
  showStatus("connecting", "Connecting…");
  connectWithin(TIMEOUT.first);
}
