// This Kafka Streams application copies a topic through a table without a cache. A slow step
// precedes the output.
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

public class Streams {
  public static void main(String[] arguments) {
    var builder = new StreamsBuilder();
    builder
        .table("in",
            Materialized.<String, String>as(Stores.inMemoryKeyValueStore("latest"))
                .withCachingDisabled())
        .toStream()
        .peek((key, value) -> Common.sleep(100))
        .to("out");

    var settings = new Properties();
    settings.putAll(Map.of("bootstrap.servers", Common.BROKERS, "application.id", "published",
        "replication.factor", 3, "default.key.serde", Serdes.StringSerde.class,
        "default.value.serde", Serdes.StringSerde.class, "commit.interval.ms", 100, "producer.acks",
        "all", "producer.linger.ms", 0, "consumer.isolation.level", "read_committed",
        "consumer.session.timeout.ms", 10000));
    var streams = new KafkaStreams(builder.build(), settings);
    streams.setStateListener((state, previous) -> {
      if (state == KafkaStreams.State.ERROR || state == KafkaStreams.State.NOT_RUNNING)
        Common.leave(state, false);
    });
    streams.start();
  }
}
