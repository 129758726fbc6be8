// Forwards the state machine's commands and notes (unlogged messages) between nodes, alongside
// Raft's messages. Raft's guarantees do not apply to forwarded messages: their term is meaningless,
// and they never reach the core as messages.
#include "quorum/node/node.h"

namespace faultline::quorum {

bool Node::forward(const Slice& command) {
  if (core_.leads()) return propose({command}).rejection == raft::Rejection::none;
  if (const std::optional<raft::ReplicaKey> leader = core_.leader())
    transport_.send(
        {core_.self(), *leader, core_.term(), raft::Forward{.is_command = true, .data = command}});
  return false;
}

void Node::send_note(const raft::ReplicaKey& to, const Slice& note) {
  transport_.send(
      {core_.self(), to, core_.term(), raft::Forward{.is_command = false, .data = note}});
}

void Node::take_forward(const raft::ReplicaKey& from, const raft::Forward& forward) {
  if (!config_.accepts_forwards)
    return refuse(Error(Errc::unsupported, "this quorum takes no forwarded commands or notes"));
  if (!forward.is_command) {
    if (note_listener_) note_listener_(from, forward.data);
    return;
  }
  if (const Result<> checked = machine_.check_command(forward.data); !checked)
    return refuse(checked.error());
  if (core_.leads()) propose({forward.data});
}

}  // namespace faultline::quorum
