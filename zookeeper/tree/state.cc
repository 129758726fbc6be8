// A resume, a barrier, a `sync` and an ignored command take no zxid, and every replica skips a
// command that does not parse. A session's id is the next free number if an imported session has
// the usual one.
#include "zookeeper/tree/state.h"

#include "base/check.h"
#include "zookeeper/catalog/bugs.h"
#include "zookeeper/catalog/counters.h"
#include "zookeeper/catalog/probes.h"
#include "zookeeper/protocol/path.h"

namespace faultline::zookeeper {
namespace {

// Session ids look like the ids of Apache ZooKeeper's server 1. Only a session's password is
// secret, not its id.
constexpr SessionId first_session_id = SessionId{1} << 56;

Outcome ignored() { return {.is_ignored = true}; }

/// Starts a transaction with the next zxid.
Transaction begin_transaction(State& state, const Command& command) {
  return {state.tree, ++state.zxid, command.time_ms, command.session, command.identities};
}

Outcome open_session(State& state, const Command& command) {
  SessionId id = first_session_id + ++state.zxid;
  while (state.sessions.contains(id)) ++id;  // Skip the ids of imported sessions.
  state.sessions[id] = {.password = command.password, .timeout_ms = command.timeout_ms};
  return {.session = id};
}

Outcome resume_session(State& state, const Command& command) {
  const auto found = state.sessions.find(command.session);
  if (found == state.sessions.end() || found->second.epoch != command.epoch) return ignored();
  found->second = {.password = found->second.password,
                   .timeout_ms = command.timeout_ms,
                   .epoch = command.epoch + 1};
  return {.session = command.session};
}

Outcome end_session(State& state, const Command& command) {
  Transaction transaction = begin_transaction(state, command);
  transaction.erase_ephemerals();
  ENSURE(state.tree.ephemeral_bytes_of(command.session) == 0);
  state.sessions.erase(command.session);
  return {.session = command.session,
          .ends_session = true,
          .reply = {.code = OpCode::close},
          .changes = transaction.take_changes()};
}

Outcome expire_session(State& state, const Command& command) {
  const Session* const session = state.session(command.session);
  return session == nullptr || session->epoch != command.epoch ? ignored()
                                                               : end_session(state, command);
}

void set_members(State& state, Transaction& transaction, const Members& members) {
  transaction.set(config_path, Slice::copy_of(to_string(Configuration{members, state.zxid})));
}

Reply reconfigure(State& state, Transaction& transaction, const Reconfig& change,
                  const Identities& identities) {
  const auto failure = [](ErrorCode error) {
    return Reply{.code = OpCode::reconfig, .error = error};
  };
  const Configuration present = state.configuration();
  if (present.members.empty()) return failure(ErrorCode::unimplemented);
  if (change.from_version != -1 && change.from_version != present.version)
    return failure(ErrorCode::bad_version);
  const Result<Members> members = reconfigured(present.members, change);
  if (!members) return failure(ErrorCode::bad_arguments);
  if (!AccessCheck(identities).permits(*state.tree.find(config_path)->acl, permission::write))
    return failure(ErrorCode::no_auth);

  set_members(state, transaction, *members);
  const Znode& config = *state.tree.find(config_path);
  return {.code = OpCode::reconfig, .data = config.data, .stat = config.stat()};
}

/// Returns whether the command is the next request of its session's current connection. If so,
/// marks the command as applied.
bool takes_turn(State& state, const Command& command) {
  const auto found = state.sessions.find(command.session);
  if (bug(bugs::zookeeper_1208) && found == state.sessions.end()) return true;
  if (found == state.sessions.end() || found->second.epoch != command.epoch) {
    reachable(probes::write_fenced);
    return false;
  }

  Session& session = found->second;
  if (command.sequence != session.sequence + 1) {
    reachable(command.sequence <= session.sequence ? probes::write_repeated
                                                   : probes::write_too_early);
    return false;
  }
  session.sequence = command.sequence;
  return true;
}

Result<Outcome> apply_request(State& state, const Command& command) {
  const Result<Request> request = from_jute<Request>(command.request);
  if (!request || !is_logged(request->code()))
    return Error(Errc::invalid_argument, "a logged request that is no write");
  if (!takes_turn(state, command)) return ignored();
  if (request->code() == OpCode::close) return end_session(state, command);

  Outcome outcome{.session = command.session};
  if (request->code() == OpCode::sync) {
    outcome.reply = {.code = OpCode::sync, .path = request->operation.path};
    return outcome;
  }

  Transaction transaction = begin_transaction(state, command);
  switch (request->code()) {
    case OpCode::multi: outcome.reply = transaction.multi(request->multi); break;
    case OpCode::reconfig:
      outcome.reply = reconfigure(state, transaction, request->reconfig, command.identities);
      break;
    default: outcome.reply = transaction.write(request->operation);
  }
  outcome.changes = transaction.take_changes();
  return outcome;
}

Outcome reap(State& state, const Command& command) {
  const Znode* const node = state.tree.find(command.text);
  if (node == nullptr || !node->is_due(command.time_ms)) return ignored();
  Transaction transaction = begin_transaction(state, command);
  transaction.erase(command.text);
  return {.changes = transaction.take_changes()};
}

Result<Outcome> configure(State& state, const Command& command) {
  const Members members = TRY(reconfigured({}, {.members = command.text}));
  if (members == state.configuration().members) return ignored();
  Transaction transaction = begin_transaction(state, command);
  set_members(state, transaction, members);
  return Outcome{.changes = transaction.take_changes()};
}

}  // namespace

State State::initial() {
  const auto open = std::make_shared<const StoredAcl>(open_acl());
  const auto readable =
      std::make_shared<const StoredAcl>(Acl{{permission::read, {"world", "anyone"}}});
  State state;
  state.zxid = first_value<Zxid>(counters::zxid, 0);
  state.tree.exchange(root_path, Znode{.data = Slice(), .acl = open, .child_count = 1});
  state.tree.exchange(system_path, Znode{.data = Slice(), .acl = open, .child_count = 2});
  state.tree.exchange(config_path, Znode{.data = Slice(), .acl = readable, .aversion = -1});
  state.tree.exchange(quota_path, Znode{.data = Slice(), .acl = open});
  return state;
}

Result<Outcome> State::apply(const Command& command) {
  switch (command.kind) {
    case Command::Kind::open: return open_session(*this, command);
    case Command::Kind::resume: return resume_session(*this, command);
    case Command::Kind::barrier: return Outcome();
    case Command::Kind::request: return apply_request(*this, command);
    case Command::Kind::expire: return expire_session(*this, command);
    case Command::Kind::reap: return reap(*this, command);
    case Command::Kind::configure: return configure(*this, command);
  }
  return Error(Errc::invalid_argument, "a command of an unknown kind");
}

const Session* State::session(SessionId id) const {
  const auto found = sessions.find(id);
  return found == sessions.end() ? nullptr : &found->second;
}

Configuration State::configuration() const {
  const Result<Configuration> parsed =
      parse_configuration(as_text(tree.find(config_path)->data.value_or(Slice())));
  return parsed ? *parsed : Configuration();
}

}  // namespace faultline::zookeeper
