#include "broker/client/admin/admin_users.h"

#include <array>

#include "broker/client/admin/admin_error.h"
#include "broker/protocol/messages/alter_user_scram_credentials.h"
#include "broker/protocol/messages/describe_user_scram_credentials.h"

namespace faultline::client {

ClientResult<std::vector<UserCredential>> UserAdmin::describe(const std::vector<std::string>& users,
                                                              Time deadline) {
  protocol::DescribeUserScramCredentialsRequest request;
  request.users.emplace();
  for (const std::string& user : users) request.users->push_back({user});
  const auto response = TRY(cluster_.retrying(
      deadline, [&] { return cluster_.call_any(request, {.deadline = deadline}); }));
  if (response.error_code != protocol::ErrorCode::none)
    return admin_error(response.error_code, "users", response.error_message);

  std::vector<UserCredential> credentials;
  for (const auto& result : response.results) {
    if (result.error_code != protocol::ErrorCode::none)
      return admin_error(result.error_code, result.user, result.error_message);
    for (const auto& info : result.credential_infos) {
      const auto mechanism = static_cast<sasl::Mechanism>(info.mechanism);
      if (is_scram(mechanism)) credentials.push_back({result.user, mechanism, info.iterations});
    }
  }
  return credentials;
}

ClientResult<> UserAdmin::set_password(const UserCredential& credential, std::string_view password,
                                       Time deadline) {
  std::array<std::uint8_t, sasl::nonce_bytes> random{};
  secrets_.fill(random);
  const std::string salt = sasl::printable_nonce(random);
  const std::string salted =
      salt_password(credential.mechanism, password, salt, credential.iterations);

  protocol::AlterUserScramCredentialsRequest request;
  request.upsertions.push_back({credential.user, static_cast<std::int8_t>(credential.mechanism),
                                credential.iterations, Blob(salt.begin(), salt.end()),
                                Blob(salted.begin(), salted.end())});
  return alter(request, deadline);
}

ClientResult<> UserAdmin::remove(const std::string& user, sasl::Mechanism mechanism,
                                 Time deadline) {
  protocol::AlterUserScramCredentialsRequest request;
  request.deletions.push_back({user, static_cast<std::int8_t>(mechanism)});
  return alter(request, deadline);
}

ClientResult<> UserAdmin::alter(const protocol::AlterUserScramCredentialsRequest& request,
                                Time deadline) {
  return cluster_.retrying(deadline, [&]() -> ClientResult<> {
    const auto response = TRY(cluster_.call_controller(request, {.deadline = deadline}));
    if (response.results.size() != 1)
      return ClientError(Error(Errc::malformed, "expected a result for one user"))
          .indefinite_if(true);
    const auto& result = response.results.front();
    if (result.error_code == protocol::ErrorCode::none) return {};
    return admin_error(result.error_code, result.user, result.error_message);
  });
}

}  // namespace faultline::client
