// Harm: what a run or a history has cost its clients, counted in records.
//
// A finding says which rule is broken. The harm says how much is gone, whether a promise covered it or not, and every report
// begins with it. checkers/log/loss.cc counts it. Reports pass this value on, and make their words with harm_text().
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace faultline::checkers {

/// What became of the records whose sends ended well under one setting of acks.
struct Loss {
  std::uint64_t records = 0;
  std::uint64_t gone = 0;
  std::uint64_t unknown = 0;  // no poll returned them, and the history does not show whether they were lost

  Loss& operator+=(const Loss& other);
  bool operator==(const Loss&) const = default;
};

struct Harm {
  Loss acks_all{};   // acknowledged with the promise that they stay
  Loss acks_1{};     // acknowledged by the leader alone
  Loss acks_0{};     // sent without a request for an acknowledgement
  Loss by_groups{};  // in the log before the committed offset of a group; gone if the group never processed them

  std::uint64_t gone() const { return acks_all.gone + acks_1.gone + acks_0.gone + by_groups.gone; }
  bool any() const { return gone() > 0; }

  Harm& operator+=(const Harm& other);
  bool operator==(const Harm&) const = default;
};

/// "575 of 906 acknowledged records are gone"; empty if there is no harm.
std::string harm_text(const Harm& harm);

/// A verdict as people are shown it: "valid" never stands alone above a loss.
std::string verdict_text(std::string_view verdict, const Harm& harm);

/// Whether a finding of this rule says that a record is gone.
bool is_loss(std::string_view rule);

}  // namespace faultline::checkers
