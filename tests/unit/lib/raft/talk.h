// Helpers that send messages to one core and inspect its responses.
#pragma once

#include <cstdint>
#include <deque>
#include <initializer_list>
#include <utility>
#include <vector>

#include "catch2.h"
#include "quorum/raft/core.h"

namespace faultline::raft::testing {

inline ReplicaKey key(int node) {
  return {NodeId(node), DirectoryId{.high = 7, .low = static_cast<std::uint64_t>(node)}};
}

inline VoterSet voters(std::initializer_list<int> nodes) {
  std::vector<Voter> result;
  for (const int node : nodes) result.push_back({key(node), ""});
  return VoterSet(result);
}

inline Position at(int term, int index) { return {Term(term), Index(index)}; }
inline Entry entry(int term, int index) { return {at(term, index), Command{Slice::copy_of("x")}}; }

/// Returns a log whose first entry names voters 1, 2 and 3, and whose further entries have these
/// terms.
inline std::vector<Entry> entries(std::initializer_list<int> terms) {
  std::vector<Entry> result = Recovered::bootstrap(voters({1, 2, 3})).entries;
  int index = 2;
  for (const int term : terms) result.push_back(entry(term, index++));
  return result;
}

/// Wraps voter 1 of three, and queues its outgoing messages until the test reads them.
class Talk {
 public:
  Talk(int term, std::initializer_list<int> terms, const Config& config = {},
       Position lost_end = {})
      : core_(config, key(1),
              {.hard_state = {Term(term), std::nullopt},
               .snapshot = {},
               .entries = entries(terms),
               .lost_end = lost_end},
              RandomSource(1).stream("core"), now_) {
    take(core_.start());
  }

  Core& core() { return core_; }
  void hear(int from, int term, MessageBody body) {
    step(Received{{key(from), key(1), Term(term), std::move(body)}});
  }
  void step(Input input) { take(core_.step(now_, std::move(input))); }
  void pass(Duration time) {
    now_ += time;
    step(Tick());
  }
  /// Completes a sync that covers the writes up to step `sequence`. 0 covers all steps so far.
  void synced(std::uint64_t sequence = 0) { step(Persisted{sequence == 0 ? written_ : sequence}); }
  std::uint64_t written() const { return written_; }
  const std::vector<Entry>& applied() const { return applied_; }
  const Effects& last() const { return last_; }

  /// Returns the next outgoing message, which must have the type Body.
  template <class Body>
  Body said() {
    REQUIRE_FALSE(said_.empty());
    const Message message = said_.front();
    said_.pop_front();
    INFO(to_string(message));
    REQUIRE(std::holds_alternative<Body>(message.body));
    return std::get<Body>(message.body);
  }
  bool silent() const { return said_.empty(); }
  void ignore() { said_.clear(); }

  /// Lets the core win an election with the vote of voter 2. The messages that the core then sends
  /// get no responses.
  void lead() {
    pass(2s);
    hear(2, core_.term().value(), VoteReply{.kind = VoteKind::pre, .granted = true, .leader = {}});
    synced();
    hear(2, core_.term().value(), VoteReply{.kind = VoteKind::real, .granted = true, .leader = {}});
    REQUIRE(core_.leads());
    ignore();
  }

 private:
  void take(Effects effects) {
    for (Message& message : effects.send) said_.push_back(message);
    for (const Entry& committed : effects.apply) applied_.push_back(committed);
    if (effects.writes.sequence != 0) written_ = effects.writes.sequence;
    last_ = std::move(effects);
    if (!last_.fatal) REQUIRE_FALSE(core_.check_invariants().has_value());
  }

  Time now_{};
  Core core_;
  std::deque<Message> said_;
  std::vector<Entry> applied_;
  std::uint64_t written_ = 0;
  Effects last_;
};

inline VoteRequest vote(Position last, VoteKind kind = VoteKind::real) {
  return {.kind = kind, .last = last};
}

inline AppendRequest append(Position previous, std::vector<Entry> what, int commit = 0) {
  return {
      .previous = previous, .entries = std::move(what), .commit = Index(commit), .read_round = 0};
}

}  // namespace faultline::raft::testing
