#include "tests/bench/real_clients.h"

#include "broker/client/admin/admin.h"
#include "runtime/asio/real_world.h"

namespace faultline::bench {

Result<> in_real_world(const std::function<Result<>(Env&)>& body) {
  const std::unique_ptr<RealWorld> world = TRY(
      RealWorld::open({.data_directory = {}, .trace_level = TraceLevel::error, .trace_file = {}}));
  Result<> ended;
  world->run([&](Env& env) { ended = body(env); });
  return ended;
}

Result<> all_at_once(Env& env, std::int32_t count,
                     const std::function<Result<>(std::int32_t)>& work) {
  Result<> outcome;
  TaskGroup fibers(env.tasks);
  for (std::int32_t i = 0; i < count; ++i) {
    fibers.spawn("client", [&, i] {
      const Result<> done = work(i);
      if (done || !outcome) return;
      outcome = done;
      fibers.cancel();
    });
  }
  fibers.join();
  return outcome;
}

Result<> create_topic(Env& env, const client::ClusterConfig& cluster, const std::string& name,
                      std::int32_t partitions, std::int16_t replicas) {
  client::Admin admin(env, cluster);
  client::NewTopic topic;
  topic.name = name;
  topic.partitions = partitions;
  topic.replication_factor = replicas;
  topic.configs["min.insync.replicas"] = std::to_string(replicas / 2 + 1);
  return plain(admin.create_topic(topic, env.clock.now() + 60s));
}

}  // namespace faultline::bench
