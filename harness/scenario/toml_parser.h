// From the text of a TOML file to the tree of document.h. toml++ is named in toml_parser.cc alone.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "harness/scenario/document.h"

namespace faultline::harness {

/// A file as far as it is TOML.
struct ParsedToml {
  Node root;
  std::vector<Problem> problems;  // of syntax; each stands for a statement that is missing in `root`
};

/// The library stops at the first error. So the statement with the error is left out and the rest is parsed again, until all
/// errors are told.
ParsedToml parse_toml(std::string_view text);

/// The value that `text` is behind a `=`; none if it is no TOML value.
std::optional<Node> parse_toml_value(std::string_view text);

}  // namespace faultline::harness
