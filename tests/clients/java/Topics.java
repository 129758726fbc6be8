// The topics that the harness has created, and a producer that keeps records coming in them.

import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

final class Topics {
  static final List<String> NAMES = List.of("in", "out");
  static final List<TopicPartition> PARTITIONS = partitions(NAMES);

  private static final int FEED_EVERY_MS = 400;
  // How long a healed cluster may be without new records.
  static final int FEED_RECOVERS_MS = 4000;

  private Topics() {}

  static List<TopicPartition> partitions(List<String> topics) {
    return topics.stream()
        .flatMap(topic -> IntStream.range(0, 3).mapToObj(i -> new TopicPartition(topic, i)))
        .toList();
  }

  // Never returns. It is no subject of the rules about calls, so it prints none.
  static void feed(Draw draw, List<String> topics) {
    var settings = new Settings(draw, ProducerConfig.configDef())
                       .set("request.timeout.ms", 1500)
                       .set("delivery.timeout.ms", 3000)
                       .set("max.block.ms", 500)
                       .set("socket.connection.setup.timeout.ms", 1000)
                       .set("socket.connection.setup.timeout.max.ms", 1000)
                       .set("enable.idempotence", false)
                       .set("enable.metrics.push", false);
    new Calls(settings, settings.backoffMs(), FEED_RECOVERS_MS);
    try (var producer =
             new KafkaProducer<>(settings.values, new StringSerializer(), new StringSerializer())) {
      while (true) {
        for (var partition : partitions(topics)) {
          for (int left = draw.scale(1, 3); left > 0; left--) {
            producer.send(
                new ProducerRecord<>(partition.topic(), partition.partition(), null, "v"));
          }
        }
        Threads.sleep(FEED_EVERY_MS);
      }
    }
  }
}
