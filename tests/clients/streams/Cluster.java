// Makes an application's topics, learns what the cluster offers, and opens the plain clients that
// feed and read. Those are not under test, and have fixed settings.

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringDeserializer;

record Cluster(short replicas, int leastSessionMs, boolean hasStreamsProtocol) {
  static final int TIMEOUT_MS = 5000;
  static final int RETRY_MS = 500;

  // Tries until it succeeds. The topics get as many replicas as `in` has.
  static Cluster prepare(Application application) {
    while (true) {
      try (var admin = Admin.create(settings("topics"))) {
        var model = admin.describeTopics(List.of("in")).allTopicNames().get().get("in");
        var replicas = (short) model.partitions().getFirst().replicas().size();
        create(admin, application.input().partitions, replicas);
        var features = admin.describeFeatures().featureMetadata().get().finalizedFeatures();
        var streams = features.get("streams.version");
        var node = admin.describeCluster().nodes().get().iterator().next().idString();
        var broker = new ConfigResource(ConfigResource.Type.BROKER, node);
        var config = admin.describeConfigs(List.of(broker)).all().get().get(broker);
        int leastSessionMs = Integer.parseInt(config.get("group.min.session.timeout.ms").value());
        return new Cluster(
            replicas, leastSessionMs, streams != null && streams.maxVersionLevel() > 0);
      } catch (ExecutionException | InterruptedException | KafkaException error) {
        retryAfter("making the topics", error);
      }
    }
  }

  // Event times lie decades back, so the topics keep their records for ever.
  private static void create(Admin admin, int partitions, short replicas)
      throws ExecutionException, InterruptedException {
    var topics = Stream.of(Application.EVENTS, Application.OTHERS, Application.RESULTS)
                     .map(name -> new NewTopic(name, partitions, replicas))
                     .map(topic -> topic.configs(Map.of("retention.ms", "-1")))
                     .toList();
    for (var creation : admin.createTopics(topics).values().values()) {
      try {
        creation.get();
      } catch (ExecutionException error) {
        if (!(error.getCause() instanceof TopicExistsException))
          throw error;
      }
    }
  }

  static Map<String, Object> settings(String client) {
    return new HashMap<>(Map.of("bootstrap.servers", Settings.servers(), "client.id", client,
        "request.timeout.ms", TIMEOUT_MS / 2, "default.api.timeout.ms", TIMEOUT_MS,
        "socket.connection.setup.timeout.ms", 1000, "socket.connection.setup.timeout.max.ms", 2000,
        "metadata.max.age.ms", 10_000, "enable.metrics.push", false, "metric.reporters", ""));
  }

  // It reads what is committed in `topics`, from their beginning.
  static KafkaConsumer<String, String> reader(String client, int partitions, String... topics) {
    var settings = settings(client);
    settings.putAll(Map.of("isolation.level", "read_committed", "auto.offset.reset", "none",
        "allow.auto.create.topics", false, "fetch.max.wait.ms", 1000));
    var reader = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    reader.assign(Stream.of(topics)
            .flatMap(
                topic -> IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(topic, i)))
            .toList());
    for (var partition : reader.assignment()) reader.seek(partition, 0);
    return reader;
  }

  static boolean hasRead(KafkaConsumer<?, ?> reader, Map<TopicPartition, Long> ends) {
    return ends.entrySet().stream().allMatch(
        end -> reader.position(end.getKey()) >= end.getValue());
  }

  static void retryAfter(String work, Exception error) {
    System.out.println(work + " failed: " + Errors.describe(error));
    Threads.sleep(RETRY_MS);
  }
}
