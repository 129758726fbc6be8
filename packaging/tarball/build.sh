#!/usr/bin/env bash
# build.sh PORTABLE SYSROOT STAGE ARCH VERSION OUT: fills STAGE with the stripped program and its
# licences. Then it writes the tarball, and the source of the libraries under the LGPL, into OUT.
# PORTABLE is the folder of faultline_portable, and SYSROOT the root with its libraries.
set -euo pipefail

ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
portable=$1 sysroot=$2 stage=$3 arch=$4 version=$5 out=$6
# The link lists its archives. These packages get into the program in other ways.
UNLISTED=(libboost1.81-dev libcli11-dev libfmt-dev libisal-dev libnats-dev libtomlplusplus-dev
  nlohmann-json3-dev libc6-dev)
LGPL=(libseccomp-dev nettle-dev)
umask 022

# Prints SOURCE=VERSION of the package that has this folder in /usr/share/doc. The sysroot has no
# database of versions, and small images of Debian have no changelogs.
source_of() {
  if [[ -f $1/changelog.Debian.gz ]]; then
    zcat "$1/changelog.Debian.gz" | sed -nE '1s/^(\S+) \((\S+)\).*/\1=\2/p'
  else
    dpkg-query --show --showformat '${source:Package}=${source:Version}' "${1##*/}"
  fi
}

package_of() {
  local list
  list=$(grep -lF "/$arch-linux-gnu/${1##*/}" "$sysroot"/var/lib/dpkg/info/*.list) ||
    { echo "No Debian package has $1, so its licence is unknown." >&2; exit 1; }
  list=$(basename "$list" .list)
  printf '%s\n' "${list%:*}"
}

stage_licences() {
  local packages=("${UNLISTED[@]}") archive folder source
  while IFS= read -r archive; do
    packages+=("$(package_of "$archive")")
  done <"$portable/archives.txt"

  mkdir "$stage/licenses"
  cp "$ROOT/LICENSE" "$stage/"
  cp -r --dereference /usr/share/common-licenses "$stage/licenses/"
  sed "s/VERSION/$version/; s/ARCH/$arch/" "$ROOT/packaging/tarball/NOTICE" \
    >"$stage/licenses/NOTICE"
  for folder in "${packages[@]/#/$sysroot/usr/share/doc/}" /usr/share/doc/libjs-dygraphs; do
    source=$(source_of "$folder")
    [[ $source != nats.c=* ]] || source=nats.c=3.10.1  # See packaging/portable/nats.sh.
    cp "$folder/copyright" "$stage/licenses/${source%=*}"
    printf '  %-16s %s\n' "${source%=*}" "${source#*=}"
  done | sort -u >>"$stage/licenses/NOTICE"
}

# pack NAME ARGUMENT...: the date is that of the last commit, so the same files give the same bytes.
pack() {
  local date
  date=$(git -C "$ROOT" log -1 --format=%ct 2>/dev/null || date -r "$ROOT/CMakeLists.txt" +%s)
  tar --create --sort=name --owner=0 --group=0 --numeric-owner --mode=u+w,go=rX --mtime="@$date" \
    --transform "s|^\.|$1|S" "${@:2}" | gzip --no-name >"$out/$1.tar.gz"
}

pack_lgpl_sources() {
  local sources=() package folder=$portable/lgpl-sources
  for package in "${LGPL[@]}"; do sources+=("$(source_of "$sysroot/usr/share/doc/$package")"); done
  if ! grep -qsxF "${sources[*]}" "$folder/VERSIONS"; then
    rm -rf "$folder"
    mkdir "$folder"
    (cd "$folder" && "$ROOT/packaging/portable/debian_source.sh" "${sources[@]}")
    printf '%s\n' "${sources[*]}" >"$folder/VERSIONS"
  fi
  pack "faultline-$version-lgpl-sources-$arch" -C "$folder" .
}

rm -rf "$stage"
mkdir -p "$stage/bin" "$out"
"$arch-linux-gnu-strip" -o "$stage/bin/faultline" "$portable/faultline_portable"
stage_licences
pack "faultline-$version-linux-$arch" -C "$stage" . -C "$ROOT" ./scenarios
pack_lgpl_sources
