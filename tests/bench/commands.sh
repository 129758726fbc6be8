# `./dev bench`. ./dev sources this file.
# shellcheck shell=bash

bench_usage() {
  cat <<'TEXT'
usage: ./dev bench NAME [OPTIONS]

  bench NAME [--json]             build and run a benchmark: sim, broker, cluster or checkers
  bench app [mistakes | runtimes] how soon `app` finds each known mistake, and what a minute of each
                                  runtime costs
  bench app cost [--against FILE] the processor time of a verdict on five correct programs, beside
                                  another build
  bench app generated [--seed N]  how often `app` is right about programs with known guarantees;
                                  --broker takes rabbitmq, redis, nats or systems
  bench app published [ROW...]    which published bugs of clients and applications `app` finds
                                  (hours); the next call resumes; ROW may be a table: clients,
                                  applications or blind
  bench breadth [--only ROW...]   how the time and memory of each command grow with an input ten
                                  times as large; --list names the rows
  bench against PROGRAM           runs of a hunt, idle partitions and unknown outcomes, beside
                                  another build
  bench machines [BUG...]         which known bugs the general state machines find, in how many
                                  steps, and their speed beside real brokers (about an hour)
  bench programs [--only NAME]    what a simulated minute of other people's servers costs, and
                                  whether their runs are deterministic
  bench releases [TICKET...]      which published bugs of Apache Kafka a hunt finds in its releases
                                  (hours); the next call resumes
  bench shrink [NAME...] [--json] shrink a failure of each known bug, beside a scenario that was
                                  written for that bug
  bench versus [--alone] [--json] the last part of `bench cluster`: failover and costs, beside
                                  Apache Kafka or alone
  bench coordinators [--alone]    groups, offsets, transactions and compaction, beside Apache Kafka
                                  or alone
  bench costs [--alone] [--plain] one broker's processor time for each message, beside Apache Kafka;
                                  what security adds
  bench fidelity [NAME...]        the same faults on Apache Kafka and on like = "kafka-4";
                                  --recorded only simulates
  bench image [--runs 5]          the container image's size, idle memory and time to the first
                                  record, beside Apache Kafka; needs root and Debian 12
  bench partitions [--dir DIR]    what 10,000 idle partitions cost three brokers
  bench shares [--alone]          share groups: processor time for a record, and the pause after a
                                  kill, beside Apache Kafka or alone
  bench start [--gigabytes 10]    the bytes and the time of a start with a large log, clean and
                                  after a kill, beside Apache Kafka
  bench threads [--against FILE]  the busiest thread's and the total processor time for a megabyte,
                                  plain, with zstd and with TLS, over one connection and four,
                                  beside another build
  bench stalls [--against FILE]   what keeps a write waiting: administration and failover beside
                                  10,000 topics, handshakes and connections; beside another build
  bench zookeeper [--alone]       costs, failover and a million znodes, beside Apache ZooKeeper or
                                  alone
  bench hunt [--budget 10m]       seeds and seconds until a blind hunt finds each known bug, by
                                  strategy; the next call goes on
TEXT
}

# What needs outside clients, or Apache Kafka, is measured by bench/versus; for `cluster` it runs
# the program's own part first.
cmd_bench() {
  [[ ${1:---help} != --help ]] || { bench_usage; return; }
  if [[ $1 == hunt ]]; then
    build_program
    exec "$PYTHON" -B "$ROOT/tests/bench/hunts.py" --build "$ROOT/build/$PRESET" bug "${@:2}"
  fi
  if [[ ${1:-} == app || ${1:-} == programs ]]; then
    local -A scripts=([app]=bench.py [programs]=servers_bench.py)
    need kcat
    [[ $1 == app ]] || need "${SERVER_PACKAGES[@]}"
    [[ ! ${2:-} =~ ^(generated|cost)$ ]] ||
      need postgresql rabbitmq-server redis-server nats-server
    with_app
    build_program
    exec "$PYTHON" -B "$ROOT/tests/applications/${scripts[$1]}" \
      --program "$ROOT/build/$PRESET/cli/faultline" "${@:2}"
  fi
  if [[ ${1:-} == zookeeper || ${1:-} == fidelity ]]; then
    local -A modules=([zookeeper]=zookeeper.bench [fidelity]=bench.fidelity)
    build_program
    PYTHONPATH=$ROOT/tests exec "$PYTHON" -B -m "${modules[$1]}" \
      --program "$ROOT/build/$PRESET/cli/faultline" "${@:2}"
  fi
  if [[ $1 == machines ]]; then
    build_program
    PYTHONPATH=$ROOT/tests:$ROOT/packaging/python exec "$PYTHON" -B -m bench.state_machines \
      --program "$ROOT/build/$PRESET/cli/faultline" "${@:2}"
  fi
  if [[ $1 == breadth || $1 == against ]]; then
    local -A modules=([breadth]=bench.breadth [against]=bench.breadth.against)
    need time
    if [[ $1 == breadth ]]; then
      need kcat
      with_app
      build_program faultline_property_bench primary_backup
    else
      build_program
    fi
    PYTHONPATH=$ROOT/tests:$ROOT/tests/interop exec "$PYTHON" -B -m "${modules[$1]}" \
      --program "$ROOT/build/$PRESET/cli/faultline" "${@:2}"
  fi
  if [[ $1 == image ]]; then
    need "${IMAGE_TEST_PACKAGES[@]}"
    need_java
    with_app
    build_program faultline_packaged
    PYTHONPATH=$ROOT/tests exec "$PYTHON" -B -m containers.bench \
      --program "$ROOT/build/$PRESET/packaged/faultline_packaged" "${@:2}"
  fi
  if [[ ${1:-} == shrink || ${1:-} == releases ]]; then
    [[ $1 == shrink ]] || { need_java && with_app; }
    build_program
    exec "$PYTHON" -B "$ROOT/tests/bench/$1" \
      --program "$ROOT/build/$PRESET/cli/faultline" "${@:2}"
  fi
  if [[ ${1:-} =~ ^(costs|partitions|shares|stalls|start|threads)$ ]]; then
    need kcat openssl valgrind
    build_program
    exec "$PYTHON" -B "$ROOT/tests/bench/versus" \
      --program "$ROOT/build/$PRESET/cli/faultline" "$@"
  fi
  local bench=$ROOT/build/$PRESET/tests/bench/faultline_bench
  build_program faultline_bench
  [[ ${1:-} == cluster || ${1:-} == versus || ${1:-} == coordinators ]] || exec "$bench" "$@"
  need kcat
  exec "$PYTHON" -B "$ROOT/tests/bench/versus" \
    --program "$ROOT/build/$PRESET/cli/faultline" --bench "$bench" "$@"
}
