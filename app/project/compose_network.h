// Says how the services of a Compose file refer to each other: by which addresses, and which
// servers form one cluster. Pure.
#pragma once

#include <span>

#include "app/project/compose.h"

namespace re2 {
class RE2;
}

namespace faultline::harness {

/// Returns the first group of each match.
std::vector<std::string> all_matches(const std::string& text, const re2::RE2& pattern);

/// Returns whether Docker or Podman gives this name to the machine that publishes the ports.
bool is_docker_host(const std::string& name);

/// Returns the names for that machine with which any service is configured.
std::set<std::string> docker_hosts_in(const ComposeProject& project);

/// Returns its command and the values of its variables, as one text.
std::string settings_text_of(const ComposeService& service);

/// `servers` are of one kind. Returns for each the index of the one that stands for its cluster,
/// which is the primary if there is one. A server that is alone has its own index.
std::vector<std::size_t> cluster_leaders(std::span<const ComposeService* const> servers,
                                         const ReadFile& read);

struct BrokerPlace {
  std::size_t cluster = 0;  // The clusters count from 0, in the order of their first brokers.
  bool is_guess = false;    // Its settings do not show its cluster, so it is in the first one.
};

/// Returns the place of each Kafka broker. Brokers are one cluster if they share a controller, a
/// seed or a ZooKeeper path, or if any service lists them together.
std::vector<BrokerPlace> kafka_clusters(std::span<const ComposeService* const> brokers,
                                        const ComposeProject& project, const ReadFile& read);

/// Returns whether the command or a variable of `client` has HOST:PORT for a host of `server`.
bool has_address_of(const ComposeService& client, const ComposeService& server);

}  // namespace faultline::harness
