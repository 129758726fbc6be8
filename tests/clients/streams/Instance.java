// The life of one KafkaStreams object: its start, the calls that an operator makes, and its close.

import java.time.Duration;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.errors.StreamsException;

final class Instance {
  private static final int CHECK_MS = 250;
  private static final int MOST_THREADS = 3;

  private final Application application;
  private final Output output;
  private final Draw draw;
  private final Settings settings;
  private final Calls calls;
  private final Probe probe;
  private final Restorations restorations;
  private KafkaStreams streams;
  private long threads;

  private Instance(
      Application application, Cluster cluster, Output output, String slot, Draw draw) {
    this.application = application;
    this.output = output;
    this.draw = draw;
    settings = InstanceSettings.draw(application, cluster, slot, draw);
    calls = new Calls(
        settings, settings.backoffMs(), InstanceSettings.recoversMs(application, cluster));
    probe = new Probe(calls::broken, output.reached());
    restorations = new Restorations(probe, draw.scale(0, 1000));
    threads = settings.number("num.stream.threads");
  }

  // Runs one instance after another. Only a short life does not wait for the application's
  // progress, and a long one follows it. So no restart hides an instance that is stuck.
  static void repeat(
      Application application, Cluster cluster, Output output, String slot, Draw draw) {
    for (boolean wasShort = false;;) {
      boolean isShort = !wasShort && draw.oneIn(3);
      Threads.live(() -> new Instance(application, cluster, output, slot, draw).live(isShort));
      wasShort = isShort;
      draw.sleep(100, 3000);
    }
  }

  private void live(boolean isShort) {
    var made = calls.call("KafkaStreams").declares(KafkaException.class).get(() -> {
      return new KafkaStreams(application.topology(probe), new StreamsConfig(settings.values));
    });
    if (made.ok()) {
      streams = made.value();
      listen();
      if (draw.oneIn(5)) {
        calls.call("cleanUp").declares(StreamsException.class).run(streams::cleanUp);
      }
      if (isShort) {
        closeDuringStart();
      } else {
        if (start(false))
          operate();
        close();
      }
      probe.closed();
    }
    calls.closed();
  }

  private void listen() {
    var watch = new Failures(probe, draw.oneIn(2));
    streams.setUncaughtExceptionHandler(watch);
    streams.setStateListener(watch);
    if (draw.oneIn(2))
      streams.setGlobalStateRestoreListener(restorations);
  }

  private boolean start(boolean mayBeClosed) {
    var start = calls.call("start").declares(StreamsException.class);
    var outcome = start.declaresIf(mayBeClosed, IllegalStateException.class).run(streams::start);
    if (!outcome.ok())
      Failures.checkStores(probe, outcome.error());
    return outcome.ok();
  }

  private void closeDuringStart() {
    var starter = Threads.start("starter", () -> start(true));
    if (draw.oneIn(2)) {
      restorations.awaitFirst(5000);
    } else {
      draw.sleep(0, 5000);
    }
    close();
    Threads.join(starter);
  }

  private void operate() {
    for (int left = draw.between(0, 4); awaitProgress() && left > 0; left--) {
      switch (draw.between(0, 5)) {
        case 0 -> addThread();
        case 1 -> removeThread();
        case 2 -> pause();
        case 3 -> probe.atNextRecord(Failures::fail);
        case 4 -> {
          stall();
          if (draw.oneIn(3)) {
            draw.sleep(1000, 12_000);
            return;
          }
        }
        default -> draw.sleep(1000, 10_000);
      }
    }
  }

  // Queries meanwhile. Returns false if the instance has stopped by itself. The first progress may
  // have been on its way before the last call.
  private boolean awaitProgress() {
    for (int goal = output.progress() + 2; output.progress() < goal; Threads.sleep(CHECK_MS)) {
      if (!streams.state().isRunningOrRebalancing())
        return false;
      if (draw.oneIn(8))
        query();
    }
    return true;
  }

  private void query() {
    switch (draw.between(0, 4)) {
      case 0 -> calls.call("metadataForLocalThreads").run(streams::metadataForLocalThreads);
      case 1 ->
        calls.call("allLocalStorePartitionLags")
            .declares(StreamsException.class)
            .run(streams::allLocalStorePartitionLags);
      default ->
        calls.call("store").declares(InvalidStateStoreException.class).run(this::readStores);
    }
  }

  private void readStores() {
    try {
      application.query(streams, probe);
    } catch (IllegalStateException error) {
      // It is how an instance says that it has stopped, which it may do at any time.
      if (streams.state().isRunningOrRebalancing())
        throw error;
    }
  }

  private void addThread() {
    if (threads >= MOST_THREADS)
      return;
    var added = calls.call("addStreamThread").get(streams::addStreamThread);
    if (added.ok() && added.value().isPresent())
      threads++;
  }

  // An instance without threads is legal, but the application needs one for its progress.
  private void removeThread() {
    int timeoutMs = draw.scale(0, 10_000);
    calls.call("removeStreamThread")
        .within(timeoutMs)
        .declares(TimeoutException.class)
        .run(() -> streams.removeStreamThread(Duration.ofMillis(timeoutMs)));
    draw.sleep(0, 2000);
    threads = Math.max(0, threads - 1);
    if (threads == 0)
      addThread();
  }

  private void pause() {
    calls.call("pause").run(streams::pause);
    draw.sleep(0, 3000);
    calls.call("resume").run(streams::resume);
  }

  // A slow processor, which may miss the next poll or the transaction's timeout. The instance may
  // be closed meanwhile.
  private void stall() {
    long stallMs =
        draw.oneIn(2) ? settings.number("max.poll.interval.ms") + 500 : draw.between(500, 5000);
    probe.atNextRecord(() -> Threads.sleep(stallMs));
  }

  // Returns when the instance has stopped, because the next one needs its state directory.
  private void close() {
    var timeout = Duration.ofMillis(draw.scale(0, 15_000));
    var close = calls.call("close");
    boolean leaves = draw.oneIn(2);
    var stopped = switch (draw.between(0, 2)) {
      case 0 -> close.progress().get(this::closeWithoutTimeout);
      case 1 -> close.within(timeout.toMillis()).get(() -> streams.close(timeout));
      default -> close.within(timeout.toMillis()).get(() -> closeWithOptions(timeout, leaves));
    };
    if (streams.state().hasCompletedShutdown())
      return;
    if (stopped.ok() && stopped.value()) {
      probe.broken("an instance has stopped when close() says so", "it is " + streams.state());
    }
    calls.call("close").progress().get(this::closeWithoutTimeout);
  }

  private boolean closeWithoutTimeout() {
    streams.close();
    return true;
  }

  // Releases before 4.2 have only these options.
  @SuppressWarnings("deprecation")
  private boolean closeWithOptions(Duration timeout, boolean leaves) {
    return streams.close(new KafkaStreams.CloseOptions().timeout(timeout).leaveGroup(leaves));
  }
}
