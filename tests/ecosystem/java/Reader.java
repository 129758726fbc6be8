// Reader PROPERTIES TOPIC prints each value of the topic as a JSON object. It goes on while it
// lacks the right to read.

import java.io.FileReader;
import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;

public class Reader {
  public static void main(String[] arguments) throws Exception {
    var settings = new Properties();
    settings.load(new FileReader(arguments[0]));
    settings.put("auto.offset.reset", "earliest");
    settings.put("max.partition.fetch.bytes", "20000");
    var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    var topic = arguments[1];
    consumer.assign(consumer.partitionsFor(topic)
            .stream()
            .map(each -> new TopicPartition(topic, each.partition()))
            .toList());
    while (true) {
      try {
        for (var record : consumer.poll(Duration.ofSeconds(1)))
          System.out.println("{\"value\": \"" + record.value() + "\"}");
      } catch (TopicAuthorizationException refusal) {
        Thread.sleep(10);
      }
    }
  }
}
