// supervise [--disk | --hosts] COMMAND...: runs one command under the supervisor, prints its lines,
// and ends with its status.
//
// With --hosts, the command runs on the hosts "a" and "b", and ends with that of "a". The lines
// "cut" and "heal" then drop all packets between them or end that, and "reboot" cuts the power of
// "b" for a moment.
#include <cstdio>
#include <memory>
#include <string>
#include <vector>

#include "sim/process/machine.h"
#include "sim/world.h"

using namespace faultline;

namespace {

void print_line(sim::process::Output output, std::string_view line) {
  std::FILE* to = output == sim::process::Output::standard ? stdout : stderr;
  std::fprintf(to, "%s\n", std::string(line).c_str());
  std::fflush(to);
}

void apply_fault(sim::World& world, std::string_view line) {
  const sim::NodeId a(0);
  const sim::NodeId b(1);
  if (line == "cut") world.partition({a}, {b}, sim::Direction::both);
  if (line == "heal") world.heal_all();
  if (line == "reboot") {
    world.crash(b);
    world.restart(b, 1ms);
  }
}

}  // namespace

int main(int count, char** arguments) {
  const std::string_view option = count > 1 ? arguments[1] : "";
  const bool has_disk = option == "--disk";
  const bool has_hosts = option == "--hosts";
  const sim::process::Command command{
      {arguments + (has_disk || has_hosts ? 2 : 1), arguments + count}};
  if (command.arguments.empty()) return 2;

  const auto hosts =
      has_hosts ? std::vector<std::string>{"a", "b"} : std::vector<std::string>{"node"};
  std::vector<Result<std::unique_ptr<sim::process::Machine>>> machines;
  for (std::size_t own = 0; own < hosts.size(); ++own) {
    machines.push_back(sim::process::Machine::supervised(
        {.command = command, .hosts = hosts, .own_host = own, .has_disk = has_disk}));
  }

  Result<sim::process::Exit> end =
      Error(Errc::timed_out, "the program has not ended after a simulated day");
  sim::World world({.seed = 1});
  const sim::process::OnLine on_line = [&](sim::process::Output output, std::string_view line) {
    print_line(output, line);
    if (has_hosts) apply_fault(world, line);
  };
  for (std::size_t own = 0; own < hosts.size(); ++own) {
    world.add_node(hosts[own], {hosts[own]}, [&, own](Env& env) {
      const auto& machine = machines[own];
      const auto ended = machine ? (*machine)->run(env, on_line) : machine.error();
      if (own == 0) end = ended;
    });
  }
  world.run_for(24h);

  if (end) return end->signal != 0 ? 128 + end->signal : end->status;
  print_line(sim::process::Output::error, end.error().detail);
  return 125;
}
