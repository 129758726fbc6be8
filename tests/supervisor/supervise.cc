// supervise [--disk] COMMAND...: runs one command under the supervisor, prints its lines, and ends
// with its status.
#include <cstdio>
#include <optional>

#include "sim/process/machine.h"
#include "sim/world.h"

using namespace faultline;

int main(int count, char** arguments) {
  const bool has_disk = count > 1 && arguments[1] == std::string_view("--disk");
  const sim::process::Command command{{arguments + (has_disk ? 2 : 1), arguments + count}};
  if (command.arguments.empty()) return 2;

  const auto print = [](sim::process::Output output, std::string_view line) {
    std::FILE* to = output == sim::process::Output::standard ? stdout : stderr;
    std::fprintf(to, "%s\n", std::string(line).c_str());
    std::fflush(to);
  };
  const auto machine = sim::process::Machine::supervised(
      {.command = command, .hosts = {"node"}, .has_disk = has_disk});
  Result<sim::process::Exit> end =
      Error(Errc::timed_out, "the program has not ended after a simulated day");
  sim::World world({.seed = 1});
  world.add_node("node", {"node"},
                 [&](Env& env) { end = machine ? (*machine)->run(env, print) : machine.error(); });
  world.run_for(24h);

  if (end) return end->signal != 0 ? 128 + end->signal : end->status;
  print(sim::process::Output::error, end.error().detail);
  return 125;
}
