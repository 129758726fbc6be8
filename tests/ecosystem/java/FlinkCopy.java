// Copies the numbers of topic "in" to topic "out", exactly once, and fails twice on the way.
// Arguments: BOOTSTRAP NAMING_STRATEGY [ZOOKEEPER DIRECTORY]. With the last two the cluster is
// highly available.

import java.io.File;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.sink.TransactionNamingStrategy;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

public class FlinkCopy {
  // The cluster runs in this process, so the set outlives a restart of the job.
  static final Set<String> FATAL = new ConcurrentSkipListSet<>(List.of("2400", "7400"));

  static String pass(String number) throws InterruptedException {
    if (!FATAL.remove(number)) return number;
    Thread.sleep(500);  // the records before it reach the broker, in a transaction that stays open
    System.out.println("failing on purpose");
    throw new IllegalStateException("on purpose, at " + number);
  }

  public static void main(String[] arguments) throws Exception {
    var source = KafkaSource.<String>builder()
                     .setBootstrapServers(arguments[0])
                     .setTopics("in")
                     .setGroupId("flink")
                     .setValueOnlyDeserializer(new SimpleStringSchema())
                     .build();
    var sink = KafkaSink.<String>builder().setBootstrapServers(arguments[0])
        .setRecordSerializer(KafkaRecordSerializationSchema.builder().setTopic("out")
            .setValueSerializationSchema(new SimpleStringSchema()).build())
        .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE).setTransactionalIdPrefix("flink")
        .setTransactionNamingStrategy(TransactionNamingStrategy.valueOf(arguments[1])).build();

    var settings = new Configuration();
    if (arguments.length > 2) {
      settings.setString("high-availability.type", "zookeeper");
      settings.setString("high-availability.zookeeper.quorum", arguments[2]);
      settings.setString("high-availability.zookeeper.client.session-timeout", "10s");
      settings.setString("high-availability.storageDir", "file://" + arguments[3]);
      settings.setString("execution.checkpointing.dir", "file://" + arguments[3] + "/checkpoints");
    }
    var environment = StreamExecutionEnvironment.createLocalEnvironment(2, settings);
    environment.enableCheckpointing(1000);
    environment.fromSource(source, WatermarkStrategy.noWatermarks(), "in")
        .map(FlinkCopy::pass)
        .sinkTo(sink);
    if (arguments.length == 2) {
      environment.execute();
      return;
    }
    // A cluster that finds the job in ZooKeeper runs it from its last checkpoint, so only the first
    // one is given it.
    boolean isFirst = !new File(arguments[3]).exists();
    var cluster = new MiniCluster(new MiniClusterConfiguration.Builder()
            .setConfiguration(settings)
            .withRandomPorts()
            .setNumSlotsPerTaskManager(2)
            .build());
    cluster.start();
    if (isFirst) cluster.submitJob(environment.getStreamGraph().getJobGraph()).get();
    Thread.currentThread().join();
  }
}
