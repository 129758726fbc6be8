// Tests determinism. Equal seeds give equal hashes on every compiler, and different seeds give
// different hashes. The random values of one part of a run do not depend on the other parts.
#include <string>
#include <vector>

#include "catch2.h"
#include "places.h"
#include "runtime/sync.h"
#include "sim/world.h"

using namespace faultline;

namespace {

constexpr TracePoint responded{"test.answered", TraceLevel::info};

struct Client {
  std::string name;
  std::vector<Time> responses;
};

/// Stores what it is sent before it echoes it.
void storing_server(Env& env) {
  auto listener = env.network.listen({"0.0.0.0", port}).value();
  Result<std::unique_ptr<File>> opened = env.disk.open("log", OpenMode::create, no_deadline);
  if (!opened) return;
  File& file = **opened;
  std::uint64_t end = file.size().value();
  TaskGroup group(env.tasks);
  for (;;) {
    Result<std::unique_ptr<Stream>> stream = listener->accept(no_deadline);
    if (!stream) return;
    group.spawn("serve", [&env, &file, &end, stream = std::move(*stream)] {
      std::vector<std::uint8_t> buffer(64);
      for (;;) {
        if (!read_exactly(*stream, buffer, env.clock.now() + 60s)) return;
        const Slice record = Slice::copy_of(Bytes(buffer));
        const std::uint64_t at = end;
        end += record.size();
        if (!file.write_at(at, std::span<const Slice>(&record, 1), no_deadline) ||
            !file.sync(no_deadline))
          return;
        if (!write_all(*stream, Bytes(buffer), env.clock.now() + 60s)) return;
      }
    });
  }
}

void asking_client(Env& env, Client& client) {
  RandomStream content = env.random.stream("content");
  for (;;) {
    auto stream = env.network.connect({"server", port}, env.clock.now() + 1s);
    for (int i = 0; stream && i < 50; ++i) {
      std::vector<std::uint8_t> message(64);
      for (std::uint8_t& byte : message) byte = static_cast<std::uint8_t>(content.below(256));
      if (!write_all(**stream, Bytes(message), env.clock.now() + 1s)) break;
      if (!read_exactly(**stream, message, env.clock.now() + 1s)) break;
      client.responses.push_back(env.clock.now());
      env.trace.emit(responded, {{"number", client.responses.size()}, {"client", client.name}});
    }
    if (!sleep_until(env.clock.now() + 100ms)) return;
  }
}

struct Run {
  std::uint64_t hash = 0;
  std::uint64_t events = 0;
  std::vector<Client> clients;
  sim::RunLog log;
};

struct Setup {
  std::uint64_t seed = 7;
  std::vector<std::string> clients{"c1", "c2", "c3"};
  bool faults = true;
  bool random_schedule = true;
  bool extra_sample = false;
  sim::TraceKeep keep = sim::TraceKeep::last;
};

Run run(const Setup& setup) {
  sim::Options options{
      .seed = setup.seed, .random_schedule = setup.random_schedule, .trace_keep = setup.keep};
  if (setup.faults) {
    options.link.short_read = {1, 4};
    options.link.short_write = {1, 8};
    options.link.stall = {1, 100};
    options.link.reset = {1, 300};
    options.disk.stall = {1, 200};
  }
  sim::World world(options);
  Run result;
  for (const std::string& name : setup.clients) result.clients.push_back({name, {}});
  const sim::NodeId server = world.add_node("server", {"server"}, storing_server);
  for (Client& client : result.clients) {
    world.add_node(client.name, {client.name}, [&](Env& env) {
      if (setup.extra_sample && client.name == "c2" && env.clock.now() > Time{} + 1s)
        (void)sleep_until(env.clock.now() + 1ns);
      asking_client(env, client);
    });
  }
  if (setup.faults) {
    world.schedule(Time{} + 2s, [&] {
      world.crash(server);
      world.restart(server, 500ms);
    });
    world.schedule(Time{} + 4s, [&] { world.swizzle({server}, 300ms); });
  }
  if (setup.extra_sample) {
    world.schedule(Time{} + 3s, [&] {
      world.kill(sim::NodeId(2));
      world.restart(sim::NodeId(2), 0ns);
    });
  }
  world.run_for(6s);
  result.hash = world.hash();
  result.events = world.event_count();
  result.log = world.take_log();
  return result;
}

}  // namespace

TEST_CASE("determinism: a seed run twice is the same run, another seed is another run") {
  const Run first = run({});
  const Run second = run({});
  REQUIRE(first.hash == second.hash);
  REQUIRE(first.events == second.events);
  REQUIRE(run({.seed = 8}).hash != first.hash);
}

TEST_CASE("determinism: the hash of a fixed run is the same in every build") {
  // If a change to the simulator alters this hash, note it in the change log, because existing
  // seeds will give different runs.
  const Run pinned = run({});
  REQUIRE(pinned.events == 6512);
  REQUIRE(pinned.hash == 0x322c2a06d467d129u);
}

TEST_CASE("determinism: the first diverging event of two runs is found and printed") {
  const Setup plain{.keep = sim::TraceKeep::all};
  Setup other = plain;
  other.extra_sample = true;
  const Run first = run(plain);
  const Run again = run(plain);
  const Run second = run(other);
  REQUIRE_FALSE(sim::first_divergence(first.log, again.log).has_value());
  const auto divergence = sim::first_divergence(first.log, second.log);
  REQUIRE(divergence.has_value());
  REQUIRE(divergence->first != divergence->second);
  REQUIRE(divergence->second.find("3.000000000 c2 fault kill") != std::string::npos);
  REQUIRE(first.log.records()[divergence->index - 1].hash ==
          second.log.records()[divergence->index - 1].hash);
}

TEST_CASE("determinism: removing a client does not change the random samples of other clients") {
  // The clients do not contend at the server, because each has its own links and the disk takes no
  // time.
  const auto lonely = [](std::vector<std::string> clients) {
    sim::Options options{.seed = 9};
    options.link.short_read = {1, 4};
    options.link.stall = {1, 20};
    sim::World world(options);
    std::vector<Client> all;
    for (const std::string& name : clients) all.push_back({name, {}});
    world.add_node("server", {"server"}, [](Env& env) {
      auto listener = env.network.listen({"0.0.0.0", port}).value();
      TaskGroup group(env.tasks);
      for (;;) {
        auto stream = listener->accept(no_deadline);
        if (!stream) return;
        group.spawn("echo", [stream = std::move(*stream)] {
          std::vector<std::uint8_t> buffer(64);
          while (read_exactly(*stream, buffer, no_deadline) &&
                 write_all(*stream, Bytes(buffer), no_deadline)) {
          }
        });
      }
    });
    for (Client& client : all)
      world.add_node(client.name, {client.name}, [&](Env& env) { asking_client(env, client); });
    world.run_for(20s);
    return all;
  };
  const std::vector<Client> three = lonely({"c1", "c2", "c3"});
  const std::vector<Client> two = lonely({"c3", "c1"});
  REQUIRE(three[0].responses.size() > 100);
  REQUIRE(three[0].responses == two[1].responses);
  REQUIRE(three[2].responses == two[0].responses);
}

TEST_CASE(
    "determinism: toggling one kind of fault does not change the random samples of other kinds") {
  // Latencies are sampled per write. Stalls delay some writes, but must not change any sampled
  // latency. So with stalls of length zero, all times must stay the same.
  const auto responses = [](bool zero_stalls, bool rare_short_reads) {
    sim::Options options{.seed = 10};
    options.link.stall = zero_stalls ? Ratio{1, 2} : Ratio{};
    options.link.stall_time = {};
    options.link.short_read = rare_short_reads ? Ratio{1, 4} : Ratio{};
    options.disk.stall = zero_stalls ? Ratio{1, 2} : Ratio{};
    options.disk.stall_time = {};
    sim::World world(options);
    Client client{"c1", {}};
    world.add_node("server", {"server"}, storing_server);
    world.add_node("c1", {"c1"}, [&](Env& env) { asking_client(env, client); });
    world.run_for(5s);
    return client.responses;
  };
  const std::vector<Time> plain = responses(false, false);
  REQUIRE(plain.size() > 100);
  REQUIRE(responses(true, false) == plain);
  REQUIRE(responses(false, true) == plain);
}

TEST_CASE(
    "determinism: a random schedule finds another order, and the same one for the same seed") {
  const auto order = [](std::uint64_t seed, bool random) {
    sim::World world({.seed = seed, .random_schedule = random});
    std::vector<int> seen;
    world.add_node("node", {}, [&](Env& env) {
      TaskGroup group(env.tasks);
      for (int i = 0; i < 10; ++i) group.spawn("number", [&seen, i] { seen.push_back(i); });
      group.join();
    });
    world.run_for(1s);
    return seen;
  };
  REQUIRE(order(1, false) == std::vector<int>{0, 1, 2, 3, 4, 5, 6, 7, 8, 9});
  REQUIRE(order(1, true) != order(1, false));
  REQUIRE(order(1, true) == order(1, true));
  REQUIRE(order(1, true) != order(2, true));
}
