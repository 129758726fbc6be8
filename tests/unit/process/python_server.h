// A Python program on a node with a disk, for the tests of its files.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <utility>

#include "catch2.h"
#include "sim/process/machine.h"
#include "sim/world.h"

namespace faultline {

/// Python runs `first` at the first start and then sleeps. It runs `second` at each later start.
struct PythonServer {
  PythonServer(const std::string& first, const std::string& second, std::uint64_t seed = 1,
               bool has_journal = true)
      : world({.seed = seed}) {
    const std::string script =
        std::string("import os, time, errno\nos.chdir('") + sim::process::data_directory +
        "')\nif not os.path.exists('/dev/shm/started'):\n os.mkdir('/dev/shm/started')\n" +
        " exec('''" + first + "''')\n time.sleep(1000)\nexec('''" + second + "''')";
    machine =
        sim::process::Machine::supervised({.command = {{FAULTLINE_PYTHON, "-S", "-c", script}},
                                           .hosts = {"server"},
                                           .has_disk = true})
            .value();
    node = world.add_node("server", {"server"}, [this](Env& env) {
      (void)machine->run(env,
                         [&](auto, std::string_view line) { printed += std::string(line) + "\n"; });
    });
    world.disk(node).has_journal = has_journal;
  }

  std::string run() {
    world.run_for(5s);
    return std::exchange(printed, "");
  }
  std::string after(void (sim::World::*fault)(sim::NodeId)) {
    CHECK(run().empty());
    (world.*fault)(node);
    world.restart(node, 1ms);
    return run();
  }

  std::string printed;
  std::unique_ptr<sim::process::Machine> machine;
  sim::World world;
  sim::NodeId node = sim::no_node;
};

inline std::set<std::string> after_power_losses(const std::string& first, const std::string& second,
                                                bool has_journal = true) {
  std::set<std::string> outcomes;
  for (std::uint64_t seed = 1; seed <= 12; ++seed)
    outcomes.insert(PythonServer(first, second, seed, has_journal).after(&sim::World::crash));
  return outcomes;
}

}  // namespace faultline
