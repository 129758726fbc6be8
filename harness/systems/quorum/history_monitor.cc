#include "harness/systems/quorum/history_monitor.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <variant>

#include "base/crc32c.h"

namespace faultline::harness {
namespace {

// This time is enough for newly started servers to elect a leader and to commit.
constexpr Duration founding_time = 5s;

constexpr checkers::RuleSet followed_entries{
    "entries compared with their leader's history",
    {checkers::anomaly::histories_mixed, checkers::anomaly::history_discarded}};
constexpr checkers::RuleSet diverged_servers{"servers that had to report another history",
                                             {checkers::anomaly::history_hidden}};

struct BodyHash {
  std::uint64_t operator()(const raft::NewLeader& body) const { return body.incarnation.low; }
  std::uint64_t operator()(const raft::Command& body) const { return crc32c(body.data.bytes()); }
  std::uint64_t operator()(const raft::VotersChanged& body) const {
    std::uint64_t hash = 0;
    for (const raft::Voter& voter : body.voters) hash = hash_text(to_string(voter.key), hash);
    return hash;
  }
};

std::uint64_t hash_with(std::uint64_t previous, const raft::Entry& entry) {
  const std::uint64_t content =
      std::visit(BodyHash(), entry.body) + static_cast<std::uint64_t>(entry.at.term.value());
  return mix64(previous ^ 0x9e3779b97f4a7c15u, content ^ 0xd6e8feb86659fd93u) + previous;
}

raft::Incarnation leader_of(const raft::Lineage& lineage, raft::Term term) {
  const auto start = std::ranges::lower_bound(
      lineage.terms, term, {}, [](const raft::TermStart& one) { return one.at.term; });
  return start == lineage.terms.end() ? raft::Incarnation() : start->leader;
}

/// Returns whether `others` are a majority of the node's voters, or of those that a recovery has
/// replaced.
bool is_outnumbered_by(const raft::Core& core, const std::set<raft::NodeId>& others) {
  const auto are_majority_of = [&](const raft::VoterSet& voters) {
    const auto is_other = [&](const raft::Voter& voter) { return others.contains(voter.key.node); };
    return std::ranges::count_if(voters, is_other) > std::ssize(voters) / 2;
  };
  return are_majority_of(core.voters()) || are_majority_of(core.replaced_voters());
}

bool may_fork(const Scenario& scenario) {
  const auto breaks_promises = [](const FaultSpec& fault) {
    return fault.kind == FaultKind::lying_flush || fault.kind == FaultKind::lost_write ||
           fault.kind == FaultKind::misdirected_write;
  };
  return !scenario.bugs.empty() || std::ranges::any_of(scenario.faults, breaks_promises);
}

}  // namespace

HistoryMonitor::HistoryMonitor(Run& run, Servers running)
    : run_(run), running_(std::move(running)) {}

void HistoryMonitor::watch(const std::string& server, quorum::Node& node) {
  const auto replaces_disk = [](const FaultSpec& fault) {
    return is_of_operator(fault.kind) || fault.kind == FaultKind::wipe;
  };
  // A step may replace a disk later, and the history must be known by then.
  if (std::ranges::none_of(run_.scenario.faults, replaces_disk) && run_.scenario.steps.empty())
    return;

  // The entries on the disk were checked when they were appended, or come from a command such as
  // `format`.
  const raft::Core& core = node.core();
  Log& log = logs_[server] = log_after_snapshot(core);
  for (raft::Index index = raft::next_after(log.base); index <= core.log().last().index; ++index) {
    const raft::Entry& entry = core.log().at(index);
    const Hash previous = log.hashes.back();
    add_authentic(core, entry.at, previous, log.hashes.emplace_back(hash_with(previous, entry)));
  }
  if (kept_.contains(server) && !contains(log.hashes.back(), kept_.at(server))) forget(server);

  node.on_step([this, server](const raft::Core& stepping, const raft::Effects& effects) {
    stepped(server, stepping, effects);
  });
}

HistoryMonitor::Log HistoryMonitor::log_after_snapshot(const raft::Core& core) const {
  const raft::Position last = core.snapshot().last;
  const auto replaced = authored_.find({leader_of(core.snapshot().lineage, last.term), last.index});
  return {.base = last.index,
          .hashes = {replaced == authored_.end() ? 0 : replaced->second},
          .commit = last.index};
}

/// Adds an entry to the tree of known logs. `previous` and `hash` identify the log before and after
/// the entry.
void HistoryMonitor::add_authentic(const raft::Core& core, const raft::Position& at, Hash previous,
                                   Hash hash) {
  if (!authentic_.try_emplace(hash, Link{previous, at.index}).second) return;
  authored_[{leader_of(*core.history().lineage, at.term), at.index}] = hash;
}

/// Returns whether `log` starts with `prefix`. Each hash is either a key of authentic_, or 0 for
/// the empty log.
bool HistoryMonitor::contains(Hash log, Hash prefix) const {
  const auto wanted = authentic_.find(prefix);
  if (wanted == authentic_.end()) return prefix == 0;
  for (auto link = authentic_.find(log); link != authentic_.end();
       link = authentic_.find(link->second.previous)) {
    if (link->second.index <= wanted->second.index) return link == wanted;
  }
  return false;
}

void HistoryMonitor::stepped(const std::string& server, const raft::Core& core,
                             const raft::Effects& effects) {
  follow_writes(server, core, effects.writes);
  check_acknowledgements(server, effects);

  Log& log = logs_.at(server);
  log.commit = core.commit_index();
  if (log.commit_before_append && core.durable_index() >= log.commit_before_append->first) {
    const Hash committed = std::exchange(log.commit_before_append, std::nullopt)->second;
    if (contains(committed, kept_[server])) kept_[server] = committed;
  }
}

void HistoryMonitor::follow_writes(const std::string& server, const raft::Core& core,
                                   const raft::Writes& writes) {
  Log& log = logs_.at(server);
  if (writes.reset_log || writes.truncate_to) {
    if (writes.reset_log) log = log_after_snapshot(core);
    if (writes.truncate_to)
      log.hashes.resize(static_cast<std::size_t>(*writes.truncate_to - log.base) + 1);
    log.commit_before_append.reset();
    if (run_.is_beyond_fault_model() && !contains(log.hashes.back(), kept_[server]))
      report(checkers::anomaly::history_discarded, server,
             "has replaced committed entries by those of another history");
  }
  if (writes.append.empty()) return;

  for (const raft::Entry& entry : writes.append) {
    const Hash previous = log.hashes.back();
    const Hash hash = log.hashes.emplace_back(hash_with(previous, entry));
    const bool is_mixed = !core.leads() && !authentic_.contains(hash);
    if (is_mixed && run_.is_beyond_fault_model()) {
      report(checkers::anomaly::histories_mixed, server,
             fmt::format("has appended entry {} of one history to the log of another",
                         to_string(entry.at)));
    }
    add_authentic(core, entry.at, previous, hash);
  }

  if (core.leads())
    led_[{core.self().node, core.term()}][core.config().incarnation] = log.hashes.back();
  if (!core.leads() && run_.is_beyond_fault_model())
    run_.count(followed_entries, writes.append.size());
  if (!log.commit_before_append)
    log.commit_before_append = {writes.append.back().at.index, log.at(core.commit_index())};
}

/// Checks that the server acknowledges only entries that are in the receiving leader's log.
void HistoryMonitor::check_acknowledgements(const std::string& server,
                                            const raft::Effects& effects) {
  if (!run_.is_beyond_fault_model()) return;
  const Log& log = logs_.at(server);
  for (const raft::Message& message : effects.send) {
    const auto* const accepted = std::get_if<raft::AppendAccepted>(&message.body);
    if (accepted == nullptr || accepted->received < log.base) continue;
    const auto has_it = [&](const auto& leader) {
      return contains(leader.second, log.at(accepted->received));
    };
    if (std::ranges::any_of(led_[{message.to.node, message.term}], has_it)) continue;
    report(
        checkers::anomaly::histories_mixed, server,
        fmt::format("has acknowledged entry {} to node {}, which leads term {} of another history",
                    accepted->received.value(), message.to.node.value(), message.term.value()));
  }
}

/// Returns the longest log that the server is known to have committed, in memory or on disk.
HistoryMonitor::Hash HistoryMonitor::committed_by(const std::string& server) const {
  const auto log = logs_.find(server);
  if (log == logs_.end()) return 0;
  const Hash committed = log->second.at(log->second.commit);
  const auto kept = kept_.find(server);
  return kept != kept_.end() && contains(kept->second, committed) ? kept->second : committed;
}

bool HistoryMonitor::diverge(const std::string& one, const std::string& other) const {
  const Hash mine = committed_by(one);
  const Hash theirs = committed_by(other);
  return !contains(mine, theirs) && !contains(theirs, mine);
}

void HistoryMonitor::tick() {
  if (run_.skips(may_fork(run_.scenario) || run_.is_beyond_fault_model(),
                 "reports of another history in runs that may really have one"))
    return;
  for (const Server& server : running_()) {
    const std::vector<std::int32_t> others = server.node->nodes_of_other_histories();
    if (others.empty()) continue;
    report(checkers::anomaly::history_false_alarm, server.name,
           fmt::format("says that node {} has another history", others[0]));
  }
}

/// Finds a server that conceals a diverged history, and returns its name and a description. A
/// server is compared only with the nodes in its configuration, because it may never contact the
/// others.
std::optional<std::pair<std::string, std::string>> HistoryMonitor::find_hidden() {
  const std::vector<Server> servers = running_();
  for (const Server& server : servers) {
    const quorum::Node& node = *server.node;
    std::vector<std::string> others;
    std::set<raft::NodeId> other_ids;
    for (const Server& other : servers) {
      const bool is_configured = node.config().bootstrap.contains(other.node->config().self.node);
      if (!is_configured || !diverge(server.name, other.name)) continue;
      others.push_back(other.name);
      other_ids.insert(other.node->config().self.node);
    }
    if (others.empty()) continue;

    const bool follows = node.core().leader() && !node.core().leads();
    if (!follows && node.nodes_of_other_histories().empty())
      return std::pair(server.name,
                       fmt::format("does not say that {} has another history", others.front()));
    const bool is_outnumbered = !follows && is_outnumbered_by(node.core(), other_ids);
    if (server.serves && (node.is_left_out() || is_outnumbered))
      return std::pair(server.name, fmt::format("serves clients beside the other history of {}",
                                                fmt::join(others, " and ")));
  }
  return std::nullopt;
}

void HistoryMonitor::settle() {
  run_.world.run_for(founding_time);
  run_.wait_until([this] { return !find_hidden(); },
                  after(run_.world.now(), run_.scenario.liveness_bound));
  if (const auto hidden = find_hidden())
    report(checkers::anomaly::history_hidden, hidden->first, hidden->second);

  const auto has_met_other = [](const Server& server) {
    return !server.node->nodes_of_other_histories().empty();
  };
  run_.count(diverged_servers,
             static_cast<std::uint64_t>(std::ranges::count_if(running_(), has_met_other)));
}

// Reports only the first finding, because every later step would also be reported once two
// histories are mixed.
void HistoryMonitor::report(std::string_view anomaly, const std::string& server,
                            const std::string& what) {
  if (std::exchange(has_reported_, true)) return;
  run_.report({.anomaly = std::string(anomaly), .sentence = server + " " + what});
}

}  // namespace faultline::harness
