// A consumer with group.protocol=consumer joins a classic group during a rebalance.
// run.sh starts it.

import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.*;

public class Upgrade {
  static String brokers;

  public static void main(String[] arguments) throws Exception {
    brokers = arguments[0];
    Admin admin = Admin.create(Map.of("bootstrap.servers", brokers));
    admin.createTopics(List.of(new NewTopic("orders", 3, (short) 1))).all().get();
    upgrade(admin, RangeAssignor.class);
    upgrade(admin, CooperativeStickyAssignor.class);
    Runtime.getRuntime().halt(0);
  }

  static void upgrade(Admin admin, Class<?> assignor) throws Exception {
    String group = assignor.getSimpleName();
    // By default a member offers both assignors, and the group chooses `range`. The first member
    // then works on a batch, so the next rebalance has to wait for it.
    var first = consumer(group, "group.protocol", "classic");
    while (first.assignment().isEmpty()) first.poll(Duration.ofMillis(100));

    var second = consumer(group, "partition.assignment.strategy", assignor.getName());
    while (members(admin, group) < 2) second.poll(Duration.ofMillis(100));

    System.out.print("while a member with " + group + " joins, the new consumer ");
    try {
      var third = consumer(group, "group.protocol", "consumer");
      third.poll(Duration.ofSeconds(5));
      System.out.println("is member " + members(admin, group));
    } catch (KafkaException failure) {
      System.out.println("gets " + failure.getClass().getSimpleName());
    }
  }

  static int members(Admin admin, String group) throws Exception {
    return admin.describeConsumerGroups(List.of(group)).all().get().get(group).members().size();
  }

  static KafkaConsumer<String, String> consumer(String group, String key, String value) {
    var consumer = new KafkaConsumer<>(
        Map.<String, Object>of("bootstrap.servers", brokers, "group.id", group, key, value),
        new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of("orders"));
    return consumer;
  }
}
