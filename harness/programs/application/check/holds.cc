#include "harness/programs/application/check/holds.h"

#include <algorithm>

namespace faultline::harness {

Duration longest_hold(const AppTrace& trace) {
  std::map<std::size_t, Time> fed;
  for (const FedRecord& record : trace.input) {
    for (const std::size_t input : record.inputs) fed.try_emplace(input, record.written);
  }

  Duration longest = trace.longest_backlog_time;
  std::set<std::pair<std::string_view, std::string_view>> seen;
  for (std::size_t index = 0; index < trace.output.size(); ++index) {
    const checkers::OutputRecord& record = trace.output[index];
    if (!seen.emplace(record.topic, record.id).second) continue;

    Time complete = trace.began;
    for (const std::size_t input : record.inputs) {
      if (const auto found = fed.find(input); found != fed.end())
        complete = std::max(complete, found->second);
    }
    longest = std::max(longest, trace.output_times[index] - complete);
  }
  return longest;
}

}  // namespace faultline::harness
