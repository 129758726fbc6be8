// The requests that a server handles by itself: reads, watches, authentication, and the writes that
// it refuses before they reach the log.
#include <algorithm>
#include <utility>

#include "zookeeper/catalog/probes.h"
#include "zookeeper/protocol/path.h"
#include "zookeeper/server/connection.h"
#include "zookeeper/server/membership.h"
#include "zookeeper/server/service.h"
#include "zookeeper/tree/reads.h"

namespace faultline::zookeeper {
namespace {

constexpr TracePoint too_many_ephemerals{"zookeeper.too_many_ephemerals", TraceLevel::warning};

// The size is limited, because each write stores the connection's identities in the log.
constexpr std::size_t identities_bytes_max = 2048;

constexpr TracePoint reconfig_refused{"zookeeper.reconfig_refused", TraceLevel::warning};

bool may_grow_tree(const Operation& operation) {
  return is_create(operation.code) || operation.code == OpCode::set_data ||
         operation.code == OpCode::set_acl;
}

bool asks_for_ttl(const Operation& operation) {
  return is_create(operation.code) && has_ttl(operation.mode);
}

bool any_operation(const Request& request, bool (*holds)(const Operation&)) {
  return holds(request.operation) || std::ranges::any_of(request.multi, holds);
}

}  // namespace

/// Returns the error with which this server refuses the request, or `ok`. Each server checks the
/// limits locally, so writes in progress may exceed them slightly.
ErrorCode Connection::refusal_of(const Request& request, const WriteCost& cost) const {
  if (request.code() == OpCode::sasl) return ErrorCode::auth_failed;
  if (request.code() == OpCode::reconfig) return refusal_of(request.reconfig);
  if (!service_.config.has_ttl_znodes && any_operation(request, asks_for_ttl))
    return ErrorCode::unimplemented;
  if (any_operation(request, may_grow_tree) && !service_.admits_growth())
    return ErrorCode::quota_exceeded;

  // A session's ephemeral znodes are limited, because ending the session deletes them all in one
  // transaction, which cannot yield.
  if (cost.ephemeral_bytes == 0) return ErrorCode::ok;
  const std::size_t held =
      service_.replica.state().tree.ephemeral_bytes_of(session_) + queued_ephemeral_bytes_;
  if (std::cmp_less_equal(held + cost.ephemeral_bytes, service_.config.ephemeral_bytes_max))
    return ErrorCode::ok;
  ++service_.refused_ephemerals;
  service_.env.trace.emit(
      too_many_ephemerals,
      {{"session", hex(session_)}, {"maxEphemeralBytes", service_.config.ephemeral_bytes_max}});
  return ErrorCode::quota_exceeded;
}

/// Refuses a reconfig if it is disabled, if no majority of the new participants is running, or if a
/// joining server runs at another address. The tree makes all other checks when it applies the
/// request. Suspends.
ErrorCode Connection::refusal_of(const Reconfig& change) const {
  if (!service_.config.is_reconfig_enabled) return ErrorCode::reconfig_disabled;
  if (service_.config.members.empty()) return ErrorCode::unimplemented;

  const Result<Members> members =
      reconfigured(service_.replica.state().configuration().members, change);
  const StoredAcl& acl = *service_.replica.state().tree.find(config_path)->acl;
  if (!members || !AccessCheck(identities_).permits(acl, permission::write)) return ErrorCode::ok;

  const auto live_servers = service_.sessions.live_servers();
  const auto live = std::ranges::count_if(live_servers, [&](std::int32_t id) {
    return members->contains(id) && !members->at(id).is_observer;
  });
  if (static_cast<std::size_t>(live) <= count_participants(*members) / 2)
    return ErrorCode::new_config_no_quorum;

  const Members present = service_.replica.state().configuration().members;
  const bool removes_voter =
      !std::ranges::includes(participants_of(*members), participants_of(present));
  if (removes_voter && !majority_answers(service_.env.tasks, service_.replica.node(), *members))
    return ErrorCode::new_config_no_quorum;

  // A server that does not run yet may join, as in Apache ZooKeeper. It gets no vote until it
  // answers at its address (membership.h).
  for (const std::int32_t id : live_servers) {
    if (present.contains(id) || !members->contains(id) || is_wildcard(members->at(id).address))
      continue;
    const Result<> answered =
        service_.replica.node().check_address({raft::NodeId(id), {}}, members->at(id).address);
    if (answered) continue;
    service_.env.trace.emit(reconfig_refused, {{"why", answered.error().detail}});
    return ErrorCode::bad_arguments;
  }
  return ErrorCode::ok;
}

Reply Connection::carry_out(const Request& request) {
  const Operation& operation = request.operation;
  const auto outcome = [&](ErrorCode error) {
    return Reply{.code = operation.code, .error = error};
  };
  const auto unless = [&](bool succeeded, ErrorCode error) {
    return outcome(succeeded ? ErrorCode::ok : error);
  };
  WatchTable& watches = service_.watches;

  switch (operation.code) {
    case OpCode::ping:
    case OpCode::sync: return {.code = operation.code, .path = operation.path};
    case OpCode::auth: return outcome(authenticate(request.credentials));
    case OpCode::who_am_i: return {.code = operation.code, .ids = user_names(identities_)};
    case OpCode::set_watches:
    case OpCode::set_watches2: return outcome(restore_watches(request.watches));
    case OpCode::add_watch:
      return unless(watches.add(id_, operation.path,
                                operation.recursive ? watch::recursive : watch::persistent),
                    ErrorCode::quota_exceeded);
    case OpCode::check_watches:
      return unless(watches.has(id_, operation.path, kinds_of(operation.watcher_type)),
                    ErrorCode::no_watcher);
    case OpCode::remove_watches:
      return unless(watches.remove(id_, operation.path, kinds_of(operation.watcher_type)),
                    ErrorCode::no_watcher);
    default: return read_and_watch(request);
  }
}

/// Yields only for a request that visits descendants.
Reply Connection::read_and_watch(const Request& request) {
  const DataTree& tree = service_.replica.state().tree;
  Reply reply = begin_read(tree, request, session_, access_);
  const WatchKinds kind = watch_of(request.operation, reply.error);
  if (kind != 0 && !service_.watches.add(id_, request.operation.path, kind))
    reply.error = ErrorCode::quota_exceeded;
  finish_read(tree, request, reply, maybe_yield);
  return reply;
}

ErrorCode Connection::authenticate(const Id& credentials) {
  if (credentials.scheme == "ip") return ErrorCode::ok;
  if (credentials.scheme == "x509" && std::ranges::count(identities_, "x509", &Id::scheme) > 0)
    return ErrorCode::ok;
  if (credentials.scheme != "digest") return ErrorCode::auth_failed;

  const Id identity = digest_identity(credentials.id);
  if (std::ranges::count(identities_, identity) > 0) return ErrorCode::ok;

  std::size_t bytes = identity.id.size();
  for (const Id& known : identities_) bytes += known.scheme.size() + known.id.size();
  if (bytes > identities_bytes_max) return ErrorCode::auth_failed;

  identities_.push_back(identity);
  if (identity.id == service_.config.super_digest.reveal()) identities_.push_back(super_user());
  return ErrorCode::ok;
}

/// This function yields. But each watch is either triggered for a missed change or registered in a
/// single step, so no change goes unnoticed.
ErrorCode Connection::restore_watches(const WatchSet& watches) {
  constexpr std::size_t paths_between_pauses = 64;
  std::size_t count = 0;
  const auto goes_on = [&] {
    if (++count % paths_between_pauses == 0) maybe_yield();
    return !tasks_.cancelled();
  };
  bool all_fit = true;
  const auto add = [&](const std::string& path, WatchKinds kind) {
    all_fit = all_fit && service_.watches.add(id_, path, kind);
  };

  for (const auto& [list, paths] :
       {std::pair(Restored::data, &watches.data), std::pair(Restored::exist, &watches.exist),
        std::pair(Restored::children, &watches.children)}) {
    for (auto path = paths->begin(); path != paths->end() && goes_on(); ++path) {
      const Znode* const node = service_.replica.state().tree.find(*path);
      if (const std::optional<EventType> missed =
              missed_event(list, node, watches.last_zxid_seen)) {
        reachable(probes::watch_caught_up);
        encode_event(output_, {*missed, *path, node != nullptr ? node->acl : nullptr}, -1);
        check_unsent_events();
      } else {
        add(*path, list == Restored::children ? watch::children : watch::data);
      }
    }
  }

  for (const auto& [kind, paths] : {std::pair(watch::persistent, &watches.persistent),
                                    std::pair(watch::recursive, &watches.recursive)}) {
    for (auto path = paths->begin(); path != paths->end() && goes_on(); ++path) add(*path, kind);
  }

  // Close the connection, because clients ignore the response to setWatches and would wait for the
  // events forever.
  if (!all_fit) close("its watches exceed maxWatchBytes");
  return ErrorCode::ok;
}

}  // namespace faultline::zookeeper
