#!/bin/bash
# usage: run.sh Upgrade | TwoOwners | Downgrade | OldPattern
#
# Shows a bug in Apache Kafka's groups on real processes. It needs Kafka's jars in $KAFKA_LIBS,
# Java, and the ports 19092 and 19093 of the loopback interface. Nothing of Faultline takes part.
set -euo pipefail
program=$(dirname "$0")/${1:?expected Upgrade, TwoOwners, Downgrade or OldPattern}.java
folder=$(mktemp -d)
trap 'kill -9 $! 2>/dev/null; wait 2>/dev/null; rm -rf "$folder"' EXIT
java=(java -Xmx256m -XX:TieredStopAtLevel=1 -cp "$KAFKA_LIBS/*")

printf '%s\n' process.roles=broker,controller node.id=0 controller.listener.names=CONTROLLER \
  controller.quorum.voters=0@127.0.0.1:19093 offsets.topic.replication.factor=1 \
  listeners=PLAINTEXT://127.0.0.1:19092,CONTROLLER://127.0.0.1:19093 \
  "log.dirs=$folder/logs" > "$folder/settings"
"${java[@]}" kafka.tools.StorageTool format --cluster-id Zh3kqLxQS0y7vT1nW9pB2w \
  --config "$folder/settings" &> /dev/null
"${java[@]}" kafka.Kafka "$folder/settings" &> "$folder/log" &

timeout 180 "${java[@]}" -Dorg.slf4j.simpleLogger.defaultLogLevel=off \
  "$program" 127.0.0.1:19092
grep -m1 -o 'IllegalArgumentException: Member.*' "$folder/log" || true
