# The functions that docs/center/production.md uses on the workstation. Load them in ~/production: . ./site.sh
# shellcheck shell=bash disable=SC2029,SC2034  # arguments of ssh expand on the workstation; the page uses INSTALL

INSTALL='DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends'

# on MACHINE COMMAND...: runs the command as root on machine 1, 2 or 3
on() { ssh -n "root@${ADDRESS[$1]}" "${@:2}"; }

# all COMMAND...: runs the command on each machine, and stops at a failure
all() { on 1 "$@" && on 2 "$@" && on 3 "$@"; }

# put FILE PATH [UMASK]: copies the file to each machine, and replaces the old one atomically
put() {
  local host
  for host in "${ADDRESS[@]}"; do
    ssh "root@$host" "umask ${3:-022}; cat >$2.new && mv $2.new $2" <"$1" || return
  done
}

# setting VARIABLE: prints its value in dispatch.env
setting() { sed -n "s/^$1=//p" dispatch.env; }

# renew VARIABLE: gives it a new random value in dispatch.env
renew() { sed -i "s/^$1=.*/$1=$(openssl rand -hex 16)/" dispatch.env; }

# api PATH [OPTION...]: calls the REST API through nginx, with the password and these options of curl
api() {
  curl -sS --fail-with-body --connect-timeout 10 --cacert tls.pem -u "dispatcher:$(setting DISPATCH_PASSWORD)" \
    "https://$NAME/api$1" "${@:2}"
}

# ask MACHINE PATH: reads a path of the center on that machine, with the password
ask() { ssh "root@${ADDRESS[$1]}" "curl -fsSk -K - https://localhost:4900$2" <<<"user = \"dispatcher:$(setting DISPATCH_PASSWORD)\""; }

# center MACHINE FIELD: prints a field of the center on that machine, such as id or state
center() { ask "$1" /api/centers | jq -r ".[] | select(.self).$2"; }

# Waits until the cluster has three centers, and each hero has its backup
whole() {
  for _ in {1..150}; do
    api /cluster 2>&1 | grep '"centers":3,"backupsSafe":true' && return
    sleep 2
  done
  echo 'A center or a copy of a hero is missing'
  false
}

# Restarts one center at a time, and stops at a failure
roll() {
  local machine
  for machine in 1 2 3; do
    whole && on "$machine" systemctl restart dispatch || return
  done
  whole
}

# Step 1 of the page appends your DNS name (NAME) and the addresses of your machines (ADDRESS):
