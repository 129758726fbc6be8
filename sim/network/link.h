// Link: one direction of the network between two machines, shared by all connections between them.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/random.h"
#include "sim/faults.h"
#include "sim/network/connection.h"
#include "sim/options.h"

namespace faultline::sim {

struct Link {
  Link(NodeId link_from, NodeId link_to, const LinkOptions& link_options,
       const RandomSource& link_random)
      : from(link_from),
        to(link_to),
        options(link_options),
        random(link_random),
        refuse(link_random.stream("refuse")),
        small_window(link_random.stream("small_window")),
        setup(link_random.stream("setup")) {}

  bool blocked() const { return blocks > 0; }
  /// Returns the random streams for the next connection over this link or over the reverse link.
  PipeRandom next_pipe_random();
  /// Returns the arrival time of `bytes` that `pipe` writes now. They arrive after everything
  /// written to the pipe earlier.
  Time arrival(Pipe& pipe, Time now, std::uint64_t bytes);

  // These members never change.
  const NodeId from;
  const NodeId to;
  // These members change, and exist only in memory.
  LinkOptions options;
  RandomSource random;
  RandomStream refuse;
  RandomStream small_window;
  RandomStream setup;
  std::uint32_t blocks = 0;  // The number of active partitions and clogs.
  /// The time at which the wire becomes free. It is used only if the bandwidth is limited.
  Time free_at{};
  std::uint64_t connections = 0;
  LinkUse use{};
};

}  // namespace faultline::sim
