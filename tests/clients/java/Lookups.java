// A consumer's questions about offsets and topics, which change nothing.

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

final class Lookups {
  private final Reader reader;
  // Null for the default.
  private final Duration timeout;

  private Lookups(Reader reader, Duration timeout) {
    this.reader = reader;
    this.timeout = timeout;
  }

  static void askOne(Draw draw, Reader reader, Duration timeout) {
    new Lookups(reader, timeout).askOne(draw);
  }

  private void askOne(Draw draw) {
    var consumer = reader.consumer;
    var partitions = draw.atLeastOne(Topics.PARTITIONS);
    switch (draw.between(0, 5)) {
      case 0 -> {
        var asked = Set.copyOf(partitions);
        ask("committed", () -> consumer.committed(asked), t -> consumer.committed(asked, t));
      }
      case 1 ->
        expectAll(partitions,
            ask("beginningOffsets",
                ()
                    -> consumer.beginningOffsets(partitions),
                t -> consumer.beginningOffsets(partitions, t)));
      case 2 ->
        expectAll(partitions,
            ask("endOffsets",
                () -> consumer.endOffsets(partitions), t -> consumer.endOffsets(partitions, t)));
      case 3 -> offsetsForTime(partitions, System.currentTimeMillis() - draw.scale(0, 20_000));
      case 4 -> ask("listTopics", consumer::listTopics, consumer::listTopics);
      default -> {
        var topic = partitions.getFirst().topic();
        ask("partitionsFor",
            () -> consumer.partitionsFor(topic), t -> consumer.partitionsFor(topic, t));
      }
    }
  }

  private void offsetsForTime(List<TopicPartition> partitions, long timestamp) {
    var times = new HashMap<TopicPartition, Long>();
    partitions.forEach(partition -> times.put(partition, timestamp));
    var found = ask("offsetsForTimes",
        ()
            -> reader.consumer.offsetsForTimes(times),
        t -> reader.consumer.offsetsForTimes(times, t));
    if (!found.ok()) return;
    found.value().forEach((partition, offset) -> {
      if (offset != null && offset.timestamp() < timestamp) {
        reader.calls.broken("offsetsForTimes() finds no earlier record",
            partition + " has " + offset + " for " + timestamp);
      }
    });
  }

  // With a timeout of zero the result may be empty.
  private void expectAll(
      List<TopicPartition> partitions, Call.Outcome<Map<TopicPartition, Long>> offsets) {
    if (!offsets.ok() || Duration.ZERO.equals(timeout)) return;
    if (partitions.stream().anyMatch(partition -> offsets.value().get(partition) == null)) {
      reader.calls.broken("a look-up of offsets has one for each partition",
          offsets.value() + " for " + partitions);
    }
  }

  private <T> Call.Outcome<T> ask(String function, Callable<T> plain, Function<Duration, T> timed) {
    return reader.note(reader.blocking(function, timeout)
            .get(timeout == null ? plain : () -> timed.apply(timeout)));
  }
}
