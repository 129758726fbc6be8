import java.util.Map;
import java.util.TreeMap;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.server.config.QuotaConfig;
import org.apache.kafka.server.metrics.ClientMetricsConfigs;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Prints each key of Apache Kafka as "SCOPE KEY DEFAULT", with tabs. Internal keys are included. */
public final class KafkaKeys {
  private KafkaKeys() {}

  private static void print(String scope, Map<String, ConfigDef.ConfigKey> keys) {
    for (ConfigDef.ConfigKey key : new TreeMap<>(keys).values()) {
      boolean hasValue = key.hasDefault() && key.defaultValue != null;
      String value = hasValue ? ConfigDef.convertToString(key.defaultValue, key.type) : "";
      System.out.println(scope + "\t" + key.name + "\t" + value);
    }
  }

  public static void main(String[] arguments) {
    print("broker", KafkaConfig.configDef().configKeys());
    print("broker", QuotaConfig.brokerQuotaConfigs().configKeys());
    print("topic", LogConfig.configKeys());
    print("group", GroupConfig.CONFIG_DEF.configKeys());
    print("client-metrics", ClientMetricsConfigs.configDef().configKeys());
  }
}
