# Process id files, by which bin/cluster stop finds what does not answer at a port yet, and other scripts find an earlier run.
# shellcheck shell=bash disable=SC2034  # the scripts use the variables

# The ports of the centers of bin/cluster
ports=(4900 4901 4902)
pid_files=target/pids

# process_fact PID started|cpu: when a process started, or how much processor time it has used; nothing if it has ended.
# The values are only for comparison. Small Linux images have no ps, and macOS has no /proc
process_fact() {
  local stat fields boot=
  if [ -e /proc/self/stat ]; then
    { read -r stat <"/proc/$1/stat"; } 2>/dev/null || return 0
    read -ra fields <<<"${stat##*) }"
    if [ "${fields[0]}" = Z ]; then return; fi
    # Git Bash has no boot id
    { read -r boot </proc/sys/kernel/random/boot_id; } 2>/dev/null || true
    if [ "$2" = cpu ]; then echo $((fields[11] + fields[12])); else echo "${fields[19]} $boot"; fi
  elif [ "$2" = cpu ]; then
    ps -o time= -p "$1" || true
  else
    LC_ALL=C TZ=UTC ps -o lstart= -p "$1" || true
  fi
}

# registered NAME: prints the ids of the running processes with that name, and deletes the files of ended ones.
# A file holds the start time of its process, because the system reuses ids
registered() {
  local file started
  for file in "$pid_files/$1".*; do
    { read -r started <"$file"; } 2>/dev/null || continue
    if [ "$started" = "[$(process_fact "${file##*.}" started)]" ]; then echo "${file##*.}"; else rm -f "$file" 2>/dev/null || true; fi
  done
}

# register NAME [PID]: records that process, or this one, under that name. Best effort, as a center also runs from a read-only folder
register() {
  local pid=${2-$$}
  registered "$1" >/dev/null
  { mkdir -p "$pid_files" && echo "[$(process_fact "$pid" started)]" >"$pid_files/$1.$pid"; } 2>/dev/null || true
}

unregister() { rm -f "$pid_files/$1.$$"; }
none_registered() { [ -z "$(registered "$1")" ]; }

# registered_before NAME FILE: whether a running process with that name is older than that file
registered_before() {
  local pid
  for pid in $(registered "$1"); do
    if [ "$2" -nt "$pid_files/$1.$pid" ]; then return 0; fi
  done
  return 1
}

# terminate NAME: sends SIGTERM to the processes with that name
terminate() {
  local pid
  for pid in $(registered "$1"); do
    kill "$pid" 2>/dev/null || [ -z "$(process_fact "$pid" started)" ] || die "cannot stop process $pid of another user"
  done
}
