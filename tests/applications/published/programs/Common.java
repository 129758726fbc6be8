// The Java programs share these settings and exits.
// Exit status 1 is the symptom of a bug. After any other error a program exits with 0, and is
// restarted.
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.serialization.StringDeserializer;

final class Common {
  static final String BROKERS = System.getenv("KAFKA_BOOTSTRAP_SERVERS");

  static Map<String, Object> consumerSettings(Map<String, Object> changes) {
    var settings = new HashMap<String, Object>(
        Map.of("bootstrap.servers", BROKERS, "group.id", "published", "auto.offset.reset",
            "earliest", "enable.auto.commit", false, "isolation.level", "read_committed",
            "session.timeout.ms", 10000, "heartbeat.interval.ms", 1000, "key.deserializer",
            StringDeserializer.class, "value.deserializer", StringDeserializer.class));
    settings.putAll(changes);
    return settings;
  }

  static void leave(Object reason, boolean isSymptom) {
    System.err.println(reason);
    Runtime.getRuntime().halt(isSymptom ? 1 : 0);
  }

  static void sleep(long milliseconds) {
    try {
      Thread.sleep(milliseconds);
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
    }
  }
}
