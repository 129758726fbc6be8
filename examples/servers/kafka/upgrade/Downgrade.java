// The last member with group.protocol=consumer is static, and returns as a classic one. run.sh
// starts it.

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;

public class Downgrade {
  static final Duration MOMENT = Duration.ofMillis(100);
  static String brokers;

  public static void main(String[] arguments) throws Exception {
    brokers = arguments[0];
    Admin admin = Admin.create(Map.of("bootstrap.servers", brokers));
    admin.createTopics(List.of(new NewTopic("orders", 4, (short) 1))).all().get();

    var first = consumer(Map.of("group.instance.id", "a", "group.protocol", "consumer"));
    while (first.assignment().isEmpty()) first.poll(MOMENT);
    var other =
        consumer(Map.of("partition.assignment.strategy", List.of(CooperativeStickyAssignor.class)));
    while (other.assignment().isEmpty()) {
      first.poll(MOMENT);
      other.poll(MOMENT);
    }
    first.close();

    System.out.print("back with the classic protocol and the default assignors, the member ");
    try {
      var returned = consumer(Map.of("group.instance.id", "a", "group.protocol", "classic"));
      while (returned.assignment().isEmpty()) {
        returned.poll(MOMENT);
        other.poll(MOMENT);
      }
      System.out.println("owns " + returned.assignment());
    } catch (KafkaException failure) {
      System.out.println("gets " + failure);
    }
    Runtime.getRuntime().halt(0);
  }

  static KafkaConsumer<String, String> consumer(Map<String, Object> own) {
    var settings = new HashMap<>(own);
    settings.putAll(Map.of("bootstrap.servers", brokers, "group.id", "billing"));
    var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of("orders"));
    return consumer;
  }
}
