# `./dev ecosystem`. ./dev sources this file.
# shellcheck shell=bash

cmd_ecosystem() {
  local names=() systems=(faultline) options=() name system
  while (($#)); do
    case $1 in
      --table) PYTHONPATH=$ROOT/tests exec "$PYTHON" -B -m ecosystem.verdicts ;;
      --apache) systems=(faultline kafka) && export FAULTLINE_WITH_APACHE=1 ;;
      --help) die "usage: ./dev ecosystem [--table | --apache] [NAME...] [PYTEST OPTIONS]" ;;
      -*) options=("$@") && break ;;
      *) names+=("$1") ;;
    esac
    shift
  done

  need "${TEST_PACKAGES[@]}" zookeeper-bin
  local wanted=" ${names[*]:-slurm servers- service- docs- supervisor-} "
  [[ $wanted != *" slurm "* ]] || need munge slurm-client slurmctld slurmd
  [[ ! $wanted =~ \ (servers|service|docs|queue)- ]] || need "${SERVER_PACKAGES[@]}" git iproute2
  [[ $wanted != *" supervisor-"* ]] || need libpython3.13-testsuite iproute2

  local file=$ROOT/tests/ecosystem/test_ecosystem.py tests=()
  for name in "${names[@]}"; do
    for system in "${systems[@]}"; do tests+=("$file::test_program[$name-$system]"); done
  done
  cmd_pytest --tier all --verbose "${tests[@]:-$file}" "${options[@]}"
}
