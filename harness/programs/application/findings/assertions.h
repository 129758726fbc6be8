// The assertions that a program makes with the Antithesis SDK. Outside of Antithesis, the SDK writes them as JSON lines into the
// file that $ANTITHESIS_SDK_LOCAL_OUTPUT names. Pure.
#pragma once

#include <map>
#include <string>

namespace faultline::harness {

inline constexpr const char* assertions_file = "faultline-assertions.jsonl";
inline constexpr std::size_t assertions_bytes_max = 4 << 20;

/// A run has one of these figures for each assertion that some run should meet. The message follows the prefix.
inline constexpr std::string_view assertion_met_prefix = "assertion_met:";
inline constexpr std::string_view assertion_unmet_prefix = "assertion_unmet:";

struct Assertion {
  bool must_be_met = false;  // That holds for Always, Sometimes and Reachable.
  bool is_met = false;       // It was reached. A Sometimes was also true.
  bool has_failed = false;   // An Always was false, or an Unreachable was reached.
  std::string location;      // These two belong to the first failure.
  std::string details;
};

/// The key is the message.
using Assertions = std::map<std::string, Assertion>;

/// Adds what the lines say. Other lines are ignored.
void read_assertions(std::string_view lines, Assertions& assertions);

}  // namespace faultline::harness
