#!/bin/bash
# Shows on a real process that Apache Kafka 4 deletes a partition's records if it is started while
# its disk is full. It needs Kafka's jars in $KAFKA_LIBS, Java, kcat and iproute2, and root for
# a small ext4 file system and a network of its own. Nothing of Faultline takes part.
set -euo pipefail
[[ ${1:-} == inside ]] || exec unshare --mount --net "$0" inside
ip link set lo up
folder=$(mktemp -d)
trap 'end; umount "$folder/disk"; rm -rf "$folder"' EXIT
mkdir "$folder/disk"
mkfs.ext4 -q -b 4096 -m 0 "$folder/image" 64M > /dev/null
mount -o loop "$folder/image" "$folder/disk"

printf '%s\n' process.roles=broker,controller node.id=0 controller.listener.names=CONTROLLER \
  controller.quorum.voters=0@localhost:9093 advertised.listeners=PLAINTEXT://127.0.0.1:9092 \
  listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://localhost:9093 \
  "log.dirs=$folder/disk/logs" "metadata.log.dir=$folder/metadata" > "$folder/settings"
java=(java -Xmx512m -cp "$KAFKA_LIBS/*" -Dorg.slf4j.simpleLogger.defaultLogLevel=warn)
"${java[@]}" kafka.tools.StorageTool format --cluster-id Zh3kqLxQS0y7vT1nW9pB2w \
  --config "$folder/settings" > /dev/null

# Returns when the broker serves, or has ended.
start() {
  "${java[@]}" kafka.Kafka "$folder/settings" >> "$folder/log" 2>&1 &
  broker=$!
  for _ in {1..120}; do
    kill -0 $broker 2>/dev/null && ! kcat -b 127.0.0.1 -L -m 1 &>/dev/null || break
    sleep 1
  done
}
end() { { kill -9 $broker && wait $broker; } 2>/dev/null || true; }
# ext4 frees some blocks each time that it has written the others.
fill() {
  for _ in 1 2 3 4; do
    dd if=/dev/zero of="$folder/disk/other" bs=1k oflag=append conv=notrunc 2>/dev/null || true
    sync -f "$folder/disk"
  done
}
write() { kcat -b 127.0.0.1 -P -t orders -X batch.num.messages=10 -X message.timeout.ms=10000; }
count() { timeout 60 kcat -b 127.0.0.1 -C -t orders -e -q | wc -l; }

start
seq 1000 | write
echo "the topic has $(count) records"

echo "the disk fills up"
fill
seq 100000 | write 2>/dev/null || true
grep -m1 -o 'Shutdown broker because all log dirs' "$folder/log"
end

echo "the broker is started again"
fill
start
grep -o 'Found invalid offset during recovery.*' "$folder/log" || true
end

echo "space is freed, and the broker is started again"
rm "$folder/disk/other"
start
echo "the topic has $(count) records"
