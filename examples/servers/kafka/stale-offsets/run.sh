#!/bin/bash
# Shows on real processes that a replaced group coordinator of Apache Kafka returns old offsets, so
# that a transactional copier writes a record twice. It needs Kafka's jars in $KAFKA_LIBS, Java,
# socat, and the ports 19090 to 19093 of the loopback interface. Nothing of Faultline takes part.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
folder=$(mktemp -d)
processes=()
trap 'kill -9 -- "${processes[@]}" 2>/dev/null; wait 2>/dev/null; rm -rf "$folder"' EXIT
java=(java -Xmx256m -XX:TieredStopAtLevel=1 -cp "$KAFKA_LIBS/*")
java+=(-Dorg.slf4j.simpleLogger.defaultLogLevel=error)

# start ID ADDRESS_OF_THE_OTHERS SETTING...
start() {
  printf '%s\n' "$2 cluster" "127.0.0.1 localhost $HOSTNAME" > "$folder/$1.hosts"
  local java=("${java[@]}" "-Djdk.net.hosts.file=$folder/$1.hosts")
  printf '%s\n' "node.id=$1" controller.quorum.voters=0@cluster:19090 "log.dirs=$folder/$1" \
    controller.listener.names=CONTROLLER offsets.topic.num.partitions=1 \
    transaction.state.log.num.partitions=1 "${@:3}" > "$folder/$1.properties"
  "${java[@]}" kafka.tools.StorageTool format --cluster-id Zh3kqLxQS0y7vT1nW9pB2w \
    --config "$folder/$1.properties" > /dev/null
  "${java[@]}" kafka.Kafka "$folder/$1.properties" > "$folder/$1.log" 2>&1 &
  processes+=($!)
}

# Broker 1 reaches the other nodes through proxies. They have a process group of their own, so that
# one signal stops all of their connections.
# shellcheck disable=SC2016
setsid bash -c 'for port in 19090 19092 19093; do
  socat TCP-LISTEN:$port,bind=127.0.0.2,reuseaddr,fork TCP:127.0.0.1:$port &
done; wait' 2>/dev/null &
proxy=-$!
processes+=("$proxy")
start 0 127.0.0.1 process.roles=controller listeners=CONTROLLER://cluster:19090
for id in 1 2 3; do
  start $id 127.0.0.$((id == 1 ? 2 : 1)) process.roles=broker \
    listeners=PLAINTEXT://127.0.0.1:1909$id advertised.listeners=PLAINTEXT://cluster:1909$id
done
for id in 1 2 3; do
  timeout 120 bash -c "until (: > /dev/tcp/127.0.0.1/1909$id) 2>/dev/null; do sleep 1; done"
done
timeout 180 "${java[@]}" "-Djdk.net.hosts.file=$folder/0.hosts" "$here/Copier.java" \
  127.0.0.1:19092,127.0.0.1:19093 "$proxy"
