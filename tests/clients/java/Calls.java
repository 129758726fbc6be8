// Tells the harness what one client of the library does, from its opening to its close.

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.apache.kafka.common.errors.TimeoutException;

final class Calls {
  // It ends the life that Threads.live() runs.
  static final class NotOpened extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private static final String LIBRARY = "Apache Kafka " + release();
  // The threads that a client starts inherit it, so their errors name their client.
  private static final InheritableThreadLocal<String> NEWEST = new InheritableThreadLocal<>();

  final String client;

  // Call it just before the client's constructor. `backoffMs` is the least pause between retries
  // that the settings promise, and `recoversMs` the longest time to notice a healed cluster.
  Calls(Settings settings, long backoffMs, long recoversMs) {
    client = settings.client;
    NEWEST.set(client);
    var texts = new TreeMap<String, String>();
    settings.values.forEach((key, value) -> texts.put(key, String.valueOf(value)));
    line("open")
        .with("library", LIBRARY)
        .with("backoff_ms", backoffMs)
        .with("recovers_ms", recoversMs)
        .with("settings", texts)
        .print();
  }

  // A call that has not begun yet.
  Call call(String function) {
    return new Call(client, function);
  }

  // Runs the client's constructor. One that waits for a thread of its own times out if the process
  // is paused, and this then throws NotOpened.
  <T> T construct(Callable<T> constructor) {
    var outcome = call("constructor").declares(TimeoutException.class).get(constructor);
    if (outcome.ok()) return outcome.value();
    closed();
    throw new NotOpened();
  }

  // `type` is assigned, revoked, lost or records.
  void partitions(String type, Collection<?> partitions) {
    line(type).with("partitions", partitions).print();
  }

  // `promise` is constant text, which names the finding.
  void broken(String promise, String text) {
    broken(client, promise, text);
  }

  // For the client that started this thread, or that this thread opened last.
  static void brokenOnThisThread(String promise, String text) {
    broken(NEWEST.get() == null ? "" : NEWEST.get(), promise, text);
  }

  // No call or callback of the client may be open now, or come later.
  void closed() {
    line("close").print();
  }

  private static void broken(String client, String promise, String text) {
    new Json("broken").with("client", client).with("promise", promise).with("text", text).print();
  }

  private static String release() {
    try (var file = Calls.class.getResourceAsStream("/kafka/kafka-version.properties")) {
      var properties = new Properties();
      properties.load(file);
      return properties.getProperty("version");
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  private Json line(String type) {
    return new Json(type).with("client", client);
  }
}
