// Problems: collects what is wrong with a scenario, first while its file is read and then while its
// values are checked.
//
// It remembers the position of each value, so that a later check can point at a line. It also
// remembers which values were unreadable, to suppress follow-on errors.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/scenario/document.h"

namespace faultline::harness {

/// Returns the path of the value under `key` in the table at `path`, such as "chaos.kill".
std::string path_below(const std::string& path, std::string_view key);
/// Returns the path of an array item, such as "fault[2]".
std::string item_path(std::string_view array, std::size_t index);
/// Returns a message such as "unknown key 'x'; did you mean 'y'?".
std::string unknown_word(std::string_view what, std::string_view word,
                         const std::vector<std::string_view>& known);

class Problems {
 public:
  // --- for checks ---

  /// Reports the value at `path`, unless it is already reported as unreadable.
  void add(std::string path, std::string message);
  /// Tells the user something about the value at `path` that does not keep the scenario from
  /// running.
  void note(std::string path, std::string message);
  /// Returns whether the value at `path` was read, including everything nested in it.
  bool was_read(std::string_view path) const;
  /// Returns whether `key` was read in each table of `array`.
  bool each_was_read(std::string_view array, std::string_view key) const;
  bool all_was_read() const { return unread_.empty(); }
  std::size_t count() const { return found_.size(); }

  /// A system sets this flag if the set of nodes depends on an unreadable value. The node names in
  /// faults are then not checked.
  bool nodes_are_unknown = false;

  // --- for the reader ---

  void note_position(const std::string& path, Position at) { positions_[path] = at; }
  void unreadable(const std::string& path, Position at, std::string message);
  /// `path` names the table that contains the key. `meant` is the key that the author may have
  /// meant.
  void unknown_key(const std::string& path, const Node::Entry& entry, std::string_view meant,
                   std::string message);
  /// Records a syntax error. Missing values are then no longer reported, because they may be in the
  /// unparsed statement.
  void unparsed(Problem problem);
  bool all_was_parsed() const { return all_was_parsed_; }

  /// Returns the problems in file order.
  std::vector<Problem> take() &&;
  const std::vector<Problem>& notes() const { return notes_; }

 private:
  Position position_of(std::string path) const;

  std::vector<Problem> found_;
  std::vector<Problem> notes_;
  std::map<std::string, Position> positions_;
  std::vector<std::string> unread_;
  bool all_was_parsed_ = true;
};

}  // namespace faultline::harness
