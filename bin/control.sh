# The commands of bin/cluster to centers that are already running: status, drain, resume and stop. They work no matter who
# started the centers. bin/cluster sources this file after common.sh and pids.sh.
# shellcheck shell=bash disable=SC2154  # bin/cluster sets the cities and the limits, and pids.sh the ports

# --- The commands

# Lists the centers of the cluster
status() {
  local all city url state heroes
  all=$(centers)
  if [ -z "$all" ]; then
    say "no center is up"
    exit 3
  fi
  while IFS='"' read -r _ city url state heroes; do
    printf '%-12s %-12s %-12s %s superheroes\n' "$city" "$url" "$state" "$heroes"
  done <<<"$all"
}

# set_state drain|resume STATE CITY: drains or resumes that center, and waits until it has that state
set_state() {
  local all id
  case $3 in
    '') die "the city is missing: bin/cluster $1 CITY" ;;
    -*) usage bin/cluster "$3" ;;
  esac
  require_login
  all=$(centers)
  [ -n "$all" ] || die "no center is up"
  id=$(city=$3 awk -F'"' '$2 "" == ENVIRON["city"] { print $1 }' <<<"$all")
  [ -n "$id" ] || die "there is no center $3; see bin/cluster status"
  change POST "$(any_port)" "/api/centers/$id/$1" || exit 1
  await "$rebalance_limit" has_state "$id" "$2" ||
    die "$3 is not $2 with safe backups after $rebalance_limit s; see bin/cluster status"
  say "$3 is $2, and backups are safe"
}

# has_state ID STATE: whether that center has this state and all backups are safe
has_state() { centers | grep "^$1\".*\"$2\"" >/dev/null && is_safe "$(any_port)"; }

# Asks the centers that answer to shut down, and sends SIGTERM to those that are still starting
stop() {
  local i city url port up=() signalled=() refused=0 others=0 cancelled=0
  while IFS='"' read -r _ city url _; do
    # The port of a public URL may be that of a proxy, so it comes last
    for port in "${ports[@]}" "${url##*:}"; do
      if is_up "$city" "$port"; then
        if none_registered "$port" || is_ready "$port"; then up+=("$port"); fi
        continue 2
      fi
    done
    for i in 0 1 2; do
      if [ "$city" = "${cities[$i]}" ] && ! none_registered "${ports[$i]}"; then continue 2; fi
    done
    say "$city was not found on this machine; it stays up" >&2
    others=1
  done < <(centers)
  for port in ${up+"${up[@]}"}; do shut_down "$port" || refused=1; done
  if [ "$refused" -eq 1 ]; then exit 1; fi

  # The script first, as it would start more centers. It ends after its own centers
  if ! none_registered start; then
    say "cancelling the start"
    terminate start
    cancelled=1
    await "$stop_limit" none_registered start || die "the start still runs after $stop_limit s"
  fi
  for port in "${ports[@]}"; do
    if [[ " ${up[*]-} " != *" $port "* ]] && ! none_registered "$port"; then
      terminate "$port"
      say "http://localhost:$port is shutting down"
      signalled+=("$port")
    fi
  done
  if [ $((${#up[@]} + ${#signalled[@]} + cancelled)) -eq 0 ]; then
    say "no center to stop"
    return "$others"
  fi
  for port in ${up+"${up[@]}"} ${signalled+"${signalled[@]}"}; do
    await "$stop_limit" has_ended "$port" || die "http://localhost:$port is still up after $stop_limit s"
  done
  if [ "$others" -eq 1 ]; then exit 1; fi
  say "no center answers any more"
}

# --- Requests to the centers

login_refused='refused: set DISPATCH_PASSWORD to the password of the centers'

# refuses_login PORT: whether a center answers at that port, but does not accept DISPATCH_PASSWORD
refuses_login() {
  case $(get "$1" /api/centers) in
    HTTP/1.?' 401'*'realm="Dispatch"'* | HTTP/1.?' 429'*'Too many logins'*) return 0 ;;
    *) return 1 ;;
  esac
}

# Exits if a center refuses the login, because the commands would take that center for down
require_login() {
  local port
  for port in "${ports[@]}"; do
    if refuses_login "$port"; then die "http://localhost:$port $login_refused"; fi
  done
}

# Prints the first port at which a center answers, or nothing
any_port() {
  local port
  for port in "${ports[@]}"; do
    if [ -n "$(self "$port")" ]; then
      echo "$port"
      return
    fi
  done
}

# Prints ID"CITY"URL"STATE"HEROES for each center of the cluster
centers() {
  local port
  port=$(any_port)
  if [ -n "$port" ]; then centers_at "$port"; fi
}

centers_at() {
  get "$1" /api/centers | tr '}' '\n' |
    sed -nE 's/.*"id":"([^"]*)","city":"([^"]*)","url":"([^"]*)","state":"([^"]*)","heroes":([0-9]*).*/\1"\2"\3"\4"\5/p'
}

is_down() { [ -z "$(get "$1" /livez)" ]; }
has_ended() { none_registered "$1" && is_down "$1"; }

# shut_down PORT: begins the graceful shutdown of the center at that port, unless it is down
shut_down() {
  if is_down "$1"; then return; fi
  change DELETE "$1" "/api/centers/$(id_at "$1")" && say "http://localhost:$1 is shutting down"
}

# change METHOD PORT PATH: sends a request; says why and fails if it is not accepted
change() {
  local answer reason
  answer=$(request "$@")
  case $answer in
    HTTP/1.?' 202'*) return 0 ;;
    HTTP/1.?' 401'*) reason=$login_refused ;;
    *'"detail":"'*) reason="refused: $(sed -nE 's/.*"detail":"(([^"\\]|\\.)*)".*/\1/p' <<<"$answer")" ;;
    '') reason="does not answer" ;;
    *) reason="answered: ${answer%%$'\r'*}" ;;
  esac
  say "http://localhost:$2 $reason" >&2
  return 1
}
