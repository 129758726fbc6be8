// Finds out which broker responds on a connection. A comparison of addresses cannot tell, because a
// machine has many names, and because NAT and proxies forward ports.
//
// A node says who it is in a tagged field of ApiVersions, which needs no login. Older versions and
// Apache Kafka do not. But a broker describes only its own settings, so DescribeConfigs succeeds
// for just one broker id.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/client/connection.h"

namespace faultline::client {

/// Each field is unset if the responder has not shown it.
struct Responder {
  std::optional<std::int32_t> node_id;
  std::optional<std::int64_t> process_id;
};

/// `broker_ids` are the ids to try if the responder does not name its own. Suspends. Errors: as
/// Connection::call, for ApiVersions.
ClientResult<Responder> identify_responder(Connection& connection,
                                           const std::vector<std::int32_t>& broker_ids,
                                           Time deadline);

}  // namespace faultline::client
