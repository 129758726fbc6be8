// Draws the settings of one instance of Kafka Streams, and of the clients inside it.

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.state.RocksDBConfigSetter;
import org.rocksdb.Options;

final class InstanceSettings {
  private static final int MOST_SESSION_MS = 8000;
  private static final int MOST_POLL_INTERVAL_MS = 12_000;
  private static final int MOST_TRANSACTION_MS = 10_000;
  private static final int MOST_BLOCK_MS = 10_000;
  // The brokers' defaults.
  private static final int STREAMS_SESSION_MS = 45_000;
  private static final int TRANSACTION_CLEANUP_MS = 10_000;
  private static final long CENTURY_MS = 100L * 365 * 24 * 3600 * 1000;

  // RocksDB then writes files after a few records, and not only at a clean close.
  public static final class SmallBuffers implements RocksDBConfigSetter {
    public SmallBuffers() {}

    @Override
    public void setConfig(String store, Options options, Map<String, Object> settings) {
      options.setWriteBufferSize(64 << 10);
    }

    @Override
    public void close(String store, Options options) {}
  }

  private InstanceSettings() {}

  // The application's time to recover: a blocked call ends, and a dead member's transaction is
  // aborted. Meanwhile the instances of the workload leave the group twice, or stall.
  static long recoversMs(Application application, Cluster cluster) {
    int sessionMs =
        usesStreamsProtocol(application, cluster) ? STREAMS_SESSION_MS : MOST_SESSION_MS;
    return 2 * MOST_BLOCK_MS + MOST_TRANSACTION_MS + TRANSACTION_CLEANUP_MS
        + 2L * (sessionMs + MOST_POLL_INTERVAL_MS);
  }

  // The instances of one `slot` follow each other, and share a state directory.
  static Settings draw(Application application, Cluster cluster, String slot, Draw draw) {
    var settings = new Settings(draw, definition()).drawNetwork();
    // Kafka Streams refuses to push its metrics through clients that do not.
    settings.values.remove("enable.metrics.push");
    settings.values.putAll(fixed(application));
    settings.set("replication.factor", (int) cluster.replicas());
    settings.set("state.dir", System.getProperty("java.io.tmpdir") + "/faultline-streams/" + slot);
    drawProcessing(settings, draw);
    drawStores(settings, application, draw);
    drawClients(settings, application, draw);
    if (usesStreamsProtocol(application, cluster)) {
      settings.set("group.protocol", "streams");
    } else {
      drawClassicGroup(settings, cluster, slot, draw);
    }
    return settings;
  }

  // What the topology needs.
  static Map<String, Object> fixed(Application application) {
    return Map.of("application.id", "streams", "processing.guarantee", application.guarantee(),
        "default.key.serde", Serdes.StringSerde.class.getName(), "default.value.serde",
        Serdes.StringSerde.class.getName(), "isolation.level", "read_committed",
        // Event times lie decades back.
        "windowstore.changelog.additional.retention.ms", CENTURY_MS);
  }

  private static void drawProcessing(Settings settings, Draw draw) {
    settings.set("num.stream.threads", draw.of(1, 1, 2));
    settings.set("commit.interval.ms", draw.scale(0, 4000));
    settings.set("poll.ms", draw.scale(100, 1000));
    settings.maybe("task.timeout.ms", draw.scale(0, 30_000));
    settings.maybe("max.task.idle.ms", draw.of(-1, draw.scale(1, 1000)));
    settings.maybe("buffered.records.per.partition", draw.scale(1, 100));
    settings.maybe("input.buffer.max.bytes", draw.scale(1, 10_000));
    settings.maybe("repartition.purge.interval.ms", draw.scale(100, 10_000));
    settings.maybe("metrics.recording.level", draw.of("INFO", "DEBUG", "TRACE"));
  }

  private static void drawStores(Settings settings, Application application, Draw draw) {
    settings.set("statestore.cache.max.bytes", draw.scale(0, 1 << 20));
    settings.maybe("state.cleanup.delay.ms", draw.scale(500, 20_000));
    settings.maybe("statestore.uncommitted.max.bytes", draw.of(-1, draw.scale(1, 100_000)));
    if (application.padding > 0)
      settings.set("rocksdb.config.setter", SmallBuffers.class.getName());
    if (application.transactionalStores && settings.has("enable.transactional.statestores")) {
      settings.set("enable.transactional.statestores", true);
    }
    if (application.storesHeaders && settings.has("dsl.store.format")) {
      settings.set("dsl.store.format", "HEADERS");
    }
  }

  private static void drawClients(Settings settings, Application application, Draw draw) {
    int requestMs = (int) settings.number("request.timeout.ms");
    int commitMs = (int) settings.number("commit.interval.ms");
    settings.set("default.api.timeout.ms", draw.between(requestMs, MOST_BLOCK_MS));
    settings.set("max.block.ms", draw.scale(1000, MOST_BLOCK_MS));
    settings.set("max.poll.interval.ms", draw.between(5000, MOST_POLL_INTERVAL_MS));
    settings.maybe("max.poll.records", draw.scale(1, 100));
    settings.maybe("max.partition.fetch.bytes", draw.scale(1, 10_000));
    settings.maybe("linger.ms", draw.scale(0, 200));
    settings.maybe("batch.size", draw.scale(0, 16_384));
    // The padding then takes no space on the brokers' disks.
    if (application.padding > 0)
      settings.set("compression.type", "gzip");
    if (application.exactlyOnce) {
      settings.set(
          "producer.transaction.timeout.ms", draw.between(commitMs + 3000, MOST_TRANSACTION_MS));
      settings.maybe("delivery.timeout.ms", requestMs + draw.scale(200, 10_000));
    } else {
      // A batch that expires would leave a gap until the replay, which the oracle takes for a loss.
      settings.set("delivery.timeout.ms", Integer.MAX_VALUE);
    }
  }

  private static void drawClassicGroup(Settings settings, Cluster cluster, String slot, Draw draw) {
    int sessionMs = draw.scale(Math.max(1500, cluster.leastSessionMs()), MOST_SESSION_MS);
    settings.set("session.timeout.ms", sessionMs);
    settings.set("heartbeat.interval.ms", draw.scale(200, sessionMs / 3));
    settings.set("num.standby.replicas", draw.of(0, 0, 1, 2));
    settings.maybe("acceptable.recovery.lag", draw.scale(0, 100));
    settings.maybe("max.warmup.replicas", draw.between(1, 3));
    settings.maybe("probing.rebalance.interval.ms", 60_000);
    settings.maybe("group.instance.id", slot);
  }

  // The protocol is ready for use from 4.2, which also brought the class CloseOptions.
  private static boolean usesStreamsProtocol(Application application, Cluster cluster) {
    return application.prefersStreamsProtocol && cluster.hasStreamsProtocol()
        && StreamsConfig.class.getResource("CloseOptions.class") != null;
  }

  // Kafka Streams passes a client's setting on to each client that knows it.
  private static ConfigDef definition() {
    var definition = StreamsConfig.configDef();
    for (var client : List.of(ConsumerConfig.configDef(), ProducerConfig.configDef())) {
      for (var key : client.configKeys().values()) {
        if (!definition.names().contains(key.name))
          definition.define(key);
      }
    }
    return definition;
  }
}
