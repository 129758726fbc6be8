#!/usr/bin/env bash
# The steps of docs/testing/properties.md: install, build examples/outside elsewhere with the
# system's compiler, see a failure shrink.
set -euo pipefail
source=$1 build=$2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

cmake --install "$build" --prefix "$work/installed" >/dev/null
mv installed moved
if grep -rF "$source" moved/lib*/ --include='*.cmake'; then exit 1; fi
moved/bin/faultline --version
cp -r "$source/examples/outside" mine
cmake -S mine -B mine/build -G Ninja -DCMAKE_PREFIX_PATH="$work/moved"
cmake --build mine/build

if mine/build/first >failure; then exit 1; fi
cat failure
grep -q 'was given twice' failure
[[ $(grep '^kind' failure) == 'kind = "power_loss"' ]]
mine/build/first sync
mine/build/tickets_test

# The first steps of docs/testing/your-own-system.md.
cp -r "$source/examples/primary_backup" register
cmake -S register -B register/build -G Ninja -DCMAKE_PREFIX_PATH="$work/moved"
cmake --build register/build
register/build/primary_backup run register/faults.toml --seeds 1..20
