#include "quorum/raft/plausibility.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string_view>

namespace faultline::raft {
namespace {

// This limit equals one election per second for half a year. Terms end at 2^30, and a quorum that
// reached that term could never elect a leader again.
constexpr std::int32_t missed_terms_max = 1 << 24;
// A node has one directory, but a leader also remembers replaced directories until the observer
// timeout.
constexpr std::ptrdiff_t directories_of_a_node_max = 16;

using Objection = std::optional<std::string_view>;

/// Checks leader completeness (section 5.4.3 of the paper): a leader's log has every committed
/// entry.
bool contradicts_committed(const Core& receiver, const Position& position) {
  const std::optional<Term> term =
      receiver.log().term_at(std::min(position.index, receiver.commit_index()));
  return term && (position.index <= receiver.commit_index() ? position.term != *term
                                                            : position.term < *term);
}

Objection object_to(const Core& receiver, const AppendRequest& append) {
  for (const Entry& entry : append.entries) {
    if (contradicts_committed(receiver, entry.at))
      return "an entry that contradicts a committed one";
    const auto* changed = std::get_if<VotersChanged>(&entry.body);
    if (changed != nullptr && changed->voters.empty()) return "an entry that leaves no voters";
  }
  return std::nullopt;
}

Objection object_to(const Core& receiver, const SnapshotChunk& chunk) {
  if (contradicts_committed(receiver, chunk.snapshot.last))
    return "a snapshot that contradicts a committed entry";
  if (chunk.snapshot.voters.empty()) return "a snapshot without voters";
  return std::nullopt;
}

Objection object_to_observer(const Core& receiver, const ReplicaKey& observer) {
  const auto* leader = std::get_if<Leader>(&receiver.role());
  if (leader == nullptr || leader->peers.contains(observer)) return std::nullopt;
  const auto served = std::ranges::count(leader->peers, observer.node,
                                         [](const auto& peer) { return peer.first.node; });
  return served < directories_of_a_node_max ? Objection() : "requests for too many directories";
}

Objection object_to(const Core& receiver, const Message& message) {
  if (message.term.value() - receiver.term().value() > missed_terms_max)
    return "a term that no elections can have reached";
  if (std::holds_alternative<Observe>(message.body))
    return object_to_observer(receiver, message.from);

  const auto* append = std::get_if<AppendRequest>(&message.body);
  const auto* chunk = std::get_if<SnapshotChunk>(&message.body);
  if (message.term < receiver.term() || (append == nullptr && chunk == nullptr))
    return std::nullopt;
  if (message.term == receiver.term() && receiver.leader().value_or(message.from) != message.from)
    return "a claim to lead a term that has another leader";
  return append != nullptr ? object_to(receiver, *append) : object_to(receiver, *chunk);
}

}  // namespace

Result<> check_plausible(const Core& receiver, const Message& message) {
  const Objection objection = object_to(receiver, message);
  if (!objection) return {};
  return Error(Errc::invalid_argument,
               fmt::format("node {} in term {} has sent {}", message.from.node.value(),
                           message.term.value(), *objection));
}

}  // namespace faultline::raft
