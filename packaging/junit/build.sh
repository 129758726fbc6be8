#!/usr/bin/env bash
# Makes the jar of the JUnit extension in OUT, and prints its path. `./dev release` calls this.
# STAGE has bin/faultline, LICENSE and licenses/. Maven works in a copy, so the tree stays clean.
set -euo pipefail

die() { printf '%s\n' "$*" >&2; exit 2; }

(($# == 4)) || die "usage: $0 STAGE ARCH VERSION OUT"
stage=$1 arch=$2 version=$3 out=$4
[[ $arch == x86_64 || $arch == aarch64 ]] || die "ARCH must be x86_64 or aarch64, not '$arch'"
command -v mvn >/dev/null || die "Maven is missing; ./dev release installs it"

here=$(dirname "${BASH_SOURCE[0]}")
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT

cp -R "$here/src" "$copy"
sed "s|<version>0-SNAPSHOT<|<version>$version<|" "$here/pom.xml" >"$copy/pom.xml"
install -D "$stage/bin/faultline" "$copy/resources/faultline/junit/linux-$arch/faultline"
mkdir "$copy/resources/META-INF"
cp -RL "$stage/LICENSE" "$stage/licenses" "$here/NOTICE" "$copy/resources/META-INF"

mvn --batch-mode --quiet --file "$copy" package >&2
jar=$out/faultline-junit-$version-linux-$arch.jar
install -D -m 644 "$copy/target/faultline-junit.jar" "$jar"
printf '%s\n' "$jar"
