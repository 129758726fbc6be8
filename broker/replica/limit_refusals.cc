#include "broker/replica/limit_refusals.h"

#include "base/names/printable.h"

namespace faultline {
namespace {

constexpr TracePoint limit_write_refused{"limit.write_refused", TraceLevel::warning};

}  // namespace

void LimitRefusals::note(Env& env, std::string_view limit, std::string_view subject) {
  constexpr Duration pause_between_lines = 10s;
  constexpr std::size_t subject_bytes_max = 300;
  Refusals& refusals = by_limit_[limit];
  ++refusals.count;
  if (env.clock.now() < refusals.quiet_until) return;

  refusals.quiet_until = after(env.clock.now(), pause_between_lines);
  env.trace.emit(limit_write_refused, {{"limit", limit},
                                       {"for", truncated_name(subject, subject_bytes_max)},
                                       {"refusals", refusals.count}});
}

std::uint64_t LimitRefusals::count(std::string_view limit) const {
  const auto found = by_limit_.find(limit);
  return found == by_limit_.end() ? 0 : found->second.count;
}

}  // namespace faultline
