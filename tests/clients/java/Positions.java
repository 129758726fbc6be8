// What a consumer's calls imply about the records that it gets next. The topics have no gaps.

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;

final class Positions {
  private static final Pattern SHRUNK =
      Pattern.compile("(?:is out of range|Truncation detected) for partition ([\\w-]+)");

  final Set<TopicPartition> paused = new HashSet<>();

  private final Calls calls;
  // A partition is missing if only the cluster knows its position.
  private final Map<TopicPartition, Long> next = new HashMap<>();
  // The library has found that their logs have shrunk, as when a topic is created anew.
  private final Set<String> shrunk = ConcurrentHashMap.newKeySet();

  Positions(Calls calls) {
    this.calls = calls;
  }

  // Null if it is unknown.
  Long next(TopicPartition partition) {
    return next.get(partition);
  }

  void sought(TopicPartition partition, long offset) {
    next.put(partition, offset);
  }

  void forget(Collection<TopicPartition> partitions) {
    partitions.forEach(next::remove);
  }

  void dropped(Collection<TopicPartition> partitions) {
    forget(partitions);
    partitions.forEach(paused::remove);
  }

  void polled(ConsumerRecords<String, String> records) {
    for (var partition : records.partitions()) {
      if (paused.contains(partition)) {
        calls.broken("poll() returns no records of a paused partition", partition.toString());
      }
      for (var record : records.records(partition)) {
        expect("poll() continues at the consumer's position", partition, record.offset());
        next.put(partition, record.offset() + 1);
      }
    }
    records.nextOffsets().forEach((partition, offset) -> {
      expect("nextOffsets() follows the last record", partition, offset.offset());
    });
  }

  void reported(TopicPartition partition, long position) {
    expect("position() is the offset of the next record", partition, position);
  }

  void logged(String message) {
    var match = SHRUNK.matcher(message);
    if (match.find()) shrunk.add(match.group(1));
  }

  private void expect(String promise, TopicPartition partition, long offset) {
    var expected = next.get(partition);
    if (expected == null || expected == offset) return;
    if (shrunk.remove(partition.toString())) {
      next.remove(partition);
    } else {
      calls.broken(promise, partition + " is at " + offset + ", expected " + expected);
    }
  }
}
