// The initial users of a cluster (KIP-900). Creating a user requires a login, so the first users
// are written into the data directories during formatting. The cluster's first controller puts them
// into the metadata; after that the file is unused.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/secret.h"
#include "broker/metadata/records.h"
#include "runtime/env.h"

namespace faultline {

/// Parses "SCRAM-SHA-256=[name=alice,password=secret]", the format of Kafka's --add-scram. The text
/// may also give `iterations`, `salt` and `saltedpassword`, the last two in base64. Errors:
/// invalid_argument.
Result<metadata::ScramRecord> parse_first_user(std::string_view text, Secrets& secrets);

/// Adds a credential of each SCRAM mechanism for each name in `passwords`. Errors:
/// invalid_argument.
Result<> add_first_users(std::vector<metadata::ScramRecord>& users,
                         const std::map<std::string, Secret>& passwords, Secrets& secrets);

/// Writes the users and makes them durable. Suspends. Errors: any disk error.
Result<> write_first_users(Disk& disk, const std::vector<metadata::ScramRecord>& users,
                           Time deadline);
/// Returns no users if the file is missing. A damaged file is logged and treated as missing.
/// Suspends.
std::vector<metadata::ScramRecord> read_first_users(Env& env, Duration disk_timeout);

}  // namespace faultline
