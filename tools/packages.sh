# The part of ./dev that installs what a command needs. ./dev sources this file.
#
# Packages come in groups, so that the first `./dev run` installs only what it takes to build the
# program. The groups have the names of Debian 13. On Debian 12, Debian 13 and Ubuntu 24.04, missing
# packages are installed without asking (root, or sudo). On any other system they are listed.
# shellcheck shell=bash disable=SC2034

SYSTEM=$( (. /etc/os-release && printf '%s-%s' "${ID:-}" "${VERSION_ID:-}") 2>/dev/null || true)

# The packages of the libraries in libraries.txt that are needed for `program` or for `tests`.
library_packages() {
  local name purpose package
  while read -r name _ purpose _ package; do
    [[ $name == '#'* || $purpose != "$1" ]] || printf '%s\n' "$package"
  done <"$ROOT/cmake/libraries.txt"
}

mapfile -t BUILD_PACKAGES < <(library_packages program)
BUILD_PACKAGES+=(clang-19 g++ cmake ninja-build pkg-config ccache)
mapfile -t TEST_PACKAGES < <(library_packages tests)
TEST_PACKAGES+=(libgtest-dev kcat python3 python3-confluent-kafka python3-kafka python3-kazoo
  python3-venv chromium parallel openssl prometheus postgresql python3-psycopg2 mariadb-server
  python3-pymysql redis-server python3-redis python3-pytest ca-certificates nats-server graphviz
  python3-grpcio strace)
CLANG_PACKAGES=(clang-format-19 clang-tidy-19 libclang-rt-19-dev python3 python3-venv shellcheck)
PROFILE_PACKAGES=(libclang-rt-19-dev llvm-19 kcat)
SERVER_PACKAGES=(postgresql python3-psycopg2 redis-server python3-redis etcd-server rabbitmq-server
  python3-pika)
DEBIAN_PACKAGES=(build-essential debhelper)
DEBIAN_TEST_PACKAGES=(debootstrap lintian procps python3 systemd-container)
RELEASE_PACKAGES=(default-jdk-headless dpkg-dev make maven nasm python3)
RELEASE_TEST_PACKAGES=(bubblewrap debootstrap procps python3-venv python3-yaml
  python3-confluent-kafka systemd-container)

is_debian_12() { [[ $SYSTEM == debian-12 ]]; }
is_known_system() { [[ $SYSTEM =~ ^(debian-12|debian-13|ubuntu-24\.04)$ ]]; }

# --- Debian and Ubuntu ----------------------------------------------------------------------------

# Prints this system's names for the packages given, one on each line.
local_names() {
  local package
  for package in "$@"; do
    case $SYSTEM:$package in
      # Debian 12's default Boost is 1.74, which is too old.
      debian-12:libboost-context-dev) printf '%s\n' libboost{,-context,-system}1.81-dev ;;
      debian-12:libcatch2-dev | ubuntu-24.04:libcatch2-dev) echo catch2 ;;
      debian-12:libpython3.13-testsuite) echo libpython3.11-testsuite ;;
      ubuntu-24.04:libpython3.13-testsuite) echo libpython3.12-testsuite ;;
      ubuntu-24.04:chromium) echo chromium-browser ;;
      *) printf '%s\n' "$package" ;;
    esac
  done
}

# Prints those of the packages given that are not installed. One dpkg-query checks all of them, in
# about 20 ms.
missing_packages() {
  local names installed package
  mapfile -t names < <(local_names "$@")
  installed=$(dpkg-query -W -f '${db:Status-Status} ${Package}\n' "${names[@]}" 2>/dev/null |
    sed -n 's/^installed //p') || true
  for package in "${names[@]}"; do
    grep -qxF -- "$package" <<<"$installed" || printf '%s\n' "$package"
  done
}

apt() {
  local as_root=()
  if ((EUID != 0)); then
    command -v sudo >/dev/null ||
      die "these packages are missing, and there is no sudo to install them with: $MISSING"
    as_root=(sudo)
  fi
  "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get -q -y -o Dpkg::Use-Pty=0 "$@" \
    </dev/null >&2
}

# Installs what is missing of the packages given, with one apt-get install. The package lists are
# only fetched when they do not know a package, or when they are so old that the download fails.
install_packages() {
  local missing
  mapfile -t missing < <(missing_packages "$@")
  ((${#missing[@]})) || return 0
  MISSING=${missing[*]}
  say "installing ${#missing[@]} packages: $MISSING"

  local fresh=no
  if ! apt-cache show "${missing[@]}" >/dev/null 2>&1; then
    apt update
    fresh=yes
  fi
  if ! apt install --no-install-recommends "${missing[@]}"; then
    [[ $fresh == no ]] || die "apt-get could not install: $MISSING"
    apt update
    apt install --no-install-recommends "${missing[@]}" || die "apt-get could not install: $MISSING"
  fi

  # apt may have upgraded system headers. They keep their old times, so ninja would not notice, and
  # clang refuses a precompiled header whose inputs have changed.
  rm -f "$ROOT"/build/*/CMakeFiles/faultline_precompiled_*.dir/*.pch
}

# --- other systems --------------------------------------------------------------------------------

# has_version MINIMUM PROGRAM...: whether one of the programs is in PATH and is new enough.
has_version() {
  local minimum=$1 program
  for program in "${@:2}"; do
    [[ $("$program" --version 2>/dev/null) =~ [0-9]+(\.[0-9]+)+ ]] &&
      printf '%s\n' "$minimum" "${BASH_REMATCH[0]}" | sort -C -V && return 0
  done
  return 1
}

# Prints each tool of the build that is missing. CMake looks for the libraries.
missing_tools() {
  has_version 19 clang++{-19,-20,-21,} || has_version 12 "${CXX:-c++}" ||
    echo "clang 19 or newer, or g++ 12 or newer (which builds a slower program)"
  has_version 3.25 cmake || echo "CMake 3.25 or newer"
  has_version 1.11 ninja || echo "Ninja 1.11 or newer"
  has_version 0.29 pkg-config || echo "pkg-config 0.29 or newer"
}

# Prints the programs and Python modules of the packages given that are missing. Only some tests and
# commands need them.
missing_programs() {
  local package
  for package in "$@"; do
    case $package in
      python3) has_version 3.11 /usr/bin/python3 || echo "/usr/bin/python3, 3.11 or newer" ;;
      python3-*)
        package=${package#python3-}
        /usr/bin/python3 -c "import ${package//-/_}" 2>/dev/null ||
          echo "the Python module ${package//-/_}"
        ;;
      postgresql) has_version 15 psql || echo "PostgreSQL 15 or newer" ;;
      mariadb-server) has_version 10.11 {,/usr/sbin/}mariadbd || echo "MariaDB 10.11 or newer" ;;
      nats-server) has_version 2.9 {,/usr/sbin/}nats-server || echo "NATS 2.9 or newer" ;;
      redis-server) has_version 7 redis-server || echo "Redis 7 or newer" ;;
      chromium) type -P chromium chromium-browser | grep -q . || echo chromium ;;
      etcd-server) command -v etcd >/dev/null || echo etcd ;;
      iproute2) command -v ip >/dev/null || echo iproute2 ;;
      llvm-19) command -v llvm-profdata-19 >/dev/null || echo "LLVM 19's tools" ;;
      rabbitmq-server | munge | slurmd | slurmctld | kcat | parallel | openssl | prometheus | \
        shellcheck | git | valgrind | clang-*-19)
        command -v "$package" >/dev/null || echo "$package"
        ;;
    esac
  done
}

list_missing() {
  local lines name minimum purpose
  if [[ " $* " == *" cmake "* ]] && lines=$(missing_tools) && [[ -n $lines ]]; then
    say "./dev installs packages only on Debian 12, Debian 13 and Ubuntu 24.04. Install these:"
    sed 's/^/  /' <<<"$lines" >&2
    say "You also need these libraries, with their headers. CMake will list those that you lack:"
    while read -r name minimum purpose _; do
      [[ $name != '#'* ]] || continue
      [[ $minimum == any ]] || name+=" $minimum or newer"
      [[ $purpose == program ]] || name+=" (for the tests)"
      printf '  %s\n' "$name" >&2
    done <"$ROOT/cmake/libraries.txt"
    exit 2
  fi

  lines=$(missing_programs "$@" | sort -u)
  [[ -n $lines ]] || return 0
  say "These are not installed, so the tests and commands that use them will fail:"
  sed 's/^/  /' <<<"$lines" >&2
}

# need PACKAGE...: installs the packages, or lists what is missing if this system is not known.
need() { if is_known_system; then install_packages "$@"; else list_missing "$@"; fi; }
