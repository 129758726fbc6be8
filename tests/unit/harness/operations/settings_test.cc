// Tests that the simulated operator leaves out no setting in silence.
#include "harness/systems/operations/settings.h"

#include <algorithm>

#include "catch2.h"

namespace faultline::harness::operations {

TEST_CASE("operator: each setting of each server gets another value, or is an exemption") {
  for (const ServiceKind service : {ServiceKind::broker, ServiceKind::zookeeper}) {
    const SettingsTable& table = settings_of(service);
    for (const auto& entry : values_of_new_node(service)) {
      INFO(entry.first);
      const bool is_exempt = std::ranges::count(table.exemptions, entry.first, &Exemption::key) > 0;
      CHECK((is_exempt || !entry.second.others.empty()));
    }
  }
}

TEST_CASE("operator: each exemption is a setting, and has a reason") {
  for (const ServiceKind service : {ServiceKind::broker, ServiceKind::zookeeper}) {
    const auto keys = values_of_new_node(service);
    for (const Exemption& exemption : settings_of(service).exemptions) {
      INFO(exemption.key);
      CHECK(keys.contains(std::string(exemption.key)));
      CHECK_FALSE(exemption.reason.empty());
    }
  }
}

TEST_CASE("operator: an exemption covers only the values on its side of the correct one") {
  const SettingsTable& table = broker_settings();
  CHECK(table.is_exempt("log.retention.ms", "604800000", "6048000"));
  CHECK_FALSE(table.is_exempt("log.retention.ms", "604800000", "6048000000"));
  CHECK(table.is_exempt("log.retention.bytes", "-1", "1000"));
  CHECK_FALSE(table.is_exempt("node.id", "1", "2"));
}

}  // namespace faultline::harness::operations
