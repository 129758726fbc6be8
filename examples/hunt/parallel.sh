#!/usr/bin/env bash
# One hunt in SHARDS parts with GNU parallel, merged into ./hunt. Arguments go to each
# `faultline hunt`.
#
#   SHARDS=8 examples/hunt/parallel.sh --budget 1h
#       on this machine, a shard on each core
#   SHARDS=64 HOSTS=a,b,c,d examples/hunt/parallel.sh --budget 1h
#       over ssh; each host has the program as $FAULTLINE
set -euo pipefail
FAULTLINE=${FAULTLINE:-faultline}
SHARDS=${SHARDS:-$(nproc)}

remote=()
[[ -z ${HOSTS:-} ]] || remote=(--sshlogin "$HOSTS" --return 'hunt-{}')
mapfile -t shards < <(seq "$SHARDS")
# a shard that cannot start must not count with the tally of an earlier hunt
rm -f hunt-[0-9]*/hunt.json

# A shard that finds something ends with status 1. The merge says so again, and fails if a shard has
# left no tally.
parallel "${remote[@]}" --tag --quote "$FAULTLINE" hunt --jobs 1 \
  --shard "{}/$SHARDS" "$@" ::: "${shards[@]}" >&2 || true
exec "$FAULTLINE" hunt merge "${shards[@]/#/hunt-}"
