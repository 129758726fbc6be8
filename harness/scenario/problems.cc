#include "harness/scenario/problems.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/sort.h"
#include "base/suggest.h"

namespace faultline::harness {
namespace {

// Returns whether the path `inner` equals the path `outer` or is nested in it.
bool is_within(std::string_view inner, std::string_view outer) {
  if (!inner.starts_with(outer)) return false;
  return outer.empty() || inner.size() == outer.size() || inner[outer.size()] == '.' ||
         inner[outer.size()] == '[';
}

}  // namespace

std::string path_below(const std::string& path, std::string_view key) {
  return (path.empty() ? "" : path + ".") + quote_key(key);
}

std::string item_path(std::string_view array, std::size_t index) {
  return std::string(array) + "[" + std::to_string(index) + "]";
}

std::string unknown_word(std::string_view what, std::string_view word,
                         const std::vector<std::string_view>& known) {
  const std::string message = "unknown " + std::string(what) + " '" + std::string(word) + "'";
  const std::string_view nearest = closest_word(word, known);
  if (!nearest.empty()) return message + "; did you mean '" + std::string(nearest) + "'?";
  std::string list;
  for (const std::string_view candidate : known)
    list += (list.empty() ? "'" : ", '") + std::string(candidate) + "'";
  return message + (known.empty() ? "; there is none" : "; known are " + list);
}

void Problems::add(std::string path, std::string message) {
  if (std::ranges::any_of(unread_, [&](const std::string& one) { return is_within(path, one); }))
    return;
  const Position at = position_of(path);
  found_.push_back({at, std::move(path), std::move(message)});
}

void Problems::note(std::string path, std::string message) {
  const Position at = position_of(path);
  notes_.push_back({at, std::move(path), "note: " + std::move(message)});
}

bool Problems::was_read(std::string_view path) const {
  return std::ranges::none_of(unread_, [&](const std::string& one) {
    return is_within(one, path) || is_within(path, one);
  });
}

bool Problems::each_was_read(std::string_view array, std::string_view key) const {
  return std::ranges::none_of(unread_, [&](const std::string& one) {
    return is_within(one, array) && (one.find('.') == std::string::npos ||
                                     one.find("." + std::string(key)) != std::string::npos);
  });
}

void Problems::unreadable(const std::string& path, Position at, std::string message) {
  found_.push_back({at, path, std::move(message)});
  unread_.push_back(path);
}

void Problems::unknown_key(const std::string& path, const Node::Entry& entry,
                           std::string_view meant, std::string message) {
  found_.push_back({entry.at, path, std::move(message)});
  unread_.push_back(path_below(path, meant.empty() ? entry.key : meant));
}

void Problems::unparsed(Problem problem) {
  found_.push_back(std::move(problem));
  all_was_parsed_ = false;
}

// Returns the position of the value at `path`. If the file lacks that value, the position is that
// of the nearest enclosing value.
Position Problems::position_of(std::string path) const {
  while (true) {
    if (const auto found = positions_.find(path); found != positions_.end()) return found->second;
    const std::size_t cut = path.find_last_of(".[");
    if (cut == std::string::npos) return {};
    path.resize(cut);
  }
}

std::vector<Problem> Problems::take() && {
  sort_range(found_, {}, [](const Problem& problem) {
    return std::tie(problem.at, problem.path, problem.message);
  });
  return std::move(found_);
}

}  // namespace faultline::harness
