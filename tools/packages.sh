# The part of ./dev that installs what a command needs. ./dev sources this file.
#
# Packages come in groups, so that a command installs only what it takes. The groups have the names
# of Debian 13. On Debian 12, Debian 13 and Ubuntu 24.04, missing packages are installed without
# asking (root, or sudo). Without root, and on any other system, tools/conda.sh stands in.
# shellcheck shell=bash disable=SC2034

SYSTEM=$( (. /etc/os-release && printf '%s-%s' "${ID:-}" "${VERSION_ID:-}") 2>/dev/null || true)

# shellcheck source=tools/conda.sh
. "$ROOT/tools/conda.sh"
# shellcheck source=tools/languages.sh
. "$ROOT/tools/languages.sh"

# The packages of the libraries in cmake/libraries.txt whose part matches the expression.
library_packages() {
  local name part package
  while read -r name _ part _ package; do
    [[ $name == '#'* || ! $part =~ ^($1)$ ]] || printf '%s\n' "$package"
  done <"$ROOT/cmake/libraries.txt"
}

mapfile -t BUILD_PACKAGES < <(library_packages 'core|io_uring|jemalloc|plots')
BUILD_PACKAGES+=(clang-22 g++ ninja-build pkg-config ccache mold)
mapfile -t APP_PACKAGES < <(library_packages 'app.*')
mapfile -t UNIT_PACKAGES < <(library_packages tests)
# `./dev test` needs no database and no browser.
TEST_PACKAGES=("${UNIT_PACKAGES[@]}" git kcat openssl iproute2)
CI_PACKAGES=(ca-certificates chromium chromium-driver graphviz libgtest-dev make mariadb-server
  nats-server parallel postgresql prometheus rabbitmq-server redis-server strace time)
NIGHTLY_PACKAGES=(etcd-server firefox-esr libpython3.13-testsuite munge slurm-client slurmctld
  slurmd zookeeper-bin)
SANITIZER_PACKAGES=(libclang-rt-22-dev)
LINT_PACKAGES=(clang-format-22 clang-tidy-22 git shellcheck)
PROFILE_PACKAGES=(libclang-rt-22-dev llvm-22 kcat)
SERVER_PACKAGES=(postgresql redis-server etcd-server rabbitmq-server)
DEBIAN_PACKAGES=(build-essential debhelper)
DEBIAN_TEST_PACKAGES=(debootstrap lintian procps systemd-container)
IMAGE_TEST_PACKAGES=("${DEBIAN_PACKAGES[@]}" aardvark-dns debootstrap iproute2 iptables netavark
  podman runc systemd-container)
NIGHTLY_PACKAGES+=("${IMAGE_TEST_PACKAGES[@]}")
RELEASE_PACKAGES=(dpkg-dev make nasm)
RELEASE_TEST_PACKAGES=(bubblewrap debootstrap llvm-22 procps systemd-container)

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
      ubuntu-24.04:chromium-driver) echo chromium-chromedriver ;;
      ubuntu-24.04:firefox-esr) echo firefox ;;
      *) printf '%s\n' "$package" ;;
    esac
  done
}

# Prints those of the packages given that are not installed. One dpkg-query checks all of them, in
# about 20 ms. One package may provide another.
missing_packages() {
  local names installed package
  mapfile -t names < <(local_names "$@")
  installed=$(dpkg-query -W -f '${db:Status-Status} ${Package} ${Provides}\n' "${names[@]}" \
    2>/dev/null | sed -n 's/^installed //p' | tr -s ', ' '\n') || true
  for package in "${names[@]}"; do
    grep -qxF -- "$package" <<<"$installed" || printf '%s\n' "$package"
  done
}

as_root() { if ((EUID == 0)); then "$@"; else sudo "$@"; fi; }

apt() {
  as_root env DEBIAN_FRONTEND=noninteractive apt-get -q -y -o Dpkg::Use-Pty=0 "$@" </dev/null >&2
}

enabled_services() {
  find /etc/systemd/system -path '*.wants/*' ! -name '*.timer' -printf '%f\n' 2>/dev/null | sort -u
}

# Runs a command that installs packages. Debian starts a server as soon as it is installed, and at
# each boot. Our tests start their own, so both are prevented. An administrator's policy is kept.
without_servers() (
  local policy=/usr/sbin/policy-rc.d before service status=0
  before=$(enabled_services)
  if [[ ! -e $policy ]]; then
    trap 'as_root rm -f /usr/sbin/policy-rc.d' EXIT
    printf '#!/bin/sh\nexit 101\n' | as_root install -m 755 /dev/stdin "$policy"
  fi
  "$@" || status=$?
  if command -v systemctl >/dev/null; then
    for service in $(comm -13 <(printf '%s\n' "$before") <(enabled_services)); do
      as_root systemctl --quiet disable "$service" >&2 || true
    done
  fi
  return "$status"
)

# Installs what is missing of the packages given, with one apt-get install. The package lists are
# only fetched when they do not know a package, or when they are so old that the download fails.
install_packages() {
  local missing MISSING
  mapfile -t missing < <(missing_packages "$@")
  ((${#missing[@]})) || return 0
  MISSING=${missing[*]}
  can_install || die "these packages are missing, and there is no sudo: $MISSING
Ask an administrator for them. Or set FAULTLINE_CONDA=ON, which needs no root: docs/installing.md"
  say "installing ${#missing[@]} packages: $MISSING"

  local fresh=no
  if ! apt-cache show "${missing[@]}" >/dev/null 2>&1; then
    apt update
    fresh=yes
  fi
  if ! without_servers apt install --no-install-recommends "${missing[@]}"; then
    [[ $fresh == no ]] || die "apt-get could not install: $MISSING"
    apt update
    without_servers apt install --no-install-recommends "${missing[@]}" ||
      die "apt-get could not install: $MISSING"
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
  has_version 22 clang++{-22,-23,} || has_version 16 "${CXX:-c++}" ||
    echo "clang 22 or newer, or g++ 16 or newer (which builds a slower program)"
  has_version 4.4 cmake || echo "CMake 4.4 or newer"
  has_version 1.11 ninja || echo "Ninja 1.11 or newer"
  has_version 0.29 pkg-config || echo "pkg-config 0.29 or newer"
}

# --- the choice -----------------------------------------------------------------------------------

# Being in the group is the only sign of the right to use sudo that does not ask for a password.
can_install() {
  ((EUID == 0)) || {
    command -v sudo >/dev/null &&
      { sudo -n true 2>/dev/null || [[ " $(id -nG) " =~ \ (sudo|wheel|admin)\  ]]; }
  }
}

# Sets TOOLCHAIN to where the compiler and the libraries come from: apt, conda or system. The last
# means that the user has installed them. A clone that has begun with conda stays with it.
choose_toolchain() {
  JEMALLOC='' TOOLCHAIN=conda
  if [[ ${FAULTLINE_CONDA:-OFF} == ON ]] || has_conda_environment; then
    use_conda
  elif is_known_system &&
    { [[ -z $(missing_packages "${BUILD_PACKAGES[@]}") ]] || can_install; }; then
    TOOLCHAIN=apt JEMALLOC=libjemalloc.so.2
    need_tool CMake 4.4 cmake 'cmake>=4.4'
    need_gcc_libraries
  elif [[ ! -f $ROOT/build/$PRESET/build.ninja && -n $(conda_program) ]]; then
    use_conda
  elif [[ -z $(missing_tools) ]]; then
    TOOLCHAIN=system
  else
    die "this machine lacks:
$(missing_tools | sed 's/^/  /')
./dev can install packages only with root on Debian 12, Debian 13 and Ubuntu 24.04. Here, install
micromamba, mamba or conda, and run the command again: ./dev then takes everything from conda-forge.
Or install those tools and the libraries in cmake/libraries.txt yourself."
  fi
}

# need PACKAGE...: installs the packages, if they come from apt. Otherwise CMake names the libraries
# that are missing, and a test that lacks a program says so.
need() { [[ $TOOLCHAIN != apt ]] || install_packages "$@"; }
