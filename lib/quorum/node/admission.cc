// Admission: a link carries messages only if the process at its other end is the node that it
// claims to be. This file gathers the evidence, and quorum/raft/identity.h decides.
//
// The check runs once for each start of a peer's process.
//
// A restart on the same machine needs no Inquiry, because it connects from the host that is known
// to have its address. A claim from another host is checked, because a cloned machine resolves its
// host name to itself. The check takes one connection, or two election timeouts if the address is
// silent.
//
// A voter finds out whether it has moved by comparing its listeners with its address in the log,
// and by an Inquiry to itself if a wildcard or a host name leaves a doubt. An observer compares
// them with the file `address`. A majority that has all moved confirms itself, and replaces every
// old address.
#include <fmt/format.h>

#include "quorum/catalog/bugs.h"
#include "quorum/catalog/probes.h"
#include "quorum/node/node.h"
#include "quorum/node/reporter.h"

namespace faultline::quorum {
namespace {

constexpr TracePoint process_refused{"quorum.process_refused", TraceLevel::error};
constexpr TracePoint identity_copied{"quorum.identity_copied", TraceLevel::error};
constexpr TracePoint refused_by_peer{"quorum.refused_by_peer", TraceLevel::error};

// A refusal is reported until the process has been silent for this many election timeouts.
constexpr int refusal_timeouts = 4;
// This limit is needed because a peer can put any node id in its messages.
constexpr std::size_t known_processes_max = 4096;
constexpr Duration rival_poll_pause = 10ms;

/// Returns a text such as "10.0.0.7:9093" or "0.0.0.0:9093 on 10.0.0.7".
std::string whereabouts(const raft::Process& process, const std::string& host) {
  // The texts are cut, because a reason that includes them has to fit into a message.
  if (!process.address.empty()) return fmt::format("{:.300}", process.address);
  if (process.listeners.empty()) return host;
  const bool names_host = process.listeners.starts_with(host + ":");
  return fmt::format("{:.300}{}", process.listeners, names_host ? "" : " on " + host);
}

}  // namespace

Result<> Node::admit(const ClusterMessage& first, const Origin& origin) {
  ENSURE(first.process.has_value());
  const raft::NodeId node = first.message.from.node;
  const raft::Incarnation incarnation = first.process->incarnation;
  const auto is_admitted = [&] {
    return admitted_.contains(node) && admitted_.at(node).process.incarnation == incarnation;
  };
  if (is_admitted()) return {};

  // A voter that has just moved has registered before it has dialled this node.
  const bool may_have_moved = registry_ && core_.voters().find(node) != nullptr &&
                              first.process->address != configured_address(node);
  if (may_have_moved) registry_->refresh();

  raft::Arrival arrival = arrival_of(first, origin);
  const auto refused = refused_.find(node);
  const bool was_just_refused = refused != refused_.end() &&
                                refused->second.incarnation == incarnation &&
                                env_.clock.now() < after(refused->second.at, election_timeout());
  if (was_just_refused && !arrival.answer)
    return Error(Errc::invalid_argument, refused->second.problem.what);

  raft::Admission admission = TRY(gather_evidence(node, arrival));
  if (is_admitted()) return {};  // Another stream of the same process was faster.
  // Known bug: every process with the right ids is taken for the node.
  if (bug(bugs::copy_joins_quorum)) admission = raft::Admission::admit_at_address;
  if (admission >= raft::Admission::refuse_duplicate)
    return refuse_process(node, arrival, admission, origin);

  if (admitted_.size() >= known_processes_max && !admitted_.contains(node))
    std::erase_if(admitted_, [this](const auto& peer) { return !transport_.has_link(peer.first); });
  admitted_[node] = {*first.process, first.message.from, origin.host,
                     admission == raft::Admission::admit_at_address};
  if (refused_.contains(node) && refused_.at(node).incarnation == incarnation) refused_.erase(node);
  publish_refusal();
  transport_.close_other_links(node, incarnation);
  return {};
}

raft::Arrival Node::arrival_of(const ClusterMessage& first, const Origin& origin) const {
  const raft::ReplicaKey& key = first.message.from;
  const raft::Voter* const voter = core_.voters().find(key.node);
  const raft::Voter* const listed =
      voter != nullptr ? voter : core_.replaced_voters().find(key.node);

  raft::Arrival arrival;
  arrival.newcomer = first.process.value_or(raft::Process());
  arrival.logged = listed != nullptr ? listed->endpoint : "";
  arrival.configured = configured_address(key.node);
  if (hint_ && hint_->is_from_member && hint_->leader == key)
    arrival.hinted = to_string(hint_->endpoint);
  arrival.has_voters_id = voter != nullptr;
  arrival.has_voters_directory = core_.voters().contains(key);
  arrival.is_ahead = first.history->commit > core_.history().commit;
  arrival.has_other_history = first.cluster_id != config_.cluster_id || divergence_of(first);
  // A registry says where the peers are, also to a node that has moved.
  arrival.own_location = registry_ ? raft::Location::at_home : process_.location;
  arrival.has_leader = live_leader(core_, env_.clock.now()).has_value();
  arrival.knows_voters = !core_.voters().empty();
  arrival.settings_confirm_moves = settings_confirm_moves();
  arrival.admits_replacement_elsewhere = config_.admits_replacement_elsewhere;
  if (origin.dialled && to_string(*origin.dialled) == arrival.expected_address())
    arrival.answer = raft::Answer::newcomer;

  const auto known = admitted_.find(key.node);
  const Result<Endpoint> claimed = parse_endpoint(arrival.newcomer.address);
  const bool was_at_host =
      known != admitted_.end() && known->second.is_at_address && known->second.host == origin.host;
  arrival.is_from_known_host =
      first.process && (was_at_host || (claimed && claimed->host == origin.host));

  // Two processes on one machine cannot have the same listeners, so that is a restart.
  if (known == admitted_.end()) return arrival;
  const raft::Process& earlier = known->second.process;
  const bool is_restart =
      known->second.host == origin.host && earlier.listeners == arrival.newcomer.listeners;
  arrival.has_rival = !is_restart && transport_.last_heard(key.node, earlier.incarnation);

  // After a restart this node knows no registration until it has a leader. By then a copy that was
  // admitted first would have registered, so the processes' own address files decide.
  const std::string registered = machine_.registered_address(key.node);
  arrival.is_registered_instead =
      registered.empty()
          ? arrival.newcomer.location == raft::Location::at_home &&
                earlier.location == raft::Location::moved
          : arrival.newcomer.listeners == registered && earlier.listeners != registered;
  return arrival;
}

/// Suspends. Errors: cancelled.
Result<raft::Admission> Node::gather_evidence(raft::NodeId node, raft::Arrival& arrival) {
  for (;;) {
    const raft::Admission admission = raft::decide_admission(arrival);
    if (admission == raft::Admission::ask_address) {
      arrival.answer = TRY(ask_address(node, arrival));
    } else if (admission == raft::Admission::ask_rival) {
      arrival.rival_responds = TRY(ask_rival(node));
    } else {
      return admission;
    }
  }
}

Result<raft::Answer> Node::ask_address(raft::NodeId node, const raft::Arrival& arrival) {
  const Result<ClusterMessage> answer = transport_.inquire(node, arrival.expected_address());
  if (!answer && answer.error() == Errc::cancelled) return answer.error();
  if (!answer) return raft::Answer::nobody;
  if (answer->process->incarnation == arrival.newcomer.incarnation) return raft::Answer::newcomer;
  // A machine that was set up again does not keep the voter from moving away.
  return divergence_of(*answer) ? raft::Answer::nobody : raft::Answer::other_process;
}

/// Returns whether the admitted process responds before its link ends. If its machine has
/// restarted, the request itself ends the link.
Result<bool> Node::ask_rival(raft::NodeId node) {
  if (!admitted_.contains(node)) return false;
  const raft::Incarnation rival = admitted_.at(node).process.incarnation;
  const Time asked_at = env_.clock.now();
  transport_.send({core_.self(), {node, {}}, core_.term(), raft::Inquiry{}});
  for (;;) {
    const std::optional<Time> heard = transport_.last_heard(node, rival);
    if (!heard || *heard > asked_at) return heard.has_value();
    TRY(sleep_until(after(env_.clock.now(), rival_poll_pause)));
  }
}

Error Node::refuse_process(raft::NodeId node, const raft::Arrival& arrival,
                           raft::Admission admission, const Origin& origin) {
  using Kind = raft::NodeProblem::Kind;
  const std::string place = whereabouts(arrival.newcomer, origin.host);
  raft::NodeProblem problem{
      Kind::second_process, node,
      fmt::format("the process at {} has the id of node {}, which already runs", place,
                  node.value())};
  if (admission == raft::Admission::refuse_unconfirmed_move) {
    problem.kind = Kind::unconfirmed_move;
    problem.what = fmt::format(
        "the process at {} has the {} of voter {}, which does not answer at its address {}", place,
        arrival.has_voters_directory ? "directory" : "id", node.value(),
        arrival.expected_address());
  }

  reachable(probes::process_refused);
  const auto earlier = refused_.find(node);
  const bool is_known = earlier != refused_.end() && earlier->second.problem.what == problem.what;
  if (!is_known)
    env_.trace.emit(process_refused,
                    {{"node", node.value()}, {"why", problem.what}, {"fix", fix_of(problem)}});
  if (!is_known && problem.kind == Kind::second_process)
    introduce_to(node, {.duplicate_at = place});
  if (refused_.size() < known_processes_max || earlier != refused_.end())
    refused_[node] = {arrival.newcomer.incarnation, problem, env_.clock.now()};
  publish_refusal();
  return Error(Errc::invalid_argument, problem.what);
}

std::string Node::fix_of(const raft::NodeProblem& problem) const {
  if (problem.kind == raft::NodeProblem::Kind::second_process)
    return "stop the process that is a copy or has a wrong id";
  return "if it is a copy, stop it; if the node has moved, " + config_.how_to_confirm_move;
}

void Node::refused_by(raft::NodeId node, const std::string& why) {
  if (!own_refusal_ || own_refusal_->first != why)
    env_.trace.emit(refused_by_peer, {{"by", node.value()}, {"why", why}});
  own_refusal_ = {why, env_.clock.now()};
}

void Node::report_duplicate(const raft::Message& message) {
  const auto* const introduction = std::get_if<raft::Introduction>(&message.body);
  if (introduction == nullptr || introduction->duplicate_at.empty()) return;
  env_.trace.emit(identity_copied, {{"second_process", introduction->duplicate_at},
                                    {"refused_by", message.from.node.value()}});
}

std::string Node::refusal() const {
  if (!own_refusal_ || live_leader(core_, env_.clock.now())) return {};
  const bool may_await_move = core_.is_voter() && process_.location != raft::Location::at_home;
  const raft::NodeProblem problem{may_await_move ? raft::NodeProblem::Kind::unconfirmed_move
                                                 : raft::NodeProblem::Kind::second_process,
                                  config_.self.node, own_refusal_->first};
  return fmt::format("other nodes refuse this one: {}. Fix: {}", problem.what, fix_of(problem));
}

void Node::forget_old_refusals() {
  const Time oldest = env_.clock.now() - refusal_timeouts * election_timeout();
  std::erase_if(refused_, [oldest](const auto& refused) { return refused.second.at < oldest; });
  if (own_refusal_ && own_refusal_->second < oldest) own_refusal_.reset();
  publish_refusal();
}

/// Makes this node's next message to the leader name a refused process, because a copy may never
/// reach the leader itself.
void Node::publish_refusal() {
  process_.refused.reset();
  if (!refused_.empty()) process_.refused = refused_.begin()->second.problem;
}

/// Returns whether the sender runs at the address that this node has for the sender's id. It does
/// not suspend, and so knows only what the sender says and what admit() has found.
bool Node::is_at_address(const ClusterMessage& message, const Origin& origin) const {
  const auto known = admitted_.find(message.message.from.node);
  const bool was_found_there = known != admitted_.end() && known->second.is_at_address &&
                               message.process &&
                               known->second.process.incarnation == message.process->incarnation;
  if (was_found_there) return true;

  raft::Arrival arrival = arrival_of(message, origin);
  arrival.is_from_known_host = true;
  return raft::decide_admission(arrival) == raft::Admission::admit_at_address;
}

}  // namespace faultline::quorum
