// `DeferredResponses` holds JoinGroup and SyncGroup responses until their handlers collect them.
// Such a response is often produced in a later step, triggered by another member's request or by a
// timer.
#pragma once

#include <map>
#include <utility>
#include <variant>

#include "broker/coordinator/common/state_machine.h"
#include "broker/protocol/messages/join_group.h"
#include "broker/protocol/messages/sync_group.h"

namespace faultline::group {

using coordinator::RequestId;
using coordinator::Step;

inline constexpr RequestId no_request = 0;

class DeferredResponses {
 public:
  using AnyResponse =
      std::variant<std::monostate, protocol::JoinGroupResponse, protocol::SyncGroupResponse>;

  RequestId open() { return responses_.try_emplace(++last_).first->first; }
  /// Returns the request that was opened last, which may be closed by now.
  RequestId newest() const { return last_; }
  /// Stops waiting for the response. A later give() for this request has no effect.
  void close(RequestId request_id) { responses_.erase(request_id); }

  /// Returns nullptr while the request has no response. Requires: `request_id` is open.
  template <class Response>
  Response* response(RequestId request_id) {
    return std::get_if<Response>(&responses_.at(request_id));
  }

  /// Stores the response and wakes its handler, unless the request has been closed.
  void give(Step& step, RequestId request_id, AnyResponse response) {
    const auto found = responses_.find(request_id);
    if (found == responses_.end()) return;
    found->second = std::move(response);
    step.woken.push_back(request_id);
  }

 private:
  RequestId last_ = no_request;
  std::map<RequestId, AnyResponse> responses_;
};

}  // namespace faultline::group
