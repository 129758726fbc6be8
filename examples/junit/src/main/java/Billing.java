// Turns each order into an invoice. Its mistake is that it commits without producer.flush().

import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Billing {
  public static void main(String[] arguments) {
    var config = new Properties();
    config.put("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"));
    config.put("group.id", "billing");
    config.put("auto.offset.reset", "earliest");
    config.put("enable.auto.commit", "false");
    config.put("isolation.level", "read_committed");
    config.put("linger.ms", "100");
    var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());

    consumer.subscribe(List.of("orders"));
    while (true) {
      var orders = consumer.poll(Duration.ofSeconds(1));
      if (orders.isEmpty())
        continue;
      for (var order : orders)
        producer.send(new ProducerRecord<>("invoices", order.key(), "invoice " + order.value()));
      consumer.commitSync();
    }
  }
}
