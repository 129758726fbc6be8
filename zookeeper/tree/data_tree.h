// `DataTree` stores and indexes the znodes. transaction.h has the rules for changing them.
//
// All znodes are in one map, ordered by depth and then by path. So the children of a znode are
// neighbours, and a parent comes before its children. Unlike a hash table, the map never pauses to
// rehash.
//
// A *walk* iterates over the tree as it was when the walk began, even while the tree changes. If a
// znode changes before the walk reaches it, its old value is saved for the walk. This lets a server
// take a snapshot of a large tree without pausing.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "zookeeper/tree/acl.h"

namespace faultline::zookeeper {

struct Znode {
  Data data{};
  /// The ACL is shared, because most znodes have the same ACL as their parent.
  std::shared_ptr<const StoredAcl> acl{};
  Zxid czxid = 0;
  Zxid mzxid = 0;
  Zxid pzxid = 0;
  std::int64_t ctime = 0;
  std::int64_t mtime = 0;
  SessionId owner = 0;      // The session that owns an ephemeral znode.
  std::int64_t ttl_ms = 0;  // 0 means that the znode has no TTL.
  std::int32_t version = 0;
  std::int32_t aversion = 0;
  /// Counts all children ever created, and so gives the number of the next sequential child.
  std::int32_t children_created = 0;
  std::int32_t child_count = 0;
  bool is_container = false;

  Stat stat() const;
  /// Returns whether the leader should delete this znode at wall time `now_ms`. A container is due
  /// once it has lost its last child. A TTL znode is due if it has no children and its data was not
  /// set within the TTL.
  bool is_due(std::int64_t now_ms) const;
};

/// Returns the size that an ephemeral znode counts against maxEphemeralBytes. The time to delete
/// the znode is roughly proportional to this size.
inline std::size_t ephemeral_bytes(std::string_view path) { return 100 + path.size(); }

class DataTree {
 public:
  using Paths = std::set<std::string_view>;
  using Visitor = std::function<void(const std::string& path, const Znode& node)>;

  DataTree() = default;
  DataTree(DataTree&&) = default;
  DataTree& operator=(DataTree&&) = default;

  /// Returns nullptr if there is no such znode. `path` need not be valid.
  const Znode* find(std::string_view path) const;
  /// Returns the names of the children, sorted bytewise.
  std::vector<std::string> children_of(std::string_view path) const;
  /// Visits all znodes, parents before their children.
  void for_each(const Visitor& visit) const;

  const Paths& ephemerals_of(SessionId session) const;
  /// Returns the sum of ephemeral_bytes() over the session's znodes.
  std::size_t ephemeral_bytes_of(SessionId session) const;
  const std::map<SessionId, Paths>& ephemerals() const { return ephemerals_; }
  const Paths& containers_and_ttl_znodes() const { return transient_; }
  std::size_t size() const { return nodes_.size(); }
  /// Returns roughly how much memory the znodes take.
  std::int64_t bytes() const { return bytes_; }

  /// Stores `node` at `path`, or removes the znode if `node` is empty. The caller must update the
  /// parent. Returns: the previous znode.
  std::optional<Znode> exchange(std::string_view path, std::optional<Znode> node);

  /// Begins a walk, and abandons any unfinished walk.
  void begin_walk();
  /// Visits the next znode of the walk. Returns false and ends the walk if no znode is left.
  bool walk_on(const Visitor& visit);
  /// The walk will see this znode as it is now. Only a known bug calls this.
  void forget_old_value(std::string_view path);

 private:
  friend class PathsView;

  struct KeyView {
    std::size_t depth = 0;
    std::string_view path;
  };
  struct Key {
    std::size_t depth = 0;
    std::string path;
    operator KeyView() const { return {depth, path}; }
  };
  struct Order {
    using is_transparent = void;
    bool operator()(KeyView a, KeyView b) const {
      return a.depth != b.depth ? a.depth < b.depth : a.path < b.path;
    }
  };
  using Nodes = std::map<Key, Znode, Order>;
  struct Walk {
    Key visited{};  // The last znode that was visited.
    /// The old values of changed znodes that the walk has not reached. An empty value means that
    /// the znode did not exist.
    std::map<Key, std::optional<Znode>, Order> old_values{};
  };
  /// The creations and deletions since the oldest PathsView was made.
  struct Journal {
    using Numbered = std::pair<KeyView, std::uint64_t>;
    struct ByKey {
      using is_transparent = void;
      bool operator()(const Numbered& a, const Numbered& b) const {
        return Order()(a.first, b.first) || (!Order()(b.first, a.first) && a.second < b.second);
      }
    };
    using Changes = std::map<std::pair<Key, std::uint64_t>, bool, ByKey>;

    Changes existed_before{};
    std::deque<Changes::iterator> by_age{};
    std::uint64_t next_number = 0;
    /// For each view, the number of the first change that it does not show.
    std::multiset<std::uint64_t> views{};
  };

  static KeyView key_of(std::string_view path);
  void add_to_journal(KeyView key, bool existed);
  void keep_old_value(KeyView key, const Znode* node);
  void index(const Nodes::value_type& entry);
  void unindex(const Nodes::value_type& entry);

  Nodes nodes_;
  // These paths point into the keys of `nodes_`.
  std::map<SessionId, Paths> ephemerals_;
  Paths transient_;
  std::int64_t bytes_ = 0;
  std::map<SessionId, std::size_t> ephemeral_bytes_;
  std::optional<Walk> walk_;
  /// The views own the journal, because they may outlive a tree that a snapshot replaces.
  mutable std::weak_ptr<Journal> journal_;
};

}  // namespace faultline::zookeeper
