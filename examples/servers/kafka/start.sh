#!/bin/sh
# start.sh SERVER.PROPERTIES DATA_DIRECTORY: starts a node of Apache Kafka, whose directory is
# formatted the first time.
set -e
java="java -XX:-PrintWarnings -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xverify:none"
java="$java -cp $KAFKA_LIBS/* -Dorg.slf4j.simpleLogger.defaultLogLevel=warn"
set -f
# shellcheck disable=SC2086
[ -f "$2/meta.properties" ] ||
  $java kafka.tools.StorageTool format --cluster-id Zh3kqLxQS0y7vT1nW9pB2w --config "$1"
# shellcheck disable=SC2086
exec $java kafka.Kafka "$1"
