// Calls check_property() as a user's unit test does, with the sizes that `./dev bench breadth`
// passes. It prints the result, and exits with 0 if the property holds.
#include <fmt/format.h>

#include <cstdint>
#include <cstdio>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/text.h"
#include "harness/property/check.h"
#include "harness/systems/broker/property/check.h"
#include "runtime/sync.h"

namespace faultline::bench {
namespace {

struct PropertySizes {
  harness::SeedRange seeds;
  std::uint64_t seconds = 0;
  std::uint64_t nodes = 0;
};

/// Gives out the length of a file that it keeps appending to.
Result<> give_out_numbers(Env& env, bool syncs, std::vector<std::size_t>& given) {
  const auto file = TRY(env.disk.open("counter", OpenMode::create, no_deadline));
  TRY(env.disk.sync_dir("", no_deadline));
  const Slice tally[] = {Slice::copy_of(as_bytes("|"))};
  for (std::size_t number = TRY(file->size()); sleep_until(env.clock.now() + 50ms);) {
    TRY(file->write_at(number, tally, no_deadline));
    if (syncs) TRY(file->sync(no_deadline));
    given.push_back(++number);
  }
  return {};
}

property::CheckResult check_counters(const PropertySizes& sizes, bool syncs) {
  std::vector<std::string> names;
  for (std::uint64_t i = 0; i < sizes.nodes; ++i) names.push_back(fmt::format("counter-{}", i));
  const std::string scenario =
      fmt::format("duration = '{}s'\nsystem.servers = ['{}']\nchaos.power_loss.every = '1s'",
                  sizes.seconds, fmt::join(names, "', '"));

  const auto never_twice = [&](const sim::Options& options, property::Faults& faults) {
    std::vector<std::vector<std::size_t>> given(names.size());
    sim::World world(options);
    for (std::size_t i = 0; i < names.size(); ++i)
      world.add_node(names[i], {names[i]},
                     [&, i](Env& env) { (void)give_out_numbers(env, syncs, given[i]); });
    faults.run(world);

    bool has_counted = false;
    for (const std::vector<std::size_t>& numbers : given) {
      if (std::set(numbers.begin(), numbers.end()).size() < numbers.size())
        return property::PredicateResult("a number was given twice");
      has_counted = has_counted || !numbers.empty();
    }
    return property::PredicateResult(has_counted);
  };
  return property::check_property(scenario, sizes.seeds, never_twice);
}

property::CheckResult check_brokers(const PropertySizes& sizes) {
  const std::string scenario = fmt::format(
      "duration = '{}s'\ntopic = [{{ name = 'orders' }}]\n"
      "producer = [{{ name = 'writer', count = {}, every = '500ms' }}]",
      sizes.seconds, sizes.nodes);
  return property::check_property(scenario, sizes.seeds, property::keeps_all_rules);
}

int check_named_property(const std::vector<std::string_view>& words) {
  std::vector<std::uint64_t> numbers;
  for (const std::string_view word : words) {
    if (const auto number = integer_value<std::uint64_t>(word)) numbers.push_back(*number);
  }
  const std::set<std::string_view> systems{"synced", "unsynced", "brokers"};
  if (words.size() != 5 || numbers.size() != 4 || !systems.contains(words[0])) {
    std::fputs("usage: faultline_property_bench synced|unsynced|brokers SEED SEEDS SECONDS NODES\n",
               stderr);
    return 2;
  }

  const PropertySizes sizes{{numbers[0], numbers[0] + numbers[1] - 1}, numbers[2], numbers[3]};
  const property::CheckResult result =
      words[0] == "brokers" ? check_brokers(sizes) : check_counters(sizes, words[0] == "synced");
  fmt::print("{}\n", result.text);
  return result ? 0 : 1;
}

}  // namespace
}  // namespace faultline::bench

int main(int argc, char** argv) {
  return faultline::bench::check_named_property({argv + 1, argv + argc});
}
