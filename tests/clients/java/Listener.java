// A rebalance listener that may commit, or take time.

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.TopicPartition;

final class Listener implements ConsumerRebalanceListener {
  // Callbacks do not count against the timeout of the call that runs them. So each such call has
  // this much more, and its callbacks together take no longer.
  final int allowanceMs;

  final Set<TopicPartition> owned = new HashSet<>();

  private final Draw draw;
  private final Reader reader;
  private long callBeganMs;
  private int leftMs;
  private boolean isMember;

  Listener(Draw draw, Reader reader) {
    this.draw = draw;
    this.reader = reader;
    allowanceMs = draw.oneIn(3) ? 0 : draw.scale(50, 1500);
  }

  // Before each call that may run callbacks.
  void expectCallbacks() {
    callBeganMs = Lifetime.nowMs();
    leftMs = allowanceMs;
  }

  // Whether the latest callback has brought an assignment, which may be empty.
  boolean isMember() {
    return isMember;
  }

  @Override
  public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
    reader.calls.partitions("assigned", partitions);
    owned.addAll(partitions);
    isMember = true;
    reader.pollInterval.forgetExpiry();
    reader.positions.dropped(partitions);
    if (draw.oneIn(4)) Threads.sleep(spend());
    if (!partitions.isEmpty() && draw.oneIn(4)) {
      reader.position(partitions.iterator().next(), Duration.ofMillis(spend()));
    }
  }

  @Override
  public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
    reader.calls.partitions("revoked", partitions);
    owned.removeAll(partitions);
    if (!partitions.isEmpty() && reader.pollInterval.hadExpired(callBeganMs)) {
      reader.calls.broken("a member that has left its group loses its partitions",
          "onPartitionsRevoked() got " + partitions + " after max.poll.interval.ms had expired");
    }
    if (draw.oneIn(4)) Threads.sleep(spend());
    if (reader.role == Reader.Role.ON_ITS_OWN && draw.oneIn(2)) {
      reader.commits.commitSync(null, Duration.ofMillis(spend()));
    }
    reader.positions.dropped(partitions);
  }

  @Override
  public void onPartitionsLost(Collection<TopicPartition> partitions) {
    reader.calls.partitions("lost", partitions);
    owned.removeAll(partitions);
    isMember = false;
    reader.pollInterval.forgetExpiry();
    reader.positions.dropped(partitions);
    if (draw.oneIn(4)) Threads.sleep(spend());
  }

  private int spend() {
    int ms = draw.between(leftMs / 2, leftMs);
    leftMs -= ms;
    return ms;
  }
}
