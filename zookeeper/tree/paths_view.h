// PathsView: the paths that a tree had at one moment, for a read that visits too many of them to do so without a pause.
//
// The tree may change during a pause. From the first pause on it keeps a journal of creations and deletions, which all views
// share. A path was there if its first change since then has deleted it, or if it has no change and is there now.
#pragma once

#include <functional>
#include <memory>
#include <string_view>

#include "zookeeper/tree/data_tree.h"

namespace faultline::zookeeper {

/// Called between slices of work, each well below a millisecond. The tree may change meanwhile.
using ReadPause = std::function<void()>;

class PathsView {
 public:
  using Visitor = std::function<void(std::string_view)>;

  /// `tree` outlives this, and changes only during `pause`.
  PathsView(const DataTree& tree, ReadPause pause) : tree_(tree), pause_(std::move(pause)) {}
  ~PathsView();
  PathsView(const PathsView&) = delete;
  PathsView& operator=(const PathsView&) = delete;

  /// Visits the names of the children of `path`, sorted bytewise.
  void for_each_child(std::string_view path, const Visitor& visit);
  std::size_t count_descendants(std::string_view path);

 private:
  using Journal = DataTree::Journal;

  void for_each_below(std::string_view path, std::size_t depth, const Visitor& visit);
  bool visit_slice(std::string_view prefix, DataTree::Key& last, const Visitor& visit);
  void pause();

  const DataTree& tree_;
  const ReadPause pause_;
  std::shared_ptr<Journal> journal_;  // shared with the other views; none before the first pause
  std::uint64_t first_change_ = 0;    // the first change that this view does not show
  std::size_t visited_bytes_ = 0;     // since the last pause
};

}  // namespace faultline::zookeeper
