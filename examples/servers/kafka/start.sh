#!/bin/sh
# start.sh SERVER.PROPERTIES DATA_DIRECTORY: starts a node of Apache Kafka, whose directories are
# formatted the first time. It adds the listeners, which Kafka wants to match the node's roles.
# The jars are in `kafka` beside the settings, or in `new` once an upgrade has made /tmp/upgraded.
#
# With `prepare` as a third argument, it makes the files of prepare.sh in the data directory.
set -ef
# A run must not depend on where the project is.
cd /
unset OLDPWD
jars=${1%/*}/kafka
[ ! -e /tmp/upgraded ] || jars=${1%/*}/new

case $(sed -n 's/^process.roles=//p' "$1") in
  broker) listeners=PLAINTEXT://:9092 ;;
  controller) listeners=CONTROLLER://:9093 ;;
  *) listeners=PLAINTEXT://:9092,CONTROLLER://:9093 ;;
esac
settings=/tmp/server.properties
{
  echo "listeners=$listeners"
  # Before 3.9, Kafka refuses to advertise a controller's listener.
  [ "$listeners" = CONTROLLER://:9093 ] || echo "advertised.listeners=PLAINTEXT://$(uname -n):9092"
  echo controller.listener.names=CONTROLLER
  echo listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
  sed '/^broker.rack=$/d' "$1"
} > $settings

# The options avoid work that a short run does not repay, and threads that wake up for nothing.
java="java -XX:-PrintWarnings -Xms256m -Xmx256m -Xmn128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1"
java="$java -Xverify:none -XX:-UsePerfData -XX:+DisableAttachMechanism -XX:-UseContainerSupport"
java="$java -XX:+UnlockDiagnosticVMOptions -XX:GuaranteedSafepointInterval=0"
java="$java -Dorg.slf4j.simpleLogger.defaultLogLevel=${KAFKA_LOG_LEVEL:-warn} ${KAFKA_OPTS:-}"

# prepare.sh has formatted a directory, and has archived the classes that a node loads.
prepared=$jars/prepared
if [ -d "$prepared" ]; then
  java="$java -XX:SharedArchiveFile=$prepared/classes.jsa"
fi
java="$java -cp $(find "$jars" -maxdepth 1 -name '*.jar' | sort | paste -sd:)"
format() { $java kafka.tools.StorageTool format --cluster-id Zh3kqLxQS0y7vT1nW9pB2w --config "$1"; }

if [ "${3:-}" = prepare ]; then
  $java -Xshare:dump -XX:DumpLoadedClassList= -XX:SharedClassListFile=/tmp/classes \
    -XX:SharedArchiveFile="$2/classes.jsa" > /dev/null
  sed 's,^log.dirs=.*,log.dirs=/tmp/formatted,' $settings > /tmp/format.properties
  format /tmp/format.properties
  # A node adds its id, and Kafka gives a directory without an id a new one.
  sed -i '/^#/d; /^node.id=/d; /^directory.id=/d' /tmp/formatted/meta.properties
  tar --create --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner \
    --file "$2/formatted.tar" -C /tmp/formatted .
  exec sync
elif [ -n "$(find "$2" -name meta.properties)" ]; then
  :
elif [ -d "$prepared" ] && grep -qx "log.dirs=$2" $settings &&
  grep -q '^process.roles=.*controller' $settings; then
  tar --extract --touch --no-same-owner --no-overwrite-dir --file "$prepared/formatted.tar" -C "$2"
  grep '^node.id=' $settings >> "$2/meta.properties"
  sync
else
  format $settings
  sync
fi
find "$jars/" -maxdepth 1 -name 'kafka_*.jar' -printf 'the node runs %f\n'
echo "Kafka starts"
# shellcheck disable=SC2086
exec $java kafka.Kafka $settings
