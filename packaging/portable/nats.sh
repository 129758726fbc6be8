#!/usr/bin/env bash
# nats.sh ARCHIVE ARCH COMPILER...: builds nats.c as a static archive, which Debian does not have.
# It leaves out TLS and NATS Streaming. The source is that of Debian 13, because not every mirror
# has that of Debian 12. The program uses only opaque types, so the older headers fit.
set -euo pipefail

SOURCE=nats.c_3.10.1.orig.tar.gz
SHA256=1765533bbc1270ab7c89e3481b4778db7d1e7b4db2fa906b6602cd5c02846222
archive=$(realpath -m "$1")
arch=$2
shift 2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

# The source is in the folder of the mirror that has the package.
package=$(apt-get download --print-uris libnats-dev | cut -d "'" -f 2)
{
  /usr/lib/apt/apt-helper download-file "${package%/*}/$SOURCE" "$SOURCE" "SHA256:$SHA256" &&
    tar --extract --strip-components 1 --file "$SOURCE" &&
    "$@" -std=c99 -O1 -fPIC -D_REENTRANT -D_GNU_SOURCE -DLINUX -Isrc -c src/{,glib/,unix/}*.c &&
    "$arch-linux-gnu-ar" rcs libnats.a ./*.o
} >log 2>&1 || { cat log >&2; exit 1; }
install -D -m 644 libnats.a "$archive"
