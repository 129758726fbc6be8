// Uses real brokers from the test's own JVM.

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import faultline.junit.Cluster;
import faultline.junit.Faultline;
import faultline.junit.FaultlineExtension;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(FaultlineExtension.class)
class ClusterTest {
  @Test
  void producerFindsTheNewLeader(Faultline faultline) throws Exception {
    Cluster cluster = faultline.cluster(3, "min.insync.replicas=2");
    cluster.createTopic("orders", 1);
    Map<String, Object> config = Map.of("bootstrap.servers", cluster.bootstrapServers());
    var strings = new StringSerializer();
    var order = new ProducerRecord<>("orders", "alice", "tea");

    try (var producer = new KafkaProducer<>(config, strings, strings)) {
      assertEquals(0, producer.send(order).get().offset());
      int leader = producer.partitionsFor("orders").get(0).leader().id();

      cluster.kill(leader);
      assertEquals(1, producer.send(order).get().offset());
      assertNotEquals(leader, producer.partitionsFor("orders").get(0).leader().id());

      cluster.restart(leader);
      assertEquals(2, producer.send(order).get().offset());
    }
  }
}
