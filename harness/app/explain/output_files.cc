#include "harness/app/explain/output_files.h"

#include <fmt/format.h>

#include "harness/app/records/text.h"

namespace faultline::harness {
namespace {

constexpr std::size_t file_bytes_max = 256 << 20;

std::string readable(std::string_view bytes) {
  const std::string quoted = quoted_bytes(bytes, SIZE_MAX);
  return quoted.substr(1, quoted.size() - 2);
}

std::string output_name(const std::string& output) {
  return output.empty() ? std::string(standard_output) : output;
}

std::string lines_of(const AppTrace& trace) {
  std::string lines;
  for (const WrittenRecord& record : trace.written) {
    if (lines.size() > file_bytes_max)
      return lines +
             fmt::format("[Faultline keeps {} MiB. The rest is cut.]\n", file_bytes_max >> 20);
    lines += fmt::format("{}\t{}\t{}\n", output_name(record.output), readable(record.key),
                         readable(record.value));
  }
  return lines;
}

/// Maps what is compared of each record to its whole value.
std::map<std::pair<std::string, std::string>, std::string> values_in(const AppTrace& trace) {
  std::map<std::pair<std::string, std::string>, std::string> values;
  for (const WrittenRecord& record : trace.written) {
    const std::vector<checkers::OutputRecord> parts = trace.identity.of_record(record);
    if (parts.size() == 1) values.try_emplace({record.output, parts.front().id}, record.value);
  }
  return values;
}

}  // namespace

void add_output_files(ProgramEvidence& evidence, const AppTrace& seen,
                      const Expectation& expectation, const Difference& difference) {
  std::string diff = "--- expected.txt\n+++ output.txt\n";
  const auto add = [&](char sign, const char* what, const auto& values,
                       const checkers::OutputRecord& record) {
    // An item of a batch is shown by itself.
    const auto whole = values.find({record.topic, record.id});
    const reports::OutputChange& change =
        evidence.changes.emplace_back(what, output_name(record.topic), readable(record.key),
                                      readable(whole != values.end() ? whole->second : record.id));
    diff += fmt::format("{}{}\t{}\t{}\n", sign, change.output, change.key, change.value);
  };

  const auto expected = values_in(*expectation.baseline);
  const auto written = values_in(seen);
  const checkers::OutputDifference& records = difference.records;
  for (const std::size_t index : records.lost)
    add('-', "missing", expected, difference.required[index]);
  std::map<std::pair<std::string_view, std::string_view>, const checkers::OutputRecord*>
      last_of_key;
  for (const checkers::OutputRecord& record : difference.required)
    last_of_key[{record.topic, record.key}] = &record;
  for (const std::size_t index : records.wrong_last) {
    const checkers::OutputRecord& wrong = seen.output[index];
    add('-', "expected", expected, *last_of_key.at({wrong.topic, wrong.key}));
    add('+', "wrong", written, wrong);
  }
  for (const std::size_t index : records.duplicated) add('+', "twice", written, seen.output[index]);
  for (const std::size_t index : records.unexpected)
    add('+', "unexpected", written, seen.output[index]);

  if (evidence.changes.empty()) return;  // The failure is a stall or a warning.
  evidence.files = {{"expected.txt", lines_of(*expectation.baseline)},
                    {"output.txt", lines_of(seen)},
                    {"output.diff", diff}};
}

}  // namespace faultline::harness
