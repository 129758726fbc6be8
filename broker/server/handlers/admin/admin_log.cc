#include "broker/server/handlers/admin/admin_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "base/names/printable.h"
#include "broker/config/group_config.h"
#include "broker/config/topic_config.h"
#include "broker/security/acl/binding.h"
#include "broker/server/handlers/settings/own_resources.h"

namespace faultline {
namespace {

constexpr TracePoint admin_acls_created{"admin.acls_created", TraceLevel::notice};
constexpr TracePoint admin_acls_deleted{"admin.acls_deleted", TraceLevel::notice};
constexpr TracePoint admin_broker_unregistered{"admin.broker_unregistered", TraceLevel::notice};
constexpr TracePoint admin_features_changed{"admin.features_changed", TraceLevel::notice};
constexpr TracePoint admin_groups_deleted{"admin.groups_deleted", TraceLevel::notice};
constexpr TracePoint admin_leaders_elected{"admin.leaders_elected", TraceLevel::notice};
constexpr TracePoint admin_offsets_deleted{"admin.offsets_deleted", TraceLevel::notice};
constexpr TracePoint admin_offsets_reset{"admin.offsets_reset", TraceLevel::notice};
constexpr TracePoint admin_partitions_added{"admin.partitions_added", TraceLevel::notice};
constexpr TracePoint admin_partitions_reassigned{"admin.partitions_reassigned", TraceLevel::notice};
constexpr TracePoint admin_quotas_changed{"admin.quotas_changed", TraceLevel::notice};
constexpr TracePoint admin_records_deleted{"admin.records_deleted", TraceLevel::notice};
constexpr TracePoint admin_settings_changed{"admin.settings_changed", TraceLevel::notice};
constexpr TracePoint admin_topics_created{"admin.topics_created", TraceLevel::notice};
constexpr TracePoint admin_topics_deleted{"admin.topics_deleted", TraceLevel::notice};
constexpr TracePoint admin_transactions_aborted{"admin.transactions_aborted", TraceLevel::notice};
constexpr TracePoint admin_users_changed{"admin.users_changed", TraceLevel::notice};
constexpr TracePoint admin_voter_added{"admin.voter_added", TraceLevel::notice};
constexpr TracePoint admin_voter_moved{"admin.voter_moved", TraceLevel::notice};
constexpr TracePoint admin_voter_removed{"admin.voter_removed", TraceLevel::notice};

/// Collects the changes of one request into lines of bounded length. The changes share lines, so
/// that a request about thousands of topics stays below max.log.lines.per.second.
class ChangeLines {
 public:
  ChangeLines(HandlerContext context, const TracePoint& point) : context_(context), point_(point) {}

  /// Adds a change, unless `code` says that it was not made. May suspend.
  void add(ErrorCode code, std::string change) {
    maybe_yield();
    const bool is_unknown = code == ErrorCode::request_timed_out;
    if (code != ErrorCode::none && !is_unknown) return;

    if (change.size() > line_bytes_max) change = truncated_name(change, line_bytes_max);
    if (is_unknown != is_unknown_ || line_.size() + change.size() > line_bytes_max) finish();
    is_unknown_ = is_unknown;
    line_ += line_.empty() ? change : "; " + change;
  }

  /// Writes the pending line.
  void finish() {
    if (line_.empty()) return;
    const std::string_view principal = context_.caller.principal;
    context_.env.trace.emit(point_, {{"principal", truncated_name(principal, principal_bytes_max)},
                                     {"host", context_.caller.host},
                                     {"outcome", is_unknown_ ? "unknown" : "done"},
                                     {"changes", line_}});
    line_.clear();
  }

 private:
  static constexpr std::size_t line_bytes_max = 750;  // The log cuts a field at 800 bytes.
  static constexpr std::size_t principal_bytes_max = 500;

  const HandlerContext context_;
  const TracePoint& point_;
  std::string line_;
  bool is_unknown_ = false;
};

/// The error codes of a response, by the key that identifies a part of the request.
template <class Key>
class CodesBy {
 public:
  void add(Key key, ErrorCode code) { codes_.emplace(std::move(key), code); }
  /// Returns `otherwise` if the response does not have the key.
  ErrorCode of(const Key& key, ErrorCode otherwise = ErrorCode::invalid_request) const {
    const auto found = codes_.find(key);
    return found == codes_.end() ? otherwise : found->second;
  }

 private:
  std::map<Key, ErrorCode> codes_;
};

/// Cuts the name, because a request has it only once for all of its partitions.
std::string partition_in_words(std::string_view topic, std::int32_t index) {
  constexpr std::size_t name_bytes_max = 249;  // No topic has a longer name.
  return fmt::format("{}-{}", truncated_name(topic, name_bytes_max), index);
}

template <class Acl>
std::string acl_in_words(const Acl& one) {
  return fmt::format("{} {} from {} to {} {}:{} ({})",
                     to_string(static_cast<acl::Permission>(one.permission_type)), one.principal,
                     one.host, to_string(static_cast<acl::Operation>(one.operation)),
                     to_string(static_cast<acl::ResourceType>(one.resource_type)),
                     one.resource_name, to_string(static_cast<acl::PatternType>(one.pattern_type)));
}

std::string quota_entity_in_words(const std::vector<protocol::QuotaEntityPart>& entity) {
  // The parts are sorted, because a response may have them in another order.
  std::set<std::string> parts;
  for (const protocol::QuotaEntityPart& part : entity)
    parts.insert(part.entity_type + " " + part.entity_name.value_or("(default)"));
  return fmt::format("{}", fmt::join(parts, " "));
}

std::string_view scram_in_words(std::int8_t mechanism) {
  return mechanism == 1 ? "SCRAM-SHA-256" : "SCRAM-SHA-512";
}

std::string resource_in_words(const ChangedSettings::value_type& resource) {
  const std::string& name = resource.resource_name;
  if (resource.resource_type == logger_resource) return "loggers of broker " + name;
  const auto scope = static_cast<metadata::ConfigScope>(resource.resource_type);
  if (scope == metadata::ConfigScope::topic) return "topic " + name;
  if (scope == metadata::ConfigScope::group) return "group " + name;
  return name.empty() ? "all brokers" : "broker " + name;
}

/// Shows a value only if its key is known to hold no secret. The settings of TLS and SASL are not
/// in the tables that this function reads.
std::string shown_value(std::int8_t resource_type, const std::string& key,
                        const std::optional<std::string>& value) {
  constexpr std::size_t value_bytes_max = 200;
  const auto scope = static_cast<metadata::ConfigScope>(resource_type);
  bool is_known = resource_type == logger_resource;
  if (scope == metadata::ConfigScope::topic) is_known = topic_config_table().find(key) != nullptr;
  if (scope == metadata::ConfigScope::group) is_known = group_config_table().find(key) != nullptr;
  if (scope == metadata::ConfigScope::broker) is_known = broker_key_has_effect(key).has_value();
  if (!is_known) return "(hidden)";

  if (!value) return "";
  return truncated_name(*value, value_bytes_max);
}

std::string setting_in_words(std::int8_t resource_type,
                             const ChangedSettings::value_type::Config& change) {
  const auto operation = static_cast<protocol::ConfigOperation>(change.config_operation);
  if (operation == protocol::ConfigOperation::remove) return change.name + " deleted";
  std::string_view sign = "=";
  if (operation == protocol::ConfigOperation::append) sign = "+=";
  if (operation == protocol::ConfigOperation::subtract) sign = "-=";
  return fmt::format("{}{}{}", change.name, sign,
                     shown_value(resource_type, change.name, change.value));
}

template <class Response>
void log_settings(HandlerContext context, const ChangedSettings& changed,
                  const Response& response) {
  CodesBy<std::pair<std::int8_t, std::string_view>> codes;
  for (const auto& result : response.responses)
    codes.add({result.resource_type, result.resource_name}, result.error_code);

  ChangeLines lines(context, admin_settings_changed);
  for (const auto& resource : changed) {
    const ErrorCode code = codes.of({resource.resource_type, resource.resource_name});
    if (code != ErrorCode::none && code != ErrorCode::request_timed_out) continue;
    for (const auto& change : resource.configs)
      lines.add(code, resource_in_words(resource) + " " +
                          setting_in_words(resource.resource_type, change));
  }
  lines.finish();
}

constexpr std::size_t logged_group_bytes_max = 200;  // A group's id is repeated for each partition.

}  // namespace

// --- topics and partitions ---

void log_changes(HandlerContext context, const protocol::CreateTopicsRequest& request,
                 const protocol::CreateTopicsResponse& response) {
  ChangeLines lines(context, admin_topics_created);
  CodesBy<std::string_view> codes;
  for (const auto& result : response.topics) codes.add(result.name, result.error_code);
  constexpr auto of_topic = static_cast<std::int8_t>(metadata::ConfigScope::topic);
  for (const auto& topic : request.topics) {
    std::string change = topic.name;
    for (const auto& config : topic.configs)
      change += " " + config.name + "=" + shown_value(of_topic, config.name, config.value);
    lines.add(codes.of(topic.name), std::move(change));
  }
  lines.finish();
}

void log_changes(HandlerContext context, const protocol::DeleteTopicsRequest&,
                 const protocol::DeleteTopicsResponse& response) {
  ChangeLines lines(context, admin_topics_deleted);
  for (const auto& result : response.responses)
    lines.add(result.error_code, result.name.value_or(to_string(result.topic_id)));
  lines.finish();
}

void log_changes(HandlerContext context, const protocol::CreatePartitionsRequest& request,
                 const protocol::CreatePartitionsResponse& response) {
  ChangeLines lines(context, admin_partitions_added);
  CodesBy<std::string_view> codes;
  for (const auto& result : response.results) codes.add(result.name, result.error_code);
  for (const auto& topic : request.topics)
    lines.add(codes.of(topic.name), fmt::format("{} to {} partitions", topic.name, topic.count));
  lines.finish();
}

void log_changes(HandlerContext context, const protocol::DeleteRecordsRequest&,
                 const protocol::DeleteRecordsResponse& response) {
  ChangeLines lines(context, admin_records_deleted);
  for (const auto& topic : response.topics) {
    for (const auto& result : topic.partitions) {
      std::string change = partition_in_words(topic.name, result.partition_index);
      if (result.error_code == ErrorCode::none)
        change += fmt::format(" before offset {}", result.low_watermark);
      lines.add(result.error_code, std::move(change));
    }
  }
  lines.finish();
}

void log_changes(HandlerContext context, const protocol::ElectLeadersRequest& request,
                 const protocol::ElectLeadersResponse& response) {
  ChangeLines lines(context, admin_leaders_elected);
  const char* kind =
      request.election_type == protocol::ElectionType::unclean ? "unclean" : "preferred";
  if (response.error_code != ErrorCode::none && response.replica_election_results.empty())
    lines.add(response.error_code, kind);
  for (const auto& topic : response.replica_election_results) {
    for (const auto& result : topic.partition_result)
      lines.add(result.error_code,
                partition_in_words(topic.topic, result.partition_id) + " " + kind);
  }
  lines.finish();
}

void log_changes(HandlerContext context,
                 const protocol::AlterPartitionReassignmentsRequest& request,
                 const protocol::AlterPartitionReassignmentsResponse& response) {
  ChangeLines lines(context, admin_partitions_reassigned);
  CodesBy<std::pair<std::string_view, std::int32_t>> codes;
  for (const auto& topic : response.responses) {
    for (const auto& result : topic.partitions)
      codes.add({topic.name, result.partition_index}, result.error_code);
  }
  for (const auto& topic : request.topics) {
    for (const auto& move : topic.partitions) {
      const std::string target =
          move.replicas ? fmt::format("to {}", fmt::join(*move.replicas, ",")) : "cancelled";
      lines.add(codes.of({topic.name, move.partition_index}, response.error_code),
                partition_in_words(topic.name, move.partition_index) + " " + target);
    }
  }
  lines.finish();
}

// --- settings, rights and quotas ---

void log_changes(HandlerContext context, const ChangedSettings& changed,
                 const protocol::AlterConfigsResponse& response) {
  log_settings(context, changed, response);
}

void log_changes(HandlerContext context, const ChangedSettings& changed,
                 const protocol::IncrementalAlterConfigsResponse& response) {
  log_settings(context, changed, response);
}

void log_changes(HandlerContext context, const protocol::CreateAclsRequest& request,
                 const protocol::CreateAclsResponse& response) {
  ChangeLines lines(context, admin_acls_created);
  for (std::size_t i = 0; i < std::min(request.creations.size(), response.results.size()); ++i)
    lines.add(response.results[i].error_code, acl_in_words(request.creations[i]));
  lines.finish();
}

void log_changes(HandlerContext context, const protocol::DeleteAclsRequest&,
                 const protocol::DeleteAclsResponse& response) {
  ChangeLines lines(context, admin_acls_deleted);
  for (const auto& filter : response.filter_results) {
    if (filter.error_code != ErrorCode::none)
      lines.add(filter.error_code, "the ACLs that match a filter");
    for (const auto& deleted : filter.matching_acls)
      lines.add(deleted.error_code, acl_in_words(deleted));
  }
  lines.finish();
}

void log_changes(HandlerContext context, const protocol::AlterUserScramCredentialsRequest& request,
                 const protocol::AlterUserScramCredentialsResponse& response) {
  ChangeLines lines(context, admin_users_changed);
  CodesBy<std::string_view> codes;
  for (const auto& result : response.results) codes.add(result.user, result.error_code);
  for (const auto& one : request.deletions)
    lines.add(codes.of(one.name),
              fmt::format("{} {} deleted", one.name, scram_in_words(one.mechanism)));
  for (const auto& one : request.upsertions)
    lines.add(codes.of(one.name),
              fmt::format("{} {} set", one.name, scram_in_words(one.mechanism)));
  lines.finish();
}

void log_changes(HandlerContext context, const protocol::AlterClientQuotasRequest& request,
                 const protocol::AlterClientQuotasResponse& response) {
  ChangeLines lines(context, admin_quotas_changed);
  CodesBy<std::string> codes;
  for (const auto& result : response.entries) {
    maybe_yield();
    codes.add(quota_entity_in_words(result.entity), result.error_code);
  }
  for (const auto& entry : request.entries) {
    std::string change = quota_entity_in_words(entry.entity);
    const ErrorCode code = codes.of(change);
    for (const auto& one : entry.ops)
      change += one.remove ? fmt::format(" {} deleted", one.key)
                           : fmt::format(" {}={}", one.key, one.value);
    lines.add(code, std::move(change));
  }
  lines.finish();
}

// --- groups and transactions ---

void log_changes(HandlerContext context, const protocol::DeleteGroupsRequest&,
                 const protocol::DeleteGroupsResponse& response) {
  ChangeLines lines(context, admin_groups_deleted);
  for (const auto& result : response.results) lines.add(result.error_code, result.group_id);
  lines.finish();
}

void log_changes(HandlerContext context, const protocol::OffsetDeleteRequest& request,
                 const protocol::OffsetDeleteResponse& response) {
  ChangeLines lines(context, admin_offsets_deleted);
  const std::string group = truncated_name(request.group_id, logged_group_bytes_max);
  for (const auto& topic : response.topics) {
    for (const auto& result : topic.partitions)
      lines.add(result.error_code,
                partition_in_words(topic.name, result.partition_index) + " of group " + group);
  }
  lines.finish();
}

void log_changes(HandlerContext context, const protocol::AlterShareGroupOffsetsRequest& request,
                 const protocol::AlterShareGroupOffsetsResponse& response) {
  ChangeLines lines(context, admin_offsets_reset);
  const std::string group = " of group " + truncated_name(request.group_id, logged_group_bytes_max);
  for (const auto& topic : response.responses) {
    for (const auto& result : topic.partitions)
      lines.add(result.error_code,
                partition_in_words(topic.topic_name, result.partition_index) + group);
  }
  lines.finish();
}

void log_changes(HandlerContext context, const protocol::DeleteShareGroupOffsetsRequest& request,
                 const protocol::DeleteShareGroupOffsetsResponse& response) {
  ChangeLines lines(context, admin_offsets_deleted);
  const std::string group = " of group " + truncated_name(request.group_id, logged_group_bytes_max);
  for (const auto& topic : response.responses)
    lines.add(topic.error_code, topic.topic_name + group);
  lines.finish();
}

void log_changes(HandlerContext context, const protocol::WriteTxnMarkersRequest&,
                 const protocol::WriteTxnMarkersResponse& response) {
  ChangeLines lines(context, admin_transactions_aborted);
  // The markers of a coordinator end ordinary transactions. A client can only abort.
  if (context.caller.is_node) return;
  for (const auto& marker : response.markers) {
    for (const auto& topic : marker.topics) {
      for (const auto& result : topic.partitions)
        lines.add(result.error_code,
                  fmt::format("producer {} in {}", marker.producer_id,
                              partition_in_words(topic.name, result.partition_index)));
    }
  }
  lines.finish();
}

// --- the cluster ---

void log_changes(HandlerContext context, const protocol::UpdateFeaturesRequest& request,
                 const protocol::UpdateFeaturesResponse& response) {
  ChangeLines lines(context, admin_features_changed);
  CodesBy<std::string_view> codes;
  for (const auto& result : response.results) codes.add(result.feature, result.error_code);
  for (const auto& update : request.feature_updates)
    lines.add(codes.of(update.feature, response.error_code),
              fmt::format("{}={}", update.feature, update.max_version_level));
  lines.finish();
}

void log_changes(HandlerContext context, const protocol::UnregisterBrokerRequest& request,
                 const protocol::UnregisterBrokerResponse& response) {
  ChangeLines lines(context, admin_broker_unregistered);
  lines.add(response.error_code, fmt::format("broker {}", request.broker_id));
  lines.finish();
}

void log_changes(HandlerContext context, const protocol::AddRaftVoterRequest& request,
                 const protocol::AddRaftVoterResponse& response) {
  ChangeLines lines(context, request.is_move ? admin_voter_moved : admin_voter_added);
  std::string change = fmt::format("node {} with directory {}", request.voter_id,
                                   to_string(request.voter_directory_id));
  for (const auto& listener : request.listeners)
    change += fmt::format(" at {}:{}", listener.host, listener.port);
  lines.add(response.error_code, std::move(change));
  lines.finish();
}

void log_changes(HandlerContext context, const protocol::RemoveRaftVoterRequest& request,
                 const protocol::RemoveRaftVoterResponse& response) {
  ChangeLines lines(context, admin_voter_removed);
  lines.add(response.error_code, fmt::format("node {} with directory {}", request.voter_id,
                                             to_string(request.voter_directory_id)));
  lines.finish();
}

}  // namespace faultline
