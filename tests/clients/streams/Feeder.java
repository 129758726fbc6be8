// Writes an application's input in transactions. After each failure or restart it fences its former
// self, and reads from the topics how far that had come. So each event is there once, in its order.

import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;

record Feeder(Application application, Draw draw) implements Runnable {
  // For each partition, in a transaction after the backlog.
  static final int MOST_EVENTS = 5;

  @Override
  public void run() {
    var settings = Cluster.settings("feeder");
    settings.putAll(Map.of("transactional.id", "feeder", "max.block.ms", Cluster.TIMEOUT_MS));
    while (true) {
      KafkaProducer<String, String> producer = null;
      try {
        producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        feed(producer, countFed(application));
      } catch (KafkaException | IllegalStateException error) {
        if (producer != null)
          producer.close(Duration.ZERO);
        Cluster.retryAfter("feeding", error);
      }
    }
  }

  // Returns when the first transaction can be read in all partitions.
  static void awaitBacklog(Application application) {
    int wanted = 0;
    for (int partition = 0; partition < application.input().partitions; partition++) {
      for (int number = 0; number < application.backlog; number++) {
        wanted += application.records(partition, number).size();
      }
    }
    while (true) {
      try (var reader = Cluster.reader(
               "backlog", application.input().partitions, Application.EVENTS, Application.OTHERS)) {
        for (int found = 0; found < wanted;) {
          for (var record : reader.poll(Duration.ofMinutes(1))) {
            if (Integer.parseInt(record.value()) < application.backlog)
              found++;
          }
        }
        return;
      } catch (KafkaException error) {
        Cluster.retryAfter("reading the backlog", error);
      }
    }
  }

  private void feed(KafkaProducer<String, String> producer, int next) {
    while (true) {
      int end = next == 0 ? application.backlog : next + draw.between(2, MOST_EVENTS);
      producer.beginTransaction();
      for (; next < end; next++) {
        for (int partition = 0; partition < application.input().partitions; partition++) {
          application.records(partition, next).forEach(producer::send);
        }
      }
      producer.commitTransaction();
      Threads.sleep(draw.between(500, 1200));
    }
  }

  // Wrong input would be blamed on Kafka Streams, so it is reported as what it is.
  private static int countFed(Application application) {
    int partitions = application.input().partitions;
    var found = new HashSet<String>();
    int records = 0;
    int count = 0;
    try (var reader = Cluster.reader("fed", partitions, Application.EVENTS, Application.OTHERS)) {
      var ends = reader.endOffsets(reader.assignment());
      while (!Cluster.hasRead(reader, ends)) {
        for (var record : reader.poll(Duration.ofMillis(Cluster.RETRY_MS))) {
          found.add(record.topic() + record.partition() + "/" + record.value());
          records++;
          count = Math.max(count, Integer.parseInt(record.value()) + 1);
        }
      }
    }
    var fed = new HashSet<String>();
    for (int partition = 0; partition < partitions; partition++) {
      for (int number = 0; number < count; number++) {
        for (var record : application.records(partition, number)) {
          fed.add(record.topic() + record.partition() + "/" + record.value());
        }
      }
    }
    if (records != fed.size() || !found.equals(fed)) {
      Calls.brokenOnThisThread(
          "the input has each committed record once", records + " records, expected " + fed.size());
    }
    return count;
  }
}
