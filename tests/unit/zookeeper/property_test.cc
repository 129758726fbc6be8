// Runs random writes, multis and session closes on a few paths, and compares the results with a
// model. The model has no index, and undoes a multi by restoring a copy.
#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "base/random.h"
#include "rig.h"
#include "zookeeper/protocol/path.h"
#include "zookeeper/tree/paths_view.h"

namespace faultline::zookeeper {
namespace {

constexpr std::uint64_t seeds = 100;
constexpr int steps = 150;

struct Model {
  struct Node {
    Stat stat{};
    std::string data{};
    int children_created = 0;
  };
  // The root's only child is /zookeeper.
  std::map<std::string, Node> nodes{{"/", {.stat = {.cversion = -1, .num_children = 1}}}};

  Node& parent(const std::string& path) { return nodes.at(std::string(parent_of(path))); }

  void count_child(const std::string& path, int change, Zxid zxid) {
    Stat& stat = parent(path).stat;
    stat.num_children += change;
    ++stat.cversion;
    stat.pzxid = zxid;
  }

  ErrorCode add(const Operation& operation, SessionId session, Zxid zxid, std::int64_t time_ms) {
    std::string path = operation.path;
    if (!nodes.contains(std::string(parent_of(path)))) return ErrorCode::no_node;
    if (is_sequential(operation.mode))
      path += std::to_string(10'000'000'000 + parent(path).children_created).substr(1);
    if (nodes.contains(path)) return ErrorCode::node_exists;
    if (parent(path).stat.ephemeral_owner != 0) return ErrorCode::no_children_for_ephemerals;
    const SessionId owner = is_ephemeral(operation.mode) ? session : 0;
    nodes[path].stat = {.czxid = zxid,
                        .mzxid = zxid,
                        .ctime = time_ms,
                        .mtime = time_ms,
                        .ephemeral_owner = owner,
                        .pzxid = zxid};
    ++parent(path).children_created;
    count_child(path, 1, zxid);
    return ErrorCode::ok;
  }

  ErrorCode write(const Operation& operation, SessionId session, Zxid zxid, std::int64_t time_ms) {
    if (operation.code == OpCode::create) return add(operation, session, zxid, time_ms);
    if (!nodes.contains(operation.path)) return ErrorCode::no_node;
    Node& node = nodes.at(operation.path);
    if (operation.version != any_version && operation.version != node.stat.version)
      return ErrorCode::bad_version;
    if (operation.code == OpCode::set_data) {
      node.data = as_text(*operation.data);
      node.stat.data_length = static_cast<std::int32_t>(node.data.size());
      ++node.stat.version;
      node.stat.mzxid = zxid;
      node.stat.mtime = time_ms;
    } else if (operation.code == OpCode::remove) {
      if (node.stat.num_children > 0) return ErrorCode::not_empty;
      nodes.erase(operation.path);
      count_child(operation.path, -1, zxid);
    }
    return ErrorCode::ok;
  }

  ErrorCode apply(const Request& request, SessionId session, Zxid zxid, std::int64_t time_ms) {
    if (request.code() == OpCode::close) {
      for (const auto& [path, node] : std::map(nodes)) {
        if (node.stat.ephemeral_owner == session) write(erase(path), session, zxid, time_ms);
      }
      return ErrorCode::ok;
    }
    Model changed = *this;
    for (const Operation& operation :
         request.code() == OpCode::multi ? request.multi : std::vector{request.operation}) {
      if (const ErrorCode error = changed.write(operation, session, zxid, time_ms);
          error != ErrorCode::ok)
        return error;
    }
    *this = changed;
    return ErrorCode::ok;
  }

  std::vector<std::string> children_of(const std::string& path) const {
    std::set<std::string> names;
    if (path == root_path) names.emplace("zookeeper");
    for (const auto& [other, node] : nodes) {
      if (other != root_path && parent_of(other) == path) names.emplace(last_name_in(other));
    }
    return {names.begin(), names.end()};
  }

  /// The first path at which the tree differs, or nothing.
  std::string difference(const DataTree& tree) const {
    for (const auto& [path, node] : nodes) {
      const Znode* const real = tree.find(path);
      if (real == nullptr || real->stat() != node.stat) return path;
      if (as_text(real->data.value_or(Slice())) != node.data ||
          tree.children_of(path) != children_of(path))
        return path;
    }
    constexpr std::size_t system_znodes = 3;
    return tree.size() == nodes.size() + system_znodes &&
                   PathsView(tree, no_pause).count_descendants("/") + 1 == tree.size()
               ? ""
               : "the size";
  }
};

class Clients : public Rig {
 public:
  explicit Clients(std::uint64_t seed) : random(seed) {}

  SessionId session() {
    SessionId& id = sessions_.at(random.below(sessions_.size()));
    if (state.session(id) == nullptr) id = open();
    return id;
  }

  Operation operation() {
    // "a-" sorts between "a" and "a/", which exposes a wrong key order in the tree.
    constexpr std::array names{"/a", "/a-", "/b"};
    std::string path;
    for (std::uint64_t depth = 1 + random.below(1 + random.below(3)); depth > 0; --depth)
      path += names.at(random.below(names.size()));
    const std::uint64_t kind = random.below(10);
    if (kind < 4)
      return create(path,
                    kind < 2 ? CreateMode::persistent : static_cast<CreateMode>(random.below(4)));
    Operation chosen{.code = OpCode::check, .path = path};
    if (kind < 6) {
      chosen = erase(path);
    } else if (kind < 9) {
      chosen = set(path, std::to_string(random.below(1000)));
    }
    if (random.chance({1, 4})) chosen.version = static_cast<std::int32_t>(random.below(2));
    return chosen;
  }

  std::vector<Operation> operations() {
    std::vector<Operation> some(1 + random.below(4));
    for (Operation& each : some) each = operation();
    return some;
  }

  Request request() {
    ++time_ms;
    if (random.chance({1, 20})) return {.operation = {.code = OpCode::close}};
    const Operation single = operation();
    return single.code == OpCode::check || random.chance({1, 4}) ? multi(operations())
                                                                 : Request{.operation = single};
  }

  Command next_command() {
    const SessionId id = session();
    return command(id, request());
  }

  void act(int count) {
    for (; count > 0; --count) apply(next_command());
  }

  RandomStream random;

 private:
  std::array<SessionId, 3> sessions_{};
};

TEST_CASE("random requests give the errors, znodes and stats of the model") {
  std::set<ErrorCode> seen;
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    Clients clients(seed);
    Model model;
    for (int step = 0; step < steps; ++step) {
      const SessionId session = clients.session();
      const Request request = clients.request();
      CAPTURE(seed, step, to_string(request));
      const ErrorCode expected =
          model.apply(request, session, clients.state.zxid + 1, clients.time_ms);
      REQUIRE(clients.send(session, request).reply.first_error() == expected);
      const std::string difference = model.difference(clients.state.tree);
      CAPTURE(difference);
      REQUIRE(difference.empty());
      seen.insert(expected);
    }
  }
  CHECK(seen == std::set{ErrorCode::ok, ErrorCode::no_node, ErrorCode::node_exists,
                         ErrorCode::bad_version, ErrorCode::not_empty,
                         ErrorCode::no_children_for_ephemerals});
}

TEST_CASE("a failed multi takes a zxid and leaves no other trace") {
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    CAPTURE(seed);
    Clients clients(seed);
    clients.act(30);
    const SessionId session = clients.session();
    State expected = decode_snapshot(encode_snapshot(clients.state)).value();
    ++expected.zxid;
    ++expected.sessions.at(session).sequence;

    std::vector<Operation> operations = clients.operations();
    operations.insert(operations.begin(), create("/first-", CreateMode::ephemeral_sequential));
    operations.insert(operations.end(), {erase("/missing"), create("/last")});
    const Outcome outcome = clients.send(session, multi(operations));
    REQUIRE(outcome.reply.multi.size() == operations.size());
    CHECK(outcome.reply.multi.front().error == ErrorCode::ok);
    CHECK(outcome.reply.multi.back().error == ErrorCode::runtime_inconsistency);
    CHECK(outcome.changes.empty());
    CHECK(clients.snapshot() == std::string(as_text(encode_snapshot(expected))));
    CHECK(clients.state.tree.ephemerals() == expected.tree.ephemerals());
    CHECK(clients.state.tree.bytes() == expected.tree.bytes());
  }
}

TEST_CASE("a duplicate command in the log changes nothing") {
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    CAPTURE(seed);
    Clients once(seed);
    Clients repeating(seed);
    RandomStream random(seed + seeds);
    std::vector<Command> log;
    for (int step = 0; step < steps; ++step) {
      once.act(1);
      log.push_back(repeating.next_command());
      REQUIRE_FALSE(repeating.apply(log.back()).is_ignored);
      REQUIRE(repeating.apply(log.back()).is_ignored);
      REQUIRE(repeating.apply(log.at(random.below(log.size()))).is_ignored);
    }
    CHECK(repeating.snapshot() == once.snapshot());
  }
}

TEST_CASE("the end of a session deletes its ephemeral znodes and no others") {
  std::size_t deleted_in_all = 0;
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    CAPTURE(seed);
    Clients clients(seed);
    clients.act(60);
    const SessionId session = clients.session();
    std::set<std::string> owned;
    clients.state.tree.for_each([&](const std::string& path, const Znode& node) {
      if (node.owner == session) owned.insert(path);
    });
    const std::size_t size_before = clients.state.tree.size();

    const Outcome outcome =
        seed % 2 == 0 ? clients.send(session, {.operation = {.code = OpCode::close}})
                      : clients.apply({.kind = Command::Kind::expire, .session = session});
    std::set<std::string> deleted;
    for (const Change& change : outcome.changes) {
      if (change.type == EventType::deleted && !clients.has(change.path))
        deleted.insert(change.path);
    }
    CHECK(outcome.ends_session);
    CHECK(deleted == owned);
    CHECK(clients.state.tree.size() == size_before - owned.size());
    CHECK_FALSE(clients.state.sessions.contains(session));
    deleted_in_all += deleted.size();
  }
  CHECK(deleted_in_all > 0);
}

TEST_CASE("a snapshot that is written between writes holds the state at its beginning") {
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    CAPTURE(seed);
    Clients clients(seed);
    clients.act(60);
    const std::string expected = clients.snapshot();
    SnapshotWriter writer(clients.state);
    std::vector<Slice> pieces;
    do {
      clients.act(static_cast<int>(clients.random.below(12)));
      pieces.push_back(writer.next(1 + clients.random.below(300)));
    } while (!pieces.back().empty());
    CHECK(std::string(as_text(concatenate(pieces))) == expected);
  }
}

TEST_CASE("a replica that is restored from a snapshot goes on like the original") {
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    CAPTURE(seed);
    Clients original(seed);
    Clients restored(seed);
    original.act(steps);
    for (int part = 0; part < 3; ++part) {
      restored.act(steps / 3);
      restored.state = decode_snapshot(encode_snapshot(restored.state)).value();
    }
    CHECK(restored.snapshot() == original.snapshot());
  }
}

TEST_CASE("a snapshot that is cut off at any byte is corrupt") {
  Clients clients(1);
  clients.act(30);
  const Slice snapshot = encode_snapshot(clients.state);
  for (std::size_t size = 0; size < snapshot.size(); ++size) {
    CAPTURE(size);
    REQUIRE(decode_snapshot(snapshot.part(0, size)).error().code == Errc::corrupt);
  }
}

}  // namespace
}  // namespace faultline::zookeeper
