// Decides which quota applies to a client, and which clients share that quota (KIP-55, KIP-612).
// For each kind of quota, the first entity in this list that has a quota wins:
//
//   user + client id, user + default client id, user,
//   default user + client id, default user + default client id, default user,
//   client id, default client id
//
// For connections, the order is the address and then the default address. Clients share a budget if
// they have the same names for all parts of the entity. So a default gives each name its own
// budget.
#pragma once

#include <optional>
#include <string_view>

#include "broker/metadata/client_quotas.h"

namespace faultline::quota {

/// A quota that applies to a client. It holds references to the table and to the client's names.
struct Rule {
  double value = 0;
  metadata::QuotaEntityView entity;  // The entity for which the quota is set.
  /// The owner of the budget is the entity, with defaults replaced by the client's names.
  metadata::QuotaEntityView owner;
};

std::optional<Rule> rule_for_client(const metadata::QuotaTable& quotas, std::string_view user,
                                    std::string_view client_id);
std::optional<Rule> rule_for_address(const metadata::QuotaTable& quotas, std::string_view address);

}  // namespace faultline::quota
