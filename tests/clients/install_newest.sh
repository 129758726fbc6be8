#!/usr/bin/env bash
# Makes build/newest-clients, a virtual environment with the clients of
# tests/interop/requirements.txt, unless it is up to date. They hide Debian's releases of the same
# clients; the helpers of the tests still need Debian's kafka-python.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
folder=$root/build/newest-clients wanted=$root/tests/interop/requirements.txt

mkdir -p "$root/build"
exec 9>"$folder.lock"
flock 9
! cmp -s "$wanted" "$folder/requirements.txt" || exit 0

echo "installing from PyPI into build/newest-clients: $(grep -v '^#' "$wanted" | paste -sd ' ')" >&2
/usr/bin/python3 -m venv --clear --system-site-packages "$folder" >&2
"$folder/bin/python" -m pip install --quiet --disable-pip-version-check --only-binary :all: \
  -r "$wanted" >&2
cp "$wanted" "$folder/requirements.txt"
