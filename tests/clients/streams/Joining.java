// The workload `joins`: it joins the left and the right events of each key, as two streams within
// a window, or as a stream and a table.

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.StreamJoined;
import org.apache.kafka.streams.kstream.ValueJoinerWithKey;
import org.apache.kafka.streams.processor.api.FixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyProcessorContext;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;
import org.apache.kafka.streams.state.QueryableStoreTypes;
import org.apache.kafka.streams.state.Stores;

final class Joining extends Application {
  // Nothing promises in which order a task takes the records of two topics, or what a replay finds
  // in the stores. An inner join that never closes a window depends on neither. The other kinds
  // read both sides from one topic, with exactly_once_v2.
  private enum Kind { TWO_TOPICS, INNER, LEFT, OUTER, TABLE, VERSIONED_TABLE }

  private static final String PAIR = "pair";
  private static final String ALONE = "alone";
  private static final String LOOKUP = "lookup";
  private static final String STORE = "join";

  private final Kind kind;
  // In ticks.
  private final int distance;
  private final int grace;
  private final Input input;

  Joining(long seed) {
    super(seed);
    kind = exactlyOnce ? draw.of(Kind.values()) : Kind.TWO_TOPICS;
    distance = draw.between(2, 5);
    int mostDelay = draw.scale(0, 12);
    grace = kind == Kind.TWO_TOPICS ? Input.FOREVER - 2 * distance : mostDelay + 1;
    input = new Input(seed, draw, mostDelay);
  }

  @Override
  Input input() {
    return input;
  }

  @Override
  String resultName() {
    return channels().contains(LOOKUP) ? "result of a stream-table join"
                                       : "result of a stream-stream join";
  }

  @Override
  List<String> channels() {
    return switch (kind) {
      case TWO_TOPICS, INNER -> List.of(PAIR);
      case LEFT, OUTER -> List.of(PAIR, ALONE);
      case TABLE, VERSIONED_TABLE -> List.of(LOOKUP);
    };
  }

  @Override
  List<ProducerRecord<String, String>> records(int partition, int number) {
    boolean other = kind == Kind.TWO_TOPICS && !input.event(partition, number).left();
    return List.of(record(other ? OTHERS : EVENTS, partition, number));
  }

  @Override
  protected void build(StreamsBuilder builder, Probe probe) {
    var events = source(builder, EVENTS, probe);
    var left = events.filter((key, value) -> input.event(key, value).left());
    var right = kind == Kind.TWO_TOPICS
        ? source(builder, OTHERS, probe)
        : events.filterNot((key, value) -> input.event(key, value).left());
    join(left, right).mapValues(Result::text).to(RESULTS);
  }

  private KStream<String, Result> join(
      KStream<String, String> left, KStream<String, String> right) {
    var windows = JoinWindows.ofTimeDifferenceAndGrace(Input.ticks(distance), Input.ticks(grace));
    var stores = StreamJoined.with(Serdes.String(), padded(), padded())
                     .withStoreName(STORE)
                     .withDslStoreSuppliers(suppliers());
    ValueJoinerWithKey<String, String, String, Result> joiner = this::joined;
    return switch (kind) {
      case TWO_TOPICS -> left.join(right, joiner, windows, stores).processValues(Positions::new);
      case INNER -> left.join(right, joiner, windows, stores);
      case LEFT -> left.leftJoin(right, joiner, windows, stores);
      case OUTER -> left.outerJoin(right, joiner, windows, stores);
      case TABLE -> right.leftJoin(left.toTable(materialized(STORE)), Joining::lookedUp);
      case VERSIONED_TABLE -> {
        var history = Stores.persistentVersionedKeyValueStore(STORE, Input.ticks(grace));
        var store = Materialized.<String, String>as(history).withValueSerde(padded());
        yield right.leftJoin(left.toTable(store), Joining::lookedUp);
      }
    };
  }

  private Result joined(String key, String left, String right) {
    if (left == null || right == null)
      return alone(input.event(key, left == null ? right : left));
    return pair(input.event(key, left), input.event(key, right));
  }

  private static Result pair(Input.Event left, Input.Event right) {
    int later = Math.max(left.number(), right.number());
    return new Result(PAIR, later, left.key(), left.number() + "+" + right.number());
  }

  // These come in the order of their times, unless the window had ended before the event came.
  private Result alone(Input.Event event) {
    int tick = input.tick(event.timeMs());
    int position = event.delay() > distance ? 0 : tick;
    return new Result(ALONE, tick, position, event.key() + "#" + event.number(), "alone");
  }

  private static Result lookedUp(String number, String row) {
    return new Result(LOOKUP, Integer.parseInt(number), "#" + number, String.valueOf(row));
  }

  // With two topics, a task has come as far as the slower of them.
  private static final class Positions implements FixedKeyProcessor<String, Result, Result> {
    private final Map<String, Integer> reached = new HashMap<>();
    private FixedKeyProcessorContext<String, Result> context;

    @Override
    public void init(FixedKeyProcessorContext<String, Result> context) {
      this.context = context;
      reached.putAll(Map.of(EVENTS, 0, OTHERS, 0));
    }

    @Override
    public void process(FixedKeyRecord<String, Result> record) {
      var pair = record.value();
      var topic = context.recordMetadata().orElseThrow().topic();
      var numbers = pair.content().split("\\+");
      reached.put(topic, Integer.valueOf(numbers[topic.equals(EVENTS) ? 0 : 1]));
      int position = Math.min(reached.get(EVENTS), reached.get(OTHERS));
      context.forward(record.withValue(
          new Result(PAIR, pair.index(), position, pair.subject(), pair.content())));
    }
  }

  // The index is the number of the later event. That of an event without a partner is its tick.
  @Override
  List<Result.Expected> expected(int partition, int index) {
    var results = new ArrayList<Result>();
    var event = input.event(partition, index);
    if (channels().contains(LOOKUP)) {
      if (!event.left())
        results.add(lookedUp("" + index, row(partition, event)));
    } else {
      for (var partner : partners(event)) {
        if (partner.number() > index)
          continue;
        results.add(event.left() ? pair(event, partner) : pair(partner, event));
      }
    }
    if (channels().contains(ALONE)) {
      for (var key : input.keys(partition)) {
        for (var single : input.between(key, input.timeMs(index), input.timeMs(index))) {
          boolean wanted = single.left() || kind == Kind.OUTER;
          if (wanted && partners(single).isEmpty())
            results.add(alone(single));
        }
      }
    }
    return results.stream().map(result -> result.dueAt(index)).toList();
  }

  private List<Input.Event> partners(Input.Event event) {
    long distanceMs = distance * Input.TICK_MS;
    return input.between(event.key(), event.timeMs() - distanceMs, event.timeMs() + distanceMs)
        .stream()
        .filter(other -> other.left() != event.left())
        .toList();
  }

  // A table has the row that came last, and a versioned one the row that held at the event's time.
  private String row(int partition, Input.Event event) {
    var rows = IntStream.range(0, event.number())
                   .mapToObj(before -> input.event(partition, event.number() - 1 - before))
                   .filter(row -> row.left() && row.key().equals(event.key()));
    var found = kind == Kind.TABLE ? rows.findFirst()
                                   : rows.filter(row -> row.timeMs() <= event.timeMs())
                                         .max(Comparator.comparingLong(Input.Event::timeMs)
                                                 .thenComparingInt(Input.Event::number));
    return found.map(row -> "" + row.number()).orElse(null);
  }

  @Override
  String promiseAgainst(Result unexpected) {
    return unexpected.channel().equals(ALONE)
        ? "a join reports no partner only if none comes within the grace period"
        : null;
  }

  // The other kinds have no store that the documents offer to a query by name.
  @Override
  void query(KafkaStreams streams, Probe probe) {
    if (kind != Kind.TABLE)
      return;
    var table = store(streams, STORE, QueryableStoreTypes.<String, String>keyValueStore());
    try (var rows = table.all()) {
      rows.forEachRemaining(row -> {
        var event = row.value == null ? null : input.event(row.key, row.value);
        if (event == null || !event.left() || !event.key().equals(row.key)) {
          probe.broken("a query returns only what was stored", row.toString());
        }
      });
    }
  }

  @Override
  public String toString() {
    return super.toString() + ", " + kind + ", distance " + distance + ", grace " + grace;
  }
}
