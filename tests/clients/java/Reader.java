// A consumer with drawn settings, of either group protocol: how it subscribes, polls and closes.

import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.InvalidOffsetException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnreleasedInstanceIdException;
import org.apache.kafka.common.serialization.StringDeserializer;

final class Reader {
  // A consumer for transactions commits nothing itself, and polls only when its producer works.
  enum Role { ON_ITS_OWN, FOR_TRANSACTIONS }

  private static final int LONGEST_POLL_INTERVAL_MS = 6000;
  private static final int LONGEST_SESSION_MS = 8000;
  private static final long DEFAULT_CLOSE_MS = 30_000;
  private static final String ASSIGNORS = "org.apache.kafka.clients.consumer.";

  final Settings settings;
  final Role role;
  final Calls calls;
  final KafkaConsumer<String, String> consumer;
  final Lifetime lifetime;
  final PollInterval pollInterval;
  final Positions positions;
  final Wakeups wakeups;
  final Commits commits = new Commits(this);

  private final Draw draw;
  private final Listener listener;
  private boolean subscribes;
  private boolean failed;

  Reader(Draw draw, Settings settings, Role role) {
    this.draw = draw;
    this.settings = settings;
    this.role = role;
    // A rebalance waits for the slowest member, or for the session of one that has gone.
    long rebalanceMs = LONGEST_POLL_INTERVAL_MS + LONGEST_SESSION_MS;
    calls = new Calls(settings, settings.backoffMs(),
        settings.reconnectsMs() + rebalanceMs + Topics.FEED_RECOVERS_MS);
    pollInterval = new PollInterval(calls, settings.number("max.poll.interval.ms"));
    positions = new Positions(calls);
    LibraryLog.read(message -> {
      pollInterval.logged(message);
      positions.logged(message);
    });
    consumer = calls.construct(()
                                   -> new KafkaConsumer<>(settings.values, new StringDeserializer(),
                                       new StringDeserializer()));
    lifetime = new Lifetime(draw, 25_000);

    wakeups = new Wakeups(calls, consumer::wakeup);
    listener = new Listener(draw, this);
  }

  // The settings that a share consumer has too.
  static Settings drawFetchSettings(Draw draw) {
    var settings = new Settings(draw, ConsumerConfig.configDef()).drawNetwork();
    return settings.set("default.api.timeout.ms", draw.scale(500, 8000))
        .set("max.poll.interval.ms", draw.between(2000, LONGEST_POLL_INTERVAL_MS))
        .maybe("max.poll.records", draw.scale(1, 100))
        .maybe("fetch.min.bytes", draw.scale(1, 10_000))
        .maybe("fetch.max.bytes", draw.scale(1, 1 << 20))
        .maybe("max.partition.fetch.bytes", draw.scale(1, 1 << 20))
        .maybe("fetch.max.wait.ms", draw.scale(50, (int) settings.number("request.timeout.ms") / 2))
        .maybe("check.crcs", false)
        .maybe("client.rack", "rack-" + draw.between(0, 2));
  }

  static Settings drawSettings(Draw draw, String protocol) {
    var settings = drawFetchSettings(draw)
                       .set("group.protocol", protocol)
                       .set("enable.auto.commit", draw.oneIn(2))
                       .maybe("auto.commit.interval.ms", draw.scale(100, 5000))
                       .maybe("auto.offset.reset", draw.of("earliest", "none", "by_duration:PT5S"))
                       .maybe("isolation.level", "read_committed")
                       .maybe("allow.auto.create.topics", false)
                       .maybe("exclude.internal.topics", false);
    if (protocol.equals("consumer")) {
      return settings.maybe("group.remote.assignor", draw.of("uniform", "range"));
    }
    // A coordinator that loads a group knows only its chosen assignor, and refuses a member without
    // it. So all members list the same ones.
    var common = draw.common();
    var eager = ASSIGNORS + common.of("RangeAssignor", "RoundRobinAssignor", "StickyAssignor");
    var cooperative = ASSIGNORS + "CooperativeStickyAssignor";
    var both = draw.of(eager + "," + cooperative, cooperative + "," + eager);
    return settings.set("session.timeout.ms", draw.between(6000, LONGEST_SESSION_MS))
        .set("heartbeat.interval.ms", draw.scale(100, 2000))
        .set("partition.assignment.strategy", common.oneIn(2) ? cooperative : both);
  }

  // After a fatal error.
  boolean hasFailed() {
    return failed;
  }

  // The documents also allow a KafkaException for "unrecoverable errors". No call declares it,
  // because the settings and arguments are valid, and the cluster's faults pass.
  Call call(String function) {
    return calls.call(function).declaresIf(settings.values.containsKey("group.instance.id"),
        FencedInstanceIdException.class, UnreleasedInstanceIdException.class);
  }

  // A call that waits for the cluster. A null timeout is the default.
  Call blocking(String function, Duration timeout) {
    return wakeups.allow(call(function))
        .within(settings.timeoutMs(timeout))
        .declares(TimeoutException.class);
  }

  // Takes the outcome of each call().
  <T> Call.Outcome<T> note(Call.Outcome<T> outcome) {
    if (outcome.failedWith(FencedInstanceIdException.class, UnreleasedInstanceIdException.class)) {
      failed = true;
      lifetime.end();
    }
    return wakeups.note(outcome);
  }

  void subscribe(List<String> topics) {
    subscribeWith(() -> consumer.subscribe(topics, listener));
  }

  void subscribe(Pattern pattern) {
    subscribeWith(() -> consumer.subscribe(pattern, listener));
  }

  void subscribe(SubscriptionPattern pattern) {
    subscribeWith(() -> consumer.subscribe(pattern, listener));
  }

  void assign(List<TopicPartition> partitions) {
    positions.dropped(Topics.PARTITIONS.stream().filter(p -> !partitions.contains(p)).toList());
    note(call("assign").run(() -> consumer.assign(partitions)));
  }

  void unsubscribe() {
    listener.expectCallbacks();
    var call = wakeups.allow(call("unsubscribe"))
                   .within(settings.number("default.api.timeout.ms") + listener.allowanceMs)
                   .declares(TimeoutException.class);
    note(call.run(consumer::unsubscribe));
    positions.dropped(Topics.PARTITIONS);
    pollInterval.forgetExpiry();
    subscribes = false;
  }

  // Without those whose revocation has begun: the library's thread may drop them at any moment.
  List<TopicPartition> owned() {
    var assigned = consumer.assignment();
    return Topics.PARTITIONS.stream()
        .filter(p -> assigned.contains(p) && (!subscribes || listener.owned.contains(p)))
        .toList();
  }

  // Returns no records after an error.
  ConsumerRecords<String, String> poll() {
    var timeout = Duration.ofMillis(draw.oneIn(6) ? 0 : draw.scale(10, 1500));
    boolean mustWake = wakeups.isDue();
    var spinning = new Spinning();
    var call = wakeups.allow(call("poll"))
                   .within(timeout.toMillis() + listener.allowanceMs)
                   .declaresIf(resetsNothing(), InvalidOffsetException.class)
                   .progressIf(role == Role.ON_ITS_OWN && positions.paused.isEmpty());
    listener.expectCallbacks();
    pollInterval.polls();
    var outcome = note(call.get(() -> consumer.poll(timeout), this::showsProgress));
    lifetime.works(outcome.ok() && showsProgress(outcome.value()));
    if (outcome.error() instanceof InvalidOffsetException invalid) rewind(invalid);
    if (!outcome.ok()) return ConsumerRecords.empty();

    var records = outcome.value();
    if (mustWake) wakeups.missed();
    if (records.isEmpty()) spinning.check(calls, timeout);
    if (subscribes && !records.isEmpty()) calls.partitions("records", records.partitions());
    if (records.count() > settings.number("max.poll.records")) {
      calls.broken("poll() returns at most max.poll.records", records.count() + " records");
    }
    positions.polled(records);
    return records;
  }

  // A null timeout is the default.
  void position(TopicPartition partition, Duration timeout) {
    var call =
        blocking("position", timeout).declaresIf(resetsNothing(), InvalidOffsetException.class);
    var outcome = note(call.get(()
                                    -> timeout == null ? consumer.position(partition)
                                                       : consumer.position(partition, timeout)));
    if (outcome.ok()) positions.reported(partition, outcome.value());
  }

  // Its replacement, close(CloseOptions), is not in release 4.0.
  @SuppressWarnings("deprecation")
  void close() {
    var timeout = draw.oneIn(2) ? null : Duration.ofMillis(draw.scale(0, 5000));
    long timeoutMs = timeout == null ? DEFAULT_CLOSE_MS : timeout.toMillis();
    var call = wakeups.allow(call("close")).within(timeoutMs + listener.allowanceMs);
    wakeups.settle();
    listener.expectCallbacks();
    long beganMs = Lifetime.nowMs();
    call.run(timeout == null ? consumer::close : () -> consumer.close(timeout));
    long waitsMs = Math.min(timeoutMs, settings.number("request.timeout.ms"));
    // The library's clock has whole milliseconds.
    if (Lifetime.nowMs() - beganMs + 1 >= waitsMs) commits.abandon();
    calls.closed();
  }

  private void subscribeWith(Call.Action subscription) {
    subscribes = true;
    note(call("subscribe").run(subscription));
  }

  private boolean resetsNothing() {
    return settings.is("auto.offset.reset", "none");
  }

  // A group may have more members than partitions.
  private boolean showsProgress(ConsumerRecords<String, String> records) {
    return !records.isEmpty()
        || subscribes && listener.isMember() && consumer.assignment().isEmpty();
  }

  private void rewind(InvalidOffsetException invalid) {
    var partitions = owned().stream().filter(invalid.partitions()::contains).toList();
    if (partitions.isEmpty()) return;
    positions.forget(partitions);
    note(call("seekToBeginning").run(() -> consumer.seekToBeginning(partitions)));
  }
}
