#!/usr/bin/env bash
# debian_source.sh PACKAGE[=VERSION]...: downloads Debian 12's source packages into the current
# folder, from the mirrors of this machine. apt checks them against Debian's signature. It gets
# lists of its own, so the script needs no root and leaves the machine's settings alone.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/lists/partial"
apt-get indextargets --no-release-info --format 'deb-src $(REPO_URI) $(RELEASE) $(COMPONENT)' |
  grep -E '/debian(-security)?(/|\.list/?) bookworm(-security|-updates)? main$' |
  sort -u >"$work/sources.list" ||
  { echo "apt has no mirror of Debian 12 (bookworm). Use a debian:12 container." >&2; exit 1; }

# The machine's hooks are for its own lists.
printf '#clear APT::Update::%s;\n' Pre-Invoke Post-Invoke Post-Invoke-Success >"$work/apt.conf"
apt=(apt-get -qq -c "$work/apt.conf" -o "Dir::Etc::SourceList=$work/sources.list"
  -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work"
  -o "APT::Sandbox::User=$(id -un)")
"${apt[@]}" update >&2
if ! "${apt[@]}" source --download-only "$@" >/dev/null; then
  echo "The source of $* was not downloaded. If Debian has replaced that version, upgrade" >&2
  echo "this machine's packages and remove build/sysroot-aarch64." >&2
  exit 1
fi
