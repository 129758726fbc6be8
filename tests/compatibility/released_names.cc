// The C++ names that the user documents of the release show, beyond those of its examples. This
// file only has to compile. Remove a name only with an upgrade step in the changelog.
#include "checkers/run_event.h"
#include "harness/optional_interfaces.h"
#include "harness/property/check.h"
#include "harness/run/result.h"
#include "harness/run/run.h"
#include "harness/system.h"
#include "harness/systems/broker/property/check.h"
#include "harness/systems/broker/property/rapidcheck.h"
#include "harness/why/investigate.h"
#include "reports/capture/capture.h"
#include "reports/explanation.h"
#include "reports/record_life.h"
#include "runtime/asio/real_world.h"
#include "runtime/disk.h"
#include "runtime/env.h"
#include "runtime/trace_event.h"
#include "sim/network/hold.h"
#include "sim/world.h"

namespace faultline::released {

// A using-declaration checks a name, whatever its overloads are.
struct WorldNames : sim::World {
  using World::clog, World::crash, World::disk, World::fail_next_sync, World::fail_next_sync_dir,
      World::fail_next_write, World::faults, World::forget_connections, World::freeze_clock,
      World::hash, World::heal, World::heal_all, World::hold_next, World::kill, World::link,
      World::on_event, World::on_points, World::partition, World::pause, World::random,
      World::rename_hosts, World::reset_connections, World::restart, World::resume, World::rot,
      World::set_clock_drift, World::set_damage_filter, World::set_dns, World::set_dns_record,
      World::set_read_only, World::slow, World::stall_disk, World::step_wall_clock, World::swizzle,
      World::take_log, World::unclog, World::unfreeze_clock, World::wipe;
};
using harness::investigate, harness::Scenario, property::keeps_all_rules, property::scenarios_of;
using sim::BuggifyOptions, sim::Choices, sim::FaultEvent, sim::first_divergence, sim::LinkOptions;

static_assert(requires {
  &Error::injected;
  &sim::DiskOptions::has_journal;
  &sim::Options::random_schedule;
  &harness::Catalog::bugs;
  &harness::Catalog::probes;
  &harness::Deployment::on_tick;
  &harness::Deployment::settle;
  &harness::Deployment::status;
  &harness::Hosting::external_programs;
  &harness::Hunting::vary_workload;
  &harness::Reporting::decoder;
  &harness::Shrinking::divisions;
  &harness::System::default_spec;
  &harness::Targeting::request_in;
  &harness::Targeting::request_names;
});

// docs/concepts/simulator.md
bool simulator() {
  sim::World world({.seed = 7, .trace_keep = sim::TraceKeep::all});
  const sim::NodeId server =
      world.add_node("server", {"server.example"}, [](Env& env) { env.random.stream("name"); });
  world.schedule(Time{} + 2s, [&] {
    world.crash(server);
    world.restart(server, 500ms);
  });
  world.run_for(60s);
  return world.faults().count_of(sim::FaultKind::torn_page) > 0;
}

// docs/guides/testing/reports.md
std::optional<reports::Decoded> decode_line(const sim::Flow&, Bytes pending) {
  return reports::Decoded{pending.size(), {.kind = "Line", .text = std::string(as_text(pending))}};
}

// docs/guides/testing/properties.md
bool properties(const char* scenario) {
  const auto of_own_system = [](const sim::Options& options, property::Faults& faults) {
    sim::World world(options);
    faults.run(world);
    faults.heal();
    return true;
  };
  const auto of_cluster = [](const harness::RunResult& run) {
    return run.log.count("duplicate") == 0;
  };
  return property::check_property(scenario, {1, 100}, of_cluster, {.jobs = 4, .shrink_for = 30s}) &&
         property::check_property(scenario, {1, 100}, of_own_system,
                                  {.out = "report", .decoder = decode_line});
}

// docs/guides/testing/your-own-system.md and why.md
void own_system(harness::Run& run) {
  run.events.add("key.applied", "applied k=v", {{"key", "k"}});
  const auto world = RealWorld::open({.data_directory = "arbiter-data"});
  if (world) (*world)->run([](Env&) {});
}
struct RunNames : harness::Run {
  using Run::count, Run::report;
};

}  // namespace faultline::released
