// Translates AlterUserScramCredentials between wire messages and controller calls. Each user gets
// one result.
#include "broker/protocol/messages/alter_user_scram_credentials.h"

#include <map>

#include "broker/controller/service/decisions.h"

namespace faultline::control {

protocol::AlterUserScramCredentialsResponse ControllerService::handle(
    const protocol::AlterUserScramCredentialsRequest& request) {
  using Changes = std::vector<controller::CredentialChange>;
  std::map<std::string, Changes> by_user;
  for (const auto& deletion : request.deletions)
    by_user[deletion.name].push_back({deletion.name, deletion.mechanism, true});
  for (const auto& set : request.upsertions)
    by_user[set.name].push_back(
        {set.name, set.mechanism, false, set.iterations, set.salt, set.salted_password});

  const auto respond = [&](const auto& outcome_of) {
    protocol::AlterUserScramCredentialsResponse response;
    for (const auto& [user, changes] : by_user) {
      auto& result = response.results.emplace_back();
      result.user = user;
      set_outcome(result, outcome_of(changes));
    }
    return response;
  };

  return decided(
      deadline_in(0),
      [&](Controller& controller) {
        return respond([&](const Changes& changes) { return controller.alter_user(changes); });
      },
      [&](const ApiError& why) { return respond([&](const Changes&) { return Outcome<>(why); }); });
}

}  // namespace faultline::control
