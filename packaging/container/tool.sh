# What the tools in bin/ share. Each translates the command line of one of Kafka's tools into
# commands of `faultline`. An option that a tool cannot carry out is an error.
# shellcheck shell=bash disable=SC2034
set -euo pipefail

HERE=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
# Kafka's tools try this long to reach a broker, and containers that create topics rely on it.
TIMEOUT_SECONDS=60
CONNECTION_OPTIONS='bootstrap-server= command-config= zookeeper='
# Where `kafka-storage format` leaves its arguments for the broker's start.
FORMAT_FILE=${TMPDIR:-/tmp}/faultline-format

declare -A option=()
words=() connection=()

die() {
  printf '%s: %s\n' "${0##*/}" "$1" >&2
  exit "${2:-2}"
}

unsupported() { die "$1 is not supported by Faultline's image; see \`faultline --help\`"; }

# parse 'FLAG NAME= ...' ARGUMENT...: fills `option` and `words`. The values of a repeated option
# become lines. As in Kafka, one dash is enough, and so is an unambiguous start of a name.
parse() {
  local known=$1 name value candidate matches
  shift
  while (($#)); do
    if [[ $1 != -?* ]]; then
      words+=("$1") && shift
      continue
    fi
    name=${1%%=*} && name=${name#-} && name=${name#-} matches=()
    if [[ $name == help ]]; then
      echo "${0##*/} of Faultline's image has these options:"
      for candidate in $known; do echo "  --${candidate/=/ VALUE}"; done
      exit
    fi
    for candidate in $known; do
      [[ $candidate != "$name"* ]] || matches+=("$candidate")
      [[ ${candidate%=} != "$name" ]] || { matches=("$candidate") && break; }
    done
    ((${#matches[@]} == 1)) || unsupported "${1%%=*}"

    name=${matches[0]%=} value=''
    if [[ ${matches[0]} != *= ]]; then
      [[ $1 != *=* ]] || die "--$name takes no value"
    elif [[ $1 == *=* ]]; then
      value=${1#*=}
    else
      (($# > 1)) || die "--$name needs a value"
      value=$2 && shift
    fi
    option[$name]=${option[$name]+${option[$name]}$'\n'}$value
    shift
  done
}

has() { [[ -v option[$1] ]]; }
require() { has "$1" || die "--$1 is missing"; }
values_of() { ! has "$1" || printf '%s\n' "${option[$1]}"; }
expect_words() { [[ ${words[*]} == "$1" ]] || unsupported "the argument '${words[*]}'"; }

# synonym OTHER NAME: treats the option OTHER as NAME.
synonym() {
  has "$1" || return 0
  option[$2]=$(values_of "$2" && values_of "$1")
  unset "option[$1]"
}

# only NAME...: refuses all other options, apart from those of the connection.
only() {
  local name
  for name in "${!option[@]}"; do
    [[ " $* ${CONNECTION_OPTIONS//=/} " == *" $name "* ]] || unsupported "--$name with --$1"
  done
}

# pass NAME [OURS]: appends each value of the option to `arguments`.
arguments=()
pass() {
  local value
  has "$1" || return 0
  while IFS= read -r value; do arguments+=("--${2:-$1}" "$value"); done <<<"${option[$1]}"
}

# retry SECONDS COMMAND...: repeats the command until it succeeds or the time is up.
retry() {
  local deadline=$((SECONDS + $1))
  until "${@:2}"; do
    ((SECONDS < deadline)) || return 1
    sleep 0.2
  done
}

# znode_children SERVERS PATH
znode_children() { faultline znode ls -s "$1" "$2" | sed -E '1d; s/  .*//; s|.*/||'; }

# Old tools name ZooKeeper, in which each running broker has its address.
find_brokers() {
  local id
  option[bootstrap-server]=$(
    for id in $(znode_children "${option[zookeeper]}" /brokers/ids 2>/dev/null); do
      faultline znode get -s "${option[zookeeper]}" "/brokers/ids/$id" && echo
    done | sed -nE 's/.*"host":"([^"]*)","port":([0-9]+).*/\1:\2/p' | paste -sd ,
  )
  [[ -n ${option[bootstrap-server]} ]]
}

# Makes the options with which `ask` reaches the brokers.
connect() {
  ! has zookeeper || has bootstrap-server || retry "$TIMEOUT_SECONDS" find_brokers ||
    die "found no running broker in ${option[zookeeper]}" 1
  has command-config || require bootstrap-server
  ! has bootstrap-server ||
    connection+=(-b "$(sed -E 's|[[:alnum:]_-]+://||g' <<<"${option[bootstrap-server]}")")
  ! has command-config || connection+=(--command-config "${option[command-config]}")
  connection+=(--timeout "${TIMEOUT_SECONDS}s")
}

ask() { faultline "$@" "${connection[@]}"; }

# Prints the id, the address and the rack of each broker that serves.
active_brokers() { ask quorum brokers | awk '$2 == "active" { print $1, $3, $4 }'; }
cluster_id() { ask quorum brokers | sed -n '1s/^cluster //p'; }
