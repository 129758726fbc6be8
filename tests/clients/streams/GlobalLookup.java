// The workload `global-stores`: each event looks up a row in a global table, or in a global store
// with a processor of its own. Events name only rows of the backlog, which start() must restore.

import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.processor.api.ContextualFixedKeyProcessor;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.QueryableStoreTypes;
import org.apache.kafka.streams.state.ReadOnlyKeyValueStore;

final class GlobalLookup extends Application {
  private static final String CHANNEL = "lookup";
  private static final String STORE = "rows";

  private final boolean hasProcessor;
  private final Input input;

  GlobalLookup(long seed) {
    super(seed);
    hasProcessor = draw.oneIn(2);
    input = new Input(seed, draw, draw.scale(0, 12));
  }

  @Override
  Input input() {
    return input;
  }

  @Override
  String resultName() {
    return "result of a global lookup";
  }

  @Override
  List<String> channels() {
    return List.of(CHANNEL);
  }

  @Override
  boolean needsBacklog() {
    return true;
  }

  // Each event comes with a new row.
  @Override
  List<ProducerRecord<String, String>> records(int partition, int number) {
    var key = rowKey(partition, number);
    return List.of(record(EVENTS, partition, number),
        new ProducerRecord<>(OTHERS, partition, input.timeMs(number), key, "" + number));
  }

  @Override
  protected void build(StreamsBuilder builder, Probe probe) {
    var events = source(builder, EVENTS, probe);
    var plain = Consumed.with(Serdes.String(), Serdes.String());
    if (hasProcessor) {
      builder.addGlobalStore(
          keyValueStore(STORE).withLoggingDisabled(), OTHERS, plain, () -> new Updater(probe));
      events.processValues(Finder::new).to(RESULTS);
    } else {
      var table = builder.globalTable(OTHERS, plain, materialized(STORE));
      events.leftJoin(table, this::wantedKey, (number, row) -> result(number, row).text())
          .to(RESULTS);
    }
  }

  // It changes the value, so a restoration that passes it by shows.
  private final class Updater extends ContextualProcessor<String, String, Void, Void> {
    private final Probe probe;

    Updater(Probe probe) { this.probe = probe; }

    @Override
    public void process(Record<String, String> record) {
      probe.beforeRecord();
      KeyValueStore<String, String> rows = context().getStateStore(STORE);
      rows.put(record.key(), row(Integer.parseInt(record.value())));
      var source = context().recordMetadata().orElseThrow();
      probe.globalOffsets.put(source.partition(), source.offset());
    }
  }

  private final class Finder extends ContextualFixedKeyProcessor<String, String, String> {
    @Override
    public void process(FixedKeyRecord<String, String> record) {
      ReadOnlyKeyValueStore<String, String> rows = context().getStateStore(STORE);
      var row = rows.get(wantedKey(record.key(), record.value()));
      context().forward(record.withValue(result(record.value(), row).text()));
    }
  }

  @Override
  List<Result.Expected> expected(int partition, int index) {
    return List.of(result("" + index, row(index % backlog)).dueAt(index));
  }

  // The store has each row that was committed before the start, and has no gap after those. An
  // event's result can come before the other partitions have the end of the event's transaction.
  @Override
  void query(KafkaStreams streams, Probe probe) {
    var rows = store(streams, STORE, QueryableStoreTypes.<String, String>keyValueStore());
    int committed = Math.max(backlog, probe.reachedAtStart - Feeder.MOST_EVENTS);
    for (int partition = 0; partition < input.partitions; partition++) {
      int count = committed;
      try (var newest = rows.reverseRange(rowKey(partition, 0), rowKey(partition, Input.FOREVER))) {
        if (newest.hasNext())
          count = Math.max(count, rowNumber(newest.next().key) + 1);
      }
      for (int number = 0; number < count; number++) {
        var found = rows.get(rowKey(partition, number));
        if (row(number).equals(found))
          continue;
        probe.broken("a global store has the rows of its topic",
            rowKey(partition, number) + " is " + found + ", expected " + row(number));
      }
    }
  }

  @Override
  public String toString() {
    return super.toString() + (hasProcessor ? ", a store with a processor" : ", a table");
  }

  // A row of the next partition, which only a global store has.
  private String wantedKey(String key, String number) {
    int partition = (input.partition(key) + 1) % input.partitions;
    return rowKey(partition, Integer.parseInt(number) % backlog);
  }

  private String row(int number) { return (hasProcessor ? "processed-" : "") + number; }

  // The keys of a partition sort by their numbers.
  private static String rowKey(int partition, int number) {
    return partition + "/" + (Input.FOREVER + number);
  }

  private static int rowNumber(String key) {
    return Integer.parseInt(key.substring(key.indexOf('/') + 1)) - Input.FOREVER;
  }

  private static Result result(String number, String row) {
    return new Result(CHANNEL, Integer.parseInt(number), "#" + number, String.valueOf(row));
  }
}
