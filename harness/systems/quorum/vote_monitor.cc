#include "harness/systems/quorum/vote_monitor.h"

#include <optional>
#include <utility>
#include <variant>

namespace faultline::harness {
namespace {

checkers::Elector elector(const raft::ReplicaKey& key) {
  return {.node = key.node.value(), .directory = key.directory.high ^ key.directory.low};
}

std::vector<checkers::Elector> electors(const raft::Core& core) {
  std::vector<checkers::Elector> voters;
  for (const raft::Voter& voter : core.voters()) voters.push_back(elector(voter.key));
  return voters;
}

checkers::LogPosition position(const raft::Position& at) {
  return {.term = at.term.value(), .index = at.index.value()};
}

}  // namespace

void VoteMonitor::stepped(const raft::Core& core, const raft::Effects& effects) {
  ++steps_;
  check_votes(core, effects);
  check_voters(core, effects);
  Mark& mark = marks_[core.self()];
  check_log(core, mark);
  check_leader(core, effects, mark);
}

std::vector<checkers::Examined> VoteMonitor::examined() const {
  using namespace checkers::anomaly;
  return {
      checkers::examined({"votes for another node", {vote_for_older_log}}, votes_given_),
      checkers::examined({"messages with a vote", {two_votes_in_term, vote_not_durable}},
                         votes_told_),
      checkers::examined({"elections of the quorum's leader", {elected_by_minority}}, elections_),
      checkers::examined({"reads of the quorum's leader", {read_not_confirmed}}, reads_),
      checkers::examined({"changes of the voters", {voters_changed_too_early}}, voter_changes_),
      checkers::examined(
          {"commits of the quorum's leader", {committed_of_older_term, committed_by_minority}},
          commits_)};
}

// A vote counts only after it was sent to another node, because an earlier crash may undo the vote.
// A candidate announces its own vote by requesting votes.
void VoteMonitor::check_votes(const raft::Core& core, const raft::Effects& effects) {
  const checkers::Elector self = elector(core.self());
  if (effects.writes.hard_state && effects.writes.hard_state->vote) {
    const std::int64_t term = effects.writes.hard_state->term.value();
    const checkers::Elector candidate = elector(*effects.writes.hard_state->vote);
    const checkers::LogPosition last = position(core.log().last());
    if (candidate == self) {
      watch_.stands(self, term, last);
    } else {
      ++votes_given_;
      report_(watch_.decides(self, term, candidate, last));
    }
  }

  for (const raft::Message& message : effects.send) {
    const bool answers = std::holds_alternative<raft::AppendAccepted>(message.body) ||
                         std::holds_alternative<raft::AppendRejected>(message.body) ||
                         std::holds_alternative<raft::SnapshotProgress>(message.body);
    if (answers) watch_.answers(self, message.term.value(), steps_);

    const auto* reply = std::get_if<raft::VoteReply>(&message.body);
    const auto* request = std::get_if<raft::VoteRequest>(&message.body);
    const bool grants = reply != nullptr && reply->kind == raft::VoteKind::real && reply->granted;
    const bool stands = request != nullptr && request->kind == raft::VoteKind::real;
    if (!grants && !stands) continue;
    ++votes_told_;
    report_(watch_.promises(self, message.term.value(), grants ? elector(message.to) : self));
    if (message.term == core.term())
      report_(checkers::check_vote_told(self, message.term.value(), core.vote_is_durable()));
  }
}

void VoteMonitor::check_voters(const raft::Core& core, const raft::Effects& effects) {
  const auto changes_voters = [](const raft::Entry& entry) {
    return std::holds_alternative<raft::VotersChanged>(entry.body);
  };
  if (!core.leads() || effects.writes.append.empty() ||
      !changes_voters(effects.writes.append.back()))
    return;

  const raft::Index commit = core.commit_index();
  std::int64_t open_changes = 0;
  for (raft::Index at = raft::next_after(commit); at < core.log().last().index; ++at)
    open_changes += changes_voters(core.log().at(at)) ? 1 : 0;
  ++voter_changes_;
  report_(checkers::check_voter_change(elector(core.self()), core.term().value(),
                                       position({*core.log().term_at(commit), commit}),
                                       open_changes));
}

void VoteMonitor::check_leader(const raft::Core& core, const raft::Effects& effects, Mark& mark) {
  const auto* const leader = std::get_if<raft::Leader>(&core.role());
  if (leader == nullptr) return;
  const checkers::Elector self = elector(core.self());
  if (std::exchange(mark.led, core.term()) != core.term()) {
    ++elections_;
    mark.reads.clear();
    report_(watch_.leads(self, core.term().value(), electors(core)));
  }

  for (const auto* ids : {&leader->reads.waiting, &leader->reads.in_round}) {
    for (const std::uint64_t id : *ids) mark.reads.try_emplace(id, steps_);
  }
  for (const raft::ReadOutcome& read : effects.reads) {
    const auto began = mark.reads.extract(read.id);
    if (!read.index) continue;
    ++reads_;
    // A snapshot may have replaced the entry since the read began.
    const raft::Term term = core.log().term_at(*read.index).value_or(core.term());
    report_(watch_.reads(self, core.term().value(), began ? began.mapped() : steps_,
                         position({term, *read.index}), electors(core)));
  }
}

/// Records the node's durable log end, and checks each advance of a leader's commit index.
void VoteMonitor::check_log(const raft::Core& core, Mark& mark) {
  const raft::Index durable = core.durable_index();
  const std::optional<raft::Term> term = core.log().term_at(durable);
  if (term && mark.durable != raft::Position{*term, durable}) {
    mark.durable = {*term, durable};
    watch_.persists(elector(core.self()), position(mark.durable));
  }

  if (std::exchange(mark.commit, core.commit_index()) >= core.commit_index() || !core.leads())
    return;
  const std::optional<raft::Term> committed = core.log().term_at(core.commit_index());
  if (!committed) return;

  ++commits_;
  report_(watch_.commits(elector(core.self()), core.term().value(),
                         position({*committed, core.commit_index()}), electors(core)));
}

}  // namespace faultline::harness
