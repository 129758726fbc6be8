#include "harness/systems/broker/explain/quorum_events.h"

#include <fmt/format.h>

#include <utility>

namespace faultline::harness {
namespace {

bool lacks_entry(const raft::Core& core, const raft::Position& entry) {
  return entry.index > core.log().base().index && core.log().term_at(entry.index) != entry.term;
}

}  // namespace

void QuorumEvents::say(std::string kind, bool is_alarming, const std::string& node,
                       std::string text) const {
  tell_({std::move(kind),
         node,
         std::move(text),
         {about::quorum()},
         is_alarming ? Weight::alarming : Weight::notable});
}

void QuorumEvents::started(const std::string& node) {
  nodes_[node].restarted = true;
  nodes_[node].leads = false;
}

void QuorumEvents::ended(const std::string& node) {
  if (std::exchange(nodes_[node].leads, false))
    tell_({"quorum.was_leader",
           node,
           " as the active controller",
           {about::quorum()},
           Weight::routine,
           RunEvent::Role::circumstance});
}

void QuorumEvents::check(const std::string& node, const raft::Core& core) {
  const Seen before = std::exchange(
      nodes_[node],
      {core.term(), core.log().last(), core.commit_index(), core.voters().size(), core.leads()});
  if (core.is_voter()) check_losses(node, core, before);
  if (core.leads()) check_leader(node, core, before);
  if (before.leads && !core.leads())
    tell_({"quorum.resigned",
           node,
           "stopped leading the quorum",
           {about::quorum()},
           Weight::routine});

  if (core.commit_index() <= committed_.index) return;
  if (const auto term = core.log().term_at(core.commit_index()))
    committed_ = {*term, core.commit_index()};
}

void QuorumEvents::check_losses(const std::string& node, const raft::Core& core,
                                const Seen& before) const {
  if (core.term() < before.term) {
    say("quorum.forgot_term", true, node,
        fmt::format("came back in term {}, and had forgotten term {} and any vote in it",
                    core.term().value(), before.term.value()));
  }

  if (before.restarted || !lacks_entry(core, before.last)) return;
  const bool committed = core.log().last().index < before.commit || before.last == committed_;
  say("quorum.truncated", committed, node,
      fmt::format("cut the metadata log, which had reached entry {} of term {}{}",
                  before.last.index.value(), before.last.term.value(),
                  committed ? ", and lost committed entries" : ""));
}

void QuorumEvents::check_leader(const std::string& node, const raft::Core& core,
                                const Seen& before) const {
  const std::int64_t term = core.term().value();
  if (!before.leads || before.term != core.term()) {
    std::string oddity;
    if (lacks_entry(core, committed_))
      oddity = fmt::format(", without the committed entry {}", committed_.index.value());
    for (const auto& [other, seen] : nodes_) {
      if (other != node && seen.leads)
        oddity += fmt::format(", while {} still led in term {}", other, seen.term.value());
    }
    return say("quorum.elected", !oddity.empty(), node,
               fmt::format("was elected to lead the quorum in term {}{}", term, oddity));
  }

  const raft::Term committed = core.log().term_at(core.commit_index()).value_or(core.term());
  const bool unproven = committed != core.term();
  if (unproven && core.commit_index() > before.commit) {
    say("quorum.committed_old_term", true, node,
        fmt::format("called entry {} of the older term {} committed, in term {}",
                    core.commit_index().value(), committed.value(), term));
  }

  if (core.voters().size() != before.voters) {
    say("quorum.changed_voters", unproven, node,
        fmt::format("changed the voters from {} to {}{}", before.voters, core.voters().size(),
                    unproven ? ", before it had committed an entry of its term" : ""));
  }
}

}  // namespace faultline::harness
