#include "cli/histories/convert.h"

#include <fmt/format.h>

#include <cstdio>
#include <iostream>
#include <optional>

#include "base/suggest.h"
#include "checkers/formats/convert/convert.h"
#include "cli/histories/history_input.h"
#include "harness/campaign/output_files.h"

namespace faultline::cli {
namespace {

using formats::Format;
using formats::Workload;

Result<Format> format_named(std::string_view option, const std::string& name) {
  if (const auto format = formats::parse_format(name)) return *format;
  std::vector<std::string_view> names;
  for (const Format format : formats::all_formats()) names.push_back(to_string(format));
  const std::string_view near = closest_word(name, names);
  return Error(Errc::invalid_argument,
               fmt::format("{} {}: unknown; there are {}{}", option, name, fmt::join(names, ", "),
                           near.empty() ? "" : fmt::format(". Did you mean {}?", near)));
}

Result<Workload> workload_of(const ConvertOptions& options, const HistoryInput& input) {
  if (options.about.empty()) {
    const formats::Guess guess =
        TRY(input.guess_workload("give --about log, elle-list-append, elle-register, or a model"));
    return *guess.workload;
  }
  if (const auto workload = formats::parse_workload(options.about)) return *workload;
  return Error(
      Errc::invalid_argument,
      fmt::format("--about {}: unknown; there are log, elle-list-append, elle-register, and the "
                  "models of check (model:log for a log without offsets of partitions)",
                  options.about));
}

Result<formats::LeftOut> write(const ConvertOptions& options) {
  const Format to = TRY(format_named("--to", options.to));
  std::optional<Format> from;
  if (!options.from.empty()) from = TRY(format_named("--from", options.from));
  const std::unique_ptr<HistoryInput> input = TRY(HistoryInput::open(options.files, from));
  const formats::WriteOptions what{.workload = TRY(workload_of(options, *input)),
                                   .lossy = options.lossy};

  const bool loses_guarantees =
      input->states_guarantees() &&
      (to != Format::jsonl || what.workload.kind != formats::WorkloadKind::log);
  formats::LeftOut left_out;
  const auto convert_into = [&](std::ostream& stream) -> Result<> {
    left_out = TRY(formats::convert(input->reader(), input->format(), to, what,
                                    [&](std::string_view text) { stream << text; }));
    return {};
  };
  TRY(options.output.empty() ? convert_into(std::cout)
                             : harness::write_named_output(options.output, convert_into));
  if (loses_guarantees) left_out["the guarantees of the run"] = 1;
  return left_out;
}

}  // namespace

ExitCode convert(const ConvertOptions& options) {
  const Result<formats::LeftOut> left_out = write(options);
  if (!left_out) {
    std::fprintf(stderr, "%s\n", left_out.error().detail.c_str());
    return ExitCode::usage;
  }
  for (const auto& [what, count] : *left_out)
    std::fprintf(stderr, "left out, the format cannot express it: %s (%llu)\n", what.c_str(),
                 static_cast<unsigned long long>(count));
  return ExitCode::ok;
}

}  // namespace faultline::cli
