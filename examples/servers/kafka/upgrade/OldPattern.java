// A static member returns with a list of topics, and inherits the pattern and the assignor of its
// predecessor. run.sh starts it.

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.serialization.StringDeserializer;

public class OldPattern {
  static final Duration MOMENT = Duration.ofMillis(100);
  static String brokers;

  public static void main(String[] arguments) throws Exception {
    brokers = arguments[0];
    Admin admin = Admin.create(Map.of("bootstrap.servers", brokers));
    admin.createTopics(List.of(topic("orders"), topic("returns"))).all().get();

    try (var first = consumer(Map.of("group.instance.id", "a", "group.remote.assignor", "range"))) {
      first.subscribe(new SubscriptionPattern("ord.*"));
      while (first.assignment().isEmpty()) first.poll(MOMENT);
      System.out.println("with the pattern ord.*, the static member owns " + first.assignment());
    }

    var returned = consumer(Map.of("group.instance.id", "a"));
    returned.subscribe(List.of("returns"));
    var other = consumer(Map.of());
    other.subscribe(List.of("orders"));
    for (long end = System.nanoTime() + 30_000_000_000L; System.nanoTime() < end; ) {
      returned.poll(MOMENT);
      other.poll(MOMENT);
    }
    System.out.println("back with the list [returns], it owns " + returned.assignment());
    System.out.println("the only subscriber of orders owns " + other.assignment());
    var group = admin.describeConsumerGroups(List.of("billing")).all().get().get("billing");
    System.out.println("the group is " + group.groupState() + ", with " + group.partitionAssignor());
    group.members().forEach(one -> System.out.println(one.groupInstanceId() + " " + one.assignment()));
    Runtime.getRuntime().halt(0);
  }

  static NewTopic topic(String name) {
    return new NewTopic(name, 4, (short) 1);
  }

  static KafkaConsumer<String, String> consumer(Map<String, Object> own) {
    var settings = new HashMap<>(own);
    settings.putAll(
        Map.of("bootstrap.servers", brokers, "group.id", "billing", "group.protocol", "consumer"));
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }
}
