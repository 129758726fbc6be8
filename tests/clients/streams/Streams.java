// The workloads of Kafka Streams. A process feeds an application's input, runs instances of it, and
// checks its output.

import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;

public final class Streams {
  static final Map<String, LongFunction<Application>> WORKLOADS =
      new TreeMap<>(Map.of("windows", Windowing::new, "joins", Joining::new, "punctuators",
          Punctuating::new, "global-stores", GlobalLookup::new));

  private Streams() {}

  public static void main(String[] arguments) {
    if (arguments.length == 1 && arguments[0].equals("list")) {
      WORKLOADS.keySet().forEach(System.out::println);
    } else if (arguments.length != 2 || !WORKLOADS.containsKey(arguments[0])) {
      refuse("expected `list`, or WORKLOAD SEED with one of " + WORKLOADS.keySet());
    } else {
      run(WORKLOADS.get(arguments[0]), seed(arguments[1]));
    }
  }

  private static void run(LongFunction<Application> workload, long seed) {
    if (Settings.servers() == null) {
      refuse("KAFKA_BOOTSTRAP_SERVERS is not set: give it the brokers' addresses");
    }
    LibraryLog.watch();
    var application = workload.apply(seed);
    System.out.println("application: " + application);
    var cluster = Cluster.prepare(application);
    var draw = new Draw(seed);

    var output = new Output(application, cluster);
    Threads.start("output", output);
    // The processes are NAME-0, NAME-1 and so on, and the first one feeds.
    if (!Draw.INSTANCE.matches(".*-[1-9][0-9]*")) {
      Threads.start("feeder", new Feeder(application, draw.split()));
    }
    if (application.needsBacklog())
      Feeder.awaitBacklog(application);

    for (int slot = draw.of(1, 2, 2); slot > 0; slot--) {
      var name = Draw.INSTANCE + "-" + slot;
      var own = draw.split();
      Threads.start(name, () -> Instance.repeat(application, cluster, output, name, own));
    }
  }

  private static long seed(String text) {
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException _) {
      refuse("the seed is '" + text + "': expected a whole number from 0 to 2^64 - 1");
      return 0;
    }
  }

  private static void refuse(String reason) {
    System.err.println("faultline-client-streams: " + reason);
    System.exit(2);
  }
}
