#!/bin/bash
# prepare.sh RELEASE: does once what each start of a node would otherwise do, for the jars in
# $KAFKA_LIBS. It formats a data directory, and archives the classes that a node loads (AppCDS).
#
# The list of those classes comes from a simulated run. Two preparations differ in their bytes, and
# so do the runs that use them. A report therefore replays only while its `prepared` folder exists.
set -euo pipefail
cd "$(dirname "$0")/../../.."
faultline=${FAULTLINE:-$(command -v faultline || echo build/release/cli/faultline)}
[[ -x $faultline ]] || ./dev build
echo "preparing Apache Kafka $1 for quick starts, which takes about a minute"

new=$KAFKA_LIBS/prepared.new
rm -rf "$new"
mkdir -p "$new"
find "$KAFKA_LIBS" -name '*.jar' | LC_ALL=C sort | paste -sd: > "$new/classpath"

cat > "$new/settings" <<TEXT
process.roles=broker,controller
node.id=0
controller.quorum.voters=0@localhost:9093
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
log.dirs=$new/formatted
TEXT
java -cp "$(<"$new/classpath")" -Dorg.slf4j.simpleLogger.defaultLogLevel=warn \
  kafka.tools.StorageTool format --cluster-id Zh3kqLxQS0y7vT1nW9pB2w --config "$new/settings" \
  >/dev/null
# start.sh adds the node's id, and Kafka gives a directory without an id a new one.
sed -i '/^#/d; /^node.id=/d; /^directory.id=/d' "$new/formatted/meta.properties"

# The clients of Kafka 3 know only the first version of transactions.
sed "s/^like = .*/like = \"kafka-${1%%.*}\"/" examples/servers/kafka/cluster.toml \
  > "$new/cluster.toml"
"$faultline" run "$new/cluster.toml" --seed 1 --out "$new/run" --no-shrink \
  --set duration=4s --set cluster.brokers=1 --set cluster.program.save_data=true \
  --set 'cluster.config={ "group.initial.rebalance.delay.ms" = 0 }' \
  --set 'topic=[{ name = "orders" }, { name = "invoices" }]' --set 'producer[0].topics=["orders"]' \
  --set 'group=[{ name = "billing", commit = "after", every = "200ms" }]' \
  --set 'pipeline=[{ name = "biller", to = "invoices", every = "200ms" }]' \
  --set 'cluster.program.environment.KAFKA_OPTS="-XX:DumpLoadedClassList={{data}}/classes"' \
  > "$new/run.log" 2>&1 || { cat "$new/run.log"; exit 1; }
java -Xshare:dump -Xmx256m -XX:+UseSerialGC -cp "$(<"$new/classpath")" \
  -XX:SharedClassListFile="$(echo "$new"/run/*/data/broker-0/classes)" \
  -XX:SharedArchiveFile="$new/classes.jsa" > "$new/dump.log" 2>&1 ||
  { cat "$new/dump.log"; exit 1; }
rm -r "$new/run" "$new/settings" "$new/cluster.toml" "$new"/*.log
mv "$new" "$KAFKA_LIBS/prepared"
