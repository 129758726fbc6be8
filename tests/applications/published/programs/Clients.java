// These programs use the Java client of Apache Kafka. The argument chooses one.
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

public class Clients {
  static final Duration POLL = Duration.ofMillis(500);

  public static void main(String[] arguments) {
    try {
      switch (arguments[0]) {
        case "subscribe" -> subscribe();
        case "assign" -> assign();
        case "auto-commit" -> autoCommit();
        case "two-topics" -> twoTopics();
      }
    } catch (Exception error) {
      Common.leave(error,
          error.toString().contains("fetch offset response: The coordinator is not available"));
    }
  }

  static KafkaConsumer<String, String> consumer(Map<String, Object> settings) {
    return new KafkaConsumer<>(Common.consumerSettings(settings));
  }

  static List<TopicPartition> partitionsOf(String... topics) {
    var partitions = new ArrayList<TopicPartition>();
    for (String topic : topics) {
      for (int index = 0; index < 3; index++) partitions.add(new TopicPartition(topic, index));
    }
    return partitions;
  }

  static boolean print(ConsumerRecords<String, String> records) {
    records.forEach(record -> System.out.println(record.value()));
    return !records.isEmpty();
  }

  static void subscribe() {
    var consumer = consumer(Map.of());
    consumer.subscribe(List.of("in"));
    while (true) {
      if (print(consumer.poll(POLL))) consumer.commitSync();
    }
  }

  // A second consumer reads the committed offsets, so that the first makes no blocking call to its
  // coordinator.
  static void assign() {
    var consumer = consumer(Map.of());
    consumer.assign(partitionsOf("in"));
    try (var lookup = consumer(Map.of())) {
      var committed = lookup.committed(consumer.assignment());
      for (var partition : consumer.assignment()) {
        consumer.seek(
            partition, committed.get(partition) == null ? 0 : committed.get(partition).offset());
      }
    }
    var hasFailed = new AtomicBoolean();
    while (true) {
      if (print(consumer.poll(POLL)) | hasFailed.getAndSet(false)) {
        consumer.commitAsync((offsets, error) -> hasFailed.compareAndSet(false, error != null));
      }
    }
  }

  // The interceptor keeps the offsets of the last successful commit.
  public static class Commits implements ConsumerInterceptor<String, String> {
    static volatile Map<TopicPartition, OffsetAndMetadata> last = Map.of();

    public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {
      last = Map.copyOf(offsets);
    }
    public ConsumerRecords<String, String> onConsume(ConsumerRecords<String, String> records) {
      return records;
    }
    public void configure(Map<String, ?> settings) {}
    public void close() {}
  }

  // The auto-commit timer never fires, so the client commits by itself only before a rebalance.
  // The symptom is that this commit has succeeded, and does not cover all records that the client
  // has delivered.
  static void autoCommit() {
    var consumer = consumer(Map.of("enable.auto.commit", true, "auto.commit.interval.ms",
        Integer.MAX_VALUE, "max.poll.records", 1, "interceptor.classes", Commits.class.getName()));
    var delivered = new HashMap<TopicPartition, Long>();
    consumer.subscribe(List.of("in"), new ConsumerRebalanceListener() {
      public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        Commits.last.forEach((partition, committed) -> {
          if (delivered.getOrDefault(partition, -1L) >= committed.offset())
            Common.leave(partition + " will be repeated", true);
        });
      }

      public void onPartitionsLost(Collection<TopicPartition> partitions) {}

      public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        Commits.last = Map.of();
        delivered.clear();
      }
    });
    while (true) {
      var records = consumer.poll(POLL);
      records.forEach(record
          -> delivered.put(
              new TopicPartition(record.topic(), record.partition()), record.offset()));
      if (print(records)) {
        Common.sleep(400);
      } else if (!delivered.isEmpty()) {
        consumer.commitSync();
        Commits.last = Map.of();
        delivered.clear();
      }
    }
  }

  static int sent = 0;

  // All values have the same length, and begin with the name of their topic. A value is larger than
  // the send buffer.
  static Future<RecordMetadata> send(
      Producer<String, String> producer, TopicPartition partition, Runnable then) {
    String id = String.format("%s-%03d", partition.topic(), sent++);
    return producer.send(
        new ProducerRecord<>(partition.topic(), partition.partition(), null, id + ".".repeat(8000)),
        (metadata, error) -> {
          if (error == null) System.out.println("confirmed " + id);
          then.run();
        });
  }

  // A slow callback holds the sender thread, so the next batches leave one second before they
  // expire.
  // At the end the program reads both topics. The symptom is a record in the wrong topic.
  static void twoTopics() throws InterruptedException {
    var producer =
        new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", Common.BROKERS,
                                "enable.idempotence", false, "linger.ms", 0, "request.timeout.ms",
                                30000, "delivery.timeout.ms", 30000, "send.buffer.bytes", 4096),
            new StringSerializer(), new StringSerializer());
    var partitions = partitionsOf("out-a", "out-b");
    var random = new Random(1);
    for (int round = 0; round < 4; round++) {
      var held = new CountDownLatch(1);
      producer.partitionsFor("out-b");
      send(producer, new TopicPartition("out-a", 0), () -> {
        held.countDown();
        Common.sleep(29000);
      });
      held.await();
      for (int wave = 0; wave < 2; wave++) {
        Collections.shuffle(partitions, random);
        partitions.forEach(partition -> send(producer, partition, () -> {}));
        producer.flush();
      }
    }
    var consumer = consumer(Map.of());
    consumer.assign(partitions);
    consumer.seekToBeginning(partitions);
    for (int polls = 0; polls < 10; polls++) {
      for (var record : consumer.poll(POLL)) {
        if (!record.value().startsWith(record.topic()))
          Common.leave(record.topic() + " has a record of another topic", true);
      }
    }
  }
}
