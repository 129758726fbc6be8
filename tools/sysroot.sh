#!/usr/bin/env bash
# usage: sysroot.sh FOLDER PACKAGE...
#
# Unpacks Debian's arm64 packages, and what they depend on, into FOLDER. It needs no root and
# changes nothing else: apt gets lists of its own, and no script of a package is run. A folder that
# already holds just these packages is left alone.
set -euo pipefail

(($# >= 2)) || { echo "usage: $0 FOLDER PACKAGE..." >&2; exit 2; }
folder=$(realpath -m "$1")
shift
[[ ! -f $folder/.packages || $(<"$folder/.packages") != "$*" ]] || exit 0
if [[ -e $folder && ! -f $folder/.packages ]]; then
  echo "$0: $folder was not made by this script. Remove it, or name another folder." >&2
  exit 2
fi

echo "unpacking Debian's arm64 packages into $folder" >&2
mkdir -p "$(dirname "$folder")"
work=$(mktemp -d "$folder.XXXXXX")
trap 'rm -rf "$work"' EXIT
root=$work/root
mkdir -p "$work"/{lists,archives}/partial "$root"/usr/{bin,sbin,lib} "$root/var/lib/dpkg/info"
ln -s usr/bin usr/sbin usr/lib "$root"
touch "$work/status"

apt=(apt-get -qq -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o "Dir::State=$work"
  -o "Dir::State::status=$work/status" -o "Dir::Cache=$work" -o Acquire::Languages=none
  -o Debug::NoLocking=true -o "APT::Sandbox::User=$(id -un)")
# The machine's hooks are for its own lists and downloads.
printf '#clear APT::Update::%s;\n' Pre-Invoke Post-Invoke Post-Invoke-Success >"$work/apt.conf"
"${apt[@]}" -c "$work/apt.conf" update >&2
"${apt[@]}" install --download-only --no-install-recommends "$@" >&2

# The lists say which package a file belongs to, in the place where dpkg has them.
for archive in "$work"/archives/*.deb; do
  name=$(basename "$archive")
  dpkg-deb --fsys-tarfile "$archive" | tar -xv --keep-directory-symlink -C "$root" |
    sed 's/^\.//' >"$root/var/lib/dpkg/info/${name%%_*}.list"
done
# An absolute link would lead to this machine's own file.
find "$root" -type l -lname '/*' -print0 | while IFS= read -rd '' link; do
  ln -sfn "$(realpath -ms --relative-to="${link%/*}" "$root$(readlink "$link")")" "$link"
done
# So would the absolute paths in Snappy's files for CMake.
find "$root" -name 'SnappyTargets*.cmake' -exec sed -i 's|"/usr|"${CMAKE_SYSROOT}/usr|' {} +
printf '%s\n' "$*" >"$root/.packages"
rm -rf "$folder"
mv "$root" "$folder"
