// The impact of a run or a history on its clients, counted in records.
//
// A finding reports which rule was broken. The impact reports how many records were lost, whether
// or not a guarantee covered them. checkers/log/loss.cc computes the impact. Every report begins
// with it, formatted by impact_text().
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace faultline::checkers {

/// What happened to the records that were sent successfully under one setting of acks.
struct Loss {
  std::uint64_t records = 0;
  std::uint64_t lost = 0;
  /// The number of records that no poll returned, although the history does not prove that they
  /// were lost.
  std::uint64_t unknown = 0;

  Loss& operator+=(const Loss& other);
  bool operator==(const Loss&) const = default;
};

struct Impact {
  Loss acks_all{};  // The records that were acknowledged with a durability guarantee.
  Loss acks_1{};    // The records that only the leader acknowledged.
  Loss acks_0{};    // The records that were sent without a request for an acknowledgement.
  /// The records below a group's committed offset. They count as lost if the group never processed
  /// them.
  Loss by_groups{};
  /// The records that share groups had to finish, counted once for each group. They count as lost
  /// if the group gave them up: no member accepted them, and they have no dead letter. They are
  /// unknown if the dead letters were not read.
  Loss by_share_groups{};

  /// Returns the records that the logs no longer have.
  std::uint64_t lost_by_logs() const { return acks_all.lost + acks_1.lost + acks_0.lost; }
  std::uint64_t lost() const { return lost_by_logs() + by_groups.lost + by_share_groups.lost; }
  bool any() const { return lost() > 0; }
  /// Returns whether the impact says more about a failure than its rule does. Share groups give
  /// records up in correct runs too, so that loss follows the failure in a headline.
  bool leads_failure() const { return lost() > by_share_groups.lost; }

  Impact& operator+=(const Impact& other);
  bool operator==(const Impact&) const = default;
};

/// Returns a text such as "575 of 906 acknowledged records are lost", or an empty text if nothing
/// is lost.
std::string impact_text(const Impact& impact);

/// Formats a verdict for people. It never says only "valid" if records were lost.
std::string verdict_text(std::string_view verdict, const Impact& impact);

/// Whether a finding of this rule says that a record is lost.
bool is_loss(std::string_view rule);

}  // namespace faultline::checkers
