// The workload `sharing`: share consumers acknowledge records in both modes, commit and close.

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;

final class Sharing {
  private static final String MODE = "share.acknowledgement.mode";
  private static final long DEFAULT_CLOSE_MS = 30_000;

  private record Place(String topic, int partition, long offset) {}

  private final Draw draw;
  private final Settings settings;
  private final Calls calls;
  private final KafkaShareConsumer<String, String> consumer;
  private final Lifetime lifetime;
  private final Wakeups wakeups;
  // How many deliveries of each record have had no callback yet.
  private final Map<Place, Integer> unanswered = new HashMap<>();

  private Sharing(Draw draw) {
    this.draw = draw;
    settings = Reader.drawFetchSettings(draw)
                   .set("group.id", "sharing")
                   .set(MODE, draw.of("implicit", "explicit"))
                   .maybe("share.acquire.mode", "record_limit");
    calls = new Calls(
        settings, settings.backoffMs(), 2 * settings.reconnectsMs() + Topics.FEED_RECOVERS_MS);
    consumer = calls.construct(()
                                   -> new KafkaShareConsumer<>(settings.values,
                                       new StringDeserializer(), new StringDeserializer()));
    lifetime = new Lifetime(draw, 25_000);
    wakeups = new Wakeups(calls, consumer::wakeup);
  }

  // The share consumer of release 4.0 is a preview, whose requests no later broker serves.
  static boolean isInThisRelease() {
    return ConsumerConfig.configDef().names().contains(MODE);
  }

  static void live(Draw draw) {
    new Sharing(draw).run();
  }

  private void run() {
    if (!draw.oneIn(4)) consumer.setAcknowledgementCommitCallback(this::acknowledged);
    subscribe();
    while (lifetime.goesOn()) {
      var records = poll();
      draw.sleep(20, records.isEmpty() ? 200 : 1500);
      // The application stops with records in its hands.
      if (!lifetime.goesOn() && draw.oneIn(2)) break;
      if (settings.is(MODE, "explicit")) acknowledge(records);
      if (!records.isEmpty() || draw.oneIn(8)) act();
    }
    close();
  }

  private void subscribe() {
    calls.call("subscribe").run(() -> consumer.subscribe(draw.atLeastOne(Topics.NAMES)));
  }

  private ConsumerRecords<String, String> poll() {
    var timeout = Duration.ofMillis(draw.oneIn(6) ? 0 : draw.scale(10, 1500));
    boolean mustWake = wakeups.isDue();
    var spinning = new Spinning();
    var call = wakeups.allow(calls.call("poll")).within(timeout.toMillis()).progress();
    var outcome = wakeups.note(call.get(() -> consumer.poll(timeout), r -> !r.isEmpty()));
    lifetime.works(outcome.ok() && !outcome.value().isEmpty());
    if (!outcome.ok()) return ConsumerRecords.empty();

    var records = outcome.value();
    if (mustWake) wakeups.missed();
    if (records.isEmpty()) spinning.check(calls, timeout);
    if (settings.is("share.acquire.mode", "record_limit")
        && records.count() > settings.number("max.poll.records")) {
      calls.broken("poll() returns at most max.poll.records", records.count() + " records");
    }
    for (var record : records) {
      unanswered.merge(
          new Place(record.topic(), record.partition(), record.offset()), 1, Math::addExact);
    }
    return records;
  }

  private void acknowledge(ConsumerRecords<String, String> records) {
    if (records.isEmpty()) return;
    var types = List.of(AcknowledgeType.values());
    var outcome = calls.call("acknowledge").run(() -> {
      for (var record : records) {
        consumer.acknowledge(record, draw.oneIn(4) ? draw.from(types) : AcknowledgeType.ACCEPT);
      }
    });
    if (!outcome.ok()) lifetime.end();
  }

  private void act() {
    switch (draw.between(0, 15)) {
      case 0, 1, 2, 3 -> commitSync();
      case 4, 5, 6, 7 -> calls.call("commitAsync").within(0).run(consumer::commitAsync);
      case 8, 9 -> wakeups.schedule(draw.scale(0, 1500));
      case 10 -> {
        if (draw.oneIn(2)) wakeups.note(blocking("unsubscribe", null).run(consumer::unsubscribe));
        subscribe();
      }
      default -> {
      }
    }
  }

  private void commitSync() {
    var timeout = draw.oneIn(2) ? null : Duration.ofMillis(draw.scale(0, 3000));
    var call = blocking("commitSync", timeout);
    wakeups.note(
        call.get(() -> timeout == null ? consumer.commitSync() : consumer.commitSync(timeout)));
  }

  // A null timeout is the default.
  private Call blocking(String function, Duration timeout) {
    return wakeups.allow(calls.call(function))
        .within(settings.timeoutMs(timeout))
        .declares(TimeoutException.class);
  }

  private void acknowledged(Map<TopicIdPartition, Set<Long>> offsets, Exception error) {
    calls.call("acknowledgement callback").declares(KafkaException.class).begin().end(error);
    offsets.forEach((partition, ofPartition) -> {
      for (long offset : ofPartition) {
        var place = new Place(partition.topic(), partition.partition(), offset);
        if (unanswered.merge(place, -1, Math::addExact) < 0) {
          calls.broken("a delivery has at most one acknowledgement callback", place.toString());
        }
        unanswered.values().removeIf(deliveries -> deliveries <= 0);
      }
    });
  }

  private void close() {
    var timeout = draw.oneIn(2) ? null : Duration.ofMillis(draw.scale(0, 5000));
    var call = wakeups.allow(calls.call("close"))
                   .within(timeout == null ? DEFAULT_CLOSE_MS : timeout.toMillis());
    wakeups.settle();
    call.run(timeout == null ? consumer::close : () -> consumer.close(timeout));
    calls.closed();
  }
}
