// The workloads `classic-group` and `consumer-group`: between its polls, a consumer commits, seeks,
// pauses, asks, changes its subscription, or is busy.

import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.TopicPartition;

final class Consuming {
  private enum Source { LIST, PATTERN, BROKERS_PATTERN, ASSIGNMENT }

  private final Draw draw;
  private final Reader reader;
  private final boolean classic;
  private final int pollIntervalMs;
  // The usual time between two polls is at most this.
  private final int busyMs;
  private Source source;

  private Consuming(Draw draw, String protocol, String member) {
    this.draw = draw;
    classic = protocol.equals("classic");
    var settings = Reader.drawSettings(draw, protocol).set("group.id", protocol + "-group");
    if (draw.oneIn(4)) settings.set("group.instance.id", Draw.INSTANCE + "-" + member);
    pollIntervalMs = (int) settings.number("max.poll.interval.ms");
    busyMs = draw.oneIn(4) ? pollIntervalMs * 3 / 4 : draw.scale(100, 600);
    reader = new Reader(draw, settings, Reader.Role.ON_ITS_OWN);
  }

  // `member` differs between the threads of a process.
  static void live(Draw draw, String protocol, String member) {
    new Consuming(draw, protocol, member).run();
  }

  private void run() {
    chooseSource();
    while (reader.lifetime.goesOn()) {
      var records = reader.poll();
      if (reader.hasFailed()) break;
      Threads.sleep(records.isEmpty() ? draw.scale(20, 200) : draw.between(busyMs / 4, busyMs));
      if (!reader.positions.paused.isEmpty() && draw.oneIn(3)) resume();
      // A consumer that gets nothing is mostly left alone, because a change could cure it.
      if (!records.isEmpty() || draw.oneIn(8)) act(records);
    }
    switch (draw.between(0, 7)) {
      case 0 -> overstay();
      case 1 -> reader.unsubscribe();
      case 2 -> reader.commits.commitAsync(null);
      default -> {
      }
    }
    reader.close();
  }

  private void act(ConsumerRecords<String, String> records) {
    var offsets = draw.oneIn(2) ? null : records.nextOffsets();
    switch (draw.between(0, 23)) {
      case 0, 1, 2 -> reader.commits.commitSync(offsets, timeout());
      case 3, 4, 5, 6 -> {
        for (int left = draw.scale(1, 3); left > 0; left--) reader.commits.commitAsync(offsets);
        if (draw.oneIn(3)) reader.commits.commitSync(offsets, timeout());
      }
      case 7, 8, 9 -> Lookups.askOne(draw, reader, timeout());
      case 10, 11, 12, 13, 14 -> actOnPartition();
      case 15, 16 -> reader.wakeups.schedule(draw.scale(0, 1500));
      case 17 -> changeSource();
      case 18 -> {
        if (draw.oneIn(3)) overstay();
      }
      default -> {
      }
    }
  }

  private void actOnPartition() {
    var consumer = reader.consumer;
    var owned = reader.owned();
    if (owned.isEmpty()) return;
    var partition = draw.from(owned);
    var one = List.of(partition);
    switch (draw.between(0, 6)) {
      case 0, 1 -> reader.position(partition, timeout());
      case 2 ->
        reader.note(reader.call("currentLag").within(0).get(() -> consumer.currentLag(partition)));
      case 3 -> {
        if (run("pause", () -> consumer.pause(one))) reader.positions.paused.add(partition);
      }
      case 4 -> seekBack(partition);
      case 5 -> {
        reader.positions.forget(one);
        run("seekToEnd", () -> consumer.seekToEnd(one));
      }
      default -> {
        reader.positions.forget(one);
        run("seekToBeginning", () -> consumer.seekToBeginning(one));
      }
    }
  }

  private void seekBack(TopicPartition partition) {
    var next = reader.positions.next(partition);
    long offset = next == null ? 0 : Math.max(0, next - draw.scale(0, 10));
    if (run("seek", () -> reader.consumer.seek(partition, offset))) {
      reader.positions.sought(partition, offset);
    }
  }

  private void resume() {
    run("resume", () -> reader.consumer.resume(reader.owned()));
    reader.positions.paused.clear();
  }

  // The application is too late with its next poll().
  private void overstay() {
    Threads.sleep(pollIntervalMs + draw.between(0, 1500));
  }

  private void changeSource() {
    if (classic && source != Source.ASSIGNMENT && draw.oneIn(4)) {
      run("enforceRebalance", reader.consumer::enforceRebalance);
    } else if (draw.oneIn(2)) {
      chooseTopics();
    } else {
      reader.unsubscribe();
      chooseSource();
    }
  }

  private void chooseSource() {
    source = draw.of(Source.LIST, Source.LIST, Source.LIST, Source.PATTERN,
        classic ? Source.PATTERN : Source.BROKERS_PATTERN, Source.ASSIGNMENT);
    chooseTopics();
  }

  private void chooseTopics() {
    var topics = draw.atLeastOne(Topics.NAMES);
    var pattern = String.join("|", topics);
    switch (source) {
      case LIST -> reader.subscribe(topics);
      case PATTERN -> reader.subscribe(Pattern.compile(pattern));
      case BROKERS_PATTERN -> reader.subscribe(new SubscriptionPattern(pattern));
      case ASSIGNMENT -> reader.assign(draw.atLeastOne(Topics.PARTITIONS));
    }
  }

  // Null for the default.
  private Duration timeout() {
    return draw.oneIn(2) ? null : Duration.ofMillis(draw.scale(0, 3000));
  }

  private boolean run(String function, Call.Action action) {
    return reader.note(reader.call(function).run(action)).ok();
  }
}
