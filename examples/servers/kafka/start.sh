#!/bin/sh
# start.sh SERVER.PROPERTIES DATA_DIRECTORY: starts a node of Apache Kafka, whose directories are
# formatted the first time. It adds the listeners, which Kafka wants to match the node's roles.
set -ef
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
java="$java -Xverify:none -XX:-UsePerfData -XX:+DisableAttachMechanism"
java="$java -XX:+UnlockDiagnosticVMOptions -XX:GuaranteedSafepointInterval=0"
java="$java -Dorg.slf4j.simpleLogger.defaultLogLevel=${KAFKA_LOG_LEVEL:-warn} ${KAFKA_OPTS:-}"

# prepare.sh has formatted a directory, and has archived the classes that a node loads.
prepared=$KAFKA_LIBS/prepared
if [ -d "$prepared" ]; then
  java="$java -XX:SharedArchiveFile=$prepared/classes.jsa -cp $(cat "$prepared/classpath")"
else
  java="$java -cp $(find "$KAFKA_LIBS" -name '*.jar' | sort | paste -sd:)"
fi

if [ -n "$(find "$2" -name meta.properties)" ]; then
  :
elif [ -d "$prepared" ] && grep -qx "log.dirs=$2" $settings &&
  grep -q '^process.roles=.*controller' $settings; then
  cp -r "$prepared/formatted/." "$2"
  grep '^node.id=' $settings >> "$2/meta.properties"
  sync
else
  # shellcheck disable=SC2086
  $java kafka.tools.StorageTool format --cluster-id Zh3kqLxQS0y7vT1nW9pB2w --config $settings
  sync
fi
# shellcheck disable=SC2086
exec $java kafka.Kafka $settings
