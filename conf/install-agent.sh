#!/bin/sh
# Adds this machine as a host to the Watchkeep cluster that served this script: downloads the program from
# that node and runs its installer. Its arguments go to `watchkeep agent install`.
set -eu

# The portal's line sets this itself, and verifies the checksum of all the rest.
url='@URL@'
sha256='@SHA256@'
arch='@ARCH@'

fail() {
  echo "watchkeep: $*" >&2
  exit 1
}

# The checksum authenticates the program, whoever signed the node's certificate. Without --tlsv1, the curl of an
# early CentOS 7 offers only TLS 1.0.
fetch() {
  curl --tlsv1 --insecure --globoff --fail --silent --show-error --retry 3 \
    --output "$dir/watchkeep" "$@" "$url/watchkeep"
}

main() {
  [ "$(uname -s)" = Linux ] || fail "the agent requires Linux, but this is $(uname -s)"
  machine=$(uname -m)
  case $machine in
    x86_64) machine=amd64 ;;
    aarch64) machine=arm64 ;;
  esac
  [ "$machine" = "$arch" ] ||
    fail "the node's program is for $arch, but this machine is $machine: copy the program for" \
      "$machine here, and run \`watchkeep agent install $*\`"
  [ "$(id -u)" = 0 ] || fail "this requires root: run it with \`sudo\`"

  mkdir -p /usr/local/bin
  # Download to where it will run: /tmp may be mounted noexec.
  dir=$(mktemp -d /usr/local/bin/.watchkeep.XXXXXX) || fail "/usr/local/bin cannot be written to"
  trap 'rm -rf "$dir"' EXIT
  trap 'exit 1' HUP INT TERM
  # A proxy in the environment may lead only to the internet.
  fetch || fetch --noproxy '*' || fail "the program could not be downloaded from $url"
  echo "$sha256  $dir/watchkeep" | sha256sum -c - >/dev/null 2>&1 ||
    fail "the download from $url is damaged, or the node was being upgraded: try again"
  chmod 755 "$dir/watchkeep"
  "$dir/watchkeep" agent install "$@"
}

# Called on the last line, so that a truncated download does nothing.
main "$@"
