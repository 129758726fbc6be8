// Runs the topologies in TopologyTestDriver, and prints what the oracle says about their output: as
// it is, and with one result changed, doubled or left out.
//
// usage: OracleCheck WORKLOAD SEEDS. A line has the seed, the tampering, the number of results, the
// broken promises and the application, with tabs between them.

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.TopologyTestDriver;

final class OracleCheck {
  private static final int EVENTS = 120;

  private OracleCheck() {}

  public static void main(String[] arguments) {
    LibraryLog.show();
    var workload = Streams.WORKLOADS.get(arguments[0]);
    for (int seed = 0; seed < Integer.parseInt(arguments[1]); seed++) {
      var application = workload.apply(seed);
      var fromTopology = new TreeSet<String>();
      var output = run(application, fromTopology);
      for (var tampering : List.of("none", "changed", "doubled", "left out")) {
        var broken = new TreeSet<>(fromTopology);
        var oracle = new Oracle(application, 0, (promise, text) -> {
          if (broken.add(promise) && tampering.equals("none"))
            System.err.println(text);
        });
        var results = tamper(application, output, tampering);
        for (int i = 0; i < results.size(); i++) oracle.accept(i, results.get(i));
        System.out.println(String.join("\t", "" + seed, tampering, "" + results.size(),
            String.join(";", broken), application.toString()));
      }
    }
  }

  // The driver has one partition.
  private static List<String> run(Application application, Set<String> broken) {
    var settings = new Properties();
    settings.putAll(InstanceSettings.fixed(application));
    settings.put("state.dir", "state");
    var probe = new Probe((promise, _) -> broken.add(promise), 0);
    try (var driver = new TopologyTestDriver(application.topology(probe), settings)) {
      if (application.needsBacklog()) {
        for (int partition = 0; partition < application.input().partitions; partition++) {
          for (int number = 0; number < application.backlog; number++) {
            feed(driver, application, partition, number, Application.OTHERS);
          }
        }
      }
      for (int number = 0; number < EVENTS; number++) {
        feed(driver, application, 0, number, Application.EVENTS);
        feed(driver, application, 0, number, Application.OTHERS);
        driver.advanceWallClockTime(Duration.ofSeconds(1));
      }
      var text = new StringDeserializer();
      return driver.createOutputTopic(Application.RESULTS, text, text).readValuesToList();
    }
  }

  private static void feed(
      TopologyTestDriver driver, Application application, int partition, int number, String topic) {
    for (var record : application.records(partition, number)) {
      if (!record.topic().equals(topic))
        continue;
      driver.createInputTopic(topic, new StringSerializer(), new StringSerializer())
          .pipeInput(record.key(), record.value(), record.timestamp());
    }
  }

  private static List<String> tamper(Application application, List<String> output, String how) {
    var results = new ArrayList<>(output);
    int place = results.size() / 3;
    while (place < results.size() && !isRequired(application, Result.parse(results.get(place)))) {
      place++;
    }
    if (place == results.size())
      return results;
    switch (how) {
      case "changed" -> results.set(place, results.get(place) + "0000");
      case "doubled" -> results.add(results.get(place));
      case "left out" -> results.remove(place);
      default -> {
      }
    }
    return results;
  }

  private static boolean isRequired(Application application, Result result) {
    return application.expected(0, result.index())
        .stream()
        .filter(expected -> expected.due() != Result.Expected.NEVER)
        .anyMatch(expected -> expected.result().identity().equals(result.identity()));
  }
}
