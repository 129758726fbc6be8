#!/usr/bin/env bash
# link.sh WHICH LIST COMMAND...: runs a link command with static archives in place of shared
# libraries. It writes the archives' paths to LIST, from which a release finds their licences.
#
# WHICH is `all`, or `c++` for only those that need the C++ library. They would load the system's
# copy of it beside the program's own.
set -euo pipefail

which=$1 list=$2
shift 2
command=()
: >"$list"
for word in "$@"; do
  if [[ $which == c++ && $word == *.so* && $(objdump -p "$word" 2>&1) != *libstdc++.so* ]]; then
    command+=("$word")
    continue
  fi
  case ${word##*/} in
    # Portable.cmake supplies fmt. The program has compiled toml++ from its headers.
    libfmt.so* | libtomlplusplus.so*) continue ;;
    # Portable.cmake builds these beside LIST. An archive must come after all that use it.
    libisal.so | libnats.so) command+=("${list%/*}/$(basename "$word" .so).a"); continue ;;
    libbson-1.0.so*) archive=${word%/*}/libbson-static-1.0.a ;;
    libjemalloc.so*) archive=${word%.so*}_pic.a ;;
    lib*.so | lib*.so.*) archive=${word%.so*}.a ;;
    *) command+=("$word"); continue ;;
  esac
  if [[ ! -f $archive ]]; then
    echo "$archive is missing. Install it, or build that library in cmake/Portable.cmake." >&2
    exit 1
  fi
  command+=("$archive")
  printf '%s\n' "$archive" >>"$list"
done
exec "${command[@]}"
