// The workload `punctuators`: a processor counts its events in a store. It writes each count at
// once, again from a punctuator of stream time, and again from one of the wall clock.

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.processor.Cancellable;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.QueryableStoreTypes;

final class Punctuating extends Application {
  private static final String AT_ONCE = "at-once";
  private static final String STREAM_TIME = "stream-time";
  private static final String WALL_CLOCK = "wall-clock";
  // It has the count after each event under the event's number, the latest count under TOTAL, and
  // the next number that each punctuator writes under its channel.
  private static final String STORE = "counts";
  private static final String TOTAL = "total";

  private final Duration streamInterval;
  private final Duration wallInterval;
  private final boolean cancelsAtClose;
  private final Input input;

  Punctuating(long seed) {
    super(seed);
    streamInterval = Duration.ofMillis(draw.scale(1000, 5 * (int) Input.TICK_MS));
    wallInterval = Duration.ofMillis(draw.scale(100, 3000));
    cancelsAtClose = draw.oneIn(2);
    input = new Input(seed, draw, draw.scale(0, 12));
  }

  @Override
  Input input() {
    return input;
  }

  @Override
  String resultName() {
    return "result of a processor";
  }

  @Override
  List<String> channels() {
    return List.of(AT_ONCE, STREAM_TIME, WALL_CLOCK);
  }

  @Override
  protected void build(StreamsBuilder builder, Probe probe) {
    builder.addStateStore(keyValueStore(STORE));
    source(builder, EVENTS, probe).process(() -> new Counter(probe), STORE).to(RESULTS);
  }

  // With at_least_once, a punctuator's note in the store can outlive the results that it wrote.
  @Override
  List<Result.Expected> expected(int partition, int index) {
    return channels()
        .stream()
        .map(channel -> count(channel, index, "" + (index + 1)))
        .map(result -> result.requiredIf(exactlyOnce || result.channel().equals(AT_ONCE)))
        .toList();
  }

  @Override
  void query(KafkaStreams streams, Probe probe) {
    var counts = store(streams, STORE, QueryableStoreTypes.<String, String>keyValueStore());
    try (var entries = counts.range("0", ":")) {
      entries.forEachRemaining(entry -> {
        if (!Objects.equals(entry.value, "" + (Integer.parseInt(entry.key) + 1))) {
          probe.broken("a query returns only what was stored", entry.toString());
        }
      });
    }
  }

  @Override
  public String toString() {
    return super.toString() + (cancelsAtClose ? ", cancels at close" : "");
  }

  private static Result count(String channel, int number, String count) {
    return new Result(channel, number, "#" + number, count);
  }

  private final class Counter implements Processor<String, String, String, String> {
    private final Probe probe;
    private final List<Schedule> schedules = new ArrayList<>();
    private ProcessorContext<String, String> context;
    private KeyValueStore<String, String> store;
    private int partition;

    Counter(Probe probe) { this.probe = probe; }

    @Override
    public void init(ProcessorContext<String, String> context) {
      this.context = context;
      store = context.getStateStore(STORE);
      partition = context.taskId().partition();
      new Schedule(PunctuationType.STREAM_TIME, streamInterval, false,
          timeMs -> write(STREAM_TIME, input.tick(timeMs)));
      new Schedule(PunctuationType.WALL_CLOCK_TIME, wallInterval, false,
          _ -> write(WALL_CLOCK, Input.FOREVER));
    }

    @Override
    public void process(Record<String, String> record) {
      int number = Integer.parseInt(record.value());
      // With at_least_once an event may come again, and then must not count again.
      var count = "" + (read(exactlyOnce ? TOTAL : "" + (number - 1)) + 1);
      store.put(TOTAL, count);
      store.put(record.value(), count);
      context.forward(record.withValue(count(AT_ONCE, number, count).text()));

      long expectedMs = input.streamTimeMs(partition, number);
      if (exactlyOnce && context.currentStreamTimeMs() != expectedMs) {
        probe.broken("stream time is the highest time of the records so far",
            "task " + context.taskId() + " at event " + number + ": "
                + context.currentStreamTimeMs() + ", expected " + expectedMs);
      }
      varySchedules(number);
    }

    // Timers come and go: one asks for a commit and cancels itself, and a later event cancels
    // others.
    private void varySchedules(int number) {
      var type = number % 2 == 0 ? PunctuationType.STREAM_TIME : PunctuationType.WALL_CLOCK_TIME;
      var interval = type == PunctuationType.STREAM_TIME ? streamInterval : wallInterval;
      switch (number % 7) {
        case 0 -> new Schedule(type, interval, true, _ -> context.commit());
        case 2 -> new Schedule(type, interval, false, _ -> {});
        case 5 -> List.copyOf(schedules.subList(2, schedules.size())).forEach(Schedule::cancel);
        default -> {
        }
      }
    }

    private void write(String channel, int lastNumber) {
      int first = read(channel);
      int number = first;
      for (; number <= lastNumber; number++) {
        var count = store.get("" + number);
        if (count == null)
          break;
        var text = count(channel, number, count).text();
        context.forward(new Record<>(input.keys(partition).getFirst(), text, input.timeMs(number)));
      }
      if (number > first)
        store.put(channel, "" + number);
    }

    private int read(String key) {
      return Integer.parseInt(Objects.requireNonNullElse(store.get(key), "0"));
    }

    @Override
    public void close() {
      if (cancelsAtClose)
        List.copyOf(schedules).forEach(Schedule::cancel);
      for (var schedule : schedules) schedule.endedBy = "its processor's close()";
      schedules.clear();
    }

    // A punctuator that checks when it is called.
    private final class Schedule {
      private final Cancellable handle;
      private String endedBy;
      private long lastMs = Long.MIN_VALUE;

      Schedule(PunctuationType type, Duration interval, boolean once, LongConsumer work) {
        schedules.add(this);
        handle = context.schedule(interval, type, timeMs -> {
          if (!isAllowed(type, timeMs))
            return;
          work.accept(timeMs);
          if (once)
            cancel();
        });
      }

      void cancel() {
        handle.cancel();
        endedBy = "cancel()";
        schedules.remove(this);
      }

      private boolean isAllowed(PunctuationType type, long timeMs) {
        var text = "task " + context.taskId() + ", " + type + " " + timeMs;
        if (endedBy != null) {
          probe.broken("no punctuation comes after " + endedBy, text);
          return false;
        }
        if (type == PunctuationType.STREAM_TIME && timeMs <= lastMs) {
          probe.broken("a punctuation comes once for a stream time", text + " after " + lastMs);
        }
        lastMs = timeMs;
        return true;
      }
    }
  }
}
