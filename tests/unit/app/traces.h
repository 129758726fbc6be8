// Builds the traces and expectations of small runs by hand.
#pragma once

#include <string>
#include <vector>

#include "app/check/baselines.h"
#include "app/check/verdict.h"
#include "app/model/server_kind.h"
#include "app/protocols/wire_protocol.h"

namespace faultline::harness {

inline constexpr std::size_t input_count = 6;

inline std::string id_of_input(std::size_t input) { return "id000" + std::to_string(input); }

inline Program program_with(checkers::Guarantee guarantee = checkers::Guarantee::at_least_once) {
  Program program;
  program.reads = {"in"};
  program.writes = {"out"};
  program.guarantee = guarantee;
  return program;
}

inline Identity identity_of(const Program& program) {
  const auto ids = std::make_shared<InputIds>();
  for (std::size_t input = 0; input < input_count; ++input)
    ids->add_generated(input, id_of_input(input));
  for (std::size_t input = 0; input < input_count; ++input)
    ids->keys[input] = "key-" + std::to_string(input);
  return Identity::of(program, ids, WallTime(1'700'000'000s)).value();
}

/// Returns a run in which the program has committed all its input by second 1, and has then had all
/// the time that it may have.
inline AppTrace trace_with(const Program& program, const std::vector<WrittenRecord>& written) {
  AppTrace trace(identity_of(program));
  trace.identity.comparisons["out"] = {};
  trace.starts.emplace_back();
  for (std::size_t input = 0; input < input_count; ++input)
    trace.input.push_back(
        {{"in-0", static_cast<std::int64_t>(input)}, id_of_input(input), {}, {input}, "in", true});
  trace.progress = {input_count, input_count, input_count};
  trace.healed = trace.input_ended = trace.last_progress = Time(1s);
  trace.ended = Time(3h);

  trace.written = written;
  trace.identify_anew(trace.identity);
  return trace;
}

inline Expectation expectation_of(const Program& program, const AppTrace& baseline) {
  return expect_again(
      {.program = program, .has_input = true, .upstream = {0}, .identity = baseline.identity},
      baseline);
}

inline AppVerdict verdict_on(const AppTrace& trace, const Expectation& expectation) {
  const TracedApp applications[] = {{trace, expectation}};
  return check(applications, 0);
}

/// Returns how many mismatches of that kind have no excuse.
inline std::size_t failures_in(const AppVerdict& verdict, Mismatch::Kind kind) {
  return verdict.difference.failures(kind).size();
}

inline std::unique_ptr<WireProtocol> wire_of(std::string_view server, bool has_queues = false) {
  return kind_named(server)->make_wire(has_queues);
}

}  // namespace faultline::harness
