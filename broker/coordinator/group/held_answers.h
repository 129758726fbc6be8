// HeldAnswers: the answers to JoinGroup and SyncGroup, which often come from the step of another member or of a timer.
#pragma once

#include <map>
#include <utility>
#include <variant>

#include "broker/coordinator/machine/state_machine.h"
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
  /// An answer that comes later is dropped.
  void close(Ticket ticket) { answers_.erase(ticket); }

  /// nullptr while there is none. Requires: `ticket` is open.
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
