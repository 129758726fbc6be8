// Which quota holds for a client, and with whom it shares it (KIP-55, KIP-612). For each kind the first entity that has a quota
// wins:
//
//   user + client id, user + default client id, user,
//   default user + client id, default user + default client id, default user,
//   client id, default client id
//
// and for connections the address, then the default address. Clients share a budget if they agree in the parts that the entity
// has. So a default gives each name a budget of its own.
#pragma once

#include <optional>
#include <string_view>

#include "broker/metadata/client_quotas.h"

namespace faultline::quota {

/// A quota that holds for a client. It refers to the table and to the client's names.
struct Rule {
  double value = 0;
  metadata::QuotaEntityView entity;  // the entity for which the quota is set
  /// The owner of the budget is the entity, with defaults replaced by the client's names.
  metadata::QuotaEntityView owner;
};

std::optional<Rule> rule_for_client(const metadata::QuotaTable& quotas, std::string_view user, std::string_view client_id);
std::optional<Rule> rule_for_address(const metadata::QuotaTable& quotas, std::string_view address);

}  // namespace faultline::quota
