// This is the only file that compiles the tables of Kafka's messages.
#include "broker/protocol/any_message.h"

#include "broker/protocol/messages.h"
#include "codec/tables.h"

// The entries are in the same order as `apis`.
// clang-format off
#define FAULTLINE_EACH_API(API) \
  API(Produce) API(Fetch) API(ListOffsets) API(Metadata) API(OffsetCommit) API(OffsetFetch) \
  API(FindCoordinator) API(JoinGroup) API(Heartbeat) API(LeaveGroup) API(SyncGroup) \
  API(DescribeGroups) API(ListGroups) API(SaslHandshake) API(ApiVersions) API(CreateTopics) \
  API(DeleteTopics) API(DeleteRecords) API(InitProducerId) API(OffsetForLeaderEpoch) \
  API(AddPartitionsToTxn) API(AddOffsetsToTxn) API(EndTxn) API(WriteTxnMarkers) \
  API(TxnOffsetCommit) API(DescribeAcls) API(CreateAcls) API(DeleteAcls) API(DescribeConfigs) \
  API(AlterConfigs) API(AlterReplicaLogDirs) API(DescribeLogDirs) API(SaslAuthenticate) \
  API(CreatePartitions) API(CreateDelegationToken) API(RenewDelegationToken) \
  API(ExpireDelegationToken) API(DescribeDelegationToken) \
  API(DeleteGroups) API(ElectLeaders) API(IncrementalAlterConfigs) \
  API(AlterPartitionReassignments) API(ListPartitionReassignments) API(OffsetDelete) \
  API(DescribeClientQuotas) API(AlterClientQuotas) API(DescribeUserScramCredentials) \
  API(AlterUserScramCredentials) API(DescribeQuorum) API(AlterPartition) API(UpdateFeatures) \
  API(Envelope) API(DescribeCluster) API(DescribeProducers) API(BrokerRegistration) \
  API(BrokerHeartbeat) API(UnregisterBroker) API(DescribeTransactions) API(ListTransactions) \
  API(AllocateProducerIds) API(ConsumerGroupHeartbeat) API(ConsumerGroupDescribe) \
  API(ListConfigResources) API(DescribeTopicPartitions) API(ShareGroupHeartbeat) \
  API(ShareGroupDescribe) API(ShareFetch) API(ShareAcknowledge) API(AddRaftVoter) \
  API(RemoveRaftVoter) API(ReadShareGroupState) API(WriteShareGroupState) \
  API(DescribeShareGroupOffsets) API(AlterShareGroupOffsets) API(DeleteShareGroupOffsets)
// clang-format on

#define FAULTLINE_TABLES(NAME)                \
  FAULTLINE_MESSAGE(protocol::NAME##Request); \
  FAULTLINE_MESSAGE(protocol::NAME##Response);
#define FAULTLINE_REQUEST(NAME) any_message<NAME##Request>,
#define FAULTLINE_RESPONSE(NAME) any_message<NAME##Response>,

namespace faultline::codec {
FAULTLINE_EACH_API(FAULTLINE_TABLES)
}  // namespace faultline::codec

namespace faultline::protocol {
namespace {

template <class M>
constexpr AnyMessage any_message{M::api_key, Described<M>::type, []() -> void* { return new M(); },
                                 [](void* message) { delete static_cast<M*>(message); }};

constexpr AnyMessage requests[] = {FAULTLINE_EACH_API(FAULTLINE_REQUEST)};
constexpr AnyMessage responses[] = {FAULTLINE_EACH_API(FAULTLINE_RESPONSE)};

constexpr bool follows_apis(std::span<const AnyMessage> messages) {
  for (std::size_t i = 0; i < apis.size(); ++i) {
    if (messages[i].key != apis[i].key) return false;
  }
  return messages.size() == apis.size();
}
static_assert(follows_apis(requests),
              "FAULTLINE_EACH_API must name each row of `apis`, in the same order");

std::size_t row_of(ApiKey key) {
  const ApiInfo* const api = find_api(key);
  ENSURE(api != nullptr);
  return static_cast<std::size_t>(api - apis.data());
}

}  // namespace

Result<AnyMessage::Object> AnyMessage::decode(codec::Reader& reader, Version version) const {
  Object message = make();
  TRY(read_message(reader, type, message.get(), api_info(key).format(version)));
  return message;
}

Slice AnyMessage::encode(const Object& message, Version version) const {
  Encoder encoder;
  write(encoder, type, message.get(), api_info(key).format(version));
  return concatenate(std::move(encoder).finish());
}

std::string AnyMessage::print(const Object& message, Version version) const {
  std::string text;
  print_value(text, type, message.get(), version);
  return text;
}

std::span<const AnyMessage> all_requests() { return requests; }
std::span<const AnyMessage> all_responses() { return responses; }

const AnyMessage& request_of(ApiKey key) { return requests[row_of(key)]; }
const AnyMessage& response_of(ApiKey key) { return responses[row_of(key)]; }

}  // namespace faultline::protocol
