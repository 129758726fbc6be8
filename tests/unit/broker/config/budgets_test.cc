// Tests how a broker's budgets follow a memory limit.
#include "broker/config/budgets.h"

#include "base/random.h"
#include "broker/config/startup/read_settings.h"
#include "catch2.h"

using namespace faultline;

namespace {

constexpr std::int64_t small_container_bytes = 256 << 20;

Result<BrokerConfig> fitted_to(std::int64_t limit_bytes, const std::string& file = "") {
  startup::Sources sources;
  sources.file = TRY(startup::settings_in_file("file", file));
  BrokerConfig config = TRY(startup::read_settings(sources));
  TRY(fit_to_memory(config, limit_bytes));
  return config;
}

}  // namespace

TEST_CASE("budgets: in any memory limit the settings are valid, and the traffic fits") {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    RandomStream random(seed);
    const std::int64_t scale = random.between(0, 6);
    const std::int64_t limit_bytes = random.between(128 << 20, 256 << 20) << scale;
    INFO("limit " << limit_bytes);
    const BrokerConfig config = *fitted_to(limit_bytes);
    CHECK(config.validate());
    // The batches that wait for the disk are slices of requests, so they are in the budget twice.
    CHECK(memory_budget(config).traffic - client_pool_sizes(config).requests <=
          limit_bytes * 9 / 8);
    CHECK(unwritten_bytes_max(config) > config.socket_request_max_bytes);
    CHECK(unwritten_bytes_max(config) > client_pool_sizes(config).requests);
  }
}

TEST_CASE("budgets: a limit above the whole budget changes nothing") {
  const BrokerConfig config = *fitted_to(std::int64_t{5} << 30);
  CHECK_FALSE(config.memory_limit_bytes);
  const MemoryBudget budget = memory_budget(config);
  CHECK(budget.traffic >> 20 == 2112);
  CHECK(budget.state == memory_budget(BrokerConfig()).state);
}

TEST_CASE("budgets: a stated setting wins over the limit, also if it is the default") {
  const BrokerConfig config = *fitted_to(
      small_container_bytes, "log.cache.bytes=268435456\nqueued.max.request.bytes=268435456");
  CHECK(config.log_cache_bytes == BrokerConfig().log_cache_bytes);
  CHECK(client_pool_sizes(config).requests == BrokerConfig().queued_max_request_bytes);
  CHECK(config.max_connections < BrokerConfig().max_connections);
}

TEST_CASE("budgets: the large requests of Kafka's stock file do not make the pools large") {
  const BrokerConfig config = *fitted_to(
      small_container_bytes, "socket.request.max.bytes=104857600\nmessage.max.bytes=20000000");
  CHECK(config.validate());
  CHECK(client_pool_sizes(config).requests < small_container_bytes / 16);
  CHECK(decompressed_bytes_max(config) >= 20'000'000);
}

TEST_CASE("budgets: a broker takes all partitions that a dedicated controller admits") {
  CHECK(fitted_to(small_container_bytes, "process.roles=broker")->max_partitions_per_broker ==
        fitted_to(small_container_bytes, "process.roles=controller")->max_partitions_per_broker);
}

TEST_CASE("budgets: a limit in which a broker cannot work is refused") {
  CHECK(fitted_to(64 << 20)->validate());
  CHECK_THAT(fitted_to(32 << 20).error().detail,
             Catch::Matchers::ContainsSubstring("may use 32 MiB of memory, but needs 64 MiB"));
}
