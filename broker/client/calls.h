// Maps each request type to its response type, for Connection::call(). The types are only declared,
// so including this header compiles no message.
#pragma once

#define FAULTLINE_CALL(NAME)                                                   \
  namespace faultline::protocol {                                              \
  struct NAME##Request;                                                        \
  struct NAME##Response;                                                       \
  }                                                                            \
  template <>                                                                  \
  struct faultline::client::ResponseType<faultline::protocol::NAME##Request> { \
    using Type = faultline::protocol::NAME##Response;                          \
  }

namespace faultline::client {

template <class Request>
struct ResponseType;

template <class Request>
using ResponseTo = typename ResponseType<Request>::Type;

}  // namespace faultline::client

FAULTLINE_CALL(AddOffsetsToTxn);
FAULTLINE_CALL(AddPartitionsToTxn);
FAULTLINE_CALL(AddRaftVoter);
FAULTLINE_CALL(AllocateProducerIds);
FAULTLINE_CALL(AlterClientQuotas);
FAULTLINE_CALL(AlterConfigs);
FAULTLINE_CALL(AlterPartition);
FAULTLINE_CALL(AlterPartitionReassignments);
FAULTLINE_CALL(AlterReplicaLogDirs);
FAULTLINE_CALL(AlterShareGroupOffsets);
FAULTLINE_CALL(AlterUserScramCredentials);
FAULTLINE_CALL(ApiVersions);
FAULTLINE_CALL(BrokerHeartbeat);
FAULTLINE_CALL(BrokerRegistration);
FAULTLINE_CALL(ConsumerGroupDescribe);
FAULTLINE_CALL(ConsumerGroupHeartbeat);
FAULTLINE_CALL(CreateAcls);
FAULTLINE_CALL(CreatePartitions);
FAULTLINE_CALL(CreateTopics);
FAULTLINE_CALL(DeleteAcls);
FAULTLINE_CALL(DeleteGroups);
FAULTLINE_CALL(DeleteRecords);
FAULTLINE_CALL(DeleteShareGroupOffsets);
FAULTLINE_CALL(DeleteTopics);
FAULTLINE_CALL(DescribeAcls);
FAULTLINE_CALL(DescribeClientQuotas);
FAULTLINE_CALL(DescribeCluster);
FAULTLINE_CALL(DescribeConfigs);
FAULTLINE_CALL(DescribeGroups);
FAULTLINE_CALL(DescribeLogDirs);
FAULTLINE_CALL(DescribeProducers);
FAULTLINE_CALL(DescribeQuorum);
FAULTLINE_CALL(DescribeShareGroupOffsets);
FAULTLINE_CALL(DescribeTopicPartitions);
FAULTLINE_CALL(DescribeTransactions);
FAULTLINE_CALL(DescribeUserScramCredentials);
FAULTLINE_CALL(ElectLeaders);
FAULTLINE_CALL(EndTxn);
FAULTLINE_CALL(Envelope);
FAULTLINE_CALL(Fetch);
FAULTLINE_CALL(FindCoordinator);
FAULTLINE_CALL(Heartbeat);
FAULTLINE_CALL(IncrementalAlterConfigs);
FAULTLINE_CALL(InitProducerId);
FAULTLINE_CALL(JoinGroup);
FAULTLINE_CALL(LeaveGroup);
FAULTLINE_CALL(ListConfigResources);
FAULTLINE_CALL(ListGroups);
FAULTLINE_CALL(ListOffsets);
FAULTLINE_CALL(ListPartitionReassignments);
FAULTLINE_CALL(ListTransactions);
FAULTLINE_CALL(Metadata);
FAULTLINE_CALL(OffsetCommit);
FAULTLINE_CALL(OffsetDelete);
FAULTLINE_CALL(OffsetFetch);
FAULTLINE_CALL(OffsetForLeaderEpoch);
FAULTLINE_CALL(Produce);
FAULTLINE_CALL(ReadShareGroupState);
FAULTLINE_CALL(RemoveRaftVoter);
FAULTLINE_CALL(SaslAuthenticate);
FAULTLINE_CALL(SaslHandshake);
FAULTLINE_CALL(ShareAcknowledge);
FAULTLINE_CALL(ShareFetch);
FAULTLINE_CALL(ShareGroupDescribe);
FAULTLINE_CALL(ShareGroupHeartbeat);
FAULTLINE_CALL(SyncGroup);
FAULTLINE_CALL(TxnOffsetCommit);
FAULTLINE_CALL(UnregisterBroker);
FAULTLINE_CALL(UpdateFeatures);
FAULTLINE_CALL(WriteShareGroupState);
FAULTLINE_CALL(WriteTxnMarkers);

#undef FAULTLINE_CALL
