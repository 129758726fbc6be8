// UserAdmin manages the users who log in with SCRAM (KIP-554). The client salts each password, so
// that no broker sees the password itself.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/client/admin/admin.h"
#include "broker/security/sasl/scram_credential.h"
#include "runtime/env.h"

namespace faultline::client {

struct UserCredential {
  std::string user;
  sasl::Mechanism mechanism = sasl::Mechanism::scram_sha_256;
  std::int32_t iterations = sasl::iterations_min;
};

/// Each function suspends, and retries after transient errors.
class UserAdmin {
 public:
  /// Requires: `admin` and `secrets` outlive this.
  UserAdmin(Admin& admin, Secrets& secrets) : cluster_(admin.cluster()), secrets_(secrets) {}

  /// Describes all users if `users` is empty. Errors: RESOURCE_NOT_FOUND (a named user has no
  /// credential).
  ClientResult<std::vector<UserCredential>> describe(const std::vector<std::string>& users,
                                                     Time deadline);
  /// Creates or replaces the credential. Connections that are already logged in stay open.
  /// Errors: UNACCEPTABLE_CREDENTIAL.
  ClientResult<> set_password(const UserCredential& credential, std::string_view password,
                              Time deadline);
  /// Errors: RESOURCE_NOT_FOUND.
  ClientResult<> remove(const std::string& user, sasl::Mechanism mechanism, Time deadline);

 private:
  ClientResult<> alter(const protocol::AlterUserScramCredentialsRequest& request, Time deadline);

  Cluster& cluster_;
  Secrets& secrets_;
};

}  // namespace faultline::client
