// What one instance's topology and listeners share with the workload: they report broken promises,
// and the workload makes them slow or makes them fail.

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;

final class Probe {
  // The position that the output of each partition had passed before the instance was made.
  final int reachedAtStart;
  // For each partition, the offset that the processor of a global store has got last.
  final Map<Integer, Long> globalOffsets = new ConcurrentHashMap<>();

  private final BiConsumer<String, String> report;
  private final Set<String> reported = ConcurrentHashMap.newKeySet();
  private final AtomicReference<Runnable> mishap = new AtomicReference<>();
  private volatile boolean closed;

  // `report` gets a promise and the evidence.
  Probe(BiConsumer<String, String> report, int reachedAtStart) {
    this.report = report;
    this.reachedAtStart = reachedAtStart;
  }

  // Reports each promise once.
  void broken(String promise, String text) {
    if (reported.add(promise))
      report.accept(promise, text);
  }

  // The next thread that processes a record runs `action` first.
  void atNextRecord(Runnable action) { mishap.set(action); }

  void beforeRecord() {
    if (closed)
      broken("a closed instance processes no record", Thread.currentThread().getName());
    var action = mishap.getAndSet(null);
    if (action != null)
      action.run();
  }

  void closed() { closed = true; }
}
