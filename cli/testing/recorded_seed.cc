#include "cli/testing/recorded_seed.h"

#include <nlohmann/json.hpp>

#include "harness/campaign/encoding.h"
#include "reports/json_text.h"

namespace faultline::cli {

std::string run_recorded_seed(const harness::Scenario& scenario, std::uint64_t seed,
                              const harness::RunOptions& watching,
                              const std::function<void(const harness::RunResult&)>& on_result) {
  const harness::RecordedRun run =
      harness::record_in_this_process(scenario, seed, watching, [](Time) { return false; });
  on_result(run.result);

  std::vector<std::string> events;
  for (const checkers::RunEvent& event : run.record.events)
    events.push_back(harness::encode(event));
  return reports::json_text({{"report", harness::to_json(harness::report_of(run.result))},
                             {"record", harness::encode(run.record)},
                             {"set_up_ns", run.record.set_up_time.count()},
                             {"events", events}});
}

RecordedSeed recorded_seed_from(const std::string& text) {
  const auto json = nlohmann::ordered_json::parse(text);
  RecordedSeed seed{harness::seed_report_from_json(json["report"].get<std::string>()), {}};
  harness::decode(json["record"].get<std::string>(), seed.record);
  seed.record.set_up_time = Duration(json["set_up_ns"].get<std::int64_t>());
  for (const auto& event : json["events"])
    harness::decode(event.get<std::string>(), seed.record.events.emplace_back());
  return seed;
}

}  // namespace faultline::cli
