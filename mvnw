#!/bin/sh
# Runs the Maven that .mvn/wrapper/maven-wrapper.properties pins, and at first downloads it and checks its SHA-256.
# If the download fails, it runs an installed Maven of 3.10 or newer. Without one, it retries for a minute.
#
# MVNW_DISTRIBUTION_URL  another place for the same archive
# MAVEN_USER_HOME        where to keep it, ~/.m2 by default
set -eu

say() { echo "mvnw: $*" >&2; }
die() { say "$*"; exit 1; }

project=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
pin() { sed -n "s/^$1=//p" "$project/.mvn/wrapper/maven-wrapper.properties" | tr -d '\r'; }

url=${MVNW_DISTRIBUTION_URL:-$(pin distributionUrl)}
sha256=$(pin distributionSha256Sum)
home=${MAVEN_USER_HOME:-$HOME/.m2}/wrapper/dists/apache-maven-$(printf %.12s "$sha256")

# Prefers curl and wget, because they use the proxies and certificates of the machine
download() {
  if command -v curl >/dev/null; then
    curl -fsSL --connect-timeout 10 -o "$1" "$url"
  elif command -v wget >/dev/null; then
    wget -q --timeout=10 --tries=2 -O "$1" "$url"
  else
    "${JAVA_HOME:+$JAVA_HOME/bin/}java" "$project/.mvn/wrapper/Download.java" "$url" "$1"
  fi
}

checksum() {
  if command -v sha256sum >/dev/null; then
    sha256sum "$1"
  elif command -v shasum >/dev/null; then
    shasum -a 256 "$1"
  else
    openssl dgst -sha256 -r "$1"
  fi
}

# Says the version if it will do
installed_maven() {
  version=$(mvn --version 2>/dev/null | sed -n 's/.*Apache Maven \([0-9][0-9.]*\).*/\1/p')
  major=${version%%.*}
  minor=${version#*.}
  minor=${minor%%.*}
  [ -n "$version" ] && { [ "$major" -gt 3 ] || { [ "$major" -eq 3 ] && [ "$minor" -ge 10 ]; }; } && echo "$version"
}

if [ ! -x "$home/bin/mvn" ]; then
  mkdir -p "$(dirname "$home")"
  tmp=$(mktemp -d "$home.XXXXXX")
  trap 'rm -rf "$tmp"' EXIT
  trap 'exit 130' HUP INT TERM
  pause=1
  until reason=$(download "$tmp/maven.tar.gz" 2>&1); do
    if version=$(installed_maven); then
      say "cannot download $url, so using the installed Maven $version"
      rm -rf "$tmp"
      exec mvn "$@"
    fi
    # A server that throttles may answer 429 or 503, or drop the connection. So every failure is retried
    failure="cannot download $url${reason:+ ($reason)}"
    [ "$pause" -le 32 ] || die "$failure, and no Maven 3.10 or newer is installed"
    say "$failure; retrying in $pause s"
    sleep "$pause"
    pause=$((pause * 2))
  done
  actual=$(checksum "$tmp/maven.tar.gz")
  actual=${actual%% *}
  [ "$actual" = "$sha256" ] || die "refused $url: its SHA-256 is $actual, not $sha256"
  tar -xzf "$tmp/maven.tar.gz" -C "$tmp"
  [ -x "$home/bin/mvn" ] || mv "$tmp"/apache-maven-* "$home"
  rm -rf "$tmp"
fi

exec "$home/bin/mvn" "$@"
