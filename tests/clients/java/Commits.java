// A consumer's commits of offsets, and the callbacks of the asynchronous ones.

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetCommitCallback;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

final class Commits {
  private final Reader reader;
  private final List<Call> callbacks = new ArrayList<>();

  Commits(Reader reader) {
    this.reader = reader;
  }

  // Null offsets are those of the last poll(), and a null timeout is the default.
  void commitSync(Map<TopicPartition, OffsetAndMetadata> offsets, Duration timeout) {
    var consumer = reader.consumer;
    var call = reader.blocking("commitSync", timeout)
                   .declares(CommitFailedException.class, RebalanceInProgressException.class,
                       UnknownTopicOrPartitionException.class, UnknownTopicIdException.class);
    var outcome = reader.note(call.run(() -> {
      if (offsets == null && timeout == null) {
        consumer.commitSync();
      } else if (offsets == null) {
        consumer.commitSync(timeout);
      } else if (timeout == null) {
        consumer.commitSync(offsets);
      } else {
        consumer.commitSync(offsets, timeout);
      }
    }));
    if (outcome.ok() && !callbacks.isEmpty()) {
      reader.calls.broken("commitSync() returns after the callbacks of commitAsync()",
          callbacks.size() + " callbacks are missing");
    }
  }

  void commitAsync(Map<TopicPartition, OffsetAndMetadata> offsets) {
    var result = reader.calls.call("commitAsync callback")
                     .declares(KafkaException.class)
                     .ordered(reader.calls.client + "/commits")
                     .begin();
    callbacks.add(result);
    OffsetCommitCallback callback = (_, error) -> {
      callbacks.remove(result);
      result.end(error);
    };
    var outcome = reader.note(reader.call("commitAsync").within(0).run(() -> {
      if (offsets == null) {
        reader.consumer.commitAsync(callback);
      } else {
        reader.consumer.commitAsync(offsets, callback);
      }
    }));
    if (!outcome.ok() && callbacks.remove(result)) result.endWithoutProgress(null);
  }

  // A close() that has run out of time owes no callbacks.
  void abandon() {
    callbacks.forEach(result -> result.endWithoutProgress(null));
    callbacks.clear();
  }
}
