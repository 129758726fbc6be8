// A member of a share group. tests/ecosystem/share_groups.py describes its arguments and output.

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

public class ShareWorker {
  static final long SLOW_MS = 20_000; // longer than a lock

  public static void main(String[] arguments) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", arguments[0], "group.id",
        arguments[1], "share.acknowledgement.mode", "explicit", "share.acquire.mode", arguments[2],
        "max.poll.records", 20);
    var consumer =
        new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(arguments[1]));
    var firstSeen = new HashMap<String, Long>();
    while (true) {
      for (var record : consumer.poll(Duration.ofMillis(500))) {
        int count = record.deliveryCount().orElseThrow();
        var delivery = record.value() + " " + count;
        long now = System.currentTimeMillis();
        // The client returns a renewed record from each poll.
        if (firstSeen.putIfAbsent(delivery, now) == null || !delivery.startsWith("slow"))
          System.out.println(delivery);
        consumer.acknowledge(record, decide(record.value(), count, now - firstSeen.get(delivery)));
      }
      consumer.commitSync();
      Thread.sleep(50);
    }
  }

  static AcknowledgeType decide(String value, int count, long heldMs) {
    if (value.startsWith("slow") && heldMs < SLOW_MS)
      return AcknowledgeType.RENEW;
    if (value.startsWith("poison") || (value.startsWith("retry") && count == 1))
      return AcknowledgeType.RELEASE;
    return value.startsWith("bad") ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT;
  }
}
