#include "harness/programs/application/observation.h"

#include <algorithm>

namespace faultline::harness {

void Observation::add_written(WrittenRecord record) {
  for (checkers::OutputRecord& identified : identity.of_record(record))
    add_output(std::move(identified), record.at);
  written.push_back(std::move(record));
}

bool Observation::replace_written(const std::string& of_output,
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

void Observation::identify_anew(const Identity& other) {
  identity = other;
  ++output_revision;
  output.clear();
  output_times.clear();

  for (WrittenRecord& record : std::exchange(written, {})) add_written(std::move(record));
  std::ranges::sort(output_times);
}

}  // namespace faultline::harness
