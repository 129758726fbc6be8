#include "examples/primary_backup/property.h"

#include <cstring>
#include <optional>
#include <set>
#include <string>

#include "runtime/sync.h"

using namespace faultline;

namespace primary_backup {
namespace {

constexpr std::string_view scenario = R"(
duration = "15s"
system = { servers = ["primary", "backup"], clients = ["client"] }

[chaos]
from = "1s"
partition = { every = "5s", node = "primary", peer = "backup", for = ["100ms", "3s"] }
power_loss = { every = "5s", restart_after = ["100ms", "3s"] }
short_reads = { every = "5s" }
)";

property::Judgement nothing_is_lost(const Config& config, const sim::Options& options, property::Faults& faults) {
  std::set<std::uint64_t> answered;
  sim::World world(options);
  const sim::NodeId primary = world.add_node("primary", {"primary"}, [&](Env& env) { run_primary(env, config); });
  const sim::NodeId backup = world.add_node("backup", {"backup"}, [&](Env& env) { run_backup(env, config); });
  const sim::NodeId client = world.add_node("client", {"client"}, [&](Env& env) {
    for (std::uint64_t number = 1; sleep_until(env.clock.now() + 20ms); ++number) {
      if (append(env, config, number)) answered.insert(number);
    }
  });
  faults.run(world);
  if (answered.size() <= 10) return "hardly a number was answered";

  // The primary burns in the middle of things. What the backup can tell is all there is.
  world.kill(client);
  world.crash(primary);
  world.wipe(primary);
  world.run_for(5s);
  Env& env = world.env(backup);
  env.tasks.spawn_root("what is left", [&] {
    const std::vector<std::uint64_t> kept = read_log(env.disk).value();
    for (const std::uint64_t number : kept) answered.erase(number);
  });
  world.run_for(1s);
  if (answered.empty()) return true;
  return "number " + std::to_string(*answered.begin()) + " was answered, and is not on the backup";
}

// For the page: a message is one number, or a position and a number on the way to the backup.
std::optional<reports::Decoded> decode(const sim::Flow& flow, Bytes pending) {
  const bool of_backup = flow.port == Config().backup.port;
  std::uint64_t words[2] = {};
  const std::size_t bytes = of_backup && flow.to_server ? 16 : 8;
  if (pending.size() < bytes) return std::nullopt;
  std::memcpy(words, pending.data(), bytes);
  const std::string first = std::to_string(words[0]);
  if (!of_backup) return {{bytes, {.kind = flow.to_server ? "Append" : "Done", .gist = first, .text = "number " + first}}};
  if (!flow.to_server) return {{bytes, {.kind = "Stored", .text = "the backup has " + first + " numbers"}}};
  const std::string number = std::to_string(words[1]);
  return {{bytes, {.kind = "Replicate", .gist = number, .text = "number " + number + " at position " + first}}};
}

}  // namespace

property::CheckResult check_nothing_is_lost(const Config& config, harness::SeedRange seeds, const std::string& out) {
  const auto holds = [&](const sim::Options& options, property::Faults& faults) {
    return nothing_is_lost(config, options, faults);
  };
  return property::check_property(scenario, seeds, holds, {.out = out, .decoder = decode});
}

}  // namespace primary_backup
