# `./dev package` and `./dev release`. ./dev sources this file.
# shellcheck shell=bash

# test_as_root FOLDER VARIABLE [PYTEST ARGS]: runs the tests of that folder below tests/.
test_as_root() {
  local as_root=()
  ((EUID == 0)) || as_root=(sudo)
  "${as_root[@]}" env "$2" FAULTLINE_GLIBC="${FAULTLINE_GLIBC:-}" \
    "$PYTHON" -B -m pytest --tier all --verbose "$ROOT/tests/$1" "${@:3}" 9>&-
}

cmd_package() {
  local program='' test=no package
  while (($#)); do
    case $1 in
      --program) program=${2:?"--program needs a path"}; shift 2 ;;
      --test) test=yes; shift ;;
      --for-tests) test=prepare; shift ;;  # tests/conftest.py asks for this.
      *) break ;;
    esac
  done
  [[ $test == yes || $# -eq 0 ]] || die "usage: ./dev package [--program PATH] [--test [TEST...]]"
  is_debian_12 ||
    die "the package is made on Debian 12, because it depends on that system's libraries"
  need "${BUILD_PACKAGES[@]}" "${DEBIAN_PACKAGES[@]}"
  [[ -n $program ]] || { with_app && build_program faultline_packaged; }
  locked package
  say "making the package"
  package=$("$ROOT/packaging/build.sh" \
    "${program:-$ROOT/build/$PRESET/packaged/faultline_packaged}" "$ROOT/build/package")
  printf '%s\n' "$package"
  [[ $test != no ]] || return 0
  need "${DEBIAN_TEST_PACKAGES[@]}"
  [[ $test == yes ]] || return 0
  test_as_root package FAULTLINE_PACKAGE="$package" "$@"
}

cmd_release() {
  local arch test=no preset=release sysroot=/ dist=$ROOT/build/dist version
  arch=$(uname -m)
  while (($#)); do
    case $1 in
      --arch) arch=${2:?"--arch needs x86_64 or aarch64"}; shift 2 ;;
      --test) test=yes; shift ;;
      --for-tests) test=prepare; shift ;;  # tests/conftest.py asks for this.
      *) break ;;
    esac
  done
  [[ ($test == yes || $# -eq 0) && $arch =~ ^(x86_64|aarch64)$ ]] ||
    die "usage: ./dev release [--arch x86_64|aarch64] [--test [TEST...]]"
  is_debian_12 || die "a release contains Debian 12's libraries: make it in a debian:12 container"
  if [[ $arch != "$(uname -m)" ]]; then
    [[ $arch == aarch64 ]] || die "there is no cross build for $arch: use a machine of that kind"
    preset=aarch64 sysroot=$ROOT/build/sysroot-aarch64
  fi
  need "${BUILD_PACKAGES[@]}" "${RELEASE_PACKAGES[@]}"
  need_java
  with_app
  locked dist
  local portable=$ROOT/build/$preset/portable stage=$ROOT/build/stage/$arch
  rm -f "$portable/faultline_portable"  # ninja would not notice an upgrade of a static library
  (PRESET=$preset build_program faultline_portable)

  say "making the tarball, the wheel and the jar for $arch"
  version=$(sed -n 's/^CMAKE_PROJECT_VERSION:STATIC=//p' "$ROOT/build/$preset/CMakeCache.txt")
  # The other architecture's files stay if they were made from the same commit and the same changes.
  local commit
  commit="$version $({ git -C "$ROOT" describe --always && git -C "$ROOT" diff HEAD; } 2>/dev/null |
    cksum || true)"
  [[ -f $dist.commit && $(<"$dist.commit") == "$commit" ]] || rm -rf "$dist"
  printf '%s\n' "$commit" >"$dist.commit"
  mkdir -p "$dist"
  local arguments=("$stage" "$arch" "$version" "$dist")
  "$ROOT/packaging/tarball/build.sh" "$portable" "$sysroot" "${arguments[@]}" >&2
  "$PYTHON" -B "$ROOT/packaging/python/build.py" "${arguments[@]}" >&2
  "$ROOT/packaging/junit/build.sh" "${arguments[@]}" >&2
  (cd "$dist" && sha256sum -- *"-$version"* >SHA256SUMS)
  printf '%s\n' "$dist"/*
  [[ $test != no ]] || return 0
  [[ -f $dist/faultline-$version-linux-$(uname -m).tar.gz ]] ||
    die "the tests also need this machine's artifacts: run ./dev release --test"
  need "${RELEASE_TEST_PACKAGES[@]}"
  if [[ $(uname -m) == x86_64 && -f $dist/faultline-$version-linux-aarch64.tar.gz ]]; then
    need qemu-system-arm cpio
    (cmd_build aarch64 supervise)
  fi
  [[ $test == yes ]] || return 0
  test_as_root release FAULTLINE_DIST="$dist" "$@"
}
