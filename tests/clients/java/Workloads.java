// The workloads in which the library is the suspect. Each opens, uses and closes clients for ever.

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

final class Workloads {
  private Workloads() {}

  // Those that this release can run. A workload starts its threads, and returns.
  static Map<String, Consumer<Draw>> all() {
    var all = new LinkedHashMap<String, Consumer<Draw>>();
    all.put("producing", draw -> repeat(draw, Producing::live));
    all.put("transacting", draw -> {
      feed(draw, List.of("in"));
      repeat(draw, Transacting::live);
    });
    all.put("classic-group", draw -> group(draw, "classic"));
    all.put("consumer-group", draw -> group(draw, "consumer"));
    if (Sharing.isInThisRelease()) {
      all.put("sharing", draw -> {
        feed(draw, Topics.NAMES);
        repeat(draw, Sharing::live);
        repeat(draw, Sharing::live);
      });
    }
    all.put("administering", draw -> {
      repeat(draw, Administering::live);
      repeat(draw, Administering::live);
    });
    return all;
  }

  private static void group(Draw draw, String protocol) {
    feed(draw, Topics.NAMES);
    for (var member : List.of("a", "b")) repeat(draw, own -> Consuming.live(own, protocol, member));
  }

  private static void feed(Draw draw, List<String> topics) {
    var own = draw.split();
    Threads.start("feeder", () -> Topics.feed(own, topics));
  }

  private static void repeat(Draw draw, Consumer<Draw> life) {
    var own = draw.split();
    Threads.start("workload", () -> {
      while (true) {
        var ofLife = own.split();
        Threads.live(() -> life.accept(ofLife));
        own.sleep(50, 1000);
      }
    });
  }
}
