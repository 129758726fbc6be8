#include "broker/quota/entities.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "broker/quota/address.h"

namespace faultline::quota {
namespace {

using metadata::QuotaEntity;
using metadata::QuotaKind;
using metadata::QuotaName;
using metadata::QuotaScope;
using protocol::QuotaMatch;
using Component = protocol::DescribeClientQuotasRequest::Component;

// The quota keys, indexed by QuotaKind.
constexpr std::array<std::string_view, metadata::quota_kind_count> quota_keys{
    "producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate",
    "connection_creation_rate"};

struct EntityType {
  std::string_view name;
  QuotaName QuotaEntity::* part;
};
constexpr std::array entity_types{EntityType{protocol::user_entity, &QuotaEntity::user},
                                  EntityType{protocol::client_id_entity, &QuotaEntity::client_id},
                                  EntityType{protocol::ip_entity, &QuotaEntity::ip}};

// The maximum length of a peer's text that an error message quotes.
constexpr std::size_t quoted_bytes_max = 100;

ApiError invalid(std::string why) { return ApiError(ErrorCode::invalid_request, std::move(why)); }

bool is_specified(const QuotaName& name) { return name.scope != QuotaScope::absent; }

/// Returns the entity's part of the given type, for the caller to fill in. Errors: `if_unknown`;
/// INVALID_REQUEST if the part is already filled in.
Outcome<QuotaName*> free_part(QuotaEntity& entity, std::string_view type, ErrorCode if_unknown) {
  const auto found = std::ranges::find(entity_types, type, &EntityType::name);
  if (found == entity_types.end()) {
    return ApiError(if_unknown,
                    fmt::format("expected the entity type user, client-id or ip, got '{}'",
                                type.substr(0, quoted_bytes_max)));
  }
  QuotaName& part = entity.*found->part;
  if (is_specified(part)) return invalid(fmt::format("the entity type {} is named twice", type));
  return &part;
}

Outcome<> check_combination(const QuotaEntity& entity) {
  if (!is_specified(entity.ip) || (!is_specified(entity.user) && !is_specified(entity.client_id)))
    return {};
  return invalid("an ip cannot be combined with a user or a client id");
}

Outcome<QuotaKind> parse_kind(std::string_view key, const QuotaEntity& entity) {
  const auto found = std::ranges::find(quota_keys, key);
  if (found == quota_keys.end())
    return invalid(fmt::format("expected one of {}, got '{}'", fmt::join(quota_keys, ", "),
                               key.substr(0, quoted_bytes_max)));
  const auto kind = static_cast<QuotaKind>(found - quota_keys.begin());
  const bool is_ip_quota = kind == QuotaKind::connection_creation_rate;
  if (is_ip_quota == is_specified(entity.ip)) return kind;
  return invalid(
      fmt::format("{} is a quota of {}", key, is_ip_quota ? "an ip" : "a user or a client id"));
}

Outcome<> check_value(QuotaKind kind, std::string_view key, double value) {
  if (!std::isfinite(value) || value <= 0)
    return invalid(fmt::format("{}: expected a number above 0, got {}", key, value));
  if (kind == QuotaKind::request_percentage || kind == QuotaKind::controller_mutation_rate)
    return {};
  const double most = kind == QuotaKind::connection_creation_rate ? INT32_MAX : 0x1p63;
  if (value == std::floor(value) && value <= most) return {};
  return invalid(fmt::format("{}: expected a whole number up to {:.0f}, got {}", key, most, value));
}

/// Represents QuotaMatch::any in a filter. It cannot equal a real entity part, because defaults
/// have no name.
const QuotaName any_name{QuotaScope::by_default, "*"};

Outcome<QuotaName> parse_match(const Component& component) {
  const QuotaMatch match = component.match_type;
  if (match != QuotaMatch::exact && match != QuotaMatch::by_default && match != QuotaMatch::any)
    return invalid(fmt::format("there is no match type {}", static_cast<int>(match)));
  if (component.match.has_value() != (match == QuotaMatch::exact))
    return invalid("an exact match has a name, and no other has");
  if (match == QuotaMatch::any) return any_name;
  if (match == QuotaMatch::by_default) return QuotaName{QuotaScope::by_default};
  const bool is_ip = component.entity_type == protocol::ip_entity;
  return QuotaName{QuotaScope::named,
                   is_ip ? canonical_address(*component.match).value_or("") : *component.match};
}

/// Returns whether `entity` matches every part of `filter`. If `strict` is set, the entity must
/// have no other parts.
bool matches(const QuotaEntity& entity, const QuotaEntity& filter, bool strict) {
  return std::ranges::all_of(entity_types, [&](const EntityType& type) {
    const QuotaName& wanted = filter.*type.part;
    const QuotaName& given = entity.*type.part;
    return wanted == any_name ? is_specified(given)
                              : wanted == given || (!strict && !is_specified(wanted));
  });
}

std::vector<protocol::QuotaEntityPart> parts_of(const QuotaEntity& entity) {
  std::vector<protocol::QuotaEntityPart> parts;
  for (const EntityType& type : entity_types) {
    const QuotaName& part = entity.*type.part;
    if (is_specified(part))
      parts.push_back({std::string(type.name),
                       part.scope == QuotaScope::named ? std::optional(part.name) : std::nullopt});
  }
  return parts;
}

}  // namespace

Outcome<QuotaEntity> parse_entity(const std::vector<protocol::QuotaEntityPart>& parts) {
  if (parts.empty()) return invalid("an entity names a user, a client id or an ip");
  QuotaEntity entity;
  for (const auto& [type, name] : parts) {
    QuotaName* const part = TRY(free_part(entity, type, ErrorCode::invalid_request));
    // Version 0 of the response cannot hold a longer name.
    if (name && (name->empty() || name->size() > INT16_MAX))
      return invalid(fmt::format("the {} is empty or too long", type));
    *part = name ? QuotaName{QuotaScope::named, *name} : QuotaName{QuotaScope::by_default};
  }

  TRY(check_combination(entity));
  if (entity.ip.scope != QuotaScope::named) return entity;
  const std::optional<std::string> address = canonical_address(entity.ip.name);
  if (!address)
    return invalid(fmt::format("expected an IP address, got '{}'",
                               entity.ip.name.substr(0, quoted_bytes_max)));
  entity.ip.name = *address;
  return entity;
}

Outcome<std::vector<metadata::ClientQuotaRecord>> parse_changes(
    const protocol::AlterClientQuotasRequest::Entry& entry) {
  const QuotaEntity entity = TRY(parse_entity(entry.entity));
  std::vector<metadata::ClientQuotaRecord> records;
  for (const auto& op : entry.ops) {
    const QuotaKind kind = TRY(parse_kind(op.key, entity));
    if (std::ranges::count(records, kind, &metadata::ClientQuotaRecord::kind) > 0)
      return invalid(op.key + " is named twice");
    if (!op.remove) TRY(check_value(kind, op.key, op.value));
    records.push_back({kind, entity, op.remove ? 0 : op.value});
  }
  return records;
}

Outcome<std::vector<protocol::DescribeClientQuotasResponse::Entry>> describe_quotas(
    const metadata::QuotaTables& quotas, const protocol::DescribeClientQuotasRequest& filter) {
  using Entry = protocol::DescribeClientQuotasResponse::Entry;
  QuotaEntity wanted;
  for (const Component& component : filter.components) {
    QuotaName* const part =
        TRY(free_part(wanted, component.entity_type, ErrorCode::unsupported_version));
    *part = TRY(parse_match(component));
  }
  TRY(check_combination(wanted));

  std::vector<Entry> entries;
  // The values are indexes into `entries`.
  std::map<metadata::QuotaEntityView, std::size_t> indexes;
  for (std::size_t kind = 0; kind < quotas.size(); ++kind) {
    for (const auto& [entity, value] : quotas[kind]) {
      if (!matches(entity, wanted, filter.strict)) continue;
      const auto [iterator, is_new] = indexes.try_emplace(entity, entries.size());
      if (is_new) entries.push_back({parts_of(entity), {}});
      entries[iterator->second].values.push_back({std::string(quota_keys[kind]), value});
    }
  }
  return entries;
}

}  // namespace faultline::quota
