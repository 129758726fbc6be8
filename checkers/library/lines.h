// Reads the lines that a library's workload prints into a History. Pure.
#pragma once

#include <map>
#include <string_view>
#include <utility>

#include "base/result.h"
#include "checkers/library/history.h"

namespace faultline::checkers::library {

class LineReader {
 public:
  /// Requires: `history` outlives this object.
  explicit LineReader(History& history) : history_(history) {}

  /// Returns false for a line of the workload's log. Requires: `process` is in the history, and
  /// `at` never goes back. Errors: malformed, which leaves the history unchanged.
  Result<bool> read(std::size_t process, Time at, std::string_view line);

 private:
  class Members;

  Result<> read_open(std::size_t process, Time at, const Members& line);
  Result<> read_invoke(std::size_t process, Time at, const Members& line);
  Result<> read_end(std::size_t process, Time at, const Members& line, bool has_failed);
  Result<> read_event(std::size_t process, Time at, const Members& line, Event::Kind kind);
  Result<std::size_t> client_in(std::size_t process, const Members& line) const;

  History& history_;
  // The keys begin with the process, and the values are indices into the history.
  std::map<std::pair<std::size_t, std::string>, std::size_t> clients_;
  std::map<std::pair<std::size_t, std::int64_t>, std::size_t> calls_;
};

}  // namespace faultline::checkers::library
