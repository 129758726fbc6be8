// Parses the text of a TOML file into the tree of document.h. Only toml_parser.cc uses toml++.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "harness/scenario/document.h"

namespace faultline::harness {

/// The parts of a file that are valid TOML.
struct ParsedToml {
  Node root;
  /// The syntax errors. The statements that caused them are omitted from `root`.
  std::vector<Problem> problems;
};

/// The library stops at the first error. So this function leaves out the faulty statement and
/// parses the rest again, until all errors are reported.
ParsedToml parse_toml(std::string_view text);

/// Parses `text` as the value after a `=`. Returns nothing if it is not a TOML value.
std::optional<Node> parse_toml_value(std::string_view text);

}  // namespace faultline::harness
