#!/bin/sh
# start.sh broker BROKER.XML DATA_DIRECTORY: starts a broker of Artemis.
# start.sh client HOSTS add|read: starts the client.
# The jars and the client's class are in $ARTEMIS_LIBS.
set -eu

# The options avoid work that a short run does not repay.
java="java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData"
java="$java --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"
classes=$ARTEMIS_LIBS/classes:$(find "$ARTEMIS_LIBS/" -name '*.jar' | sort | paste -sd:)

# shellcheck disable=SC2086
[ "$1" = broker ] || exec $java -cp "$classes" Client "$2" "$3"

mkdir -p "$3/etc"
ln -sf "$2" "$3/etc/broker.xml"
# shellcheck disable=SC2086
exec $java -cp "$classes" org.apache.activemq.artemis.core.server.embedded.Main "$3"
