#include "harness/systems/kafka/odd/plausible.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "base/bytes.h"
#include "base/text.h"
#include "base/uuid.h"
#include "broker/protocol/any_message.h"
#include "broker/protocol/consumer_protocol.h"

namespace faultline::harness::odd {
namespace {

using codec::WireKind;
using codec::WireType;
using protocol::ApiKey;
using script::Value;

struct UsualValue {
  std::string_view paths;  // Each is the end of a path such as "Produce.topic_data.name".
  std::string_view value;  // In the notation of scripts. '|' separates the usual forms.
};

// The longest path that fits decides. A record needs only the fields that differ from the rest of
// this table, and fields that a version lacks are left out.
// clang-format off
constexpr auto usual_values = std::to_array<UsualValue>({
    {"name topic topic_name topic_names group_id group_ids groups groups_names key "
     "coordinator_keys transactional_id transactional_ids v3_and_below_transactional_id "
     "resource_name entity_name match principal_name", "$name"},
    {"topic_id", "$topic_id"},
    {"partitions partition_indexes partition partition_index index", "0|0|1"},
    {"timeout_ms", "1000"},
    {"max_wait_ms", "20"},
    {"max_bytes partition_max_bytes", "100000"},
    {"min_bytes max_records batch_size response_partition_limit", "1|100"},
    {"broker_ids replicas", "$broker"},
    {"validate_only include_authorized_operations include_topic_authorized_operations committed "
     "include_synonyms include_documentation require_stable allow_auto_topic_creation",
     "false|true"},

    // Records.
    {"Produce", "{transactional_id=null topic_data.partition_data={index=0 records.keys=ab}}|"
                "{topic_data.partition_data={index=0 records={keys=ab transactional=true "
                "producer_id=$producer epoch=$epoch sequence=$sequence}}}"},
    {"acks", "-1|1"},
    {"Fetch", "{session_epoch=-1}|{session_epoch=0}|"
              "{session_id=$fetch_session session_epoch=$fetch_epoch}"},
    {"forgotten_topics_data", "[]|[]|{}"},
    {"isolation_level", "0|1"},
    {"replica_id current_leader_epoch", "-1"},
    {"fetch_offset offset start_offset committed_offset leader_epoch", "0|1"},
    {"timestamp", "-1|-2|-3|-4|-5|-6|0"},

    // Topics and the cluster.
    {"Metadata.topics", "{topic_id=$no_id}|{name=null}"},
    {"DeleteTopics.topics", "{topic_id=$no_id}|{name=null}"},
    {"CreateTopics.topics", "{name=$new_topic num_partitions=2 replication_factor=$replicas "
                            "assignments=[] configs=[]}|"
                            "{name=$new_topic num_partitions=-1 replication_factor=-1}"},
    {"CreateTopics.topics.assignments.partition_index", "0"},
    {"CreatePartitions.topics", "{count=3 assignments=null}|{count=3}"},
    {"cursor", "null|{}"},
    {"election_type", "0|1"},
    {"path", "/none"},
    {"client_software_name client_software_version", "odd"},
    {"key_type", "0|1|2"},
    {"endpoint_type", "1|2"},
    {"DescribeQuorum.topics", "{topic_name=__cluster_metadata partitions.partition_index=0}"},
    {"UpdateFeatures", "{feature_updates.feature=$name}|"
                       "{validate_only=true "
                       "feature_updates.feature=group.version|metadata.version}"},
    {"max_version_level upgrade_type", "1|2"},
    {"broker_id voter_id", "2147483647"},
    {"voter_directory_id", "$unknown_id"},
    {"listeners", "{name=CONTROLLER host=localhost port=1}"},

    // Settings and quotas.
    {"resources", "{resource_type=2}|"
                  "{resource_type=32 configs={name=share.auto.offset.reset value=earliest}}|"
                  "{resource_type=4 resource_name=$broker "
                  "configs={name=log.cleanup.policy value=delete}}|"
                  "{resource_type=8 resource_name=$broker configs={name=kafka value=WARN}}|"
                  "{resource_type=16 configs={name=metrics value=a}}"},
    {"configs", "{name=cleanup.policy value=delete}|{name=max.message.bytes value=100000}"},
    {"config_operation", "0|1|2|3"},
    {"configuration_keys", "null|cleanup.policy"},
    {"resource_types", "2|4|8|16|32"},
    {"entity_type", "client-id|user|ip"},
    {"ops", "{key=producer_byte_rate value=100000}"},

    // Users and their rights.
    {"creations", "{resource_type=2 resource_name=$other pattern_type=3 principal=$principal "
                  "host=* operation=3 permission_type=3}"},
    {"DescribeAcls filters", "{resource_type_filter=2 resource_name_filter=$other "
                             "pattern_type_filter=3 principal_filter=$principal host_filter=* "
                             "operation=3 permission_type=3}"},
    {"AlterUserScramCredentials", "{deletions=[]}|{upsertions=[]}"},
    {"mechanism", "1|2"},
    {"iterations", "4096"},
    {"salt salted_password hmac auth_bytes", "\"ab\"*16"},
    {"SaslHandshake.mechanism", "PLAIN"},
    {"principal_type", "User"},
    {"max_lifetime_ms renew_period_ms expiry_time_period_ms", "1000"},

    // Groups.
    {"member_id", "$member"},
    {"generation_id generation_id_or_member_epoch member_epoch", "$generation"},
    {"JoinGroup", "{member_id=\"\"}|{}|{member_id=\"\" group_instance_id=static}"},
    {"session_timeout_ms", "6000"},
    {"rebalance_timeout_ms", "300"},
    {"protocol_type", "consumer"},
    {"protocol_name protocols.name", "range"},
    {"metadata", "$subscription"},
    {"assignment", "$assignment"},
    {"OffsetCommit TxnOffsetCommit", "{}|{member_id=\"\" generation_id_or_member_epoch=-1}"},
    {"OffsetFetch.groups", "{}|{member_id=null member_epoch=-1}"},
    {"subscribed_topic_names", "$name"},
    {"ConsumerGroupHeartbeat", "{member_id=first member_epoch=0 topic_partitions=[]}|{}|"
                               "{member_id=second member_epoch=0 topic_partitions=[] "
                               "instance_id=static}|"
                               "{subscribed_topic_names=[] subscribed_topic_regex=$name}"},
    {"states_filter", "[]|Stable"},
    {"types_filter", "[]|classic|consumer|share"},

    // Share groups.
    {"ShareGroupHeartbeat", "{member_id=$sharer member_epoch=0}|{}"},
    {"ShareFetch.member_id ShareAcknowledge.member_id", "$sharer"},
    {"ShareFetch", "{share_session_epoch=0 "
                   "topics.partitions={partition_index=0 acknowledgement_batches=[]}}|{}"},
    {"share_session_epoch", "$share_epoch"},
    {"acknowledgement_batches", "{first_offset=0 last_offset=1 acknowledge_types=1|2|3|4}"},

    // Transactions.
    {"transaction_timeout_ms", "5000"},
    {"InitProducerId", "{producer_id=-1 producer_epoch=-1}|{}"},
    {"producer_id v3_and_below_producer_id producer_id_filters", "$producer"},
    {"producer_epoch v3_and_below_producer_epoch", "$epoch"},
    {"v3_and_below_topics.partitions", "0"},
    {"state_filters", "[]|Ongoing"},
});
// clang-format on

std::optional<Value> usual_value_at(const std::string& path) {
  // Each path of the table, with its value.
  static const auto by_path = [] {
    std::map<std::string_view, Value> parsed;
    for (const UsualValue& usual : usual_values) {
      for (const std::string_view end : list_items(usual.paths, " "))
        ENSURE(parsed.emplace(end, script::parse_fields(usual.value).value().items.at(0)).second);
    }
    return parsed;
  }();
  for (std::string_view end = path;; end.remove_prefix(end.find('.') + 1)) {
    if (const auto found = by_path.find(end); found != by_path.end()) return found->second;
    if (!end.contains('.')) return std::nullopt;
  }
}

class RequestFiller {
 public:
  RequestFiller(protocol::Version version, const script::Variables& variables, RandomStream* random)
      : version_(version), variables_(variables), random_(random) {}

  /// Returns nothing if the field keeps its default. `given` comes from an enclosing record.
  std::optional<Value> fill(const WireType& type, const std::string& path, const Value* given,
                            bool may_be_null) {
    std::optional<Value> value = given != nullptr ? *given : usual_value_at(path);
    if (value) value = resolved(*value);
    if (value && value->kind == Value::Kind::null)
      return may_be_null ? value : std::optional<Value>();

    const WireType& present = type.kind == WireKind::optional ? *type.element : type;
    if (present.kind == WireKind::structure) return fill_record(present, path, value);
    if (present.kind != WireKind::array) return value;
    if (value && value->kind == Value::Kind::list) return value;
    if (present.element->kind == WireKind::structure)
      value = fill_record(*present.element, path, value);
    if (!value) return Value{Value::Kind::list};
    value->name.clear();
    return Value{Value::Kind::list, "", {*std::move(value)}};
  }

 private:
  // A text of the table is for another field of the same name, and has no items.
  Value fill_record(const WireType& type, const std::string& path,
                    const std::optional<Value>& given) {
    Value record;
    for (const codec::Field& field : type.fields) {
      if (!is_sent(field, version_)) continue;
      const bool may_be_null = field.kind == WireKind::optional && version_ >= field.nullable_since;
      const Value* stated = given ? given->find(field.name) : nullptr;
      if (stated != nullptr && stated->kind == Value::Kind::null && !may_be_null) stated = nullptr;
      if (auto value = fill(*field.type, path + "." + field.name, stated, may_be_null))
        record.add(field.name, *std::move(value));
    }
    return record;
  }

  // Picks among the forms, and replaces the variables.
  Value resolved(Value value) {
    if (value.kind == Value::Kind::any_of) {
      Value form = value.items[random_ == nullptr ? 0 : random_->below(value.items.size())];
      form.name = value.name;
      return resolved(std::move(form));
    }
    for (Value& item : value.items) item = resolved(std::move(item));
    if (value.text.starts_with('$')) value.text = variables_.at(value.text.substr(1));
    return value;
  }

  const protocol::Version version_;
  const script::Variables& variables_;
  RandomStream* const random_;
};

}  // namespace

std::string to_string(const Request& request) {
  const std::string record = to_string(request.fields);
  return fmt::format("{0} versions={1}-{1}{2}{3}", protocol::to_string(request.api),
                     request.version, request.fields.items.empty() ? "" : " ",
                     record.substr(1, record.size() - 2));
}

script::Variables first_variables(const std::string& name, std::int32_t broker) {
  protocol::ConsumerProtocolSubscription subscription;
  subscription.topics = {name};
  protocol::ConsumerProtocolAssignment assignment;
  assignment.assigned_partitions = {{name, {0, 1}}};
  const std::uint64_t hash = hash_text(name, 0);
  // Kafka reads the id of a share group's member as a UUID.
  return {{"name", name},
          {"other", name + "-other"},
          {"unknown", name + "-unknown"},
          {"new_topic", name},
          {"principal", "User:" + name},
          {"sharer", to_string(Uuid::of(hash, 1))},
          {"topic_id", to_string(Uuid::of(hash, 2))},
          {"unknown_id", to_string(Uuid::of(hash, 3))},
          {"no_id", to_string(Uuid())},
          {"broker", std::to_string(broker)},
          {"replicas", "1"},
          {"subscription", std::string(as_text(encode_subscription(subscription)))},
          {"assignment", std::string(as_text(encode_assignment(assignment)))},
          {"member", "first"},
          {"generation", "1"},
          {"producer", "-1"},
          {"epoch", "0"},
          {"sequence", "0"},
          {"fetch_session", "0"},
          {"fetch_epoch", "0"},
          {"share_epoch", "0"}};
}

protocol::Version last_client_version(const protocol::ApiInfo& api) {
  using enum ApiKey;
  constexpr std::array of_servers{alter_partition,        envelope,
                                  broker_registration,    broker_heartbeat,
                                  allocate_producer_ids,  read_share_group_state,
                                  write_share_group_state};
  if (std::ranges::count(of_servers, api.key) > 0) return -1;
  return api.key == add_partitions_to_txn ? protocol::Version{3} : api.max_version;
}

Request plausible_request(ApiKey api, protocol::Version version, const script::Variables& variables,
                          RandomStream* random) {
  return {api, version,
          RequestFiller(version, variables, random)
              .fill(protocol::request_of(api).type, std::string(protocol::to_string(api)), nullptr,
                    false)
              .value()};
}

bool is_sent(const codec::Field& field, protocol::Version version) {
  return field.exists(version) && field.tag < codec::own_tags;
}

}  // namespace faultline::harness::odd
