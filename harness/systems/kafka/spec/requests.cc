// Identifies the requests that a fault can hold back. These are Kafka protocol requests, both from
// clients and between servers.
#include "base/endian.h"
#include "broker/protocol/api.h"
#include "harness/systems/kafka/spec/spec.h"
#include "harness/systems/kafka/system.h"

namespace faultline::harness {

std::vector<std::string_view> KafkaSystem::request_names(const Scenario& scenario) const {
  std::vector<std::string_view> names;
  if (spec_of(scenario).cluster.secure) return names;  // TLS hides the requests.
  for (const protocol::ApiInfo& api : protocol::apis) names.push_back(api.name);
  return names;
}

// A request begins with its length (4 bytes), its API (2) and its version (2). Other bytes rarely
// look like that.
std::string_view KafkaSystem::request_in(Bytes head) const {
  if (head.size() < 8 || head.front() != 0) return {};
  const protocol::ApiInfo* api =
      protocol::find_api(static_cast<protocol::ApiKey>(load_be<std::int16_t>(head.data() + 4)));
  const auto version = load_be<std::int16_t>(head.data() + 6);
  return api != nullptr && version >= api->min_version && version <= api->max_version
             ? api->name
             : std::string_view();
}

}  // namespace faultline::harness
