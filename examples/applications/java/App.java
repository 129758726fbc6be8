// Turns each order into an invoice. It has one mistake.

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class App {
  public static void main(String[] arguments) throws Exception {
    var consumer = new KafkaConsumer<>(Map.of("bootstrap.servers", "localhost:9092", "group.id",
                                           "billing", "enable.auto.commit", "false"),
        new StringDeserializer(), new StringDeserializer());
    var producer = new KafkaProducer<>(Map.of("bootstrap.servers", "localhost:9092"),
        new StringSerializer(), new StringSerializer());
    consumer.subscribe(List.of("orders"));
    while (true) {
      var orders = consumer.poll(Duration.ofSeconds(1));
      for (var order : orders)
        producer.send(new ProducerRecord<>("invoices", order.key(), "invoice for " + order.value()))
            .get();
      if (!orders.isEmpty()) consumer.commitSync();
    }
  }
}
