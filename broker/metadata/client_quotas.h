// The metadata types for client quotas (KIP-546): the entity that a quota applies to, the quota's
// record, and the table of quotas. The code in broker/quota enforces them.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "codec/schema.h"

namespace faultline::metadata {

/// The numeric values are stored in the log, so add new kinds at the end.
enum class QuotaKind : std::int8_t {
  producer_byte_rate,
  consumer_byte_rate,
  request_percentage,
  controller_mutation_rate,
  connection_creation_rate,
};
inline constexpr std::size_t quota_kind_count = 5;

/// How an entity specifies the user, the client id or the address. The numeric values are stored in
/// the log.
enum class QuotaScope : std::int8_t { absent, by_default, named };

struct QuotaName {
  QuotaScope scope = QuotaScope::absent;
  std::string name = {};  // The name is empty unless `scope` is `named`.

  bool operator==(const QuotaName&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return codec::field_list(codec::field("scope", &Self::scope),
                             codec::field("name", &Self::name));
  }
};

/// A non-owning view of an entity's user, client id and address, for lookups.
using QuotaEntityView = std::array<std::pair<QuotaScope, std::string_view>, 3>;

/// The target of a quota: a user, a client id, a user with a client id, or an address.
struct QuotaEntity {
  QuotaName user = {};
  QuotaName client_id = {};
  QuotaName ip = {};

  bool operator==(const QuotaEntity&) const = default;
  operator QuotaEntityView() const {
    return {{{user.scope, user.name}, {client_id.scope, client_id.name}, {ip.scope, ip.name}}};
  }
  std::size_t name_bytes() const {
    return user.name.size() + client_id.name.size() + ip.name.size();
  }

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(field("user", &Self::user), field("client_id", &Self::client_id),
                             field("ip", &Self::ip));
  }
};

struct QuotaEntityOrder {
  using is_transparent = void;
  bool operator()(const QuotaEntityView& a, const QuotaEntityView& b) const { return a < b; }
};

/// The quotas of one kind. Each value is finite and above 0, in the unit of Kafka's key.
using QuotaTable = std::map<QuotaEntity, double, QuotaEntityOrder>;
/// The tables are indexed by QuotaKind.
using QuotaTables = std::array<QuotaTable, quota_kind_count>;

struct ClientQuotaRecord {
  QuotaKind kind = QuotaKind::producer_byte_rate;
  QuotaEntity entity;
  double value = 0;  // The value 0 removes the quota.

  /// Compares `value` bit by bit, so that even a record that holds a NaN equals itself.
  bool operator==(const ClientQuotaRecord& other) const {
    return kind == other.kind && entity == other.entity &&
           std::bit_cast<std::uint64_t>(value) == std::bit_cast<std::uint64_t>(other.value);
  }

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(field("kind", &Self::kind), field("entity", &Self::entity),
                             field("value", &Self::value));
  }
};

}  // namespace faultline::metadata
