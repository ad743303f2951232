# Shared by the scripts: what a machine needs, where things are built. Sourced, not run.
# shellcheck shell=bash

cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 1
ROOT=$PWD
CACHE=${WATCHKEEP_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/watchkeep}
TARGET_DIR=${CARGO_TARGET_DIR:-$ROOT/target}
TRIPLE=$(uname -m)-unknown-linux-gnu
# The binary for the demo and the tests, and the optimised one.
BINARY=$TARGET_DIR/$TRIPLE/debug/watchkeep
RELEASE=$TARGET_DIR/$TRIPLE/release/watchkeep
BUNDLE=$CACHE/components-$(uname -m).wkb
YES=${YES:-}
PATH=$CACHE/tools/bin:$PATH

say() { printf '\033[1m==>\033[0m %s\n' "$*" >&2; }
die() { printf 'error: %s\n' "$*" >&2; exit 1; }

# version_at_least HAVE WANT
version_at_least() { [ "$(printf '%s\n%s\n' "$2" "$1" | sort -V | head -n1)" = "$2" ]; }

# apt_install REASON PACKAGE...: installs what is missing, after asking.
apt_install() {
  local reason=$1 missing=() package sudo=()
  shift
  for package in "$@"; do
    dpkg-query -W -f '${Status}' "$package" 2>/dev/null | grep -q 'install ok installed' || missing+=("$package")
  done
  [ ${#missing[@]} -eq 0 ] && return 0
  command -v apt-get >/dev/null || die "needed for $reason: ${missing[*]} (this machine has no apt-get: install them by hand)"
  [ "$(id -u)" -eq 0 ] || sudo=(sudo)
  if [ -z "$YES" ]; then
    read -r -p "For $reason these Debian packages are missing: ${missing[*]}. Install them with apt? [y/N] " answer
    [[ $answer == [yY]* ]] || die "needed for $reason: ${missing[*]}"
  fi
  say "apt: ${missing[*]} ($reason)"
  "${sudo[@]}" apt-get update -qq >&2
  DEBIAN_FRONTEND=noninteractive "${sudo[@]}" apt-get install -y -qq -o Dpkg::Use-Pty=0 --no-install-recommends "${missing[@]}" >/dev/null
}

# Checks the build prerequisites and names the missing ones.
need_build_tools() {
  command -v cc >/dev/null || apt_install "the C parts of the TLS library" gcc libc6-dev
  command -v cargo >/dev/null || die "Rust is missing: install 1.95 or newer from https://rustup.rs"
  local rust node
  rust=$(rustc --version | cut -d' ' -f2)
  version_at_least "$rust" 1.95 || die "Rust $rust is too old: 1.95 or newer is needed (rustup update)"
  command -v node >/dev/null || die "Node.js is missing: install 20 or newer from https://nodejs.org (only for building the portal)"
  node=$(node --version | tr -d v)
  version_at_least "$node" 20 || die "Node.js $node is too old: 20 or newer is needed"
  command -v npm >/dev/null || die "npm is missing: it comes with Node.js"
}

# need_tool NAME VERSION [CRATE]: installs a tool of the checks into the cache. conda-forge has them built; compiling
# one takes minutes.
need_tool() {
  local name=$1 version=$2 home=$CACHE/tools/$1-$2
  if [ ! -x "$home/bin/$name" ]; then
    say "installing $name $version"
    rm -rf "$home"
    if ! { command -v micromamba >/dev/null && micromamba create -y -q -p "$home" -c conda-forge "$name=$version" >&2; }; then
      cargo install --locked --quiet --debug --root "$home" --version "$version" "${3:-$name}" >&2
    fi
  fi
  mkdir -p "$CACHE/tools/bin"
  ln -sfn "$home/bin/$name" "$CACHE/tools/bin/$name"
}

# Installs what is needed to make a bundle from Debian's packages.
need_bundle_tools() {
  command -v gpgv >/dev/null && command -v dpkg-deb >/dev/null && return 0
  apt_install "taking Prometheus and Alertmanager from Debian's packages" gpgv dpkg
}

# unpack_packages NAME PACKAGE...: unpacks Debian's packages into the cache, once, with the dependencies that this machine
# lacks, and prints the folder. Installing them would start their services, and could replace the machine's own.
unpack_packages() (
  set -e
  home=$CACHE/$1-$(printf '%s' "${*:2}" | sha256sum | cut -c1-12)
  shift
  if [ ! -d "$home" ]; then
    command -v apt-get >/dev/null || die "needed: Debian's packages $*"
    say "unpacking, not installing: $*"
    mkdir -p "$CACHE"
    work=$(mktemp -d "$home.XXXXXX")
    trap 'rm -rf "$work"' EXIT
    mkdir -p "$work/root/usr"
    cd "$work"
    if [ "$(id -u)" -eq 0 ]; then apt-get update -qq >&2; fi
    apt-get -s install --reinstall --no-install-recommends "$@" | awk '$1 == "Inst" { print $2 }' |
      xargs apt-get download -qq -o APT::Sandbox::User="$(id -un)" >&2
    for package in *.deb; do dpkg-deb -x "$package" root; done
    # Debian 12 still has packages with files outside of /usr.
    for folder in bin sbin lib lib64; do
      if [ -d "root/$folder" ]; then cp -a "root/$folder" root/usr/ && rm -r "root/${folder:?}"; fi
    done
    mv root "$home"
  fi
  printf '%s\n' "$home"
)

# sources_hash PATH...: one hash over the content of the files below.
sources_hash() {
  find "$@" -type f -not -path '*/node_modules/*' -print0 | sort -z | xargs -0 sha256sum | sha256sum | cut -c1-64
}

# Installs the locked versions. Not `npm ci`: that rejects a lock file if the registry lacks its
# packages for other platforms, although they are optional.
install_portal_packages() {
  [ -d assets/ui/node_modules ] && [ assets/ui/node_modules -nt assets/ui/package-lock.json ] && return 0
  (cd assets/ui && npm install --no-save --no-audit --no-fund --loglevel=error >&2 && touch node_modules)
}

# Builds the portal when its sources changed.
build_portal() {
  local stamp=assets/dist/.stamp hash
  hash=$(sources_hash assets/ui assets/manual assets/screenshots)
  [ -f "$stamp" ] && [ "$(cat "$stamp")" = "$hash" ] && return 0
  say "building the portal"
  install_portal_packages
  # No type check here: scripts/check does it, and it takes longer than the build.
  (cd assets/ui && npm run --silent bundle >/dev/null)
  printf '%s' "$hash" >"$stamp"
}

# links_with ARGUMENT: whether the linker that rustc uses here takes it.
links_with() {
  local folder answer=1
  folder=$(mktemp -d)
  echo 'fn main() {}' | rustc --target "$TRIPLE" -C "link-arg=$1" -o "$folder/probe" - >/dev/null 2>&1 && answer=0
  rm -rf "$folder"
  return $answer
}

# Builds the static binary of the demo and the tests; arguments name further targets. The examples switch on the
# features of the tests: without them, all our crates and many libraries would be compiled a second time.
# shellcheck disable=SC2120
build_binary() {
  say "building the binary"
  cargo build --locked --bin watchkeep --examples "$@" >&2
  must_be_static "$BINARY"
}

# must_be_static FILE
must_be_static() {
  local found
  found=$(ldd "$1" 2>&1 || true)
  case $found in *"not a dynamic executable"* | *"statically linked"*) ;; *) die "$1 is not static: ${found:0:300}" ;; esac
}

# The bytes of memory that this process can get: the machine's, or the lowest limit of its cgroup and those above it.
memory_limit() {
  local controllers group
  {
    echo $(($(awk '/^MemTotal:/ { print $2 }' /proc/meminfo) * 1024))
    while IFS=: read -r _ controllers group; do
      case $controllers in "" | memory) ;; *) continue ;; esac
      while :; do
        cat "/sys/fs/cgroup$group/memory.max" "/sys/fs/cgroup/memory$group/memory.limit_in_bytes" 2>/dev/null || true
        [ -n "$group" ] || break
        group=${group%/*}
      done
    done </proc/self/cgroup
  } | grep -vx max | sort -n | sed -n 1p
}

# shellcheck disable=SC2034
LTO_NEEDS="link-time optimisation needs 5.5 GB of memory"
has_memory_for_lto() { [ "$(memory_limit)" -ge 5500000000 ]; }

# Builds the optimised static binary. With KEEP_SYMBOLS set, it is not stripped.
build_release() {
  say "building the optimised binary"
  local flags_var flags="" libc final=()
  flags_var=CARGO_TARGET_$(printf '%s' "$TRIPLE" | tr 'a-z-' 'A-Z_')_RUSTFLAGS
  # Packed relocations make the file nearly a megabyte smaller. The C library must know them: an
  # older one would link and then crash at start.
  libc=$(getconf GNU_LIBC_VERSION 2>/dev/null | cut -d' ' -f2)
  version_at_least "${libc:-0}" 2.36 && flags="-C link-arg=-Wl,-z,pack-relative-relocs"
  # Folds identical functions, which only lld can do (rustc's own linker on x86-64). Passed to the final link only:
  # as one of the flags above it would rebuild all dependencies.
  links_with -Wl,--icf=all && final=(-C "link-arg=-Wl,--icf=all")
  env "$flags_var=$flags" \
    cargo rustc --release --locked -p watchkeep --bin watchkeep -- "${final[@]}" ${KEEP_SYMBOLS:+-C strip=none} >&2
}

# Makes a bundle of real components once.
build_bundle() {
  local hash
  hash=$(sources_hash bundles/*.toml)
  [ -s "$BUNDLE" ] && [ "$(cat "$BUNDLE.of" 2>/dev/null)" = "$hash" ] && return 0
  need_bundle_tools
  mkdir -p "$CACHE"
  say "making a bundle of components from Debian's packages"
  local program=$BINARY
  [ -x "$program" ] || program=$RELEASE
  "$program" bundle build --from debian --allow-stale-index --out "$BUNDLE.part" >&2
  mv "$BUNDLE.part" "$BUNDLE"
  printf '%s' "$hash" >"$BUNDLE.of"
}

# merge_bundles OUT BUNDLE...: one bundle with what all of them have; made anew when one of them is newer.
merge_bundles() {
  local out=$1 part data old=
  shift
  for part in "$@"; do [ "$out" -nt "$part" ] || old=1; done
  [ -n "$old" ] || return 0
  data=$(mktemp -d "$CACHE/merge.XXXXXX")
  for part in "$@"; do "$BINARY" bundle import "$part" --data-dir "$data" --allow-unsigned >&2; done
  "$BINARY" bundle export --data-dir "$data" --allow-unsigned --out "$out.part" >&2
  mv "$out.part" "$out"
  rm -rf "$data"
}
