#include "app/explain/output_files.h"

#include <fmt/format.h>

#include "app/records/text.h"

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

std::string lines_of(const OutputTrace& trace) {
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
std::map<std::pair<std::string, std::string>, std::string> values_in(const OutputTrace& trace) {
  std::map<std::pair<std::string, std::string>, std::string> values;
  for (const WrittenRecord& record : trace.written) {
    const std::vector<checkers::OutputRecord> parts = trace.identity.of_record(record);
    if (parts.size() == 1) values.try_emplace({record.output, parts.front().id}, record.value);
  }
  return values;
}

}  // namespace

void add_output_files(ProgramEvidence& evidence, const OutputTrace& seen,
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
  for (const Mismatch& one : difference.mismatches) {
    using enum Mismatch::Kind;
    if (one.kind == reordered || (one.excuse && one.excuse != Excuse::at_least_once)) continue;
    if (one.expected)
      add('-', one.kind == absent ? "missing" : "expected", expected, *one.expected);
    if (one.kind == changed) add('+', "wrong", written, *one.written);
    if (one.is_extra())
      add('+', one.kind == duplicated ? "twice" : "unexpected", written, *one.written);
  }
  if (evidence.changes.empty()) return;  // The failure is a stall or a warning.
  evidence.files = {{"expected.txt", lines_of(*expectation.baseline)},
                    {"output.txt", lines_of(seen)},
                    {"output.diff", diff}};
}

}  // namespace faultline::harness
