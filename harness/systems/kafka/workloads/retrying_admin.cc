#include "harness/systems/kafka/workloads/retrying_admin.h"

#include <cstdint>

#include "runtime/sync.h"

namespace faultline::harness {

bool RetryingAdmin::until_done(const AdminRequest& request,
                               const std::function<client::ClientResult<>(Time)>& ask) {
  while (true) {
    const client::ClientResult<> response = ask(after(env_.clock.now(), state_.attempt_timeout()));
    if (response || response.error().code == request.fulfilled_already) return true;
    state_.check_error(node_, response.error());
    if (!response.error().retriable() && response.error().code != request.transient_error) {
      // Before any fault, a limit of the brokers has refused what the scenario asks for.
      if (!state_.run.has_begun() && !has_applications(state_.scenario) &&
          response.error().code != protocol::ErrorCode::unknown_server_error) {
        state_.errors.refuse_set_up("the cluster refuses to " + request.what + ": " +
                                    to_string(response.error()));
      } else {
        state_.unexpected_error_at(node_, response.error(), "cannot " + request.what + ": ");
      }
      return false;
    }
    if (!sleep_until(after(env_.clock.now(), between_attempts))) return false;
  }
}

bool RetryingAdmin::create(const AdminRequest& request, const client::NewTopic& topic) {
  return until_done(request, [&](Time deadline) { return admin_.create_topic(topic, deadline); });
}

client::NewTopic new_topic(const Scenario& scenario, const Topic& topic) {
  client::NewTopic wanted{
      .name = topic.name,
      .partitions = static_cast<std::int32_t>(first_partitions_of(topic)),
      .replication_factor = static_cast<std::int16_t>(replication_of(scenario, topic)),
      .configs = {}};
  for (const auto& [key, value] : topic.config) wanted.configs[key] = value.text;
  return wanted;
}

}  // namespace faultline::harness
