// Copies topic "in" to topic "out", at least once. Nimbus, the supervisor and the workers
// coordinate through the given ZooKeeper. Arguments: BOOTSTRAP ZOOKEEPER_HOST ZOOKEEPER_PORT.

import java.util.Properties;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.storm.Config;
import org.apache.storm.LocalCluster;
import org.apache.storm.kafka.bolt.KafkaBolt;
import org.apache.storm.kafka.bolt.mapper.FieldNameBasedTupleToKafkaMapper;
import org.apache.storm.kafka.spout.KafkaSpout;
import org.apache.storm.kafka.spout.KafkaSpoutConfig;
import org.apache.storm.policy.WaitStrategyPark;
import org.apache.storm.topology.TopologyBuilder;

public class StormCopy {
  public static void main(String[] arguments) throws Exception {
    var spout = KafkaSpoutConfig.builder(arguments[0], "in")
                    .setProp("group.id", "storm")
                    .setOffsetCommitPeriodMs(1000)
                    .build();
    var producer = new Properties();
    producer.put("bootstrap.servers", arguments[0]);
    producer.put("key.serializer", StringSerializer.class.getName());
    producer.put("value.serializer", StringSerializer.class.getName());
    var bolt = new KafkaBolt<String, String>()
                   .withProducerProperties(producer)
                   .withTopicSelector("out")
                   .withTupleToKafkaMapper(new FieldNameBasedTupleToKafkaMapper<>("key", "value"));
    var topology = new TopologyBuilder();
    topology.setSpout("read", new KafkaSpout<>(spout));
    topology.setBolt("write", bolt).shuffleGrouping("read");

    // The default strategies spin.
    var settings = new Config();
    for (String waiter : new String[] {"spout", "bolt", "backpressure"}) {
      settings.put("topology." + waiter + ".wait.strategy", WaitStrategyPark.class.getName());
      settings.put("topology." + waiter + ".wait.park.microsec", 5000);
    }
    new LocalCluster(arguments[1], Long.valueOf(arguments[2]))
        .submitTopology("copy", settings, topology.createTopology());
    Thread.currentThread().join();
  }
}
