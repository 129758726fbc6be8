// A classic group is upgraded after a rebalance that has not ended, while a cooperative member
// still owns its partitions. run.sh starts it.

import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.*;

public class TwoOwners {
  static final Duration MOMENT = Duration.ofMillis(100);
  static final Semaphore paused = new Semaphore(0), resumed = new Semaphore(0);
  static String brokers;

  /** Stands for any pause of the group's leader between its JoinGroup and its SyncGroup. */
  public static class Slow extends CooperativeStickyAssignor {
    @Override
    public GroupAssignment assign(Cluster cluster, GroupSubscription members) {
      if (members.groupSubscription().size() == 2) {
        paused.release();
        resumed.acquireUninterruptibly();
      }
      return super.assign(cluster, members);
    }
  }

  public static void main(String[] arguments) throws Exception {
    brokers = arguments[0];
    Thread.currentThread().setContextClassLoader(Slow.class.getClassLoader());
    Admin admin = Admin.create(Map.of("bootstrap.servers", brokers));
    admin.createTopics(List.of(new NewTopic("bills", 4, (short) 1))).all().get();

    var first = consumer("partition.assignment.strategy", Slow.class.getName());
    var revoked = new CompletableFuture<Void>();
    first.subscribe(List.of("bills"), new ConsumerRebalanceListener() {
      public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
      public void onPartitionsLost(Collection<TopicPartition> partitions) {}
      public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        first.commitSync();
        revoked.complete(null);
      }
    });
    while (first.assignment().isEmpty()) first.poll(MOMENT);
    first.assignment().forEach(first::position);
    first.pause(first.assignment()); // Otherwise it would read the same records, and commit those.
    System.out.println("the first member owns " + first.assignment().size() + " partitions");
    CompletableFuture.runAsync(() -> { while (!revoked.isDone()) first.poll(MOMENT); });

    var second = cooperative();
    while (!paused.tryAcquire()) second.poll(MOMENT);
    var third = cooperative();
    while (admin.describeConsumerGroups(List.of("billing")).all().get().get("billing").members().size() < 3)
      third.poll(MOMENT);
    System.out.println("it is paused in the rebalance for a second member, and a third one joins");

    var producer = new KafkaProducer<>(
        Map.<String, Object>of("bootstrap.servers", brokers), new StringSerializer(), new StringSerializer());
    for (int i = 0; i < 20; i++) producer.send(new ProducerRecord<>("bills", i % 4, "", "")).get();
    var upgraded = consumer("group.protocol", "consumer");
    upgraded.subscribe(List.of("bills"));
    for (int read = 0; read < 5; ) read += upgraded.poll(MOMENT).count();
    upgraded.commitSync();
    System.out.println("the new consumer has read one of them, and has committed " + offsets(upgraded));

    resumed.release();
    revoked.get(20, TimeUnit.SECONDS);
    System.out.println("the first member gives it up only now, and commits " + offsets(upgraded));
    Runtime.getRuntime().halt(0);
  }

  static KafkaConsumer<String, String> cooperative() {
    var member = consumer("partition.assignment.strategy", CooperativeStickyAssignor.class.getName());
    member.subscribe(List.of("bills"));
    return member;
  }

  static List<Long> offsets(KafkaConsumer<String, String> owner) {
    return owner.committed(owner.assignment()).values().stream().map(OffsetAndMetadata::offset).toList();
  }

  static KafkaConsumer<String, String> consumer(String key, String value) {
    return new KafkaConsumer<>(
        Map.<String, Object>of("bootstrap.servers", brokers, "group.id", "billing",
            "enable.auto.commit", false, "auto.offset.reset", "earliest", key, value),
        new StringDeserializer(), new StringDeserializer());
  }
}
