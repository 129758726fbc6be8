// The listeners and the quorum of a container, as far as Kafka and its images derive them from
// other settings.
#pragma once

#include <string>
#include <vector>

#include "broker/config/broker_config.h"
#include "broker/config/startup/setting_list.h"

namespace faultline::startup {

/// The parts of [NAME://][HOST]:PORT. They are not checked, because validate() does that later.
struct ListenerText {
  std::string name;  // The name is in upper case.
  std::string host;
  std::string port;
};
std::vector<ListenerText> listeners_in(std::string_view list);

/// Completes the listeners and the voters. Moves zookeeper.connect and broker.id=-1 to `config`.
void complete_addresses(SettingList& settings, BrokerConfig& config);

}  // namespace faultline::startup
