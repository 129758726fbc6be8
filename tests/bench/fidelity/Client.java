// The two applications of an experiment, with the Java client at its default settings. Each prints
// one line for each event: a word, the time in nanoseconds, and numbers. On Linux,
// System.nanoTime() is CLOCK_MONOTONIC, so the times of all processes compare.
//
//   Client produce BOOTSTRAP TOPIC ACKS PAUSE_MS IN_FLIGHT sends numbered records to random
//   partitions until its input ends
//   Client consume BOOTSTRAP TOPIC GROUP COMMIT              reads as a member of the group until
//                                                            it is killed; with COMMIT "after" it
//                                                            calls commitSync() for each poll

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Semaphore;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Client {
  public static void main(String[] words) throws Exception {
    if (words[0].equals("produce")) {
      produce(words[1], words[2], words[3], Long.parseLong(words[4]),
          new Semaphore(Integer.parseInt(words[5])));
    } else {
      consume(words[1], words[2], words[3], words[4].equals("after"));
    }
  }

  static void report(String event, int partition, String number) {
    System.out.println(event + " " + System.nanoTime() + " " + partition + " " + number);
  }

  static void produce(String bootstrap, String topic, String acks, long pauseMs, Semaphore inFlight)
      throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "acks", acks);
    var input = new Thread(() -> new java.util.Scanner(System.in).hasNext());
    input.start();
    try (var producer =
             new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      int partitions = producer.partitionsFor(topic).size();
      var random = new Random();
      for (long sent = 0; input.isAlive(); sent++) {
        inFlight.acquire();
        Thread.sleep(pauseMs);
        int partition = random.nextInt(partitions);
        String number = Long.toString(sent);
        report("sent", partition, number);
        producer.send(new ProducerRecord<>(topic, partition, null, number), (metadata, error) -> {
          report(error == null ? "acknowledged" : "failed", partition, number);
          inFlight.release();
        });
      }
    }
  }

  static void consume(String bootstrap, String topic, String group, boolean commitsEachPoll) {
    Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "group.id", group,
        "auto.offset.reset", "earliest", "enable.auto.commit", !commitsEachPoll);
    try (var consumer =
             new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      while (!System.out.checkError()) {
        var records = consumer.poll(Duration.ofMillis(500));
        for (var record : records) report("read", record.partition(), record.value());
        try {
          if (commitsEachPoll && !records.isEmpty()) consumer.commitSync();
        } catch (KafkaException error) {
          System.err.println(error);
        }
      }
    }
  }
}
