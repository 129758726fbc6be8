#include "zookeeper/tree/data_tree.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/pause.h"
#include "zookeeper/catalog/probes.h"
#include "zookeeper/protocol/path.h"
#include "zookeeper/tree/paths_view.h"

namespace faultline::zookeeper {
namespace {

// The size of a map entry, plus the allocator's overhead for the path and the data.
constexpr std::size_t znode_overhead_bytes = 256;

std::int64_t bytes_of(std::string_view path, const Znode& node) {
  return static_cast<std::int64_t>(znode_overhead_bytes + path.size() +
                                   (node.data ? node.data->size() : 0) + node.acl->bytes());
}

}  // namespace

Stat Znode::stat() const {
  // cversion counts creations plus deletions, and the deletions are `children_created -
  // child_count`.
  const auto changes_of_children = 2 * static_cast<std::int64_t>(children_created) - child_count;
  return {.czxid = czxid,
          .mzxid = mzxid,
          .ctime = ctime,
          .mtime = mtime,
          .version = version,
          .cversion = static_cast<std::int32_t>(changes_of_children),
          .aversion = aversion,
          .ephemeral_owner = owner,
          .data_length = data ? static_cast<std::int32_t>(data->size()) : 0,
          .num_children = child_count,
          .pzxid = pzxid};
}

bool Znode::is_due(std::int64_t now_ms) const {
  if (child_count > 0) return false;
  if (is_container) return children_created != 0;
  if (ttl_ms <= 0 || mtime >= now_ms) return false;

  const auto age_ms = static_cast<std::uint64_t>(now_ms) - static_cast<std::uint64_t>(mtime);
  return age_ms > static_cast<std::uint64_t>(ttl_ms);
}

DataTree::KeyView DataTree::key_of(std::string_view path) {
  return {path == root_path ? 0 : static_cast<std::size_t>(std::ranges::count(path, '/')), path};
}

const Znode* DataTree::find(std::string_view path) const {
  const auto found = nodes_.find(key_of(path));
  return found == nodes_.end() ? nullptr : &found->second;
}

std::vector<std::string> DataTree::children_of(std::string_view path) const {
  std::vector<std::string> names;
  PathsView(*this, no_pause).for_each_child(path, [&](std::string_view name) {
    names.emplace_back(name);
  });
  return names;
}

void DataTree::for_each(const Visitor& visit) const {
  for (const auto& [key, node] : nodes_) visit(key.path, node);
}

const DataTree::Paths& DataTree::ephemerals_of(SessionId session) const {
  static const Paths none;
  const auto found = ephemerals_.find(session);
  return found == ephemerals_.end() ? none : found->second;
}

std::size_t DataTree::ephemeral_bytes_of(SessionId session) const {
  const auto found = ephemeral_bytes_.find(session);
  return found == ephemeral_bytes_.end() ? 0 : found->second;
}

std::optional<Znode> DataTree::exchange(std::string_view path, std::optional<Znode> node) {
  const KeyView key = key_of(path);
  // Fast path: a snapshot is loaded in key order, so each znode goes at the end.
  const bool is_last = nodes_.empty() || Order()(nodes_.rbegin()->first, key);
  auto position = is_last ? nodes_.end() : nodes_.lower_bound(key);
  const bool exists = position != nodes_.end() && position->first.path == path;

  if (walk_) keep_old_value(key, exists ? &position->second : nullptr);
  if (exists != node.has_value()) add_to_journal(key, exists);
  if (!exists) {
    if (node)
      index(*nodes_.emplace_hint(position, Key{key.depth, std::string(path)}, *std::move(node)));
    return std::nullopt;
  }

  unindex(*position);
  if (!node) return std::move(nodes_.extract(position).mapped());
  std::swap(position->second, *node);
  index(*position);
  return node;
}

void DataTree::add_to_journal(KeyView key, bool existed) {
  const std::shared_ptr<Journal> journal = journal_.lock();
  if (journal == nullptr) return;
  std::pair numbered(Key{key.depth, std::string(key.path)}, journal->next_number++);
  journal->by_age.push_back(journal->existed_before.emplace(std::move(numbered), existed).first);
}

void DataTree::index(const Nodes::value_type& entry) {
  const auto& [key, node] = entry;
  bytes_ += bytes_of(key.path, node);
  if (node.is_container || node.ttl_ms > 0) transient_.insert(key.path);
  if (node.owner == 0) return;
  ephemerals_[node.owner].insert(key.path);
  ephemeral_bytes_[node.owner] += ephemeral_bytes(key.path);
}

void DataTree::unindex(const Nodes::value_type& entry) {
  const auto& [key, node] = entry;
  bytes_ -= bytes_of(key.path, node);
  ENSURE(bytes_ >= 0);
  if (node.is_container || node.ttl_ms > 0) transient_.erase(key.path);
  if (node.owner == 0) return;
  const auto owned = ephemerals_.find(node.owner);
  ENSURE(owned != ephemerals_.end());
  owned->second.erase(key.path);
  ephemeral_bytes_.at(node.owner) -= ephemeral_bytes(key.path);
  if (!owned->second.empty()) return;
  ENSURE(ephemeral_bytes_.at(node.owner) == 0);
  ephemerals_.erase(owned);
  ephemeral_bytes_.erase(node.owner);
}

// --- walks ---

void DataTree::begin_walk() { walk_ = Walk{}; }

/// Saves a znode's value before its first change, if the current walk has not reached it yet.
void DataTree::keep_old_value(KeyView key, const Znode* node) {
  if (!Order()(walk_->visited, key) || walk_->old_values.contains(key)) return;
  reachable(probes::changed_during_snapshot);
  walk_->old_values.emplace(Key{key.depth, std::string(key.path)},
                            node != nullptr ? std::optional(*node) : std::nullopt);
}

void DataTree::forget_old_value(std::string_view path) {
  if (walk_)
    std::erase_if(walk_->old_values, [&](const auto& old) { return old.first.path == path; });
}

bool DataTree::walk_on(const Visitor& visit) {
  while (walk_) {
    // Merge the live znodes with the saved old values. For the same key, the old value wins.
    const auto next = nodes_.upper_bound(walk_->visited);
    const auto old = walk_->old_values.begin();
    if (old != walk_->old_values.end() &&
        (next == nodes_.end() || !Order()(next->first, old->first))) {
      const auto taken = walk_->old_values.extract(old);
      walk_->visited = taken.key();
      if (!taken.mapped()) continue;
      visit(taken.key().path, *taken.mapped());
      return true;
    }

    if (next == nodes_.end()) break;
    walk_->visited = next->first;
    visit(next->first.path, next->second);
    return true;
  }
  walk_.reset();
  return false;
}

}  // namespace faultline::zookeeper
