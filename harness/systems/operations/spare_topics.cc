#include "harness/systems/operations/spare_topics.h"

#include <fmt/format.h>

#include "broker/client/admin/admin_groups.h"
#include "broker/client/producer/producer.h"

namespace faultline::harness::operations {
namespace {

/// Returns some of the site's brokers, in random order.
std::vector<std::int32_t> some_brokers(const Site& site, RandomStream& random) {
  std::vector<std::int32_t> ids;
  for (const Member& member : site.members) {
    if (member.serves_clients) ids.push_back(member.id);
  }
  random.shuffle(std::span(ids));
  ids.resize(1 + random.below(ids.size()));
  return ids;
}

/// Writes records with repeated keys, and commits an offset of a group.
client::ClientResult<> fill_topic(Env& env, const admin::Administration& cluster,
                                  const std::string& name, RandomStream& random) {
  constexpr std::int64_t records = 12;
  client::ProducerConfig config;
  config.cluster = cluster.config;
  config.delivery_timeout = 4s;
  client::Producer producer(env, config, fmt::format("filler {}", random.next()));
  client::ProducerRecord record;
  record.topic = name;
  record.partition = 0;
  record.value = Slice::copy_of(std::string(200, 'v'));
  for (std::int64_t i = 0; i < records; ++i) {
    record.key = Slice::copy_of(std::to_string(i % 3));
    if (!producer.send_and_wait(record)) return Error(Errc::closed, "a record was refused");
  }
  return client::GroupAdmin(cluster.admin)
      .set_offsets("archive", {{{name, 0}, records}}, cluster.deadline());
}

}  // namespace

client::ClientResult<> change_spare_topic(Env& env, const admin::Administration& cluster,
                                          const Site& site, RandomStream& random,
                                          std::string& tried) {
  const std::string name = random.chance({1, 2}) ? "events" : "prices";
  const std::vector<std::int32_t> brokers = some_brokers(site, random);
  tried = "listed the topics";
  if (!TRY(cluster.admin.list_topics(cluster.deadline())).contains(name)) {
    tried = "created and filled topic " + name;
    client::NewTopic wanted{name, 1, static_cast<std::int16_t>(brokers.size()), {}};
    if (random.chance({1, 3})) wanted.configs["retention.bytes"] = "2000";
    if (random.chance({1, 3})) wanted.configs["cleanup.policy"] = "compact";
    TRY(cluster.admin.create_topic(wanted, cluster.deadline()));
    return fill_topic(env, cluster, name, random);
  }

  if (random.chance({1, 2})) {
    tried = "deleted topic " + name;
    return cluster.admin.delete_topic(name, cluster.deadline());
  }
  if (random.chance({1, 2})) {
    tried = "filled topic " + name;
    return fill_topic(env, cluster, name, random);
  }
  tried = fmt::format("moved {}-0 to the brokers {}", name, fmt::join(brokers, ", "));
  TRY(cluster.admin.alter_reassignments({{{name, 0}, brokers}}, cluster.deadline()));
  return {};
}

}  // namespace faultline::harness::operations
