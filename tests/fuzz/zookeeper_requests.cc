// Treats arbitrary bytes as frames from ZooKeeper clients. Each request that parses either reads or
// changes the tree. The lowest bit of the request's xid selects one of two sessions, and the xid
// also serves as the time.
//
// Requests and replies must survive a round trip. A failed write must leave the znodes unchanged,
// and a repeated request must be applied only once. A snapshot written during the requests must
// hold the state at its start. The final state must survive a snapshot.
#include <array>
#include <optional>
#include <vector>

#include "base/check.h"
#include "zookeeper/tree/reads.h"
#include "zookeeper/tree/snapshot.h"
#include "zookeeper/tree/watches.h"

namespace faultline::zookeeper {
namespace {

/// Encodes `record` and decodes it into `blank`, which holds the fields that a reader knows in
/// advance.
template <class Record>
void ensure_round_trip(const Record& record, Record blank) {
  const Slice written = to_jute(record);
  JuteReader reader(written);
  ENSURE(reader(blank));
  ENSURE(reader.remaining() == 0);
  ENSURE(as_text(to_jute(blank)) == as_text(written));
  static_cast<void>(to_string(record));  // any content can be printed
}

void ensure_round_trip(const Reply& reply) {
  ensure_round_trip(reply, Reply{.code = reply.code, .error = reply.error});
}

std::vector<std::pair<std::string, Stat>> stats_of(const DataTree& tree) {
  std::vector<std::pair<std::string, Stat>> stats;
  tree.for_each(
      [&](const std::string& path, const Znode& node) { stats.emplace_back(path, node.stat()); });
  return stats;
}

class Server {
 public:
  Server() {
    const Command configure{.kind = Command::Kind::configure,
                            .text = "server.1=a:2888:3888;2181,server.2=b:2888:3888;2181"};
    ENSURE(state_.apply(configure).has_value());
  }

  void serve(const Slice& frame) {
    const Result<Request> request = from_jute<Request>(frame);
    if (!request) return;
    ensure_round_trip(*request, Request());
    Client& client = clients_.at(static_cast<std::size_t>(request->xid & 1));
    if (state_.session(client.session) == nullptr) {
      client = {.session = state_.apply({.kind = Command::Kind::open, .timeout_ms = 1000})->session,
                .identities = {{"ip", "10.0.0.1"}}};
    }
    if (is_logged(request->code())) {
      write(client, frame, request->xid);
    } else {
      respond(client, *request);
    }
    reap(request->xid);
    continue_snapshot();
  }

  void finish() {
    while (writer_) continue_snapshot();
    const Slice snapshot = encode_snapshot(state_);
    State restored = decode_snapshot(snapshot).value();
    ENSURE(as_text(encode_snapshot(restored)) == as_text(snapshot));
    ENSURE(restored.tree.ephemerals() == state_.tree.ephemerals());
    ENSURE(restored.tree.containers_and_ttl_znodes() == state_.tree.containers_and_ttl_znodes());
    for (const auto& [owner, paths] : state_.tree.ephemerals())
      ENSURE(state_.session(owner) != nullptr);
    for (const Client& client : clients_) watches_.remove_all(watcher_of(client));
    ENSURE(watches_.size() == 0);
    while (watches_.sweep()) {
    }
    ENSURE(watches_.path_count() == 0);
  }

 private:
  struct Client {
    SessionId session = 0;
    Identities identities{};
  };

  static Watcher watcher_of(const Client& client) { return static_cast<Watcher>(client.session); }

  void write(const Client& client, const Slice& frame, std::int64_t time_ms) {
    const Command made{.kind = Command::Kind::request,
                       .session = client.session,
                       .sequence = state_.session(client.session)->sequence + 1,
                       .time_ms = time_ms,
                       .identities = client.identities,
                       .request = frame};
    const Command command = from_jute<Command>(to_jute(made)).value();
    const auto before = stats_of(state_.tree);
    const Outcome outcome = state_.apply(command).value();
    ENSURE(!outcome.is_ignored);
    ensure_round_trip(outcome.reply);
    if (outcome.reply.first_error() != ErrorCode::ok) {
      ENSURE(outcome.changes.empty());
      ENSURE(stats_of(state_.tree) == before);
    }
    if (outcome.ends_session) watches_.remove_all(watcher_of(client));
    ENSURE(watches_.fire(outcome.changes).receivers.size() <= clients_.size());
    ENSURE(state_.apply(command)->is_ignored);
  }

  void respond(Client& client, const Request& request) {
    const Operation& operation = request.operation;
    switch (request.code()) {
      case OpCode::auth:
        client.identities.push_back(digest_identity(request.credentials.id));
        return;
      case OpCode::remove_watches:
        watches_.remove(watcher_of(client), operation.path, kinds_of(operation.watcher_type));
        return;
      case OpCode::add_watch:
        watches_.add(watcher_of(client), operation.path,
                     operation.recursive ? watch::recursive : watch::persistent);
        return;
      case OpCode::exists:
      case OpCode::get_data:
      case OpCode::get_acl:
      case OpCode::get_children:
      case OpCode::get_children2:
      case OpCode::get_all_children_number:
      case OpCode::get_ephemerals:
      case OpCode::multi_read: break;
      default: return;
    }
    AccessCheck access(client.identities);
    Reply reply = begin_read(state_.tree, request, client.session, access);
    finish_read(state_.tree, request, reply, no_pause);
    ensure_round_trip(reply);
    if (reply.code == OpCode::get_children2)
      ENSURE(std::ssize(reply.names) == reply.stat.num_children);
    if (const WatchKinds kind = watch_of(operation, reply.error))
      watches_.add(watcher_of(client), operation.path, kind);
  }

  void reap(std::int64_t time_ms) {
    const DataTree::Paths& candidates = state_.tree.containers_and_ttl_znodes();
    for (const std::string& path : std::vector<std::string>(candidates.begin(), candidates.end()))
      ENSURE(state_.apply({.kind = Command::Kind::reap, .time_ms = time_ms, .text = path})
                 .has_value());
  }

  /// Adds one znode to the current snapshot, starting a new snapshot if necessary.
  void continue_snapshot() {
    if (!writer_) {
      expected_ = encode_snapshot(state_);
      writer_.emplace(state_);
    }
    pieces_.push_back(writer_->next(1));
    if (!pieces_.back().empty()) return;
    ENSURE(as_text(concatenate(pieces_)) == as_text(expected_));
    pieces_.clear();
    writer_.reset();
  }

  State state_ = State::initial();
  std::array<Client, 2> clients_{};
  WatchTable watches_{4096};
  std::optional<SnapshotWriter> writer_;
  std::vector<Slice> pieces_;
  Slice expected_;  // The snapshot that `writer_` must produce.
};

}  // namespace
}  // namespace faultline::zookeeper

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  zookeeper::Server server;
  zookeeper::JuteReader frames(Slice::copy_of(Bytes(data, size)));
  for (Slice frame; frames(frame);) server.serve(frame);
  server.finish();
  return 0;
}
