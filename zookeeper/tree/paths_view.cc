#include "zookeeper/tree/paths_view.h"

#include "zookeeper/protocol/path.h"

namespace faultline::zookeeper {
namespace {

// One slice of work covers about 200 short paths.
constexpr std::size_t slice_bytes = 16 << 10;
constexpr std::size_t bytes_per_visit = 64;

}  // namespace

PathsView::~PathsView() {
  if (journal_ == nullptr) return;
  journal_->views.erase(journal_->views.find(first_change_));
  if (journal_->views.empty()) return;

  // Drop the journal entries that no remaining view needs.
  auto& by_age = journal_->by_age;
  for (; !by_age.empty() && by_age.front()->first.second < *journal_->views.begin();
       by_age.pop_front())
    journal_->existed_before.erase(by_age.front());
}

void PathsView::for_each_child(std::string_view path, const Visitor& visit) {
  for_each_below(path, DataTree::key_of(path).depth + 1,
                 [&](std::string_view child) { visit(last_name_in(child)); });
}

std::size_t PathsView::count_descendants(std::string_view path) {
  std::size_t count = 0;
  for (std::size_t depth = DataTree::key_of(path).depth + 1;; ++depth) {
    const std::size_t before = count;
    for_each_below(path, depth, [&](std::string_view) { ++count; });
    if (count == before) return count;
  }
}

void PathsView::for_each_below(std::string_view path, std::size_t depth, const Visitor& visit) {
  const std::string prefix = child_path(path, "");
  visited_bytes_ += bytes_per_visit + prefix.size();
  for (DataTree::Key last{depth, prefix}; visit_slice(prefix, last, visit);) pause();
}

/// Visits the paths after `last` that start with `prefix` and have the same depth as `last`.
/// Returns whether a pause is due. If so, `last` has been updated.
bool PathsView::visit_slice(std::string_view prefix, DataTree::Key& last, const Visitor& visit) {
  using KeyView = DataTree::KeyView;
  static const Journal::Changes no_changes;
  const Journal::Changes& changes = journal_ != nullptr ? journal_->existed_before : no_changes;
  const DataTree::Order before;

  // Merge the tree's current paths with the journal's paths, in key order.
  KeyView key = last;
  auto node = tree_.nodes_.upper_bound(key);
  auto change = changes.upper_bound(Journal::Numbered(key, UINT64_MAX));
  for (; visited_bytes_ < slice_bytes; visited_bytes_ += bytes_per_visit + key.path.size()) {
    const bool has_node = node != tree_.nodes_.end();
    const bool has_change = change != changes.end();
    if (!has_node && !has_change) return false;
    const bool is_in_tree = has_node && !(has_change && before(change->first.first, node->first));
    key = is_in_tree ? node++->first : change->first.first;
    if (key.depth != last.depth || !key.path.starts_with(prefix)) return false;

    // If the path has changed since the view was made, its first change records whether it existed.
    bool existed = is_in_tree;
    if (has_change && !before(key, change->first.first)) {
      const auto first = changes.lower_bound(Journal::Numbered(key, first_change_));
      change = changes.upper_bound(Journal::Numbered(key, UINT64_MAX));
      if (first != change) existed = first->second;
    }
    if (existed) visit(key.path);
  }
  last.path = std::string(key.path);
  return true;
}

void PathsView::pause() {
  if (journal_ == nullptr) {
    journal_ = tree_.journal_.lock();
    if (journal_ == nullptr) tree_.journal_ = journal_ = std::make_shared<Journal>();
    first_change_ = journal_->next_number;
    journal_->views.insert(first_change_);
  }
  visited_bytes_ = 0;
  pause_();
}

}  // namespace faultline::zookeeper
