// The workload `transacting`: producers commit and abort transactions, some with a consumer's
// offsets, and close at any step.

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;

final class Transacting {
  private final Draw draw;
  private final Writer writer;
  private final Lifetime lifetime;
  // Null if the transactions have no offsets.
  private final Reader reader;
  // Whether the coordinator may know of a transaction that has not ended, or a call has timed out.
  private boolean unsettled;

  private Transacting(Draw draw) {
    this.draw = draw;
    reader = draw.oneIn(2) ? null : openReader();
    var settings = Writer.drawSettings(draw, true)
                       .set("transactional.id", Draw.INSTANCE + "-" + draw.between(0, 1))
                       .set("transaction.timeout.ms", draw.scale(3000, 20_000));
    writer = new Writer(draw, settings);
    lifetime = writer.lifetime;
  }

  static void live(Draw draw) {
    new Transacting(draw).run();
  }

  private Reader openReader() {
    var settings = Reader.drawSettings(draw, draw.of("classic", "consumer"))
                       .set("group.id", "transacting")
                       .set("enable.auto.commit", false)
                       .set("auto.offset.reset", "earliest");
    var opened = new Reader(draw, settings, Reader.Role.FOR_TRANSACTIONS);
    opened.subscribe(List.of("in"));
    return opened;
  }

  private void run() {
    if (untilAnswered("initTransactions", writer.producer::initTransactions).ok()) {
      while (lifetime.goesOn()) transact();
    }
    writer.close(unsettled);
    if (reader != null) reader.close();
  }

  private void transact() {
    draw.sleep(20, 1000);
    var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
    if (reader != null) {
      offsets.putAll(reader.poll().nextOffsets());
      if (reader.hasFailed()) lifetime.end();
    }

    var begun = writer.calls.call("beginTransaction")
                    .declares(KafkaException.class)
                    .run(writer.producer::beginTransaction);
    if (!begun.ok()) {
      unsettled = true;
      lifetime.end();
      return;
    }
    boolean filled = fill(offsets);
    // The application stops in the middle of a transaction.
    if (draw.oneIn(12)) lifetime.end();
    if (!lifetime.goesOn()) return;

    if (filled && !draw.oneIn(4)) {
      var commit = untilAnswered("commitTransaction", writer.producer::commitTransaction);
      lifetime.works(commit.ok());
      if (commit.ok()) {
        writer.expectNoDeliveries("commitTransaction() returns after all callbacks");
        return;
      }
      if (commit.failedWith(TimeoutException.class) || isFatal(commit.error())) {
        lifetime.end();
        return;
      }
    }
    if (!untilAnswered("abortTransaction", writer.producer::abortTransaction).ok()) lifetime.end();
  }

  // Returns false if the transaction must be aborted.
  private boolean fill(Map<TopicPartition, OffsetAndMetadata> offsets) {
    for (int left = draw.between(0, 4); left > 0; left--) {
      unsettled = true;
      if (!writer.send("out")) return false;
      if (draw.oneIn(4)) draw.sleep(0, 500);
    }
    if (draw.oneIn(6)) writer.flush();
    if (draw.oneIn(40)) Threads.sleep(writer.settings.number("transaction.timeout.ms"));
    if (offsets.isEmpty()) return true;

    var group = reader.consumer.groupMetadata();
    var sent = untilAnswered(
        "sendOffsetsToTransaction", () -> writer.producer.sendOffsetsToTransaction(offsets, group));
    unsettled = true;
    if (sent.failedWith(TimeoutException.class) || isFatal(sent.error())) lifetime.end();
    return sent.ok();
  }

  // After a timeout the documents allow only the same call again, or close().
  private Call.Outcome<Void> untilAnswered(String function, Call.Action action) {
    while (true) {
      var outcome = writer.calls.call(function)
                        .within(writer.maxBlockMs())
                        .declares(KafkaException.class)
                        .progressIf(writer.maxBlockMs() > 0)
                        .run(action);
      unsettled = !outcome.ok();
      if (!outcome.failedWith(TimeoutException.class)) return outcome;
      lifetime.works(false);
      draw.sleep(50, 500);
      if (!lifetime.goesOn()) return outcome;
    }
  }

  private static boolean isFatal(Throwable error) {
    return error != null
        && (Errors.isAny(error, ProducerFencedException.class, OutOfOrderSequenceException.class,
                FencedInstanceIdException.class)
            || isFatal(error.getCause()));
  }
}
