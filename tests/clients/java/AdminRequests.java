// Draws the calls of the workload `administering`. They change only what the workload has created.

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;

final class AdminRequests {
  // `start` takes the timeout in milliseconds, or null for the default. On a healthy cluster, a
  // request that `succeeds` does so in any state, and however often it is repeated.
  record Request(String name, boolean succeeds, BiFunction<Admin, Integer, KafkaFuture<?>> start) {}

  private AdminRequests() {}

  static Request draw(Draw draw) {
    return draw.from(switch (draw.between(0, 5)) {
      case 0 -> ofCluster(draw);
      case 1, 2 -> ofPartitions(draw);
      case 3 -> ofOwnTopics(draw);
      case 4 -> ofGroups(draw);
      default -> ofTransactions(draw);
    });
  }

  private static List<Request> ofCluster(Draw draw) {
    var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "nobody"));
    var quota = new ClientQuotaAlteration.Op("producer_byte_rate", draw.oneIn(2) ? null : 1e6);
    var quotas = List.of(new ClientQuotaAlteration(entity, List.of(quota)));
    return List.of(sure("describeCluster", new DescribeClusterOptions(),
                       (a, o) -> a.describeCluster(o).nodes()),
        sure("describeFeatures", new DescribeFeaturesOptions(),
            (a, o) -> a.describeFeatures(o).featureMetadata()),
        sure("describeMetadataQuorum", new DescribeMetadataQuorumOptions(),
            (a, o) -> a.describeMetadataQuorum(o).quorumInfo()),
        sure("listTopics", new ListTopicsOptions(), (a, o) -> a.listTopics(o).names()),
        sure("listPartitionReassignments", new ListPartitionReassignmentsOptions(),
            (a, o) -> a.listPartitionReassignments(o).reassignments()),
        // Whether a cluster counts its brokers from 0 or from 1, it has this one.
        unsure("describeLogDirs", new DescribeLogDirsOptions(),
            (a, o) -> a.describeLogDirs(List.of(1), o).allDescriptions()),
        sure("describeClientQuotas", new DescribeClientQuotasOptions(),
            (a, o) -> a.describeClientQuotas(ClientQuotaFilter.all(), o).entities()),
        sure("alterClientQuotas", new AlterClientQuotasOptions(),
            (a, o) -> a.alterClientQuotas(quotas, o).all()));
  }

  private static List<Request> ofPartitions(Draw draw) {
    var topics = draw.atLeastOne(Topics.NAMES);
    var partitions = draw.atLeastOne(Topics.PARTITIONS);
    var offset = draw.of(OffsetSpec.earliest(), OffsetSpec.latest(), OffsetSpec.maxTimestamp(),
        OffsetSpec.forTimestamp(0));
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topics.getFirst());
    return List.of(sure("describeTopics", new DescribeTopicsOptions(),
                       (a, o) -> a.describeTopics(topics, o).allTopicNames()),
        sure("describeConfigs", new DescribeConfigsOptions(),
            (a, o) -> a.describeConfigs(List.of(resource), o).all()),
        sure("listOffsets", new ListOffsetsOptions(),
            (a, o) -> a.listOffsets(each(partitions, offset), o).all()),
        sure("describeProducers", new DescribeProducersOptions(),
            (a, o) -> a.describeProducers(partitions, o).all()),
        sure("deleteRecords", new DeleteRecordsOptions(),
            (a, o) -> a.deleteRecords(each(partitions, RecordsToDelete.beforeOffset(0)), o).all()),
        unsure("electLeaders", new ElectLeadersOptions(),
            (a, o)
                -> a.electLeaders(ElectionType.PREFERRED, Set.copyOf(partitions), o).partitions()));
  }

  private static List<Request> ofOwnTopics(Draw draw) {
    var topic = "administered-" + draw.between(0, 1);
    var created = new NewTopic(topic, draw.between(1, 2), (short) draw.between(2, 3));
    var grown = Map.of(topic, NewPartitions.increaseTo(draw.between(2, 4)));
    var first = new TopicPartition(topic, 0);
    var replicas =
        draw.oneIn(3) ? null : new NewPartitionReassignment(draw.of(List.of(1, 2), List.of(2, 1)));
    var move = Map.of(first, Optional.ofNullable(replicas));
    var change = new AlterConfigOp(new ConfigEntry("retention.ms", "3600000"),
        draw.of(AlterConfigOp.OpType.SET, AlterConfigOp.OpType.DELETE));
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return List.of(unsure("createTopics", new CreateTopicsOptions(),
                       (a, o) -> a.createTopics(List.of(created), o).all()),
        unsure("deleteTopics", new DeleteTopicsOptions(),
            (a, o) -> a.deleteTopics(List.of(topic), o).all()),
        unsure("createPartitions", new CreatePartitionsOptions(),
            (a, o) -> a.createPartitions(grown, o).all()),
        unsure("incrementalAlterConfigs", new AlterConfigsOptions(),
            (a, o) -> a.incrementalAlterConfigs(Map.of(resource, List.of(change)), o).all()),
        unsure("alterPartitionReassignments", new AlterPartitionReassignmentsOptions(),
            (a, o) -> a.alterPartitionReassignments(move, o).all()),
        unsure("describeTopics", new DescribeTopicsOptions(),
            (a, o) -> a.describeTopics(List.of(topic), o).allTopicNames()),
        unsure("listOffsets", new ListOffsetsOptions(),
            (a, o) -> a.listOffsets(Map.of(first, OffsetSpec.latest()), o).all()));
  }

  private static List<Request> ofGroups(Draw draw) {
    var group = "administered-" + draw.between(0, 3);
    var groups = List.of(group);
    var offsets = each(draw.atLeastOne(Topics.PARTITIONS), new OffsetAndMetadata(0));
    return List.of(sure("listGroups", new ListGroupsOptions(), (a, o) -> a.listGroups(o).all()),
        sure("alterConsumerGroupOffsets", new AlterConsumerGroupOffsetsOptions(),
            (a, o) -> a.alterConsumerGroupOffsets(group, offsets, o).all()),
        sure("listConsumerGroupOffsets", new ListConsumerGroupOffsetsOptions(),
            (a, o) -> a.listConsumerGroupOffsets(group, o).all()),
        unsure("describeConsumerGroups", new DescribeConsumerGroupsOptions(),
            (a, o) -> a.describeConsumerGroups(groups, o).all()),
        unsure("describeClassicGroups", new DescribeClassicGroupsOptions(),
            (a, o) -> a.describeClassicGroups(groups, o).all()),
        unsure("deleteConsumerGroupOffsets", new DeleteConsumerGroupOffsetsOptions(),
            (a, o) -> a.deleteConsumerGroupOffsets(group, offsets.keySet(), o).all()),
        unsure("removeMembersFromConsumerGroup",
            new RemoveMembersFromConsumerGroupOptions(List.of(new MemberToRemove("nobody"))),
            (a, o) -> a.removeMembersFromConsumerGroup(group, o).all()),
        unsure("deleteConsumerGroups", new DeleteConsumerGroupsOptions(),
            (a, o) -> a.deleteConsumerGroups(groups, o).all()));
  }

  private static List<Request> ofTransactions(Draw draw) {
    var ids = draw.atLeastOne(List.of("administered-0", "administered-1", "administered-2"));
    return List.of(sure("listTransactions", new ListTransactionsOptions(),
                       (a, o) -> a.listTransactions(o).all()),
        unsure("fenceProducers", new FenceProducersOptions(),
            (a, o) -> a.fenceProducers(ids, o).all()),
        unsure("describeTransactions", new DescribeTransactionsOptions(),
            (a, o) -> a.describeTransactions(ids, o).all()));
  }

  private static <O extends AbstractOptions<O>> Request sure(
      String name, O options, BiFunction<Admin, O, KafkaFuture<?>> start) {
    return new Request(name, true, (admin, ms) -> start.apply(admin, options.timeoutMs(ms)));
  }

  private static <O extends AbstractOptions<O>> Request unsure(
      String name, O options, BiFunction<Admin, O, KafkaFuture<?>> start) {
    return new Request(name, false, sure(name, options, start).start());
  }

  private static <T> Map<TopicPartition, T> each(List<TopicPartition> partitions, T value) {
    return partitions.stream().collect(Collectors.toMap(Function.identity(), _ -> value));
  }
}
