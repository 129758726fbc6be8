#!/bin/bash
# prepare.sh RELEASE: does once what each start of a node would otherwise do, for the jars in
# $KAFKA_LIBS. It formats a data directory, and archives the classes that a node loads (AppCDS).
#
# All of it happens in a simulated run, so the same build of Faultline makes the same bytes in any
# clone, and a report replays there. Another build may not, so it prepares the release again.
set -euo pipefail
cd "$(dirname "$0")/../../.."
faultline=${FAULTLINE:-$(command -v faultline || echo build/release/cli/faultline)}
[[ -x $faultline ]] || ./dev build

here=examples/servers/kafka
stamp=$(cat "$faultline" $here/{prepare.sh,start.sh,cluster.toml} | cksum)
is_prepared() { [[ $(cat "$KAFKA_LIBS/prepared/stamp" 2> /dev/null) == "$stamp" ]]; }
# `with` holds a shared lock while its command runs, because each start reads the prepared files.
exec 9< "$KAFKA_LIBS"
until is_prepared || flock --wait 5 9; do
  echo "waiting for another command that uses Apache Kafka $1"
done
! is_prepared || exit 0
echo "preparing Apache Kafka $1 for quick starts, which takes about a minute"

new=$(mktemp -d)
trap 'rm -rf "$new"' EXIT
rm -rf "$KAFKA_LIBS"/prepared{,.new}
# The archive records the times of the jars.
touch --date=2023-11-01T00:00:00Z "$KAFKA_LIBS"/*.jar

action="$here/start.sh {{files}}/server.properties {{data}} prepare"
# The clients of Kafka 3 know only the first version of transactions.
sed "s/^like = .*/like = \"kafka-${1%%.*}\"/" $here/cluster.toml > "$new/cluster.toml"
"$faultline" run "$new/cluster.toml" --seed 1 --out "$new/run" --no-shrink \
  --set duration=5s --set cluster.brokers=1 --set cluster.program.save_data=true \
  --set 'cluster.config={ "group.initial.rebalance.delay.ms" = 0 }' \
  --set 'topic=[{ name = "orders" }, { name = "invoices" }]' --set 'producer[0].topics=["orders"]' \
  --set 'group=[{ name = "billing", commit = "after", every = "200ms" }]' \
  --set 'pipeline=[{ name = "biller", to = "invoices", every = "200ms" }]' \
  --set 'fault=[{ at = "4s", kind = "offline_command", action = "prepare" }]' \
  --set "cluster.program.actions.prepare='$action'" \
  --set "cluster.program.environment.PATH='$(dirname "$(command -v java)"):/usr/bin:/bin'" \
  --set 'cluster.program.environment.KAFKA_OPTS="-XX:DumpLoadedClassList=/tmp/classes"' \
  > "$new/log" 2>&1 || { cat "$new/log"; exit 1; }

mkdir "$KAFKA_LIBS/prepared.new"
cp "$new"/run/*/data/broker-0/{classes.jsa,formatted.tar} "$KAFKA_LIBS/prepared.new"
echo "$stamp" > "$KAFKA_LIBS/prepared.new/stamp"
mv "$KAFKA_LIBS"/prepared{.new,}
