#include "harness/campaign/worker_pool.h"

#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <set>

#include "catch2.h"

using namespace faultline::harness;

TEST_CASE("worker pool: the parent gets messages during its own work, which ends the seeds") {
  std::vector<std::string> messages;
  bool has_crashed = false;
  const auto work = [](std::uint64_t seed) -> std::string {
    tell_pool("seed " + std::to_string(seed));
    if (seed == 2) ::_exit(1);
    return "";
  };
  REQUIRE(run_in_workers(
      {1, 1000}, 1, work,
      {.on_result = [](std::uint64_t, const std::string&) {},
       .on_crash = [&](std::uint64_t, const std::string&) { has_crashed = true; },
       .on_tick = [] {},
       .on_message = [&](std::uint64_t, std::string text) { messages.push_back(std::move(text)); },
       .meanwhile =
           [&](const std::function<void()>& poll) {
             while (!has_crashed) poll();
           }}));
  // No worker was forked in the middle of the parent's work.
  CHECK(messages == std::vector<std::string>{"seed 1", "seed 2"});
}

TEST_CASE("worker pool: a crashed seed is reported with the beginning of its own output") {
  std::map<std::uint64_t, std::string> crashes;
  std::set<std::uint64_t> results;
  const auto work = [](std::uint64_t seed) -> std::string {
    std::signal(SIGABRT, SIG_DFL);  // Remove Catch's own handler.
    std::fprintf(stderr, "seed %d\nmore\n", static_cast<int>(seed));
    std::fflush(stderr);
    if (seed % 2 == 0) std::abort();
    return "done";
  };
  REQUIRE(run_in_workers(
      {1, 4}, 2, work,
      {.on_result = [&](std::uint64_t seed, const std::string&) { results.insert(seed); },
       .on_crash = [&](std::uint64_t seed, std::string how) { crashes[seed] = std::move(how); },
       .on_tick = [] {},
       .quiet = true}));
  CHECK(results == std::set<std::uint64_t>{1, 3});
  CHECK(crashes ==
        std::map<std::uint64_t, std::string>{{2, "killed by signal 6 (Aborted): seed 2"},
                                             {4, "killed by signal 6 (Aborted): seed 4"}});
}

TEST_CASE("worker pool: once there are enough results, the other workers are not waited for") {
  int results = 0;
  const auto work = [](std::uint64_t seed) -> std::string {
    while (seed > 1) ::pause();  // Block until the worker is killed.
    return "done";
  };
  REQUIRE(run_in_workers({1, 1000}, 2, work,
                         {.on_result = [&](std::uint64_t, const std::string&) { ++results; },
                          .on_crash = [](std::uint64_t, const std::string&) {},
                          .on_tick = [] {},
                          .enough = [&] { return results == 1; }}));
  CHECK(results == 1);
}
