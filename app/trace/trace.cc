#include "app/trace/trace.h"

#include <algorithm>

#include "base/check.h"

namespace faultline::harness {

void OutputTrace::add_written(WrittenRecord record) {
  for (checkers::OutputRecord& identified : identity.of_record(record)) {
    output.push_back(std::move(identified));
    output_times.push_back(record.at);
  }
  written.push_back(std::move(record));
}

bool OutputTrace::replace_written(const std::string& of_output,
                                  std::vector<WrittenRecord> records) {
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

void OutputTrace::identify_anew(const Identity& other) {
  identity = other;
  ++output_revision;
  output_times.clear();
  output = identity.of_records(written, &output_times);
  std::ranges::sort(output_times);
  ENSURE(output.size() == output_times.size());
}

void RunTrace::add_outage(Outage outage) {
  ENSURE(outage.from <= outage.to);
  const auto last =
      std::ranges::find(outages.rbegin(), outages.rend(), outage.server, &Outage::server);
  if (last == outages.rend() || last->to < outage.from) return outages.push_back(std::move(outage));
  last->to = outage.to;
}

std::size_t ProcessTrace::start_at(Time at) const {
  const auto later = std::ranges::upper_bound(starts, at, {}, &ProgramStart::began);
  return static_cast<std::size_t>(std::max<std::ptrdiff_t>(later - starts.begin() - 1, 0));
}

const FedRecord* InputTrace::source_of(const checkers::OutputRecord& record) const {
  for (const FedRecord& fed : input) {
    if (!record.inputs.empty() && std::ranges::count(fed.inputs, record.inputs.back()) > 0)
      return &fed;
  }

  const auto same_letter = [](unsigned char a, unsigned char b) {
    return std::tolower(a) == std::tolower(b);
  };
  const FedRecord* source = nullptr;
  for (const FedRecord& fed : input) {
    const bool is_quoted =
        !fed.value.empty() && !std::ranges::search(record.id, fed.value, same_letter).empty();
    // Prefer the last matching input, because an output cannot be written before all inputs that it
    // quotes. Also prefer longer values, because "record-1" is a substring of "record-12".
    if (is_quoted && (source == nullptr || fed.value.size() >= source->value.size())) source = &fed;
  }
  return source;
}

Time AppTrace::last_activity() const {
  return std::max({healed.value_or(began), input_ended.value_or(began), last_output(),
                   client.last_transfer, starts.empty() ? began : starts.back().began});
}

}  // namespace faultline::harness
