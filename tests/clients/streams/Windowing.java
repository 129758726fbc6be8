// The workload `windows`: it collects the numbers of each key's events in hopping, sliding or
// session windows, and writes each update or only the final results.

import static org.apache.kafka.streams.kstream.Suppressed.BufferConfig.unbounded;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.EmitStrategy;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.SlidingWindows;
import org.apache.kafka.streams.kstream.Suppressed;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.QueryableStoreTypes;

final class Windowing extends Application {
  private enum Kind { HOPPING, SLIDING, SESSION }

  private enum Emit { UPDATES, SUPPRESSED, ON_CLOSE }

  // The aggregate: the number that was added last, and all numbers in ascending order.
  private record Numbers(int last, List<Integer> all) {
    static final String NONE = "0:";

    static Numbers parse(String text) {
      var parts = Arrays.stream(text.split("[:,]")).map(Integer::valueOf).toList();
      return new Numbers(parts.getFirst(), parts.subList(1, parts.size()));
    }
  }

  private static final String CHANNEL = "window";
  private static final String STORE = "windows";

  private final Emit emit;
  private final Kind kind;
  // In ticks. The size of a session is its gap.
  private final int size;
  private final int advance;
  private final int grace;
  private final boolean retainsForever;
  private final boolean repartitions;
  private final Input input;

  Windowing(long seed) {
    super(seed);
    // A final result is made once, so only a transaction keeps it together with the state.
    emit = exactlyOnce ? draw.of(Emit.values()) : Emit.UPDATES;
    kind = emit == Emit.UPDATES ? Kind.HOPPING : draw.of(Kind.values());
    size = draw.between(1, kind == Kind.SESSION ? 3 : 6);
    advance = draw.between(Math.ceilDiv(size, 3), size);
    grace = draw.scale(1, 20);
    // With at_least_once, input is replayed into stores that are ahead, and must find its windows.
    retainsForever = !exactlyOnce || draw.oneIn(2);
    repartitions = draw.oneIn(3);
    boolean late = kind == Kind.HOPPING && draw.oneIn(3);
    input = new Input(seed, draw, late ? grace + 2 * size : grace - 1);
  }

  @Override
  Input input() {
    return input;
  }

  @Override
  String resultName() {
    return switch (emit) {
      case UPDATES -> "update of a window";
      case SUPPRESSED -> "result of suppress()";
      case ON_CLOSE ->
        retainsForever ? "result of onWindowClose()"
                       : "result of onWindowClose() with the default retention";
    };
  }

  @Override
  List<String> channels() {
    return List.of(CHANNEL);
  }

  @Override
  protected void build(StreamsBuilder builder, Probe probe) {
    var events = source(builder, EVENTS, probe);
    var table = aggregate((repartitions ? events.repartition() : events).groupByKey());
    if (emit == Emit.SUPPRESSED)
      table = table.suppress(Suppressed.untilWindowCloses(unbounded()));
    table.toStream()
        .map((window, numbers) -> KeyValue.pair(window.key(), result(window, numbers).text()))
        .to(RESULTS);
  }

  private KTable<Windowed<String>, String> aggregate(KGroupedStream<String, String> events) {
    var strategy =
        emit == Emit.ON_CLOSE ? EmitStrategy.onWindowClose() : EmitStrategy.onWindowUpdate();
    var length = Input.ticks(size);
    var wait = Input.ticks(grace);
    if (kind == Kind.SESSION) {
      return events.windowedBy(SessionWindows.ofInactivityGapAndGrace(length, wait))
          .emitStrategy(strategy)
          .aggregate(() -> Numbers.NONE, this::add, this::merge, retained());
    }
    var windowed = kind == Kind.SLIDING
        ? events.windowedBy(SlidingWindows.ofTimeDifferenceAndGrace(length, wait))
        : events.windowedBy(
              TimeWindows.ofSizeAndGrace(length, wait).advanceBy(Input.ticks(advance)));
    return windowed.emitStrategy(strategy).aggregate(() -> Numbers.NONE, this::add, retained());
  }

  private <S extends StateStore> Materialized<String, String, S> retained() {
    Materialized<String, String, S> store = materialized(STORE);
    return retainsForever ? store.withRetention(Input.ticks(Input.FOREVER)) : store;
  }

  private String add(String key, String number, String numbers) {
    return merge(key, numbers, number + ":" + number);
  }

  // With at_least_once an event may come again. With exactly_once_v2 it then shows twice.
  private String merge(String key, String older, String newer) {
    var added = Numbers.parse(newer);
    var all = Stream.concat(Numbers.parse(older).all.stream(), added.all.stream()).sorted();
    return added.last + ":" + text((exactlyOnce ? all : all.distinct()).toList());
  }

  private Result result(Windowed<String> window, String aggregate) {
    var subject = subject(window.key(), window.window().start());
    int end = input.tick(window.window().end());
    if (aggregate == null)
      return new Result(CHANNEL, end, subject, "null");
    var numbers = Numbers.parse(aggregate);
    return emit == Emit.UPDATES
        ? new Result(CHANNEL, numbers.all.getLast(), numbers.last, subject, text(numbers.all))
        : new Result(CHANNEL, end, subject, text(numbers.all));
  }

  // The index of an update is its event's number, and that of a final result its window's end.
  @Override
  List<Result.Expected> expected(int partition, int index) {
    if (emit == Emit.UPDATES)
      return updates(input.event(partition, index));
    var results = new ArrayList<Result.Expected>();
    long endMs = input.timeMs(index);
    for (var key : input.keys(partition)) {
      for (long startMs : startsOfWindowsThatEnd(key, endMs)) {
        var numbers = members(key, startMs, kind == Kind.SLIDING ? startMs + sizeMs() : endMs);
        if (numbers.isEmpty())
          continue;
        results.add(new Result(CHANNEL, index, subject(key, startMs), text(numbers)).dueAt(index));
      }
    }
    return results;
  }

  // A cache, or a replay into a store that is ahead, may skip all but a window's last update.
  private List<Result.Expected> updates(Input.Event event) {
    var results = new ArrayList<Result.Expected>();
    long advanceMs = advance * Input.TICK_MS;
    long newestMs = event.timeMs() - event.timeMs() % advanceMs;
    for (long startMs = newestMs; startMs + sizeMs() > event.timeMs(); startMs -= advanceMs) {
      var numbers = members(event.key(), startMs, startMs + sizeMs());
      int count = numbers.indexOf(event.number()) + 1;
      if (count == 0)
        continue;
      var content = text(numbers.subList(0, count));
      results.add(new Result(CHANNEL, event.number(), subject(event.key(), startMs), content)
              .requiredIf(count == numbers.size() || exactlyOnce && !cached));
    }
    return results;
  }

  // Those that end in the tick that begins at `endMs`.
  private List<Long> startsOfWindowsThatEnd(String key, long endMs) {
    var starts = new ArrayList<Long>();
    long startMs = endMs - sizeMs();
    if (kind == Kind.HOPPING) {
      if (startMs % (advance * Input.TICK_MS) == 0)
        starts.add(startMs);
    } else if (kind == Kind.SLIDING) {
      // One window ends with each event, and one begins just after it.
      if (hasEvent(key, endMs, endMs))
        starts.add(startMs);
      if (hasEvent(key, startMs, startMs))
        starts.add(startMs + 1);
    } else if (hasEvent(key, endMs, endMs) && !hasEvent(key, endMs + 1, endMs + sizeMs())) {
      startMs = endMs;
      while (hasEvent(key, startMs - sizeMs(), startMs - 1)) {
        startMs = input.between(key, startMs - sizeMs(), startMs - 1).getFirst().timeMs();
      }
      starts.add(startMs);
    }
    return starts;
  }

  // Only a hopping window excludes its end, and only it has late events.
  private List<Integer> members(String key, long startMs, long endMs) {
    return input.between(key, startMs, kind == Kind.HOPPING ? endMs - 1 : endMs)
        .stream()
        .filter(event -> kind != Kind.HOPPING || !isLate(event, endMs))
        .map(Input.Event::number)
        .toList();
  }

  private boolean isLate(Input.Event event, long endMs) {
    long streamTimeMs = input.streamTimeMs(input.partition(event.key()), event.number());
    return endMs + grace * Input.TICK_MS <= streamTimeMs;
  }

  @Override
  String promiseAgainst(Result unexpected) {
    var subject = unexpected.subject().split("@");
    if (kind != Kind.HOPPING || subject.length != 2 || !subject[1].matches("[0-9]{1,18}")) {
      return null;
    }
    long startMs = Long.parseLong(subject[1]);
    var numbers = List.of(unexpected.content().split(","));
    boolean hasLate = input.between(subject[0], startMs, startMs + sizeMs() - 1)
                          .stream()
                          .filter(event -> isLate(event, startMs + sizeMs()))
                          .anyMatch(event -> numbers.contains("" + event.number()));
    return hasLate ? "a window drops the records that come after its grace period" : null;
  }

  @Override
  void query(KafkaStreams streams, Probe probe) {
    if (kind == Kind.SESSION) {
      var sessions = store(streams, STORE, QueryableStoreTypes.<String, String>sessionStore());
      check(sessions.fetch(input.keys(0).getFirst()), probe);
    } else {
      check(store(streams, STORE, QueryableStoreTypes.<String, String>windowStore()).all(), probe);
    }
  }

  private void check(KeyValueIterator<Windowed<String>, String> windows, Probe probe) {
    try (windows) {
      windows.forEachRemaining(entry -> {
        var window = entry.key.window();
        var possible = input.between(entry.key.key(), window.start(), window.end());
        var numbers = possible.stream().map(Input.Event::number).toList();
        if (entry.value == null || !numbers.containsAll(Numbers.parse(entry.value).all)) {
          probe.broken("a query returns only what was stored", entry.toString());
        }
      });
    }
  }

  @Override
  public String toString() {
    return super.toString() + ", " + kind + " " + emit + ", size " + size + ", advance " + advance
        + ", grace " + grace + (retainsForever ? ", retained" : "")
        + (repartitions ? ", repartitioned" : "");
  }

  private boolean hasEvent(String key, long fromMs, long toMs) {
    return !input.between(key, fromMs, toMs).isEmpty();
  }

  private long sizeMs() { return size * Input.TICK_MS; }

  private static String subject(String key, long startMs) { return key + "@" + startMs; }

  private static String text(List<Integer> numbers) {
    return numbers.stream().map(String::valueOf).collect(Collectors.joining(","));
  }
}
