// PathsView shows the paths that a tree had at one moment. It serves reads that visit too many
// paths to finish without a pause.
//
// The tree may change during a pause. From the first pause on, the tree records creations and
// deletions in a journal that all views share. An unchanged path is in the view if it exists now. A
// changed path is in the view if its first change since then was a deletion.
#pragma once

#include <functional>
#include <memory>
#include <string_view>

#include "zookeeper/tree/data_tree.h"

namespace faultline::zookeeper {

/// A read calls this function between slices of work, each of which takes well under a millisecond.
/// The tree may change during the call.
using ReadPause = std::function<void()>;

class PathsView {
 public:
  using Visitor = std::function<void(std::string_view)>;

  /// `tree` must outlive the view, and may change only during `pause`.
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
  /// All views share the journal. The pointer is null before the first pause.
  std::shared_ptr<Journal> journal_;
  std::uint64_t first_change_ = 0;  // The first change that this view does not show.
  std::size_t visited_bytes_ = 0;   // The number of bytes visited since the last pause.
};

}  // namespace faultline::zookeeper
