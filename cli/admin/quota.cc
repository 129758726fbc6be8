#include "cli/admin/quota.h"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>

#include "broker/client/admin/admin_quotas.h"
#include "broker/config/value_text.h"
#include "cli/admin/admin_command.h"
#include "cli/admin/listing.h"
#include "cli/common/print_line.h"

namespace faultline::cli {
namespace {

using QuotaEntityParts = std::vector<protocol::QuotaEntityPart>;

QuotaEntityParts quota_entity_of(const QuotaOptions& options) {
  QuotaEntityParts entity;
  const auto add = [&](std::string_view type, const QuotaOptions::Part& part) {
    if (part.name || part.is_default) entity.push_back({std::string(type), part.name});
  };
  add(protocol::user_entity, options.user);
  add(protocol::client_id_entity, options.client_id);
  add(protocol::ip_entity, options.ip);
  return entity;
}

Result<protocol::AlterClientQuotasRequest::Entry> parse_quota_changes(const QuotaOptions& options) {
  protocol::AlterClientQuotasRequest::Entry changes{quota_entity_of(options), {}};
  if (changes.entity.empty())
    return Error(Errc::invalid_argument,
                 "select the quota with --user, --client-id, --ip or one of their defaults");

  for (const std::string& text : options.quotas) {
    if (options.action == QuotaOptions::Action::remove) {
      changes.ops.push_back({text, 0, true});
      continue;
    }
    auto [key, value] = TRY(parse_setting(text));
    const std::optional<double> number = decimal_value(value);
    if (!number)
      return Error(Errc::invalid_argument,
                   fmt::format("{}: expected a number, got '{}'", key, value));
    changes.ops.push_back({std::move(key), *number, false});
  }
  return changes;
}

/// Returns the table cell for an entity name. The default entity is shown as "<default>", as in
/// Kafka's tools. A name that looks the same gets another pair of angle brackets.
nlohmann::ordered_json quota_name_cell(const QuotaEntityParts& entity, std::string_view type) {
  const auto part = std::ranges::find(entity, type, &protocol::QuotaEntityPart::entity_type);
  if (part == entity.end()) return nullptr;
  if (!part->entity_name) return "<default>";

  std::string_view core = *part->entity_name;
  while (core != "<default>" && core.starts_with('<') && core.ends_with('>'))
    core = core.substr(1, core.size() - 2);
  return core == "<default>" ? "<" + *part->entity_name + ">" : *part->entity_name;
}

nlohmann::ordered_json quota_value_cell(double value) {
  if (value == std::floor(value) && std::abs(value) < 0x1p63)
    return static_cast<std::int64_t>(value);
  return value;
}

void print_quotas(const std::vector<protocol::DescribeClientQuotasResponse::Entry>& entries,
                  bool json) {
  Listing listing({"user", "client_id", "ip", "quota", "value"});
  for (const auto& [entity, values] : entries) {
    for (const auto& [key, value] : values) {
      listing.add({quota_name_cell(entity, protocol::user_entity),
                   quota_name_cell(entity, protocol::client_id_entity),
                   quota_name_cell(entity, protocol::ip_entity), key, quota_value_cell(value)});
    }
  }
  listing.print(json);
}

}  // namespace

ExitCode quota_command(const QuotaOptions& options) {
  return administer(
      "quota", options.client,
      [&](const Administration& cluster) -> client::ClientResult<ExitCode> {
        client::QuotaAdmin admin(cluster.admin);
        if (options.action == QuotaOptions::Action::describe) {
          print_quotas(TRY(admin.describe(quota_entity_of(options), cluster.deadline())),
                       options.json);
          return ExitCode::ok;
        }
        TRY(admin.alter(TRY(parse_quota_changes(options)), cluster.deadline()));
        for (const std::string& text : options.quotas)
          print_line(stdout, "{} {}",
                     options.action == QuotaOptions::Action::set ? "set" : "removed", text);
        return ExitCode::ok;
      });
}

}  // namespace faultline::cli
