// A listener that checks what an instance says about the restoration of its stores. It may be slow,
// so that other calls meet a restoration.

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.processor.StateRestoreListener;

final class Restorations implements StateRestoreListener {
  private final Probe probe;
  private final int pauseMs;
  private final CountDownLatch begun = new CountDownLatch(1);
  // The records so far of each restoration that is going on.
  private final Map<TopicPartition, Long> restored = new ConcurrentHashMap<>();

  Restorations(Probe probe, int pauseMs) {
    this.probe = probe;
    this.pauseMs = pauseMs;
  }

  void awaitFirst(int timeoutMs) {
    try {
      begun.await(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (InterruptedException error) {
      throw new IllegalStateException("nothing interrupts a workload's own waits", error);
    }
  }

  @Override
  public void onRestoreStart(TopicPartition partition, String store, long start, long end) {
    restored.put(partition, 0L);
    begun.countDown();
    pause();
  }

  @Override
  public void onBatchRestored(TopicPartition partition, String store, long last, long count) {
    if (restored.computeIfPresent(partition, (_, sum) -> sum + count) == null) {
      probe.broken("onRestoreStart precedes a restoration's other calls", partition + ": a batch");
    }
    var processed = probe.globalOffsets.get(partition.partition());
    if (count > 0 && processed != null && processed != last) {
      probe.broken("onBatchRestored gets the offset of the batch's last record",
          partition + ": " + last + ", expected " + processed);
    }
  }

  @Override
  public void onRestoreEnd(TopicPartition partition, String store, long total) {
    var sum = restored.remove(partition);
    if (sum == null) {
      probe.broken("onRestoreStart precedes a restoration's other calls", partition + ": the end");
    } else if (sum != total) {
      probe.broken("onRestoreEnd gets the number of restored records",
          partition + ": " + total + ", but the batches had " + sum);
    }
  }

  // The library interrupts the thread that restores when it wants it to end.
  private void pause() {
    try {
      Thread.sleep(pauseMs);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
