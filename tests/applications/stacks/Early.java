import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Commits its records before it prints them. */
public class Early {
  public static void main(String[] arguments) throws InterruptedException {
    Map<String, Object> settings = Map.of("bootstrap.servers", "localhost:9092", "group.id", "early",
        "auto.offset.reset", "earliest", "enable.auto.commit", false);
    var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of("orders"));
    while (true) {
      var orders = consumer.poll(Duration.ofSeconds(1));
      if (orders.isEmpty()) continue;
      consumer.commitSync(); // too early
      for (var order : orders) {
        Thread.sleep(10);
        System.out.println(order.value());
      }
    }
  }
}
