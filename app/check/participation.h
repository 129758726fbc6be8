// Decides whether each service has taken part in a baseline. Pure.
//
// A check also holds for a system that does nothing, and an output stays the same if the server
// refuses a second one. So a verdict needs services that have stayed up, consumers that have
// received something, and writes that were accepted.
#pragma once

#include "app/check/difference.h"

namespace faultline::harness {

/// Why a service has not done its part.
struct Defect {
  enum class Kind : std::uint8_t {
    keeps_ending,  // It crashes, or exits without having done anything.
    unsupported,   // It cannot go on without a request that Faultline does not support.
    refused_write,
    disconnected,  // It has exchanged no data, and there is a sign of an error.
    idle_consumer,
    stopped_consumer,  // It has logged an error, and left most of its messages unread.
  };

  Kind kind;
  std::size_t application = 0;
  std::string write{};  // For a refused one, its key in Traffic::writes.

  bool operator==(const Defect&) const = default;
};

/// Returns the defects that no further wait can fix, so that the baseline may end at once.
std::vector<Defect> fatal_defects_in(std::span<const TracedApp> applications);

/// Returns the defects that both baselines show, with causes before their effects. `first` is the
/// one that has waited the settle time.
std::vector<Defect> defects_in(std::span<const TracedApp> first, std::span<const TracedApp> second);

/// Returns the channels on which the application has waited and received nothing.
std::vector<ChannelName> idle_channels_of(const Traffic& traffic, bool with_notifications);

/// Returns the queues and topics that an application has written, and that neither an application
/// nor the test has read.
std::vector<ChannelName> unread_channels_in(std::span<const TracedApp> applications);

}  // namespace faultline::harness
