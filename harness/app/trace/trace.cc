#include "harness/app/trace/trace.h"

#include <algorithm>

#include "base/check.h"

namespace faultline::harness {

void AppTrace::add_written(WrittenRecord record) {
  for (checkers::OutputRecord& identified : identity.of_record(record)) {
    output.push_back(std::move(identified));
    output_times.push_back(record.at);
  }
  written.push_back(std::move(record));
}

bool AppTrace::replace_written(const std::string& of_output, std::vector<WrittenRecord> records) {
  std::multimap<std::pair<std::string, std::string>, Time> earlier;
  for (const WrittenRecord& record : written) {
    if (record.output == of_output) earlier.insert({{record.key, record.value}, record.at});
  }

  bool has_changed = earlier.size() != records.size();
  for (WrittenRecord& record : records) {
    record.output = of_output;
    const auto known = earlier.extract({record.key, record.value});
    if (known) record.at = known.mapped();
    if (!known) has_changed = true;
  }
  if (!has_changed) return false;

  std::erase_if(written, [&](const WrittenRecord& record) { return record.output == of_output; });
  std::ranges::move(records, std::back_inserter(written));
  identify_anew(identity);
  return true;
}

void AppTrace::identify_anew(const Identity& other) {
  identity = other;
  ++output_revision;
  output_times.clear();
  output = identity.of_records(written, &output_times);
  std::ranges::sort(output_times);
  ENSURE(output.size() == output_times.size());
}

void AppTrace::add_outage(Time from, Time to) {
  if (outages.empty() || outages.back().second < from) outages.emplace_back(from, to);
  outages.back().second = to;
}

bool AppTrace::has_outage_between(Time from, Time to) const {
  return std::ranges::any_of(
      outages, [&](const auto& outage) { return outage.first <= to && from <= outage.second; });
}

Time AppTrace::last_activity() const {
  return std::max({healed.value_or(began), input_ended.value_or(began), last_output(),
                   client.last_transfer, starts.empty() ? began : starts.back().began});
}

}  // namespace faultline::harness
