#include "sim/network/hold.h"

#include <algorithm>

#include "sim/network/internet.h"

namespace faultline::sim {

Hold Internet::hold_next(HoldRule rule) {
  const Hold hold{next_hold_++};
  awaited_.emplace_back(hold, std::move(rule));
  return hold;
}

void Internet::apply_holds(Connection& connection, std::span<const Bytes> pieces) {
  Blob head;
  for (const Bytes& piece : pieces) {
    const Bytes part = piece.first(std::min(piece.size(), HoldRule::head_bytes - head.size()));
    head.insert(head.end(), part.begin(), part.end());
  }

  const auto found = std::ranges::find_if(awaited_, [&](const auto& awaited) {
    const HoldRule& rule = awaited.second;
    return std::ranges::count(rule.senders, connection.half[0].host) > 0 &&
           std::ranges::count(rule.receivers, connection.half[1].host) > 0 && rule.is_chosen(head);
  });
  if (found == awaited_.end()) return;

  const auto [hold, rule] = std::move(*found);
  awaited_.erase(found);
  const std::size_t side = rule.holds_response ? 1 : 0;
  ++connection.pipe[side].holds;
  holding_.push_back({hold, connection.slot, connection.generation, side});
  rule.on_chosen(connection.half[0].host);
}

void Internet::release(Hold hold) {
  std::erase_if(awaited_, [&](const auto& awaited) { return awaited.first == hold; });
  const auto found = std::ranges::find(holding_, hold, &Holding::hold);
  if (found == holding_.end()) return;
  const Holding holding = *found;
  holding_.erase(found);

  Connection& connection = connections_[holding.slot];
  if (!connection.in_use || connection.generation != holding.generation) return;
  Pipe& pipe = connection.pipe[holding.side];
  if (--pipe.holds > 0) return;

  // The segments keep their original spacing, up to one millisecond. So the receiver reads a
  // request before it sees the end of the stream.
  Time previous{};
  Time arrives = kernel_.now;
  for (std::size_t i = 0; i < pipe.segments.size(); ++i) {
    Segment& segment = pipe.segments.at(i);
    if (i > 0) arrives += std::min<Duration>(segment.arrives - previous, 1ms);
    previous = std::exchange(segment.arrives, std::max(segment.arrives, arrives));
    arrives = segment.arrives;
  }

  pipe.last_arrival = std::max(pipe.last_arrival, arrives);
  schedule_delivery(connection, holding.side);
}

void Internet::release_all() {
  awaited_.clear();
  while (!holding_.empty()) release(holding_.front().hold);
}

}  // namespace faultline::sim
