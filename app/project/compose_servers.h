// Gives a draft our servers in place of those of a Compose file, at the same addresses.
#pragma once

#include "app/project/compose_draft.h"
#include "app/project/compose_network.h"
#include "app/project/compose_variables.h"
#include "app/project/images.h"

namespace faultline::harness {

class ServerDrafter {
 public:
  /// Requires: the arguments outlive this object.
  ServerDrafter(const ComposeProject& project, const ComposeChoices& choices,
                VariableDrafter& variables, Draft& draft)
      : project_(project), choices_(choices), variables_(variables), draft_(draft) {}

  void add_broker(const ComposeService& service, const Image& image);
  void add_server(const ComposeService& service, const Image& image);
  /// Returns whether the service creates any topics or buckets.
  bool add_steps_in(const ComposeService& service, const std::string& script);
  /// Writes the servers into the draft. Call this last, because a replica may come before its
  /// primary, and a job before its server.
  void finish();
  /// Returns the name of the database that a job is configured with, or an empty one.
  std::string database_of(const ComposeService& job) const;

 private:
  struct Server {
    const ComposeService* service;
    Image image;
    std::string name{};  // In the test. The members of a cluster share it.
    bool is_leader = true;
    bool has_siblings = false;  // The file has other servers of its kind.
  };

  struct Broker {
    const ComposeService* service;
    std::vector<std::string> addresses{};
    std::size_t cluster = 0;  // In Draft::clusters.
  };

  void add_clusters();
  std::vector<std::size_t> registry_leaders(
      std::span<const ComposeService* const> registries) const;
  void name_servers(const std::string& scheme);
  void write_server(const Server& server);
  std::set<std::string> further_addresses(const Server& server, int port) const;
  void note_settings(const Server& server);
  std::string url_of(const ComposeService& service, const std::string& scheme,
                     const std::string& address);
  void add_initial_files(const ComposeService& service, const std::string& server, bool can_run);

  const ComposeProject& project_;
  const std::set<std::string> docker_hosts_ = docker_hosts_in(project_);
  const ComposeChoices& choices_;
  VariableDrafter& variables_;
  Draft& draft_;

  std::vector<Broker> brokers_;
  std::vector<Server> servers_;
  std::set<std::string> buckets_;
};

}  // namespace faultline::harness
