#!/usr/bin/env bash
# build.sh PROGRAM FOLDER: makes the Debian package of a program that is already built, and prints
# its path. See README.md.
#
# The script gathers the package's files in a temporary folder. From there on Debian's own tools do
# the work, by debian/rules.
set -euo pipefail

ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
program=$(realpath -e "$1")
output=$(realpath -m "$2")

# A machine with a newer GCC may have a newer C++ library than Debian's. dpkg-shlibdeps does not
# notice that, and the package would install a program that cannot start.
known=$(dpkg-query --control-show "libstdc++6:$(dpkg --print-architecture)" symbols)
for needed in $(objdump -p "$program" | grep -oE '(GLIBCXX|CXXABI)_[0-9.]+$'); do
  [[ $known != *" $needed@"* ]] || continue
  echo "$program needs $needed, which Debian's libstdc++6 does not have." >&2
  echo "Let ./dev package link the program, without --program." >&2
  exit 1
done

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
umask 022
mkdir "$work/faultline"
cd "$work/faultline"

cp -r "$ROOT"/packaging/{debian,etc,completion} "$ROOT"/docs .
cp "$ROOT"/CHANGELOG.md NEWS
cp "$ROOT"/packaging/systemd/*.service debian/
install "$program" faultline

mkdir man
./faultline reference manual man

# Files that other programs read stay out of /usr/share/doc, where they would be compressed, or not
# installed at all.
mkdir share
for folder in "$ROOT"/scenarios "$ROOT"/packaging/{prometheus,grafana}; do
  [[ ! -d $folder ]] || cp -r "$folder" share/
done
mkdir -p share/python/pytest_faultline/bin
cp "$ROOT"/packaging/python/pytest_faultline/{*.py,py.typed} share/python/pytest_faultline/
ln -s /usr/bin/faultline share/python/pytest_faultline/bin/faultline

# These libraries are compiled into the program, and their licences ask that their notices go with
# it.
mkdir licenses
for library in libboost1.81-dev libcli11-dev libfmt-dev libjemalloc-dev libjs-dygraphs libre2-dev \
  libsnappy-dev libtomlplusplus-dev libyaml-cpp-dev nlohmann-json3-dev; do
  cp "/usr/share/doc/$library/copyright" "licenses/${library%-dev}"
done

# The date is that of the last commit, so that one program always gives the same package.
date=$(git -C "$ROOT" log -1 --format=%cD 2>/dev/null || date -R -r "$program")
version=$(./faultline --version | cut -d ' ' -f 2)
cat >debian/changelog <<TEXT
faultline ($version) bookworm; urgency=medium

  * Faultline $version. NEWS.gz lists the changes.

 -- $(sed -n 's/^Maintainer: //p' debian/control)  $date
TEXT

dpkg-buildpackage --build=binary --no-sign >"$work/log" 2>&1 || { cat "$work/log" >&2; exit 1; }
grep -i warning "$work/log" >&2 || true
mkdir -p "$output"
rm -f "$output"/faultline_*.deb  # the Containerfile installs whichever version it finds
mv "$work"/faultline_*.deb "$output/"
# The folder is also the context of the Containerfile.
rm -rf "$output/container"
cp -r "$ROOT/packaging/container" "$output/"
chmod -R a+rX "$output/container"
printf '%s\n' "$output"/faultline_*.deb
