// Reads an application's committed output, gives it to the oracles, and tells the harness and the
// instances when the application has made progress.

import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;

final class Output implements Runnable {
  private final Application application;
  private final Calls calls;
  private final Oracle[] oracles;
  // The channels of all partitions that have had a new result since the last progress.
  private final Set<String> advanced = new HashSet<>();
  private volatile int progress;
  private volatile int reached;

  Output(Application application, Cluster cluster) {
    this.application = application;
    var settings = new Settings(Draw.common(0), ConsumerConfig.configDef());
    settings.set("application", application);
    calls = new Calls(settings, 0, InstanceSettings.recoversMs(application, cluster));
    var probe = new Probe(calls::broken, 0);
    oracles = IntStream.range(0, application.input().partitions)
                  .mapToObj(partition -> new Oracle(application, partition, probe::broken))
                  .toArray(Oracle[] ::new);
  }

  // It grows whenever each channel of each partition has had a new result, so one stuck task or
  // punctuator stops it.
  int progress() { return progress; }

  // The position that the results of all partitions have reached.
  int reached() { return reached; }

  @Override
  public void run() {
    var call = awaitResults();
    try (var reader = Cluster.reader("results", oracles.length, Application.RESULTS)) {
      readOldResults(reader);
      advanced.clear();
      while (true) {
        read(reader);
        if (advanced.size() < oracles.length * application.channels().size())
          continue;
        advanced.clear();
        progress++;
        call.end(null);
        call = awaitResults();
      }
    }
  }

  private Call awaitResults() {
    return calls.call("new results in each partition").progress().begin();
  }

  // They are judged again after a restart, but are no progress.
  private void readOldResults(KafkaConsumer<String, String> reader) {
    while (true) {
      try {
        var ends = reader.endOffsets(reader.assignment());
        while (!Cluster.hasRead(reader, ends)) read(reader);
        return;
      } catch (KafkaException error) {
        Cluster.retryAfter("finding the output's end", error);
      }
    }
  }

  private void read(KafkaConsumer<String, String> reader) {
    try {
      for (var record : reader.poll(Duration.ofSeconds(1))) {
        var channel = oracles[record.partition()].accept(record.offset(), record.value());
        if (channel != null)
          advanced.add(record.partition() + channel);
      }
    } catch (KafkaException error) {
      Cluster.retryAfter("reading the output", error);
    }
    reached = Arrays.stream(oracles).mapToInt(Oracle::reached).min().orElseThrow();
  }
}
