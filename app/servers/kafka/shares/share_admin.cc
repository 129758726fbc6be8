#include "app/servers/kafka/shares/share_admin.h"

#include <fmt/format.h>

#include <cstdlib>

#include "app/records/text.h"
#include "app/servers/kafka/topic_clients.h"
#include "broker/client/admin/admin.h"
#include "harness/systems/kafka/cluster/program_brokers.h"

namespace faultline::harness {
namespace {

constexpr Duration share_admin_timeout = 5s;

client::ClientResult<ShareSettings> set_up_share_group(Interceptor& interceptor,
                                                       const std::string& group) {
  const Time deadline = interceptor.env.clock.now() + share_admin_timeout;
  client::Admin admin(interceptor.env, harness_client(interceptor.run.scenario, "share-settings"));
  const client::ConfigResource resource{client::ResourceType::group, group};

  ShareSettings settings;
  std::vector<client::ConfigChange> changes;
  for (const client::ConfigEntry& entry : TRY(admin.describe_configs(resource, deadline))) {
    const auto differs_from = [&](const char* wanted) {
      if (entry.is_default)
        changes.push_back({client::ConfigChange::Operation::set, entry.name, wanted});
      return !entry.is_default && entry.value != wanted;
    };
    if (entry.name == "share.auto.offset.reset") settings.starts_at_end = differs_from("earliest");
    if (entry.name == "share.isolation.level")
      settings.reads_aborted = differs_from("read_committed");
    if (entry.name == "share.delivery.count.limit" && entry.value)
      settings.attempts_max = std::strtoll(entry.value->c_str(), nullptr, 10);
  }

  if (!changes.empty()) TRY(admin.change_configs(resource, changes, deadline));
  for (const client::ConfigChange& change : changes)
    interceptor.seen.wire().interference.settings["the share group " + quoted_bytes(group)].insert(
        fmt::format("{}={}", change.name, change.value.value_or("")));
  return settings;
}

}  // namespace

Result<> prepare_share_group(Interceptor& interceptor, const std::string& group, ShareLog& log) {
  // The workload of a library chooses its own settings, and nobody follows its records.
  if (log.settings.contains(group) || tests_library(interceptor.run.scenario)) return {};
  if (has_program_brokers(interceptor.run.scenario))
    return *(interceptor.seen.problems().failure = Error(
                 Errc::unsupported,
                 "the program joins a share group, and only Faultline's own brokers tell why a "
                 "lock has ended. Remove [cluster.program] from the scenario"));

  const client::ClientResult<ShareSettings> settings = set_up_share_group(interceptor, group);
  if (!settings && settings.error().is_cancelled()) return Error(Errc::cancelled);
  // A refusal, as of an illegal name, is left to the program's own request.
  const bool is_refused = !settings && !settings.error().retriable() &&
                          settings.error().code != protocol::ErrorCode::none;
  if (!settings && !is_refused) return Error(Errc::timed_out);

  log.settings[group] =
      settings ? *settings : ShareSettings{.starts_at_end = true, .reads_aborted = true};
  return {};
}

}  // namespace faultline::harness
