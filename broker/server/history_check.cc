#include "broker/server/history_check.h"

#include <memory>
#include <utility>

#include "broker/catalog/bugs.h"

namespace faultline {

Error left_out_error() {
  return Error(Errc::unreachable,
               "this node is left out, because the majority has another history");
}

Result<> check_history(quorum::Node& node, Caller& caller, protocol::RequestHeader& header) {
  const Blob shown = std::exchange(header.history, {});
  if (header.api_key == protocol::ApiKey::api_versions) return {};
  if (node.is_left_out()) return left_out_error();
  if (!caller.is_node) return {};
  // Known bug: a follower that is cut off from the quorum replicates a partition of the other
  // history, if the epochs agree.
  if (bug(bugs::fetch_across_histories)) return {};

  if (!shown.empty())
    caller.introduction = std::make_shared<quorum::ClusterMessage>(
        TRY(quorum::decode_peer_message(Slice::copy_of(shown))));
  if (caller.introduction != nullptr && !node.shares_history(*caller.introduction))
    return Error(Errc::unreachable, "the peer is a node of another history");
  return {};
}

}  // namespace faultline
