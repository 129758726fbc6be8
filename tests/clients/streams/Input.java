// The events of each input partition, as a pure function of the seed and the event's number.

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

final class Input {
  // Event time has steps of a tick, so that events often lie on a window's bound. A store's least
  // segment has six ticks.
  static final long TICK_MS = 10_000;
  // More ticks than a run has.
  static final int FOREVER = 100_000;

  // `delay` is the number of ticks by which the event is out of order. Joins have two sides.
  record Event(int number, String key, long timeMs, int delay, boolean left) {}

  private static final int KEYS = 4;
  // Each so many events, one has no delay. So stream time keeps up with the numbers.
  private static final int PUNCTUAL = 4;

  final int partitions;
  final int mostDelay;

  private final long seed;
  private final long originMs;
  private final List<List<String>> keys;

  Input(long seed, Draw draw, int mostDelay) {
    this.seed = seed;
    this.mostDelay = mostDelay;
    partitions = draw.between(1, 3);
    // A store that retains FOREVER has segments of half that length, and a run crosses into the
    // next.
    originMs = (FOREVER - draw.between(0, 100)) * TICK_MS;
    keys = IntStream.range(0, partitions).mapToObj(this::findKeys).toList();
  }

  static Duration ticks(int count) { return Duration.ofMillis(count * TICK_MS); }

  Event event(int partition, int number) {
    var random = new SplittableRandom(seed * 31 + ((long) partition << 32) + number);
    var key = keys.get(partition).get(random.nextInt(KEYS));
    boolean delayed = number % PUNCTUAL != 0 && random.nextBoolean();
    int delay = delayed ? Math.min(number, random.nextInt(mostDelay + 1)) : 0;
    return new Event(number, key, timeMs(number - delay), delay, random.nextBoolean());
  }

  // The event behind a record of the input, whose value is its number.
  Event event(String key, String value) { return event(partition(key), Integer.parseInt(value)); }

  // The events of `key` from one time to another, both included, in the order of their numbers.
  List<Event> between(String key, long fromMs, long toMs) {
    var found = new ArrayList<Event>();
    for (int number = Math.max(0, tick(fromMs)); number <= tick(toMs) + mostDelay; number++) {
      var event = event(partition(key), number);
      if (event.key.equals(key) && fromMs <= event.timeMs && event.timeMs <= toMs)
        found.add(event);
    }
    return found;
  }

  // The highest time of the events up to `number`.
  long streamTimeMs(int partition, int number) {
    return IntStream.rangeClosed(number - number % PUNCTUAL, number)
        .mapToLong(earlier -> event(partition, earlier).timeMs)
        .max()
        .orElseThrow();
  }

  long timeMs(int tick) { return originMs + tick * TICK_MS; }

  int tick(long timeMs) { return (int) Math.floorDiv(timeMs - originMs, TICK_MS); }

  List<String> keys(int partition) { return keys.get(partition); }

  // As the default partitioner, so a key has the same partition in each topic.
  int partition(String key) {
    return Utils.toPositive(Utils.murmur2(key.getBytes(UTF_8))) % partitions;
  }

  private List<String> findKeys(int partition) {
    return Stream.iterate(0, count -> count + 1)
        .map(count -> "k" + count)
        .filter(key -> partition(key) == partition)
        .limit(KEYS)
        .toList();
  }
}
