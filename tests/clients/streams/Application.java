// A topology, its input, and the output that it must have. All processes of a run draw the same
// one.

import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StoreQueryParameters;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;
import org.apache.kafka.streams.state.DslStoreSuppliers;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.QueryableStoreType;
import org.apache.kafka.streams.state.StoreBuilder;
import org.apache.kafka.streams.state.Stores;

abstract class Application {
  static final String EVENTS = "events";
  static final String OTHERS = "others";
  static final String RESULTS = "results";

  final boolean exactlyOnce;
  final boolean persistent;
  final boolean cached;
  // These two decide what is on the disk, so all instances agree on them.
  final boolean transactionalStores;
  final boolean storesHeaders;
  // Bytes that each stored value gets, so that few records fill caches and RocksDB's buffers.
  final int padding;
  // The events of each partition that the feeder's first transaction has.
  final int backlog;
  final boolean prefersStreamsProtocol;

  // For the constructors only.
  protected final Draw draw;

  Application(long seed) {
    draw = Draw.common(seed);
    exactlyOnce = !draw.oneIn(3);
    persistent = !draw.oneIn(3);
    cached = draw.oneIn(2);
    transactionalStores = draw.oneIn(3);
    storesHeaders = draw.oneIn(4);
    padding = draw.oneIn(2) ? 0 : draw.between(1000, 8000);
    backlog = draw.between(5, 40);
    prefersStreamsProtocol = draw.oneIn(2);
  }

  abstract Input input();

  // The topology writes the text of each Result to RESULTS, under a key of the input's partition.
  protected abstract void build(StreamsBuilder builder, Probe probe);

  // Each of them gets new results for as long as there is input.
  abstract List<String> channels();

  // It is part of the promises, so that the bugs of different operators are different findings.
  abstract String resultName();

  abstract List<Result.Expected> expected(int partition, int index);

  // Reads the instance's stores, and reports what they must not hold. Throws what the library does.
  abstract void query(KafkaStreams streams, Probe probe);

  // The promise that `unexpected` breaks, if one is more exact than that results are right.
  String promiseAgainst(Result unexpected) { return null; }

  // Whether instances may start only when the backlog is in the input.
  boolean needsBacklog() { return false; }

  // What the feeder writes for one number. Each value is that number.
  List<ProducerRecord<String, String>> records(int partition, int number) {
    return List.of(record(EVENTS, partition, number));
  }

  final Topology topology(Probe probe) {
    var builder = new StreamsBuilder();
    build(builder, probe);
    return builder.build();
  }

  final String guarantee() { return exactlyOnce ? "exactly_once_v2" : "at_least_once"; }

  @Override
  public String toString() {
    return guarantee() + (persistent ? ", RocksDB" : ", in memory") + (cached ? ", cached" : "")
        + ", padding " + padding + ", " + input().partitions + " partitions, delays up to "
        + input().mostDelay;
  }

  protected final ProducerRecord<String, String> record(String topic, int partition, int number) {
    var event = input().event(partition, number);
    return new ProducerRecord<>(topic, partition, event.timeMs(), event.key(), "" + number);
  }

  protected static KStream<String, String> source(
      StreamsBuilder builder, String topic, Probe probe) {
    return builder.<String, String>stream(topic).peek((_, _) -> probe.beforeRecord());
  }

  protected final Serde<String> padded() {
    var plain = Serdes.String();
    var spaces = " ".repeat(padding);
    return Serdes.serdeFrom(
        (topic, text)
            -> plain.serializer().serialize(topic, text == null ? null : text + spaces),
        (topic, bytes) -> {
          var text = plain.deserializer().deserialize(topic, bytes);
          return text == null ? null : text.stripTrailing();
        });
  }

  protected final DslStoreSuppliers suppliers() {
    return persistent ? BuiltInDslStoreSuppliers.ROCKS_DB : BuiltInDslStoreSuppliers.IN_MEMORY;
  }

  protected final <S extends StateStore> Materialized<String, String, S> materialized(String name) {
    var store = Materialized.<String, String, S>as(name).withStoreType(suppliers());
    store.withKeySerde(Serdes.String()).withValueSerde(padded());
    return cached ? store : store.withCachingDisabled();
  }

  protected final StoreBuilder<KeyValueStore<String, String>> keyValueStore(String name) {
    var supplier =
        persistent ? Stores.persistentKeyValueStore(name) : Stores.inMemoryKeyValueStore(name);
    var store = Stores.keyValueStoreBuilder(supplier, Serdes.String(), padded());
    return cached ? store.withCachingEnabled() : store;
  }

  // Standbys and stores in restoration are read too.
  protected static <T> T store(KafkaStreams streams, String name, QueryableStoreType<T> type) {
    return streams.store(StoreQueryParameters.fromNameAndType(name, type).enableStaleStores());
  }
}
