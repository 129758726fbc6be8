// Finds each way in which the output of a run differs from its expectation. Pure.
//
// An expected record is present, present with other values, or absent. It has other values if an
// unexpected record of the same output has the same inputs, or under last-value the same key.
// Nothing here excuses a mismatch: difference.h does that.
#pragma once

#include "app/trace/expectation.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {

/// This member stands for a value whose parts cannot be told apart.
inline constexpr std::string_view whole_value = "the value";

struct Mismatch {
  enum class Kind : std::uint8_t { absent, changed, duplicated, unexpected, reordered };

  Kind kind;
  /// An absent record has only the first, and a changed one both. The others have only the second,
  /// which points into the trace.
  std::optional<checkers::OutputRecord> expected{};
  const checkers::OutputRecord* written = nullptr;
  std::set<std::string> members{};  // Such as "/total", "/total (absent)" or "word 3".

  std::optional<Excuse> excuse{};
  std::string subject{};  // The output or the member that the excuse concerns, if it needs one.

  const checkers::OutputRecord& record() const { return expected ? *expected : *written; }
  bool is_extra() const { return kind == Kind::duplicated || kind == Kind::unexpected; }
};

std::vector<Mismatch> mismatches_of(
    TraceView<const ProcessTrace, const OutputTrace, const WireTrace> trace,
    const Expectation& expectation);

/// Returns the members of a JSON object in the record, or else its words.
std::map<std::string, std::string> members_of(const checkers::OutputRecord& record);

std::set<std::string> changed_members(const checkers::OutputRecord& expected,
                                      const checkers::OutputRecord& written);

}  // namespace faultline::harness
