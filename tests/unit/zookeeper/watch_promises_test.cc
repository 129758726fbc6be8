// What watches promise: a client that caches what it has read with a watch, and reads again after
// each event, ends up with the truth. Clients read in all ways that set a watch, and lose their
// connections. Writers use multis, failing multis, and ephemeral znodes whose sessions end.
#include <map>

#include "base/counter.h"
#include "base/random.h"
#include "rig.h"
#include "zookeeper/tree/reads.h"
#include "zookeeper/tree/watches.h"

namespace faultline::zookeeper {
namespace {

constexpr std::array<const char*, 5> watched_paths{"/a", "/b", "/a/x", "/a/y", "/a/x/deep"};

class Caches : public Rig {
 public:
  explicit Caches(std::uint64_t seed) : random_(seed), writer_(open()), clients_(1 + seed % 3) {
    for (Client& client : clients_) client.connection = ++last_connection_;
  }

  void disturb() {
    Client& client = clients_[random_.below(clients_.size())];
    switch (random_.below(12)) {
      case 0: return client.connection == 0 ? reconnect(client) : disconnect(client);
      case 1: return deliver(send(writer_, multi({some_write(), some_write(), some_write()})));
      case 2:
        if (!random_.chance({1, 3})) return;
        deliver(send(writer_, {.operation = {.code = OpCode::close}}));
        writer_ = open();
        return;
      case 3:
      case 4:
      case 5:
      case 6: return deliver(send(writer_, {.operation = some_write()}));
      default:
        if (client.connection != 0) read(client);
    }
  }

  void check() {
    for (const Client& client : clients_) {
      if (client.connection == 0) continue;
      for (const auto& [key, value] : client.cache) {
        CAPTURE(key.second);
        REQUIRE(value == truth_of(key));
      }
    }
  }

 private:
  using Key = std::pair<Restored, std::string>;
  struct Client {
    Watcher connection = 0;  // It is 0 while the client has none.
    Zxid last_zxid_seen = 0;
    std::map<Key, std::string> cache;  // Each entry has a watch, whose event removes it.
  };

  std::string some_path() { return watched_paths[random_.below(watched_paths.size())]; }

  Operation some_write() {
    switch (random_.below(5)) {
      case 0: return erase(some_path());
      case 1: return set(some_path(), std::to_string(random_.next()));
      case 2: return create(some_path(), CreateMode::ephemeral);
      default: return create(some_path());
    }
  }

  // The zxids tell a znode from an earlier one with the same name and data.
  std::string truth_of(const Key& key) const {
    const Znode* const node = state.tree.find(key.second);
    if (node == nullptr) return "missing";
    if (key.first != Restored::children) return std::to_string(node->mzxid);
    std::string text = std::to_string(node->czxid);
    for (const std::string& name : state.tree.children_of(key.second))
      text += " " + name + std::to_string(state.tree.find(key.second + "/" + name)->czxid);
    return text;
  }

  void read(Client& client) {
    constexpr std::array codes{OpCode::exists, OpCode::get_data, OpCode::get_children};
    const Operation operation{.code = codes[random_.below(3)], .path = some_path(), .watch = true};
    AccessCheck access(identities);
    const ErrorCode error = begin_read(state.tree, {.operation = operation}, writer_, access).error;
    client.last_zxid_seen = state.zxid;
    if (const WatchKinds kind = watch_of(operation, error); kind != 0)
      REQUIRE(table_.add(client.connection, operation.path, kind));

    // The client decides by itself whether it has a watch, as a client library does.
    if (error != ErrorCode::ok && operation.code != OpCode::exists) return;
    Key key{error == ErrorCode::ok ? Restored::data : Restored::exist, operation.path};
    if (operation.code == OpCode::get_children) key.first = Restored::children;
    client.cache[key] = truth_of(key);
  }

  /// Returns whether the client had a watch for the event.
  static bool take_event(Client& client, EventType type, const std::string& path) {
    std::size_t count = 0;
    if (type != EventType::children_changed)
      count +=
          client.cache.erase({Restored::data, path}) + client.cache.erase({Restored::exist, path});
    if (type == EventType::children_changed || type == EventType::deleted)
      count += client.cache.erase({Restored::children, path});
    return count > 0;
  }

  void deliver(const Outcome& outcome) {
    const Firing firing = table_.fire(outcome.changes);
    for (const auto& [watcher, lists] : firing.receivers) {
      const auto client = std::ranges::find(clients_, watcher, &Client::connection);
      REQUIRE(client != clients_.end());
      for (const std::uint32_t index : changes_in(firing.lists, lists))
        REQUIRE(take_event(*client, outcome.changes[index].type, outcome.changes[index].path));
    }
  }

  void disconnect(Client& client) {
    table_.remove_all(std::exchange(client.connection, 0));
    if (random_.chance({1, 2})) table_.sweep();
  }

  void reconnect(Client& client) {
    client.connection = ++last_connection_;
    std::erase_if(client.cache, [&](const auto& entry) {
      const auto& [list, path] = entry.first;
      if (missed_event(list, state.tree.find(path), client.last_zxid_seen)) return true;
      return !table_.add(client.connection, path,
                         list == Restored::children ? watch::children : watch::data);
    });
  }

  RandomStream random_;
  SessionId writer_;
  std::vector<Client> clients_;
  Watcher last_connection_ = 0;
  WatchTable table_{1 << 20};
};

TEST_CASE("promises: a cache with watches is never stale, and gets no event without a watch") {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    CAPTURE(seed);
    const CountersNearLimits counters(seed, [](const Counter&, std::int64_t) {});
    Caches caches(seed);
    for (int turn = 0; turn < 200; ++turn) {
      CAPTURE(turn);
      caches.disturb();
      caches.check();
    }
  }
}

TEST_CASE("promises: a watch is unaffected by the other watches of its client") {
  constexpr std::array kinds{watch::data, watch::children, watch::persistent, watch::recursive};
  RandomStream random(1);
  WatchTable table(1 << 20);
  std::map<std::pair<Watcher, std::string>, WatchKinds> held;
  for (int turn = 0; turn < 2000; ++turn) {
    const Watcher watcher = 1 + random.below(2);
    const std::string path = watched_paths[random.below(3)];
    const WatchKinds kind = kinds[random.below(kinds.size())];
    WatchKinds& own = held[{watcher, path}];
    if (random.chance({2, 3})) {
      REQUIRE(table.add(watcher, path, kind));
      own |= kind;
    } else {
      REQUIRE(table.remove(watcher, path, kind) == ((own & kind) != 0));
      own &= static_cast<WatchKinds>(~kind);
    }
    for (const auto& [key, expected] : held) {
      for (const WatchKinds one : kinds)
        REQUIRE(table.has(key.first, key.second, one) == ((expected & one) != 0));
    }
  }
}

}  // namespace
}  // namespace faultline::zookeeper
