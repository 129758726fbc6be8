// FaultMatrix says which request of a program has met which fault in a search. The format is in
// docs/concepts/app-search.md.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace faultline {
struct JsonFields;
}  // namespace faultline

namespace faultline::reports {

struct FaultMatrix {
  /// A later state replaces an earlier one.
  enum class State : std::uint8_t {
    untested,
    not_reached,  // A run was made, but its fault never hit the request.
    inconclusive,
    overwritten,  // Later input would have hidden a mistake.
    passed,
    failed,
  };

  struct Cell {
    std::string fault;
    std::string variant;  // The side of a kill, or the name of an error.
    State state = State::untested;

    bool is_tested() const { return state >= State::passed; }
    /// Returns "kill after", or "kill after (not reached)".
    std::string text() const;
  };

  struct Request {
    std::string name;
    std::string phase;
    std::uint64_t stands_for = 0;  // The number of similar requests that have no row.
    std::vector<Cell> cells;
  };

  std::vector<Request> rows;

  std::size_t cells() const;
  std::size_t tested() const;
  /// Adds the results of another part of the same search.
  void add(const FaultMatrix& other);
};

/// Returns how many cells were tested, and names the requests that have met no fault.
std::string matrix_summary(const FaultMatrix& matrix);
/// Returns a paragraph for each request with untested cells, which names them all.
std::string untested_text(const FaultMatrix& matrix);

void list_fields(const JsonFields& field, FaultMatrix& it);
nlohmann::ordered_json matrix_json(FaultMatrix matrix);
/// Returns an empty matrix if `json` is none.
FaultMatrix read_matrix(nlohmann::ordered_json json);

}  // namespace faultline::reports
