#!/usr/bin/env bash
# nats.sh ARCHIVE ARCH COMPILER...: builds nats.c as a static archive, which Debian does not have. It
# takes Debian's source of the shared library, and leaves out TLS and NATS Streaming.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
archive=$(realpath -m "$1")
arch=$2
shift 2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

"$here/debian_source.sh" nats.c
{
  dpkg-source --extract ./*.dsc source &&
    "$@" -std=c99 -O1 -fPIC -D_REENTRANT -D_GNU_SOURCE -DLINUX -Isource/src -c source/src/{,unix/}*.c &&
    "$arch-linux-gnu-ar" rcs libnats.a ./*.o
} >log 2>&1 || { cat log >&2; exit 1; }
install -D -m 644 libnats.a "$archive"
