// The command of Apache Kafka's Java client, and the workloads of README.md that test a broker.

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Client {
  static final String SERVERS = System.getenv("KAFKA_BOOTSTRAP_SERVERS");

  public static void main(String[] arguments) {
    if (arguments.length == 1 && arguments[0].equals("list")) {
      Workloads.all().keySet().forEach(System.out::println);
    } else if (SERVERS == null) {
      refuse("KAFKA_BOOTSTRAP_SERVERS is not set: set it to the addresses of the brokers");
    } else if (arguments.length == 1) {
      testBroker(arguments[0]);
    } else if (arguments.length == 2) {
      testLibrary(arguments[0], arguments[1]);
    } else {
      refuse("expected a workload");
    }
  }

  static void refuse(String reason) {
    System.err.println(reason + "\nusage: faultline-client-java list | idempotent | transactional"
        + " | group | WORKLOAD SEED\nWORKLOAD is one of " + Workloads.all().keySet());
    System.exit(2);
  }

  static void testLibrary(String name, String seed) {
    LibraryLog.watch();
    var workload = Workloads.all().get(name);
    if (workload == null) refuse("this release has no workload " + name + " that takes a seed");
    try {
      workload.accept(new Draw(Long.parseUnsignedLong(seed)));
    } catch (NumberFormatException _) {
      refuse("the seed is " + seed + ": expected a number from 0 to 2^64 - 1");
    }
  }

  static void testBroker(String name) {
    LibraryLog.show();
    try {
      switch (name) {
        case "idempotent" -> idempotent();
        case "transactional" -> transactional();
        case "group" -> group();
        default -> refuse("there is no workload " + name + " without a seed");
      }
    } catch (Exception failure) {
      endOnFailure(null, failure);
    }
  }

  static void endOnFailure(RecordMetadata ignored, Exception failure) {
    if (failure == null) return;
    System.out.println(failure + (failure.getCause() == null ? "" : ": " + failure.getCause()));
    Runtime.getRuntime().halt(1);
  }

  // Small batches keep several in flight, and a short timeout makes the library send batches again
  // that a broker has stored.
  static KafkaProducer<String, String> producer(Map<String, Object> more) {
    var settings = new HashMap<>(more);
    settings.putAll(Map.of("bootstrap.servers", SERVERS, "batch.size", 1, "request.timeout.ms",
        10_000, "delivery.timeout.ms", 3_600_000));
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  // A JoinGroup whose coordinator has lost power waits for max.poll.interval.ms, and its default is
  // longer than a run.
  static KafkaConsumer<String, String> consumer(String protocol) {
    var consumer = new KafkaConsumer<>(
        Map.of("bootstrap.servers", SERVERS, "group.id", "copiers", "group.protocol", protocol,
            "auto.offset.reset", "earliest", "enable.auto.commit", false, "isolation.level",
            "read_committed", "max.poll.records", 5, "max.poll.interval.ms", 50_000),
        new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of("in"));
    return consumer;
  }

  static void copy(
      ConsumerRecords<String, String> records, KafkaProducer<String, String> producer) {
    for (var record : records)
      producer.send(
          new ProducerRecord<>("out", record.key(), record.value()), Client::endOnFailure);
    producer.flush();
  }

  static void idempotent() throws InterruptedException {
    var producer = producer(Map.of("max.block.ms", 3_600_000));
    for (int number = 0; number < 900; number++) {
      producer.send(new ProducerRecord<>("out", "key-" + number % 8, "record-" + number),
          Client::endOnFailure);
      if (number % 6 == 5) Thread.sleep(300);
    }
    producer.close();
  }

  static void transactional() throws InterruptedException {
    var producer = producer(Map.of("transactional.id", System.getenv("INSTANCE")));
    producer.initTransactions();
    var consumer = consumer("classic");
    for (int number = 1;;) {
      var records = consumer.poll(Duration.ofSeconds(1));
      if (records.isEmpty()) continue;
      while (true) {
        producer.beginTransaction();
        copy(records, producer);
        producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
        if (number++ % 5 != 0) break;
        producer.abortTransaction();
      }
      producer.commitTransaction();
      Thread.sleep(300);
    }
  }

  static void group() throws InterruptedException {
    var producer = producer(Map.of());
    var consumer = consumer("consumer");
    while (true) {
      var records = consumer.poll(Duration.ofSeconds(1));
      if (records.isEmpty()) continue;
      copy(records, producer);
      consumer.commitSync(records.nextOffsets());
      Thread.sleep(300);
    }
  }
}
