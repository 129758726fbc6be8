// DeferredResponses: holds the responses to JoinGroup and SyncGroup until their handlers collect them. Such a response is often
// produced by a later step, for the request of another member or for a timer.
#pragma once

#include <map>
#include <utility>
#include <variant>

#include "broker/coordinator/common/state_machine.h"
#include "broker/protocol/join_group.h"
#include "broker/protocol/sync_group.h"

namespace faultline::group {

using coordinator::Step;
using coordinator::Ticket;

inline constexpr Ticket no_ticket = 0;

class HeldAnswers {
 public:
  using Answer = std::variant<std::monostate, protocol::JoinGroupResponse, protocol::SyncGroupResponse>;

  Ticket open() { return answers_.try_emplace(++last_).first->first; }
  /// Ends the wait. A response that is given after this call is dropped.
  void close(Ticket ticket) { answers_.erase(ticket); }

  /// Returns nullptr while the request has no response. Requires: `request_id` is open.
  template <class Response>
  Response* answer(Ticket ticket) {
    return std::get_if<Response>(&answers_.at(ticket));
  }

  void give(Step& step, Ticket ticket, Answer answer) {
    const auto found = answers_.find(ticket);
    if (found == answers_.end()) return;
    found->second = std::move(answer);
    step.woken.push_back(ticket);
  }

 private:
  Ticket last_ = no_ticket;
  std::map<Ticket, Answer> answers_;
};

}  // namespace faultline::group
