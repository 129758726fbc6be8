// Drain ADDRESSES TOPIC GROUP CONSUMERS REST_MS: share consumers with default settings accept all
// records of a topic, and rest after each poll. Each acknowledgement that the broker confirms is
// printed as `CONSUMER RECORDS NANOSECONDS`.

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

public class Drain {
  public static void main(String[] arguments) throws Exception {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", arguments[0], "group.id", arguments[2]);
    try (var admin = Admin.create(settings)) {
      var group = new ConfigResource(ConfigResource.Type.GROUP, arguments[2]);
      var reset = new ConfigEntry("share.auto.offset.reset", "earliest");
      var change = new AlterConfigOp(reset, AlterConfigOp.OpType.SET);
      admin.incrementalAlterConfigs(Map.of(group, List.of(change))).all().get();
    }
    Thread.sleep(1000); // until each broker has the setting

    for (int index = 0; index < Integer.parseInt(arguments[3]); index++) {
      int id = index;
      new Thread(() -> consume(id, settings, arguments[1], Long.parseLong(arguments[4]))).start();
    }
  }

  static void consume(int id, Map<String, Object> settings, String topic, long restMs) {
    var bytes = new ByteArrayDeserializer();
    var consumer = new KafkaShareConsumer<>(settings, bytes, bytes);
    consumer.setAcknowledgementCommitCallback((offsets, error) -> {
      int count = offsets.values().stream().mapToInt(Set::size).sum();
      if (error == null)
        System.out.println(id + " " + count + " " + System.nanoTime());
    });
    consumer.subscribe(List.of(topic));
    while (!System.out.checkError()) {
      consumer.poll(Duration.ofMillis(100));
      LockSupport.parkNanos(restMs * 1_000_000);
    }
  }
}
