#include "app/trace/file_trace.h"

#include <re2/re2.h>
#include <algorithm>

namespace faultline::harness {
namespace {

// A cache, or a library that is unpacked, is written once.
bool changes_with_work(const FileEvidence& file) {
  constexpr Duration single_write_time_max = 200ms;
  const auto is_repeated = [](const auto& count) {
    return count.first != &request_kinds::file_write && count.second > 1;
  };
  return file.has_input || file.writes_in_place > 1 ||
         std::ranges::any_of(file.counts, is_repeated) ||
         file.last - file.first > single_write_time_max;
}

// A log only grows, and may be synced once when it is closed.
bool is_more_than_log(const FileEvidence& file) {
  using namespace request_kinds;
  const auto count = [&](const RequestKind& kind) {
    return file.counts.contains(&kind) ? file.counts.at(&kind) : 0;
  };
  const bool is_marker = file.has_input && count(file_write) == 0;
  return file.writes_in_place + count(file_truncation) + count(file_rename) > 0 ||
         count(file_sync) > 1 || is_marker;
}

}  // namespace

std::string shape_of_file(std::string_view path) {
  static const RE2 varying(R"([[:alnum:]]*\d[[:alnum:]]*|\b[[:xdigit:]]{4,}\b)", RE2::Latin1);
  std::string shape(path);
  RE2::GlobalReplace(&shape, varying, "*");
  return shape;
}

std::set<std::string> state_files_in(const FileTrace& first_baseline) {
  std::set<std::string> shapes;
  std::map<std::string, Time> first_of_shape;
  for (const auto& [path, file] : first_baseline.changed_files) {
    Time& first = first_of_shape.try_emplace(shape_of_file(path), file.first).first->second;
    first = std::min(first, file.first);
  }

  for (auto [path, file] : first_baseline.changed_files) {
    // A program may write a new file for each record.
    file.first = first_of_shape.at(shape_of_file(path));
    const bool matters = first_baseline.read_files.contains(path) || is_more_than_log(file);
    if (matters && changes_with_work(file)) shapes.insert(shape_of_file(path));
  }
  return shapes;
}

}  // namespace faultline::harness
