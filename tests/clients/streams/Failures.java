// Hears an instance's changes of state and the exceptions that end its threads, and reports those
// that no fault of the cluster explains.

import static org.apache.kafka.streams.KafkaStreams.State.CREATED;
import static org.apache.kafka.streams.KafkaStreams.State.ERROR;
import static org.apache.kafka.streams.KafkaStreams.State.NOT_RUNNING;
import static org.apache.kafka.streams.KafkaStreams.State.PENDING_ERROR;
import static org.apache.kafka.streams.KafkaStreams.State.PENDING_SHUTDOWN;
import static org.apache.kafka.streams.KafkaStreams.State.REBALANCING;
import static org.apache.kafka.streams.KafkaStreams.State.RUNNING;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler;
import org.rocksdb.RocksDBException;

record Failures(Probe probe, boolean replacesThreads)
    implements StreamsUncaughtExceptionHandler, KafkaStreams.StateListener {
  // The diagram of KafkaStreams.State.
  private static final Map<KafkaStreams.State, Set<KafkaStreams.State>> NEXT_STATES =
      Map.of(CREATED, Set.of(REBALANCING, PENDING_SHUTDOWN), REBALANCING,
          Set.of(RUNNING, PENDING_SHUTDOWN, PENDING_ERROR), RUNNING,
          Set.of(RUNNING, REBALANCING, PENDING_SHUTDOWN, PENDING_ERROR), PENDING_SHUTDOWN,
          Set.of(NOT_RUNNING), PENDING_ERROR, Set.of(ERROR));

  // What a processor of the application throws.
  static void fail() { throw new RuntimeException("the workload lets this record fail once"); }

  // Faults do not reach the disk of a client.
  static void checkStores(Probe probe, Throwable error) {
    for (var cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof RocksDBException) {
        probe.broken("a store works on a healthy disk", Errors.describe(error));
      }
    }
  }

  @Override
  public void onChange(KafkaStreams.State state, KafkaStreams.State previous) {
    if (!NEXT_STATES.getOrDefault(previous, Set.of()).contains(state)) {
      probe.broken("an instance changes its state as documented", previous + " to " + state);
    }
  }

  @Override
  public StreamThreadExceptionResponse handle(Throwable error) {
    if (Errors.programmingError(error) != null) {
      probe.broken("no programming error reaches the handler of uncaught exceptions",
          Errors.describe(error));
    }
    checkStores(probe, error);
    // A thread that is replaced throws the same exception again.
    Thread.currentThread().setUncaughtExceptionHandler((thread, last) -> {
      if (last != error)
        Thread.getDefaultUncaughtExceptionHandler().uncaughtException(thread, last);
    });
    return replacesThreads ? StreamThreadExceptionResponse.REPLACE_THREAD
                           : StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
  }
}
