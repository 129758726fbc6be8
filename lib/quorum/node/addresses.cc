// The addresses of the voters are checked while the quorum runs, because a wrong one has no impact
// until its voter is elected: links work in both directions, but brokers must dial the leader
// (KAFKA-20661).
//
// - Each node finds out whether it is at its own address (own_address.h).
// - The leader checks the address of each voter, and writes confirmed moves into the log.
// - Each voter checks the address of the leader. If none reaches it, the leader hands over.
#include <fmt/format.h>

#include <algorithm>

#include "quorum/catalog/bugs.h"
#include "quorum/catalog/probes.h"
#include "quorum/node/node.h"

namespace faultline::quorum {
namespace {

constexpr TracePoint node_moved{"quorum.node_moved", TraceLevel::warning};
constexpr TracePoint address_changed{"quorum.address_changed", TraceLevel::notice};
constexpr TracePoint address_stale{"quorum.address_stale", TraceLevel::warning};
constexpr TracePoint leader_unreachable{"quorum.leader_unreachable", TraceLevel::warning};

// An address that has answered is checked again after this many election timeouts.
constexpr int check_timeouts = 8;
// An address is stale after this many consecutive failures, because a single one may be a restart.
constexpr int failures_of_stale = 2;

}  // namespace

std::string Node::logged_address(raft::NodeId node) const {
  const raft::Voter* const voter = core_.voters().find(node);
  return voter != nullptr ? voter->endpoint : "";
}

std::optional<Endpoint> Node::configured_endpoint(raft::NodeId node) const {
  if (registry_) return registry_->find(node);
  const auto configured = config_.bootstrap.find(node);
  return configured != config_.bootstrap.end() ? std::optional(configured->second) : std::nullopt;
}

std::string Node::configured_address(raft::NodeId node) const {
  const std::optional<Endpoint> configured = configured_endpoint(node);
  return configured ? to_string(*configured) : "";
}

// --- this node's address ---

void Node::update_process() {
  const std::string logged = core_.is_voter() ? logged_address(config_.self.node) : "";
  raft::Process now = process_;
  now.address = own_address_.address(logged);
  now.location = own_address_.location(logged);
  // Known bug: a copy dials the addresses in its log, which are those of its original.
  if (bug(bugs::copy_joins_quorum)) now.location = raft::Location::at_home;
  if (now == process_) return;

  if (now.location == raft::Location::moved && process_.location != raft::Location::moved) {
    env_.trace.emit(node_moved, {{"was_at", logged.empty() ? "another address" : logged},
                                 {"listens_at", config_.listener ? to_string(*config_.listener)
                                                                 : own_address_.listeners()},
                                 {"effect", "this node dials only the addresses in its settings"}});
  }
  process_ = std::move(now);
  introduction_ = {};
  addresses_changed_.notify_all();
}

void Node::reached_at(const std::string& address) {
  own_address_.reached_at(address);
  update_process();
}

Result<> Node::find_own_address() {
  for (;;) {
    const std::string logged = core_.is_voter() ? logged_address(config_.self.node) : "";
    const Time next = after(env_.clock.now(), election_timeout());
    for (const std::string& address : own_address_.addresses_to_try(logged)) {
      // An inquiry that arrives here calls reached_at().
      static_cast<void>(transport_.inquire(config_.self.node, address));
      if (address == logged) own_address_.missed_at(address);
      update_process();
    }

    if (!own_address_.is_saved() && is_settled() && own_address_.save(env_, config_))
      update_process();
    TRY(sleep_until(next));
  }
}

/// Returns whether the addresses in this node's log are those of the cluster in which it runs now.
bool Node::is_settled() const {
  if (core_.durable_index() < core_.voters_changed_at()) return false;
  if (process_.location == raft::Location::at_home) return true;
  if (!core_.leader() || (core_.is_voter() && !logged_address(config_.self.node).empty()))
    return false;
  if (core_.leads()) return core_.voters().size() == 1;

  const auto leader = admitted_.find(core_.leader()->node);
  if (leader == admitted_.end()) return false;
  const raft::Process& process = leader->second.process;
  const std::string logged = logged_address(leader->first);
  return process.location == raft::Location::at_home &&
         (logged.empty() || process.address == logged);
}

// --- the addresses of the voters ---

Result<> Node::check_address(const raft::ReplicaKey& key, const Endpoint& address) {
  // Known bug: any address is written into the log, and is never tried.
  if (bug(bugs::voter_address_unchecked)) return {};
  const auto wrong = [&](Errc code, std::string_view why) {
    return Error(code, fmt::format("node {} does not answer at {}: {}", key.node.value(),
                                   to_string(address), why));
  };

  const Result<ClusterMessage> answer = transport_.inquire(key.node, to_string(address));
  if (!answer) return wrong(answer.error().code, to_string(answer.error()));
  if ((key.directory.known() && answer->message.from != key) || divergence_of(*answer))
    return wrong(Errc::invalid_argument, "the process there has another data directory");
  const raft::Process* const running = process_of(key.node);
  if (running != nullptr && running->incarnation != answer->process->incarnation)
    return wrong(Errc::invalid_argument,
                 "the process there is a copy, and its original still runs");
  return {};
}

/// Returns this process or a process with an open link, or else nullptr.
const raft::Process* Node::process_of(raft::NodeId node) const {
  if (node == config_.self.node) return &process_;
  const auto known = admitted_.find(node);
  if (known == admitted_.end()) return nullptr;
  const raft::Process& process = known->second.process;
  return transport_.last_heard(node, process.incarnation) ? &process : nullptr;
}

Result<> Node::watch_addresses() {
  // The second part of the known bug.
  if (bug(bugs::voter_address_unchecked)) return {};
  TaskGroup checking(env_.tasks);
  for (;;) {
    if (core_.leads()) record_confirmed_moves();
    std::erase_if(address_checks_, [this](const auto& check) {
      return !check.second.is_running && address_to_check(check.first) != check.second.address;
    });

    for (const raft::Voter& voter : core_.voters()) {
      const std::string address = address_to_check(voter.key);
      if (address.empty()) continue;
      AddressCheck& check = address_checks_.try_emplace(voter.key, address).first->second;
      if (check.is_running || env_.clock.now() < check.due) continue;
      check.is_running = true;
      checking.spawn("quorum address", [this, key = voter.key, &check] { run_check(key, check); });
    }

    report_unreachable_leader();
    if (core_.leads()) hand_over_if_unreachable();
    const Result<> woken = addresses_changed_.wait(after(env_.clock.now(), election_timeout()));
    if (!woken && woken.error() == Errc::cancelled) return woken;
  }
}

/// Returns an empty string unless this node has to check that voter now. A voter that is down has
/// no stale address, so only voters with an open link are checked.
std::string Node::address_to_check(const raft::ReplicaKey& voter) const {
  const bool is_running = voter.node != config_.self.node && process_of(voter.node) != nullptr &&
                          admitted_.at(voter.node).key == voter;
  if (!is_running || !core_.voters().contains(voter) ||
      process_.location != raft::Location::at_home)
    return {};
  if (const auto* leader = std::get_if<raft::Leader>(&core_.role()))
    return leader->peers.at(voter).votes_only ? "" : logged_address(voter.node);
  return core_.is_voter() && core_.leader() == voter ? logged_address(voter.node) : "";
}

void Node::run_check(const raft::ReplicaKey& voter, AddressCheck& check) {
  const Result<Endpoint> address = parse_endpoint(check.address);
  Result<> answered = address ? check_address(voter, *address) : address.error();
  // Each zoo.cfg may have its own name for a server, and a server dials that name first.
  const std::optional<Endpoint> configured = configured_endpoint(voter.node);
  if (!answered && settings_confirm_moves() && configured)
    answered = check_address(voter, *configured);
  check.is_running = false;
  if (!answered && answered.error() == Errc::cancelled) return;

  check.failures = answered ? 0 : check.failures + 1;
  check.error = answered ? "" : answered.error().detail;
  check.due = after(env_.clock.now(), (answered ? check_timeouts : 1) * election_timeout());
  if (check.failures == failures_of_stale && address_to_check(voter) == check.address)
    env_.trace.emit(address_stale, {{"node", voter.node.value()}, {"why", check.error}});
}

void Node::record_confirmed_moves() {
  std::map<raft::NodeId, raft::Process> processes{{config_.self.node, process_}};
  std::map<raft::NodeId, std::string> configured;
  for (const raft::Voter& voter : core_.voters()) {
    const raft::NodeId node = voter.key.node;
    if (configured_endpoint(node)) configured[node] = configured_address(node);
    const auto known = admitted_.find(node);
    if (known != admitted_.end() && known->second.key == voter.key && transport_.has_link(node))
      processes[node] = known->second.process;
  }
  // The voters that have elected this node may have lost their links since.
  if (processes.size() < core_.voters().majority()) return;

  const raft::VoterSet voters =
      raft::with_confirmed_addresses(core_.voters(), config_.self.node, processes, configured);
  if (voters != core_.voters()) change_addresses(voters);
}

raft::ProposalOutcome Node::move_voter(const raft::Voter& moved) {
  if (!core_.voters().contains(moved.key)) {
    const auto why = core_.leads() ? raft::Rejection::not_a_voter : raft::Rejection::not_leader;
    return {.rejection = why, .first = {}, .last = {}};
  }
  return change_addresses(core_.voters().without(moved.key).with(moved));
}

raft::ProposalOutcome Node::change_addresses(const raft::VoterSet& voters) {
  const raft::VoterSet before = core_.voters();
  const raft::ProposalOutcome outcome = propose_input(raft::ChangeAddresses{voters});
  if (outcome.rejection != raft::Rejection::none) return outcome;

  for (const raft::Voter& voter : voters) {
    const std::string& old = before.find(voter.key)->endpoint;
    if (old.empty() || old == voter.endpoint) continue;
    reachable(probes::voter_moved);
    refused_.erase(voter.key.node);
    env_.trace.emit(address_changed,
                    {{"node", voter.key.node.value()}, {"from", old}, {"to", voter.endpoint}});
  }
  return outcome;
}

/// Makes this node's next message to the leader say whether the leader's address is stale.
void Node::report_unreachable_leader() {
  const auto check = core_.leader() ? address_checks_.find(*core_.leader()) : address_checks_.end();
  const bool is_stale =
      check != address_checks_.end() && check->second.failures >= failures_of_stale;
  process_.unreachable_leader = is_stale ? core_.term() : raft::Term();
}

/// Returns whether voters respond to this leader, and none of them reaches it at its address.
/// Observers have no say, so a broker that is absent or cut off causes no election.
bool Node::is_unreachable_leader() const {
  bool has_witness = false;
  for (const raft::Voter& voter : core_.voters()) {
    const raft::Process* const process = process_of(voter.key.node);
    if (voter.key == config_.self || process == nullptr || !core_.responds(voter)) continue;
    if (process->location != raft::Location::at_home) continue;  // It does not check the leader.
    if (process->unreachable_leader != core_.term()) return false;
    has_witness = true;
  }
  return has_witness;
}

void Node::hand_over_if_unreachable() {
  if (!is_unreachable_leader()) return;
  for (const raft::Voter& voter : raft::VoterSet(core_.voters())) {
    const Result<Endpoint> address = parse_endpoint(voter.endpoint);
    if (voter.key == config_.self || !address || !check_address(voter.key, *address)) continue;
    if (!core_.leads() || !is_unreachable_leader()) return;
    if (transfer_leadership(voter.key).rejection != raft::Rejection::none) continue;

    reachable(probes::unreachable_leader_resigns);
    env_.trace.emit(leader_unreachable, {{"address", logged_address(config_.self.node)},
                                         {"successor", voter.key.node.value()}});
    return;
  }
}

// --- what an operator must know ---

std::vector<raft::NodeProblem> Node::problems(std::uint64_t read_round) const {
  using Kind = raft::NodeProblem::Kind;
  std::vector<raft::NodeProblem> found;
  for (const auto& [node, refused] : refused_) found.push_back(refused.problem);
  const auto* const leader = std::get_if<raft::Leader>(&core_.role());
  if (leader == nullptr) return found;

  const std::string own = logged_address(config_.self.node);
  const bool has_moved =
      !own.empty() && process_.location == raft::Location::moved && !settings_confirm_moves();
  if (has_moved || is_unreachable_leader()) {
    found.push_back({Kind::stale_address, config_.self.node,
                     fmt::format("node {} does not answer at {}", config_.self.node.value(), own)});
  }

  for (const raft::Voter& voter : core_.voters()) {
    const raft::NodeId node = voter.key.node;
    if (voter.key == config_.self) continue;
    if (const raft::Process* const process = process_of(node); process && process->refused) {
      const raft::NodeId refused = process->refused->node;
      const auto is_same = [&](const raft::NodeProblem& other) {
        return other.node == refused && other.kind == process->refused->kind;
      };
      // A follower remembers its refusal for some time after the move has been confirmed.
      const bool has_joined =
          process->refused->kind == Kind::unconfirmed_move && process_of(refused) != nullptr;
      if (!has_joined && std::ranges::none_of(found, is_same)) found.push_back(*process->refused);
    }

    const raft::Progress& peer = leader->peers.at(voter.key);
    const auto check = address_checks_.find(voter.key);
    const auto lags = [&](std::string_view how) {
      found.push_back({Kind::lagging_voter, node, fmt::format("voter {} {}", node.value(), how)});
    };

    const auto known = admitted_.find(node);
    if (transport_.has_link(node) && known != admitted_.end() && known->second.key != voter.key) {
      lags("runs on a new data directory, which does not vote yet");
    } else if (!transport_.has_link(node) || !core_.responds(voter) ||
               peer.read_round < read_round) {
      lags("does not respond to the leader");
    } else if (peer.match < std::max(leader->first, core_.voters_changed_at())) {
      lags("has not caught up with the leader");
    } else if (const raft::Process* const process = process_of(node);
               voter.endpoint.empty() && process != nullptr && !process->address.empty() &&
               process->address == configured_address(node)) {
      // A later leader cannot record this address if its own settings no longer list the voter.
      lags("is not in the quorum's log with its address yet");
    } else if (check != address_checks_.end() && check->second.failures >= failures_of_stale) {
      found.push_back({Kind::stale_address, node, check->second.error});
    } else if (voter.endpoint.empty() && process_of(node) != nullptr &&
               !config_.bootstrap.contains(node)) {
      found.push_back({Kind::stale_address, node,
                       fmt::format("neither the log nor the leader's settings have the address of "
                                   "voter {}",
                                   node.value())});
    }
  }
  return found;
}

Result<std::vector<raft::NodeProblem>> Node::problems_after(std::uint64_t earlier_round) {
  const Time give_up = after(env_.clock.now(), election_timeout() / 2);
  for (;;) {
    const auto* const leader = std::get_if<raft::Leader>(&core_.role());
    if (leader == nullptr) return Error(Errc::unsupported, "this node does not lead");
    const std::uint64_t round = std::min(earlier_round + 1, leader->read_round);
    const bool is_awaited = std::ranges::any_of(core_.voters(), [&](const raft::Voter& voter) {
      return voter.key != config_.self && core_.responds(voter) &&
             transport_.has_link(voter.key.node) && leader->peers.at(voter.key).read_round < round;
    });
    if (!is_awaited || env_.clock.now() >= give_up) return problems(round);
    TRY(sleep_until(after(env_.clock.now(), 2ms)));
  }
}

}  // namespace faultline::quorum
