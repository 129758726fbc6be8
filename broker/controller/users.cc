#include "broker/controller/users.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/controller/controller.h"
#include "broker/security/sasl/scram_credential.h"

namespace faultline::controller {
namespace {

constexpr std::size_t salt_bytes_max = 256;
// The cost of hashing one credential, in the unit of Controller::spend().
constexpr std::size_t effort_of_credential = 4;

ApiError unacceptable(std::string why) {
  return ApiError(ErrorCode::unacceptable_credential, std::move(why));
}

}  // namespace

Outcome<metadata::ScramRecord> record_of(const CredentialChange& change) {
  if (change.user.empty() || change.user.size() > sasl::user_bytes_max)
    return unacceptable(fmt::format("a user's name has 1 to {} bytes", sasl::user_bytes_max));
  const auto mechanism = static_cast<sasl::Mechanism>(change.mechanism);
  if (!is_scram(mechanism))
    return ApiError(ErrorCode::unsupported_sasl_mechanism, "unknown mechanism of SCRAM");
  if (change.deletes) return metadata::ScramRecord{change.user, change.mechanism};

  if (change.iterations < sasl::iterations_min || change.iterations > sasl::iterations_max)
    return unacceptable(
        fmt::format("expected {} to {} iterations", sasl::iterations_min, sasl::iterations_max));
  if (change.salt.empty() || change.salt.size() > salt_bytes_max)
    return unacceptable(fmt::format("a salt has 1 to {} bytes", salt_bytes_max));
  if (change.salted_password.empty()) return unacceptable("the salted password is empty");

  const sasl::ScramCredential keys = credential_of(mechanism, as_text(change.salted_password),
                                                   as_text(change.salt), change.iterations);
  return metadata::ScramRecord{change.user,
                               change.mechanism,
                               change.iterations,
                               change.salt,
                               Blob(keys.stored_key.begin(), keys.stored_key.end()),
                               Blob(keys.server_key.begin(), keys.server_key.end())};
}

Outcome<> Controller::alter_user(const std::vector<CredentialChange>& changes) {
  if (level_of(image_, metadata::metadata_version) < metadata::metadata_version_of_security)
    return ApiError(ErrorCode::unsupported_version,
                    "users begin when all registered brokers are upgraded");
  TRY(spend(effort_of_credential * changes.size()));

  std::vector<metadata::ScramRecord> records;
  Footprint growth;
  for (const CredentialChange& change : changes) {
    // Like Kafka, this refuses a request that sets one credential of a user and deletes another.
    if (std::ranges::count(records, change.mechanism, &metadata::ScramRecord::mechanism) > 0 ||
        change.deletes != changes.front().deletes)
      return ApiError(ErrorCode::duplicate_resource,
                      "one request cannot change a user's credential twice");
    records.push_back(TRY(record_of(change)));
    if (change.deletes && !image_.scram_credentials().contains({change.user, change.mechanism}))
      return ApiError(ErrorCode::resource_not_found, "the user has no such credential");
    growth.follow(image_, records.back());
  }

  TRY(footprint_.check_growth(growth, config_.limits));
  for (metadata::ScramRecord& record : records) decide(std::move(record));
  return {};
}

}  // namespace faultline::controller
