// The settings of one client: those that a workload has drawn, and the release's defaults.

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;

final class Settings {
  private static final AtomicInteger LAST_CLIENT = new AtomicInteger();

  // The final letter keeps one name from being the prefix of another.
  final String client = "c" + LAST_CLIENT.incrementAndGet() + "j";
  // For the client's constructor.
  final Map<String, Object> values = new TreeMap<>();

  private final Draw draw;
  private final ConfigDef definition;

  // `definition` is such as ProducerConfig.configDef().
  Settings(Draw draw, ConfigDef definition) {
    this.draw = draw;
    this.definition = definition;
    set("bootstrap.servers", servers());
    set("client.id", client);
  }

  static String servers() {
    return System.getenv("KAFKA_BOOTSTRAP_SERVERS");
  }

  Settings set(String key, Object value) {
    values.put(key, value);
    return this;
  }

  // Keeps the default two times in three, and always if the release lacks the setting.
  Settings maybe(String key, Object value) {
    return draw.oneIn(3) && has(key) ? set(key, value) : this;
  }

  boolean has(String key) {
    return definition.names().contains(key);
  }

  String text(String key) {
    return String.valueOf(
        values.containsKey(key) ? values.get(key) : definition.configKeys().get(key).defaultValue);
  }

  long number(String key) {
    return Long.parseLong(text(key));
  }

  // A null timeout is the default of the client's calls.
  long timeoutMs(Duration timeout) {
    return timeout == null ? number("default.api.timeout.ms") : timeout.toMillis();
  }

  boolean is(String key, Object value) {
    return has(key) && text(key).equals(String.valueOf(value));
  }

  // Draws the settings of connections and retries, which all clients have. The least timeouts leave
  // time for a healthy cluster's response.
  Settings drawNetwork() {
    set("request.timeout.ms", draw.scale(1000, 10_000));
    set("socket.connection.setup.timeout.ms", draw.scale(200, 3000));
    set("socket.connection.setup.timeout.max.ms", draw.scale(200, 5000));
    maybe("retry.backoff.ms", draw.scale(0, 1000));
    maybe("retry.backoff.max.ms", draw.scale(0, 2000));
    maybe("reconnect.backoff.ms", draw.scale(0, 1000));
    maybe("reconnect.backoff.max.ms", draw.scale(0, 2000));
    maybe("connections.max.idle.ms", draw.of(-1, draw.scale(1000, 20_000)));
    maybe("metadata.max.age.ms", draw.scale(200, 20_000));
    maybe("metadata.recovery.strategy", draw.of("none", "rebootstrap"));
    maybe("metadata.recovery.rebootstrap.trigger.ms", draw.scale(1000, 20_000));
    maybe("send.buffer.bytes", draw.of(-1, draw.scale(1024, 1 << 20)));
    maybe("receive.buffer.bytes", draw.of(-1, draw.scale(1024, 1 << 20)));
    maybe("enable.metrics.push", draw.oneIn(2));
    return this;
  }

  // The least pause between two attempts: the documents allow a jitter of 20%, and a maximum wins.
  long backoffMs() {
    var pauses = Stream.of("retry.backoff.ms", "retry.backoff.max.ms", "reconnect.backoff.ms",
        "reconnect.backoff.max.ms", "heartbeat.interval.ms");
    return pauses.filter(this::has).mapToLong(this::number).min().orElseThrow() * 8 / 10;
  }

  // The time to give up one request and one connection attempt, and to back off after each.
  long reconnectsMs() {
    long jittered =
        longer("socket.connection.setup.timeout.ms", "socket.connection.setup.timeout.max.ms")
        + longer("reconnect.backoff.ms", "reconnect.backoff.max.ms")
        + longer("retry.backoff.ms", "retry.backoff.max.ms");
    return number("request.timeout.ms") + jittered * 12 / 10;
  }

  private long longer(String key, String otherKey) {
    return Math.max(number(key), number(otherKey));
  }
}
