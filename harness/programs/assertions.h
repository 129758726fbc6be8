// Parses the assertions that a program makes with the Antithesis SDK. Outside of Antithesis, the
// SDK writes them as JSON lines to the file $ANTITHESIS_SDK_LOCAL_OUTPUT. This code performs no
// I/O.
#pragma once

#include <map>
#include <string>

namespace faultline::harness {

inline constexpr const char* assertions_file = "faultline-assertions.jsonl";
inline constexpr std::size_t assertions_bytes_max = 4 << 20;

struct Assertion {
  bool must_be_met = false;  // True for Always, Sometimes and Reachable.
  bool is_met = false;  // The assertion was reached. For a Sometimes, its condition was also true.
  bool has_failed = false;  // An Always was false, or an Unreachable was reached.
  std::string location;     // `location` and `details` describe the first failure.
  std::string details;
};

/// The key is the message.
using Assertions = std::map<std::string, Assertion>;

/// Adds the assertions reported in `lines` to `assertions`. Ignores all other lines.
void read_assertions(std::string_view lines, Assertions& assertions);

}  // namespace faultline::harness
