#include "harness/systems/kafka/programs/oracle.h"

#include <fmt/format.h>

#include <algorithm>
#include <list>

#include "harness/systems/kafka/programs/diagnosis.h"
#include "harness/systems/kafka/programs/instance.h"
#include "harness/systems/kafka/programs/programs.h"
#include "harness/systems/kafka/system.h"

namespace faultline::harness {
namespace {

// A date or a time of day in the output shows at any precision.
constexpr Duration other_date = -(25h + 1min + 1s);

constexpr std::size_t oracles_kept = 16;  // more than a hunt has profiles with programs

class UnjudgedSystem final : public KafkaSystem {
 public:
  explicit UnjudgedSystem(Observation& seen) : seen_(seen) {}
  std::unique_ptr<Deployment> deploy(Run& run) const override { return deploy_program(run, deploy_cluster(run), &seen_); }

 private:
  Observation& seen_;
};

std::string last_words_of(const ProgramStart& start) {
  return start.last_lines.empty() ? " It printed nothing."
                                  : fmt::format(" Its last lines:\n  {}", fmt::join(start.last_lines, "\n  "));
}

std::string why_nothing(const Program& program, const Observation& seen) {
  if (seen.uses_security) return "It asks for TLS or SASL; set security.protocol to PLAINTEXT for this test.";
  if (seen.moments.empty()) return "It sent no request to Kafka; give it $KAFKA_BOOTSTRAP_SERVERS or localhost:9092.";
  for (const Exchange& exchange : seen.wire.exchanges) {
    for (const ProducedBatch& batch : exchange.batches) {
      if (batch.records.empty()) continue;
      const std::string& topic = batch.records.front().topic;
      if (std::ranges::count(program.writes, topic) == 0) return "It wrote to '" + topic + "'; name that with --writes.";
      if (!program.confirms.empty()) return "No line that it printed matches --confirms.";
    }
  }
  if (seen.has_finished && !program.reads.empty() && seen.starts.back().ended < seen.input_ended.value_or(no_deadline))
    return "It ended before its input was there; --input-time 0s writes the input before the program starts.";
  if (!program.id.empty() && std::ranges::count(program.writes, standard_output) > 0) return "Check that --id matches its lines.";
  if (program.reads.empty()) return "If it needs input, name the topic with --reads.";
  if (seen.wire.positions.empty()) return "It fetched from no topic; check the name in --reads.";
  return "If it needs input of a certain form, give it with --input. It must write within 35 s of its input.";
}

Result<Observation> observe(const Scenario& calm, std::uint64_t seed, Duration clock_step) {
  const Program& program = *program_of(calm);
  Observation seen(TRY(Identity::of(program)));
  RunOptions options;
  options.on_built = [&](sim::World& world, Deployment&) {
    if (clock_step == Duration{}) return;
    for (const std::string& name : client_names(calm)) world.step_wall_clock(world.node_named(name), clock_step);
  };
  (void)UnjudgedSystem(seen).run(draw(calm, seed), options);
  if (seen.failure) return *seen.failure;
  const auto has_failed = [](const ProgramStart& start) { return start.exit && !start.exit->succeeded(); };
  const auto failed = std::ranges::find_if(seen.starts, has_failed);
  const bool is_empty = seen.output.empty() || (!program.confirms.empty() && seen.confirmed.empty());
  if (is_empty && failed != seen.starts.end()) {
    const bool got_generated_input = program.input.empty() && !seen.input.empty();
    return Error(Errc::malformed, fmt::format("without any fault, the program {}.{}{}", how_it_ended(*failed),
                                              got_generated_input ? " If it needs JSON or another form, give it --input." : "",
                                              last_words_of(*failed)));
  }
  if (is_empty) {
    return Error(Errc::truncated, fmt::format("without any fault, the program wrote nothing to {}. {}{}", destination_of(program),
                                              why_nothing(program, seen), last_words_of(seen.starts.back())));
  }
  return seen;
}

Result<> check_confirmations(const Observation& seen) {
  for (const auto& [start, id] : seen.confirmed) {
    if (std::ranges::count(seen.output, id, &checkers::OutputRecord::id) > 0) continue;
    return Error(
        Errc::malformed,
        fmt::format("without any fault, the program confirms {}, and no record has that id: the first one has {}. Let the "
                    "group of --confirms and --id find the same text",
                    quoted_bytes(id), quoted_bytes(seen.output.front().id)));
  }
  return {};
}

Result<Observation> make_oracle(const Scenario& calm) {
  const Program& program = *program_of(calm);
  Observation first = TRY(observe(calm, oracle_seed, Duration{}));
  const auto has_first_id = [&](const checkers::OutputRecord& record) { return record.id == first.output.front().id; };
  const bool counts_ids = !program.id.empty() && program.guarantee != checkers::Guarantee::last_value;
  if (counts_ids && first.output.size() > 1 && std::ranges::all_of(first.output, has_first_id)) {
    return Error(Errc::malformed, "--id gives all records the identity " + quoted_bytes(first.output.front().id) +
                                      ". A JSON pointer begins with /, and a pattern needs a group around what differs");
  }
  if (!program.confirms.empty()) {
    TRY(check_confirmations(first));
    return first;
  }
  Scenario slower = calm;  // so that the program gets its input in other batches
  spec_of(slower).programs.front().input_time *= 2;
  const Observation second = TRY(observe(slower, oracle_seed + 1, other_date));
  const bool is_last_value = program.guarantee == checkers::Guarantee::last_value;
  const checkers::Guarantee strictest = is_last_value ? program.guarantee : checkers::Guarantee::exactly_once;
  const checkers::OutputDifference difference =
      compare_output({strictest, program.ordered, first.output, first.output}, second.output);
  if (!difference.breaks(strictest)) return first;
  std::string what = "the records of one key come in different orders; leave out --ordered, or use --partitions 1";
  const std::string advice =
      "Say with --id which part identifies a record: a pattern such as 'order (\\d+)', a JSON pointer such as /order/id, or key";
  if (!difference.wrong_last.empty()) {
    what = fmt::format(
        "the key {} ends with different values. If a value has a time or a random part, say with --id which part counts",
        quoted_bytes(second.output[difference.wrong_last.front()].key));
  } else if (!difference.lost.empty()) {
    const std::string other = difference.unexpected.empty()
                                  ? ""
                                  : ", and only the second " + quoted_bytes(second.output[difference.unexpected.front()].id);
    what = fmt::format("only the first has {}{}. {}", quoted_bytes(first.output[difference.lost.front()].id), other, advice);
  } else if (difference.reordered.empty()) {
    const std::size_t extra = difference.unexpected.empty() ? difference.duplicated.front() : difference.unexpected.front();
    what = fmt::format("the second has {} more often. {}", quoted_bytes(second.output[extra].id), advice);
  }
  return Error(Errc::malformed, "two runs without faults give different output: " + what);
}

}  // namespace

const Result<Observation>& oracle_of(const Scenario& drawn) {
  Scenario calm(*drawn.system);
  calm.name = "oracle";
  calm.duration = 1s;
  calm.network = drawn.network;
  calm.disk = drawn.disk;
  spec_of(calm).like = spec_of(drawn).like;
  spec_of(calm).cluster = spec_of(drawn).cluster;
  spec_of(calm).topics = spec_of(drawn).topics;
  spec_of(calm).programs = spec_of(drawn).programs;
  static std::list<std::pair<Scenario, Result<Observation>>> known;
  const auto found = std::ranges::find_if(known, [&](const auto& entry) { return entry.first == calm; });
  if (found != known.end()) return found->second;
  if (known.size() == oracles_kept) known.erase(std::next(known.begin()));  // the first is the one that the command has prepared
  return known.emplace_back(calm, make_oracle(calm)).second;
}

}  // namespace faultline::harness
