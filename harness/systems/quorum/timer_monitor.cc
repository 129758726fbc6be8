#include "harness/systems/quorum/timer_monitor.h"

#include "checkers/invariants/quorum_timers.h"

namespace faultline::harness {
namespace {

constexpr checkers::RuleSet prevotes_examined{"pre-votes", {checkers::anomaly::election_too_early}};
constexpr checkers::RuleSet leader_timers_examined{"timers of the quorum's leader",
                                                   {checkers::anomaly::leader_without_majority}};

bool supports_prevote(const raft::Message& message) {
  if (const auto* reply = std::get_if<raft::VoteReply>(&message.body))
    return reply->kind == raft::VoteKind::pre && reply->granted;
  const auto* request = std::get_if<raft::VoteRequest>(&message.body);
  return request != nullptr && request->kind == raft::VoteKind::pre;
}

class TimerMonitor {
 public:
  TimerMonitor(Run& run, const raft::Core& core, std::function<void(checkers::Finding)> report)
      : run_(run),
        core_(core),
        report_(std::move(report)),
        watch_(core.self().node.value(), core.config().election_timeout) {}

  void take(Time now, const raft::Input& input) {
    now_ = now;
    is_tick_ = std::holds_alternative<raft::Tick>(input);
    if (std::holds_alternative<raft::LeaderDeparted>(input)) watch_.loses_leader();
    const auto* received = std::get_if<raft::Received>(&input);
    if (received == nullptr) return;

    const raft::Message& message = received->message;
    watch_.receives(now, message.from.node.value());
    if (std::holds_alternative<raft::LeaderHint>(message.body) && core_.leader() == message.from)
      watch_.loses_leader();
    const bool is_from_leader = std::holds_alternative<raft::AppendRequest>(message.body) ||
                                std::holds_alternative<raft::SnapshotChunk>(message.body);
    if (is_from_leader && message.to == core_.self() && message.term >= core_.term())
      watch_.follows(now, message.term.value());
  }

  void stepped(const raft::Effects& effects) {
    if (std::ranges::any_of(effects.send, supports_prevote))
      check(prevotes_examined, watch_.supports_election(now_, core_.term().value()));
    if (!core_.leads()) return;

    if (const std::pair led(core_.term(), core_.voters_changed_at());
        std::exchange(led_, led) != led) {
      watch_.gets_voters(now_);
      voters_.clear();
      for (const raft::Voter& voter : core_.voters()) voters_.push_back(voter.key.node.value());
    }
    if (is_tick_) check(leader_timers_examined, watch_.still_leads(now_, voters_));
  }

 private:
  void check(const checkers::RuleSet& rules, std::optional<checkers::Finding> finding) {
    run_.count(rules);
    if (finding && std::exchange(reported_in_, core_.term()) != core_.term())
      report_(*std::move(finding));
  }

  Run& run_;
  const raft::Core& core_;
  const std::function<void(checkers::Finding)> report_;
  checkers::QuorumTimerWatch watch_;
  std::pair<raft::Term, raft::Index> led_;  // The term, and the entry that listed voters_.
  std::vector<std::int32_t> voters_;
  raft::Term reported_in_;

  // The input of the current step.
  Time now_{};
  bool is_tick_ = false;
};

}  // namespace

void watch_timers(Run& run, quorum::Node& node, std::function<void(checkers::Finding)> report) {
  run.count(prevotes_examined, 0);  // A sole voter has none, and the result says so.
  // The node's two listeners own the monitor together.
  const auto monitor = std::make_shared<TimerMonitor>(run, node.core(), std::move(report));
  node.on_input([monitor](Time now, const raft::Input& input) { monitor->take(now, input); });
  node.on_step(
      [monitor](const raft::Core&, const raft::Effects& effects) { monitor->stepped(effects); });
}

}  // namespace faultline::harness
