// DataTree: the znodes. It stores them and keeps its indexes; transaction.h has the rules by which they change.
//
// All znodes are in one ordered map, by depth and then by path. So the children of a znode are neighbours, a parent comes before
// its children, and the map never stops to grow as a hash table does.
//
// A walk reads the tree as it was when the walk began, while the tree goes on changing: a znode that changes before the walk has
// reached it leaves a copy of its old value. That is how a snapshot of a large tree is taken without a pause.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "zookeeper/protocol/records.h"

namespace faultline::zookeeper {

struct Znode {
  Data data{};
  std::shared_ptr<const Acl> acl{};  // shared, because most znodes have the list of their parent
  Zxid czxid = 0;
  Zxid mzxid = 0;
  Zxid pzxid = 0;
  std::int64_t ctime = 0;
  std::int64_t mtime = 0;
  SessionId owner = 0;      // of an ephemeral znode
  std::int64_t ttl_ms = 0;  // 0: none
  std::int32_t version = 0;
  std::int32_t aversion = 0;
  std::int32_t children_created = 0;  // ever: the number of the next sequential child
  std::int32_t child_count = 0;
  bool is_container = false;

  Stat stat() const;
  /// Whether the leader deletes it at this wall time: a container that had children and has none, or a TTL znode without
  /// children that was not set for its time to live.
  bool is_due(std::int64_t now_ms) const;
};

class DataTree {
 public:
  using Paths = std::set<std::string_view>;
  using Visitor = std::function<void(const std::string& path, const Znode& node)>;

  DataTree() = default;
  DataTree(DataTree&&) = default;
  DataTree& operator=(DataTree&&) = default;

  /// nullptr if there is none. Any text may be asked for.
  const Znode* find(std::string_view path) const;
  /// In the order of their bytes.
  std::vector<std::string> children_of(std::string_view path) const;
  /// The sum of the lengths of their names.
  std::size_t bytes_of_children(std::string_view path) const;
  std::size_t count_descendants(std::string_view path) const;
  /// Parents before their children.
  void for_each(const Visitor& visit) const;

  const Paths& ephemerals_of(SessionId session) const;
  const std::map<SessionId, Paths>& ephemerals() const { return ephemerals_; }
  const Paths& containers_and_ttl_znodes() const { return transient_; }
  std::size_t size() const { return nodes_.size(); }
  /// About the memory that the znodes take.
  std::int64_t bytes() const { return bytes_; }

  /// Puts `node` in the place of `path`, or removes the znode. The caller keeps its parent right. Returns: what was there.
  std::optional<Znode> exchange(std::string_view path, std::optional<Znode> node);

  /// Begins a walk, in place of one that has not ended.
  void begin_walk();
  /// Visits the next znode of the walk. Returns: false if there is none, and the walk has ended.
  bool walk_on(const Visitor& visit);
  /// The walk will see this znode as it is now. Only a known bug calls this.
  void forget_old_value(std::string_view path);

 private:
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
    bool operator()(KeyView a, KeyView b) const { return a.depth != b.depth ? a.depth < b.depth : a.path < b.path; }
  };
  using Nodes = std::map<Key, Znode, Order>;
  struct Walk {
    Key visited{};                                            // the last znode that was visited
    std::map<Key, std::optional<Znode>, Order> old_values{};  // of later znodes that have changed; nothing: it did not exist
  };

  static KeyView key_of(std::string_view path);
  /// Calls `visit` for the znodes of this depth below `path`.
  template <class Visit>
  void for_each_below(std::string_view path, std::size_t depth, const Visit& visit) const;
  void keep_old_value(KeyView key, const Znode* node);
  void index(const Nodes::value_type& entry);
  void unindex(const Nodes::value_type& entry);

  Nodes nodes_;
  // These view the keys of `nodes_`.
  std::map<SessionId, Paths> ephemerals_;
  Paths transient_;
  std::int64_t bytes_ = 0;
  std::optional<Walk> walk_;
};

}  // namespace faultline::zookeeper
