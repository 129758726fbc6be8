// A persistent counter that must never return the same number twice. It omits the sync unless the
// program is started with an argument.
#include <iostream>
#include <set>

#include "harness/property/check.h"
#include "runtime/sync.h"

using namespace faultline;

// The system under test. It does all I/O through `env`. The length of its file is the last number
// that it returned.
Result<> count(Env& env, bool syncs, std::multiset<std::size_t>& given) {
  const auto file = TRY(env.disk.open("counter", OpenMode::create, no_deadline));
  TRY(env.disk.sync_dir("", no_deadline));
  const auto stored = TRY(read_whole(env.disk, "counter", 1 << 20, no_deadline));
  std::size_t number = stored.size();
  const Slice tally[] = {Slice::copy_of(as_bytes("|"))};
  while (sleep_until(env.clock.now() + 50ms)) {
    TRY(file->write_at(number, tally, no_deadline));
    if (syncs) TRY(file->sync(no_deadline));
    given.insert(++number);
  }
  return {};
}

constexpr auto scenario = R"(
duration = "20s"
system.servers = ["counter"]
chaos.kill.every = "3s"
chaos.power_loss.every = "3s"
chaos.slow_disk.every = "3s"
)";

int main(int argc, char**) {
  const auto never_twice = [&](const sim::Options& options,
                               property::Faults& faults) -> property::PredicateResult {
    std::multiset<std::size_t> given;
    sim::World world(options);
    world.add_node("counter", {"counter"}, [&](Env& env) { (void)count(env, argc > 1, given); });
    faults.run(world);
    for (const std::size_t number : given) {
      if (given.count(number) > 1) return "number " + std::to_string(number) + " was given twice";
    }
    return !given.empty();
  };
  const auto result = property::check_property(scenario, {1, 100}, never_twice);
  std::cout << result << '\n';
  return result ? 0 : 1;
}
