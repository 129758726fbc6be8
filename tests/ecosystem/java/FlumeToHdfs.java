// Flume lands topic "in" in an HDFS with two name nodes, whose failover controllers elect the
// active one in ZooKeeper. When the first lines have landed, the active name node is shut down.
// Prints every line that HDFS holds at the end.
// Arguments: BOOTSTRAP ZOOKEEPER COUNT PORT PORT PORT PORT.

import java.io.File;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.apache.flume.node.AbstractConfigurationProvider;
import org.apache.flume.node.Application;
import org.apache.flume.conf.FlumeConfiguration;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.MiniDFSCluster;
import org.apache.hadoop.hdfs.MiniDFSNNTopology;
import org.apache.hadoop.hdfs.server.namenode.ha.HATestUtil;
import org.apache.hadoop.hdfs.tools.DFSZKFailoverController;

public class FlumeToHdfs {
  static void startController(Configuration settings) {
    new Thread(() -> {
      try {
        DFSZKFailoverController.create(settings).run(new String[0]);
      } catch (Exception failure) {
        failure.printStackTrace();
      }
    }).start();
  }

  static int awaitActive(MiniDFSCluster hdfs) throws InterruptedException {
    for (;; Thread.sleep(100)) {
      for (int node = 0; node < 2; node++) {
        if (hdfs.getNameNode(node) != null && hdfs.getNameNode(node).isActiveState()) return node;
      }
    }
  }

  static void startFlume(String bootstrap) {
    var agent = new HashMap<String, String>();
    for (String setting : new String[] {"sources=in", "channels=memory", "sinks=out",
             "channels.memory.type=memory", "channels.memory.capacity=10000",
             "channels.memory.transactionCapacity=1000", "sources.in.channels=memory",
             "sources.in.type=org.apache.flume.source.kafka.KafkaSource",
             "sources.in.kafka.topics=in", "sources.in.kafka.bootstrap.servers=" + bootstrap,
             "sources.in.kafka.consumer.auto.offset.reset=earliest", "sinks.out.channel=memory",
             "sinks.out.type=hdfs", "sinks.out.hdfs.path=hdfs://ns/landed",
             "sinks.out.hdfs.fileType=DataStream", "sinks.out.hdfs.rollInterval=1",
             "sinks.out.hdfs.rollCount=0", "sinks.out.hdfs.rollSize=0",
             "sinks.out.hdfs.minBlockReplicas=1"}) {
      agent.put("flume." + setting.split("=")[0], setting.split("=")[1]);
    }
    new Application().handleConfigurationEvent(new AbstractConfigurationProvider("flume") {
      @Override
      protected FlumeConfiguration getFlumeConfiguration() { return new FlumeConfiguration(agent); }
    }.getConfiguration());
  }

  static TreeSet<String> awaitLines(FileSystem files, int count) throws Exception {
    for (var lines = new TreeSet<String>();; Thread.sleep(500)) {
      lines.clear();
      for (var file : files.globStatus(new Path("/landed/*[0-9]"))) {
        try (var in = files.open(file.getPath())) {
          new String(in.readAllBytes()).lines().forEach(lines::add);
        }
      }
      if (lines.size() >= count) return lines;
    }
  }

  public static void main(String[] arguments) throws Exception {
    var settings = new Configuration();
    Map.of("ha.zookeeper.quorum", arguments[1], "ha.zookeeper.auth", "digest:hdfs:secret",
           "ha.zookeeper.acl", "auth::rwcda", "dfs.ha.automatic-failover.enabled", "true",
           "dfs.ha.fencing.methods", "shell(true)", "dfs.replication", "1",
           "dfs.ha.zkfc.port.ns.nn1", arguments[5], "dfs.ha.zkfc.port.ns.nn2", arguments[6],
           "ipc.client.connect.max.retries", "1")
        .forEach(settings::set);
    var topology = new MiniDFSNNTopology().addNameservice(new MiniDFSNNTopology.NSConf("ns")
        .addNN(new MiniDFSNNTopology.NNConf("nn1").setIpcPort(Integer.parseInt(arguments[3])))
        .addNN(new MiniDFSNNTopology.NNConf("nn2").setIpcPort(Integer.parseInt(arguments[4]))));
    var hdfs = new MiniDFSCluster.Builder(settings, new File("hdfs"))
                   .nnTopology(topology)
                   .numDataNodes(1)
                   .build();
    if (DFSZKFailoverController.create(hdfs.getConfiguration(0)).run(new String[] {"-formatZK"})
        != 0)
      System.exit(1);
    for (int node = 0; node < 2; node++) startController(hdfs.getConfiguration(node));
    int first = awaitActive(hdfs);

    // Flume gets this file system from Hadoop's cache.
    var client = new Configuration(settings);
    HATestUtil.setFailoverConfigurations(hdfs, client, "ns");
    var files = FileSystem.get(java.net.URI.create("hdfs://ns"), client);
    startFlume(arguments[0]);
    awaitLines(files, 1);
    hdfs.shutdownNameNode(first);
    System.out.println("name node " + awaitActive(hdfs) + " has taken over from " + first);
    awaitLines(files, Integer.parseInt(arguments[2]))
        .forEach(line -> System.out.println("landed " + line));
    System.out.flush();
    Runtime.getRuntime().halt(0);
  }
}
