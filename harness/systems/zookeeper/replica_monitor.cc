#include "harness/systems/zookeeper/replica_monitor.h"

#include <fmt/format.h>

#include "checkers/coordination/rules.h"
#include "checkers/coordination/timeline.h"

namespace faultline::harness::zk {
namespace {

// The monitor hashes the whole tree at intervals of this many zxids.
constexpr zookeeper::Zxid zxids_between_digests = 16;

std::uint64_t hash_of(const zookeeper::State& replica) {
  std::uint64_t hash = 0;
  const auto add = [&](std::int64_t number) {
    hash = mix64(hash ^ static_cast<std::uint64_t>(number), 0x9e3779b97f4a7c15u) + 1;
  };

  replica.tree.for_each([&](const std::string& path, const zookeeper::Znode& node) {
    hash = hash_text(node.data ? as_text(*node.data) : "null", hash_text(path, hash));
    for (const zookeeper::AclEntry& entry : node.acl->entries())
      hash = hash_text(entry.id.id, hash) + static_cast<std::uint64_t>(entry.permissions);
    for (const std::int64_t number :
         {node.czxid, node.mzxid, node.pzxid, node.ctime, node.mtime, node.owner, node.ttl_ms})
      add(number);
    for (const std::int32_t number :
         {node.version, node.aversion, node.children_created, node.child_count})
      add(number);
  });
  for (const auto& [id, session] : replica.sessions) add(id);
  for (const auto& [owner, paths] : replica.tree.ephemerals()) {
    for (const std::string_view path : paths) hash = hash_text(path, hash);
    add(static_cast<std::int64_t>(replica.tree.ephemeral_bytes_of(owner)));
  }
  for (const std::string_view path : replica.tree.containers_and_ttl_znodes())
    hash = hash_text(path, hash);
  add(replica.tree.bytes());
  return hash;
}

std::vector<coordination::Change> changes_of(const zookeeper::Outcome& outcome,
                                             const zookeeper::State& replica) {
  std::vector<coordination::Change> changes;
  for (const zookeeper::Change& change : outcome.changes) {
    if (change.type == zookeeper::EventType::children_changed) continue;
    const zookeeper::Znode* const node =
        change.type == zookeeper::EventType::created ? replica.tree.find(change.path) : nullptr;
    changes.push_back({.type = static_cast<coordination::EventType>(change.type),
                       .path = change.path,
                       .owner = node != nullptr ? node->owner : 0,
                       .is_public = change.acl->entries().front().id.scheme == "world"});
  }
  return changes;
}

coordination::DerivedTree derived_from(const zookeeper::DataTree& tree) {
  coordination::DerivedTree derived;
  tree.for_each([&](const std::string& path, const zookeeper::Znode& node) {
    const zookeeper::Stat stat = node.stat();
    derived[path] = {stat.czxid,    stat.mzxid,
                     stat.pzxid,    stat.czxid == 0 ? stat.version : writes_of(stat.version),
                     stat.cversion, stat.num_children};
  });
  for (const auto& [owner, paths] : tree.ephemerals()) {
    for (const std::string_view path : paths) derived[std::string(path)].owner = owner;
  }
  return derived;
}

constexpr checkers::RuleSet fenced_commands{"commands of sessions",
                                            {coordination::anomaly::stale_command_applied}};
constexpr checkers::RuleSet rebuilt_trees{"trees compared with a model of the transactions",
                                          {coordination::anomaly::tree_differs_from_log}};
constexpr checkers::RuleSet compared_trees{"trees compared between servers",
                                           {coordination::anomaly::trees_differ}};

}  // namespace

ReplicaMonitor::ReplicaMonitor(RunState& state)
    : state_(state), model_(derived_from(zookeeper::State::initial().tree)) {}

void ReplicaMonitor::loaded(const std::string& server, const zookeeper::State& replica) {
  coordination::SessionFence& fence = fences_[server] = {};
  for (const auto& [id, session] : replica.sessions)
    fence.opened(id, {session.epoch, session.sequence});
}

void ReplicaMonitor::check_fence(const std::string& server, const zookeeper::Command& command,
                                 const zookeeper::Outcome& outcome) {
  using Kind = zookeeper::Command::Kind;
  using Fence = coordination::SessionFence;
  if (outcome.is_ignored || outcome.session == 0) return;
  Fence& fence = fences_[server];
  if (command.kind == Kind::open) return fence.opened(outcome.session, {});

  Fence::Kind kind = Fence::Kind::request;
  if (command.kind == Kind::resume) kind = Fence::Kind::resume;
  if (command.kind == Kind::expire) kind = Fence::Kind::expire;
  state_.run.count(fenced_commands);
  if (auto finding =
          fence.applied(server, kind, command.session, {command.epoch, command.sequence}))
    state_.run.report(*std::move(finding));
  if (outcome.ends_session) fence.ended(command.session);
}

void ReplicaMonitor::check_model(const std::string& server, const zookeeper::State& replica) {
  if (!model_ || has_reported_ || replica.zxid != state_.newest_zxid()) return;
  state_.run.count(rebuilt_trees);
  if (auto finding = model_->compare(server, derived_from(replica.tree))) {
    state_.run.report(*std::move(finding));
    model_.reset();
  }
}

void ReplicaMonitor::applied(const std::string& server, const zookeeper::State& replica,
                             const zookeeper::Command& command, const zookeeper::Outcome& outcome) {
  using Kind = zookeeper::Command::Kind;
  if (state_.run.skips(
          state_.run.is_beyond_fault_model(),
          "transactions beyond the fault model, because several may have the same zxid"))
    return;
  check_fence(server, command, outcome);
  if (outcome.is_ignored || command.kind == Kind::barrier ||
      outcome.reply.code == zookeeper::OpCode::sync)
    return;

  if (command.kind == Kind::open || command.kind == Kind::resume) {
    const std::int64_t epoch = replica.session(outcome.session)->epoch;
    const auto [newest, is_new] = epochs_.try_emplace(outcome.session, epoch);
    if (is_new || newest->second < epoch) state_.bound_at[outcome.session] = state_.now();
    newest->second = std::max(newest->second, epoch);
  }
  if (command.kind == Kind::resume) return;

  coordination::Transaction transaction{.zxid = replica.zxid,
                                        .at = state_.now(),
                                        .changes = changes_of(outcome, replica),
                                        .ended = outcome.ends_session ? outcome.session : 0,
                                        .is_expiry = command.kind == Kind::expire};
  std::vector<coordination::Transaction>& transactions = state_.history.transactions;
  if (replica.zxid > state_.newest_zxid()) {
    if (state_.run.events.has_listener()) tell(transaction, outcome, command.kind == Kind::open);
    if (model_) model_->apply(transaction);
    transactions.push_back(std::move(transaction));
  } else if (const auto& first =
                 transactions[transactions.size() - 1 -
                              static_cast<std::size_t>(state_.newest_zxid() - replica.zxid)];
             first.changes != transaction.changes || first.ended != transaction.ended) {
    report(server, replica.zxid, "another transaction than the first server that applied it");
  }
  if (replica.zxid % zxids_between_digests == 0) compare(server, replica);
}

void ReplicaMonitor::compare(const std::string& server, const zookeeper::State& replica) {
  if (!digests_.contains(replica.zxid)) check_model(server, replica);
  const std::uint64_t hash = hash_of(replica);
  const Digest& first = digests_.try_emplace(replica.zxid, Digest{server, hash}).first->second;
  if (first.server != server) state_.run.count(compared_trees);
  if (first.hash != hash)
    report(server, replica.zxid,
           fmt::format("other znodes or sessions than {} had there", first.server));
}

void ReplicaMonitor::report(const std::string& server, zookeeper::Zxid zxid,
                            const std::string& what) {
  if (std::exchange(has_reported_, true)) return;
  state_.run.report(
      {.anomaly = std::string(coordination::anomaly::trees_differ),
       .subject = {"replica", server},
       .sentence = fmt::format("at zxid {} {} has {}", zookeeper::hex(zxid), server, what),
       .seen = checkers::Sighting{state_.now(), state_.now()}});
}

/// Adds the session and znode events of a transaction to the run's event log.
void ReplicaMonitor::tell(const coordination::Transaction& transaction,
                          const zookeeper::Outcome& outcome, bool opens) const {
  using coordination::EventType;
  const EventLog& events = state_.run.events;
  const Subject session = coordination::session_subject(outcome.session);
  const std::string zxid = " at zxid " + zookeeper::hex(transaction.zxid);

  if (opens)
    events.add(std::string(event::session_opened), "opened " + session.name + zxid, {session},
               Weight::detail);
  if (outcome.ends_session) {
    std::vector<Subject> subjects{session};
    for (const coordination::Change& change : transaction.changes)
      subjects.push_back(coordination::znode_subject(change.path));
    events.add(std::string(transaction.is_expiry ? event::session_expired : event::session_closed),
               (transaction.is_expiry ? "expired " : "closed ") + session.name + zxid, subjects,
               transaction.is_expiry ? Weight::alarming : Weight::notable, {transaction.zxid});
  }

  if (outcome.reply.code == zookeeper::OpCode::multi &&
      outcome.reply.first_error() != zookeeper::ErrorCode::ok)
    events.add("multi.failed", "undid a multi that had failed" + zxid, {{"znode", ""}},
               Weight::routine);

  for (const coordination::Change& change : transaction.changes) {
    const std::string parent =
        change.path.substr(0, std::max<std::size_t>(change.path.rfind('/'), 1));
    const std::vector subjects{coordination::znode_subject(change.path),
                               coordination::znode_subject(parent)};
    const std::string owner = change.owner != 0 ? " for " + session.name : "";
    if (change.type == EventType::created)
      events.add(std::string(event::znode_created), "created " + change.path + owner + zxid,
                 subjects, Weight::routine, {transaction.zxid});
    if (change.type == EventType::deleted)
      events.add(std::string(event::znode_deleted), "deleted " + change.path + zxid, subjects,
                 Weight::routine, {transaction.zxid});
    if (change.type == EventType::data_changed)
      events.add("znode.set", "set " + change.path + zxid, subjects, Weight::routine,
                 {transaction.zxid});
  }
}

}  // namespace faultline::harness::zk
