// DescribeUserScramCredentials: reports the mechanisms and iteration counts of users' credentials.
// A response never contains a salt or a key.
#include <map>

#include "broker/server/handlers/handler.h"

namespace faultline {

protocol::DescribeUserScramCredentialsResponse handle(
    HandlerContext context, const protocol::DescribeUserScramCredentialsRequest& request) {
  const auto& credentials = context.broker.image().scram_credentials();
  std::map<std::string, int> times_named;
  if (request.users && !request.users->empty()) {
    for (const auto& user : *request.users) ++times_named[user.name];
  } else {
    for (const auto& [name, credential] : credentials) times_named[credential.user] = 1;
  }

  protocol::DescribeUserScramCredentialsResponse response;
  for (const auto& [user, times] : times_named) {
    auto& result = response.results.emplace_back();
    result.user = user;
    if (times > 1) {
      result.error_code = ErrorCode::duplicate_resource;
      result.error_message = "the request names the user more than once";
      continue;
    }

    for (auto own = credentials.lower_bound({user, 0});
         own != credentials.end() && own->second.user == user; ++own)
      result.credential_infos.push_back({own->second.mechanism, own->second.iterations});
    if (!result.credential_infos.empty()) continue;
    result.error_code = ErrorCode::resource_not_found;
    result.error_message = "the user has no credential";
  }
  return response;
}

}  // namespace faultline
