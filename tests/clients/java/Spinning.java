// Reports a poll() that spends its timeout on the processor, although it promises to wait.

import java.lang.management.ManagementFactory;
import java.time.Duration;

final class Spinning {
  // More than the loading of classes takes.
  private static final Duration LEAST = Duration.ofMillis(400);

  private final Duration before = processorTime();

  // Call it on the same thread, after a poll() that has returned nothing.
  void check(Calls calls, Duration timeout) {
    var used = processorTime().minus(before);
    if (used.compareTo(LEAST) > 0 && used.compareTo(timeout.dividedBy(3)) > 0) {
      calls.broken("poll() waits without spinning",
          "it used the processor for " + used.toMillis() + " of " + timeout.toMillis() + " ms");
    }
  }

  private static Duration processorTime() {
    return Duration.ofNanos(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime());
  }
}
