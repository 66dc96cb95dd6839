# Functions that the scripts in this folder share. They source this file from the project's root folder.
# shellcheck shell=bash disable=SC2034  # the scripts use the variables

set -euo pipefail
# Users may have set these for other programs
set +o posix
unset GREP_OPTIONS

# The executable jar, the plain jar of which it is made, and the folder with the executable jar extracted, from which centers start
jar=target/dispatch.jar
plain=src/center/target/dispatch.jar
center=target/center

say() { echo "dispatch: $*"; }
die() {
  say "$*" >&2
  exit 1
}

# usage SCRIPT [ARGUMENT]: prints the comment at the top of that script if the argument asks for help, and refuses any other one
usage() {
  case ${2-} in
    '') return 0 ;;
    -h | --help) sed -n '2,/^$/s/^# \{0,1\}//p' "$1" ;;
    *) die "unknown argument $2; see $1 --help" ;;
  esac
  exit
}

# progress TEXT: says what is being done; on a terminal in one line, which the next progress replaces
progress() {
  if [ -t 1 ]; then
    printf '\r\033[Kdispatch: %s' "$1"
  elif [ "$1" != "${last_progress-}" ]; then
    say "$1"
  fi
  last_progress=$1
}

# Removes the last progress from a terminal
clear_progress() { if [ -t 1 ]; then printf '\r\033[K'; fi; }

# The process group of what runs in the background, or empty
group=

# with_progress TEXT LOG COMMAND...: runs a command that ends with this script, together with all processes that it starts
with_progress() {
  local text=$1 log=$2 shown_at=-5 status=0
  SECONDS=0
  set -m
  "${@:3}" </dev/null >"$log" 2>&1 &
  group=$!
  set +m
  while kill -0 "$group" 2>/dev/null; do
    if [ -t 1 ] || [ $((SECONDS - shown_at)) -ge 5 ]; then
      progress "$text, $SECONDS s"
      shown_at=$SECONDS
    fi
    sleep 0.3
  done
  clear_progress
  wait "$group" || status=$?
  group=
  return "$status"
}

# Ends the command of with_progress. Waits, because processes that are ending may still write files.
# It runs in a trap, where a bare return would pass on the status from before the trap, and so end the trap early
stop_background() {
  clear_progress
  if [ -z "$group" ] || ! kill -- "-$group" 2>/dev/null; then return 0; fi
  for _ in 1 2 3 4 5 6 7 8 9 10; do
    if ! kill -0 -- "-$group" 2>/dev/null; then return 0; fi
    sleep 0.1
  done
  kill -KILL -- "-$group" 2>/dev/null || true
}

# package TEXT LOG OPTION...: builds the module that Maven's options select, and those that it needs, without tests
package() {
  # The SBOM has several hashes of each library, which take half of the build without the optimizing compiler. For other code, that
  # compiler does not pay, so its thresholds are a hundred times the defaults
  local jit=(-XX:TieredStopAtLevel=4 -XX:Tier4InvocationThreshold=500000 -XX:Tier4MinInvocationThreshold=60000
    -XX:Tier4CompileThreshold=1500000 -XX:Tier4BackEdgeThreshold=4000000)
  with_progress "$1" "$2" env MAVEN_OPTS="${jit[*]} ${MAVEN_OPTS-}" \
    ./mvnw -B -ntp "${@:3}" -am -Dmaven.test.skip=true package || {
    grep '^\[ERROR\]\|^mvnw:' "$2" | head -20 >&2 || true
    die "the build failed; see $2"
  }
}

# Sets $java, and $java_build, which identifies the JDK; sets HOME and LC_ALL if they are missing
find_java() {
  # Maven's wrapper needs HOME
  if [ -z "${HOME-}" ]; then
    unset HOME
    HOME=~
    export HOME
  fi
  # Without a locale for UTF-8, Java cannot open files in a folder whose name is not ASCII, and misreads CITY_NAME
  if [ "$(locale charmap 2>/dev/null)" != UTF-8 ] && locale -a 2>/dev/null | grep -ixE 'c\.utf-?8' >/dev/null; then
    export LC_ALL=C.UTF-8
  fi
  java=${JAVA_HOME:+$JAVA_HOME/bin/}java
  local path release facts java_version
  path=$(command -v "$java") || die "no Java found as $java: install Java 25 or newer, or set JAVA_HOME"
  # Reading the release file of the JDK is faster than starting Java. /usr/bin/java of macOS has no such file
  release=$(readlink -f "$path" 2>/dev/null) || true
  facts=$(cat "${release%/bin/java}/release" 2>/dev/null) ||
    facts=$("$java" -XshowSettings:properties -version 2>&1 | grep -E ' java\.(vm\.(vendor|version)|specification\.version) =') || true
  java_build="${release:-$path} $facts"
  java_version=$(sed -nE 's/^(JAVA_VERSION="| *java\.specification\.version = )([0-9]+).*/\2/p' <<<"$facts")
  [ -n "$java_version" ] || die "$java does not run: install Java 25 or newer, or set JAVA_HOME"
  [ "$java_version" -ge 25 ] || die "Java 25 or newer is needed, and $java is older: set JAVA_HOME to a newer one"
}

# Sets $flags to the options of the JVM, and $archive to the file for its archive of loaded classes: one for each build of Java and
# its options
center_options() {
  local options=${DISPATCH_JAVA_OPTS--Xmx1g -XX:+UseSerialGC}
  # Bean definitions were computed when the jar was built
  flags=(-Dspring.aot.enabled=true -XX:+ExitOnOutOfMemoryError)
  # The optimizing compiler compiles only what is called ten times as often as by default. By default, it uses a third of the
  # processor time of a start, for code that is hardly used later. A factor of 100 would save another fifth, but
  # after four minutes under full load, a cluster would still create 40 % fewer heroes per second
  flags+=(-XX:Tier4InvocationThreshold=50000 -XX:Tier4CompileThreshold=150000 -XX:Tier4BackEdgeThreshold=400000)
  # Hazelcast uses sun.misc.Unsafe, which the manifest of the jar cannot allow
  flags+=(--sun-misc-unsafe-memory-access=allow)
  # shellcheck disable=SC2206  # options are several words
  flags+=($options)
  archive=$(cksum <<<"$java_build ${flags[*]}")
  archive=$center/archive-${archive%% *}
}

# Removes the user's settings from the environment, which could lead a sample program to a real cluster or database
unset_settings() {
  unset "${!DISPATCH_@}" "${!SPRING_@}" "${!SERVER_@}" "${!MANAGEMENT_@}" "${!LOGGING_@}" PORT CITY_NAME
}

# The exit status of a training run whose center has not answered in time, as on a busy machine
too_slow=75

# train JAVA OPTION... -jar JAR: starts a center alone, creates heroes, requests pages and shuts the center down, so that the
# JVM learns the classes that a center loads. Prints the center's output; fails if the center does not do what it should.
train() (
  # After a failed command, the log must still be printed
  set +e
  unset_settings
  local folder
  folder=$(mktemp -d)
  export DISPATCH_BIND_ADDRESS=127.0.0.1 DISPATCH_CLUSTER_PORT=5801 DISPATCH_STORE_FILE=$folder/store.db
  pid=
  port=
  status=0
  log=$folder/log
  : >"$log"
  trap 'if [ -n "$pid" ]; then kill -KILL "$pid" && wait "$pid"; fi 2>/dev/null; rm -rf "$folder"' EXIT
  # Java first compiles each method at its level in the training run. Level 2 compiles fast, and hot methods are still
  # optimized later.
  # The arguments override JVM options: the center must not join another cluster
  "$1" -XX:TieredStopAtLevel=2 "${@:2}" --dispatch.city=Gotham --dispatch.port=0 --dispatch.cluster.name="training-$$" \
    --dispatch.cluster.discovery=tcp --dispatch.cluster.members=127.0.0.1:9 >"$log" 2>&1 &
  pid=$!
  SECONDS=0
  while [ -z "$port" ] && [ "$SECONDS" -lt 180 ] && kill -0 "$pid" 2>/dev/null; do
    sleep 0.2
    port=$(sed -n 's/.* is ready at http:..localhost:\([0-9]*\).*/\1/p' "$log")
  done
  if [ -n "$port" ]; then
    request POST "$port" /api/heroes/batch 'Content-Type: application/json' '{"count": 20}' >>"$log"
    for path in / /api/heroes /api/centers /api/cluster /api/events /readyz /livez; do
      case $(get "$port" "$path") in
        HTTP/1.?' 200'*) continue ;;
        '') status=$too_slow ;;
        *) status=1 ;;
      esac
      echo "the center does not answer $path" >>"$log"
    done
    kill -TERM "$pid"
    wait "$pid" || [ "$?" -eq 143 ] || status=1
  elif kill -0 "$pid" 2>/dev/null; then
    status=$too_slow
  else
    status=1
  fi
  cat "$log"
  exit "$status"
)

# request METHOD PORT PATH [HEADER [BODY]]: the response from that port of this machine, or nothing. Logs in with DISPATCH_PASSWORD
request() (
  # The server may close the connection at any time
  exec 2>/dev/null
  address=${DISPATCH_BIND_ADDRESS:-127.0.0.1}
  exec 3<>"/dev/tcp/${address//[][]/}/$2" || return 0
  line=
  login=
  # Probes are open. With a password, they would be refused while the center slows down somebody's guessing
  if [ -n "${DISPATCH_PASSWORD-}" ] && [ "$3" != /livez ] && [ "$3" != /readyz ]; then
    login="Authorization: Basic $(printf 'dispatcher:%s' "$DISPATCH_PASSWORD" | base64 | tr -d '\n')"
  fi
  {
    printf '%s %s HTTP/1.0\r\nHost: localhost:%s\r\nAccept: application/json\r\n' "$1" "$3" "$2"
    printf '%s\r\n' ${login:+"$login"} ${4+"$4"} ${5+"Content-Length: ${#5}"} ''
    printf '%s' "${5-}"
  } >&3
  while IFS= read -r -t 5 line <&3 || [ -n "$line" ]; do
    printf '%s\n' "$line"
    # After a timeout, bash 3.2 of macOS leaves the variable unchanged
    line=
  done
)
get() { request GET "$@"; }

# self PORT: what the center at that port tells about itself, as JSON, or nothing
self() { get "$1" /api/centers | tr '}' '\n' | grep '"self":true' || true; }

# is_up CITY PORT: whether the center of that city answers at that port
is_up() { [[ $(self "$2") == *"\"city\":\"$1\""* ]]; }

# is_ready PORT: whether the center at that port is ready for requests
is_ready() {
  local health
  health=$(get "$1" /readyz)
  [[ $health == HTTP/1.?' 200'* ]]
}

# is_safe PORT: whether the center at that port is ready and all heroes have their backups, so that one center may stop
is_safe() { is_ready "$1" && [[ $(get "$1" /api/cluster) == *'"backupsSafe":true'* ]]; }

# id_at PORT: the id of the center at that port, or nothing
id_at() { self "$1" | sed 's/.*"id":"\([^"]*\)".*/\1/'; }

# has_member PORT IDS: whether the cluster of the center at that port has one of these centers; one id per line
has_member() { [ -n "$2" ] && get "$1" /api/centers | grep -F "$2" >/dev/null; }

# Hides the message of bash about a killed process
pause() { { sleep "$1"; } 2>/dev/null; }

# await LIMIT COMMAND...: repeats a command until it succeeds; fails after that many seconds
await() {
  local deadline=$((SECONDS + $1))
  until "${@:2}"; do
    if [ "$SECONDS" -ge "$deadline" ]; then return 1; fi
    pause 0.5
  done
}

# run_test_class MODULE CLASS ARGUMENT...: builds a module if it has changed, and replaces this process by a main class of its tests
run_test_class() {
  local module=$1 class_path=$1/target/test.classpath
  find_java
  if [ ! -f "$class_path" ] || [ -n "$(find pom.xml {src/library,"$module"}/{pom.xml,src} -newer "$class_path")" ]; then
    ./mvnw -q -ntp -pl "$module" -am -Dcyclonedx.skip=true test-compile dependency:build-classpath \
      -Dmdep.outputFile=target/test.classpath || die "the build failed"
    touch "$class_path"
  fi
  exec "$java" -Xmx512m -XX:+UseSerialGC -cp "$module/target/test-classes:$module/target/classes:$(<"$class_path")" "${@:2}"
}
