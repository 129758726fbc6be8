// A member of a share group, which turns each order into an invoice. It has one mistake, unless its
// argument is "fixed".

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Worker {
  public static void main(String[] arguments) throws Exception {
    boolean isFixed = List.of(arguments).contains("fixed");
    var consumer = new KafkaShareConsumer<>(
        Map.of("bootstrap.servers", "localhost:9092", "group.id", "billing"),
        new StringDeserializer(), new StringDeserializer());
    var producer = new KafkaProducer<>(Map.of("bootstrap.servers", "localhost:9092"),
        new StringSerializer(), new StringSerializer());
    consumer.subscribe(List.of("orders"));
    while (true) {
      // A poll accepts the records of the previous one, and so does a commit.
      var orders = consumer.poll(Duration.ofSeconds(1));
      if (!isFixed)
        consumer.commitSync();
      for (var order : orders)
        producer.send(new ProducerRecord<>("invoices", order.key(), "invoice for " + order.value()))
            .get();
    }
  }
}
