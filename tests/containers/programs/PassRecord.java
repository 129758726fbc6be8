// Starts $IMAGE with a Kafka class of Testcontainers, passes a record, and prints it.
// The argument is apache or confluent.
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

public class PassRecord {
  static String start(String kind) {
    var image = DockerImageName.parse(System.getenv("IMAGE"));
    if (kind.equals("apache")) {
      var kafka = new KafkaContainer(image.asCompatibleSubstituteFor("apache/kafka"));
      kafka.start();
      return kafka.getBootstrapServers();
    }
    var kafka =
        new ConfluentKafkaContainer(image.asCompatibleSubstituteFor("confluentinc/cp-kafka"));
    kafka.start();
    return kafka.getBootstrapServers();
  }

  public static void main(String[] arguments) throws Exception {
    Map<String, Object> settings = Map.of(
        "bootstrap.servers", start(arguments[0]), "group.id", "readers",
        "auto.offset.reset", "earliest");
    var writer = new StringSerializer();
    var reader = new StringDeserializer();
    try (var producer = new KafkaProducer<>(settings, writer, writer);
        var consumer = new KafkaConsumer<>(settings, reader, reader)) {
      producer.send(new ProducerRecord<>("orders", "hello")).get();
      consumer.subscribe(List.of("orders"));
      consumer.poll(Duration.ofMinutes(1)).forEach(record -> System.out.println(record.value()));
    }
  }
}
