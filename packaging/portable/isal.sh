#!/usr/bin/env bash
# isal.sh ARCHIVE ARCH COMPILER...: builds the CRC functions of ISA-L as a static archive, which
# Debian does not have. It takes Debian's source of the shared library, and ISA-L's own makefile.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
archive=$(realpath -m "$1")
arch=$2
shift 2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

"$here/debian_source.sh" libisal
settings=(units=crc "host_cpu=$arch" "CC=$* -fPIC" "AR=$arch-linux-gnu-ar")
{ dpkg-source --extract ./*.dsc source && make -C source -f Makefile.unx "${settings[@]}" lib; } \
  >log 2>&1 || { cat log >&2; exit 1; }
install -D -m 644 source/bin/isa-l.a "$archive"
