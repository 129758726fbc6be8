// Copies a topic in transactions, and goes back to the group's committed offsets after an abort, as
// the documentation of KafkaProducer and Kafka's own examples advise. run.sh starts it.

import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.*;

public class Copier {
  static final TopicPartition INPUT = new TopicPartition("input", 0);
  static final TopicPartition OUTPUT = new TopicPartition("output", 0);

  // Arguments: the brokers, and the process group of the proxies between broker 1 and the others.
  public static void main(String[] arguments) throws Exception {
    Map<String, Object> common = Map.of("bootstrap.servers", arguments[0]);
    try (Admin admin = Admin.create(common)) {
      // Broker 1 becomes the coordinator of the group, and leads nothing else.
      admin.createTopics(List.of(
          new NewTopic("__consumer_offsets", Map.of(0, List.of(1, 2, 3))),
          new NewTopic("__transaction_state", Map.of(0, List.of(2, 3))),
          new NewTopic(INPUT.topic(), Map.of(0, List.of(2, 3))),
          new NewTopic(OUTPUT.topic(), Map.of(0, List.of(2, 3))))).all().get();
    }

    // With the default of 30 s, the consumer's session may end before the producer has moved on.
    var producer = new KafkaProducer<>(
        with(common, Map.of("transactional.id", "copier", "request.timeout.ms", 5000)),
        new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    producer.beginTransaction();
    for (String value : List.of("a", "b", "c"))
      producer.send(new ProducerRecord<>(INPUT.topic(), value));
    producer.commitTransaction();

    Map<String, Object> reading = with(common, Map.of("isolation.level", "read_committed",
        "enable.auto.commit", false, "auto.offset.reset", "earliest", "max.poll.records", 1));
    var consumer = new KafkaConsumer<>(with(reading, Map.of("group.id", "copiers")),
        new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(INPUT.topic()));

    copyOne(consumer, producer, true);
    System.out.println("broker 1 is cut off from the other nodes");
    new ProcessBuilder("kill", "-STOP", "--", arguments[1]).start().waitFor();
    Thread.sleep(12_000);  // The controller fences it after 9 s, and another broker takes the group.
    copyOne(consumer, producer, true);
    copyOne(consumer, producer, false);

    long committed = consumer.committed(Set.of(INPUT)).get(INPUT).offset();
    System.out.println("committed() returns " + committed);
    consumer.seek(INPUT, committed);
    copyOne(consumer, producer, true);

    var reader = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer());
    reader.assign(List.of(OUTPUT));
    List<String> output = new ArrayList<>();
    while (output.size() < 3)
      reader.poll(Duration.ofSeconds(1)).forEach(record -> output.add(record.value()));
    System.out.println("the committed output is " + output);
    Runtime.getRuntime().halt(0);
  }

  static void copyOne(KafkaConsumer<String, String> consumer,
      KafkaProducer<String, String> producer, boolean commits) {
    ConsumerRecords<String, String> records;
    do records = consumer.poll(Duration.ofSeconds(1)); while (records.isEmpty());
    ConsumerRecord<String, String> record = records.iterator().next();

    producer.beginTransaction();
    producer.send(new ProducerRecord<>(OUTPUT.topic(), record.value()));
    long next = record.offset() + 1;
    producer.sendOffsetsToTransaction(
        Map.of(INPUT, new OffsetAndMetadata(next)), consumer.groupMetadata());
    if (commits) producer.commitTransaction(); else producer.abortTransaction();
    System.out.println((commits ? "committed " : "aborted ") + record.value() + ", offset " + next);
  }

  static Map<String, Object> with(Map<String, Object> settings, Map<String, Object> more) {
    Map<String, Object> all = new HashMap<>(settings);
    all.putAll(more);
    return all;
  }
}
