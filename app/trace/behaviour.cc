#include "app/trace/behaviour.h"
#include "app/trace/trace_view.h"

#include <fmt/format.h>

namespace faultline::harness {

std::vector<Behaviour> behaviours_in(TraceView<const RunTrace, const WireTrace> trace,
                                     const std::string& application, Period period) {
  std::vector<Behaviour> all;
  for (const auto& [moment, times] : trace.wire().moments) {
    const auto& [probe, server] = moment;
    std::set<std::string> seen;
    for (const Reached& reached : times) {
      if (!period.contains(reached.at)) continue;
      const RequestContext& context = reached.context;
      const RequestKind* failed = context.last_failed;
      const bool is_unusual = context.is_restarted || context.is_terminating || failed != nullptr;

      // The paths and the situations are counted separately, because their product is large.
      const std::string situation =
          is_unusual
              ? fmt::format("{:d}{:d}{:d} {}", context.is_restarted, context.is_terminating,
                            context.was_refused, failed != nullptr ? failed->before.name : "")
              : "";
      const bool is_recovery = context.path.empty() || context.is_terminating ||
                               (failed != nullptr && failed->has_probe(probe));
      for (const std::string* variant : {&context.path, &situation}) {
        if (!seen.insert(*variant).second) continue;
        all.push_back({fmt::format("{} {} {} {}", application, probe, server, *variant),
                       std::string(probe), server, application,
                       (reached.at - trace.run().began).count(),
                       (reached.previous - trace.run().began).count(),
                       variant == &situation && is_unusual && is_recovery});
      }
    }
  }
  return all;
}

}  // namespace faultline::harness
