// A Site is the operator's inventory of one cluster: production, a rehearsal or a neighbour. It
// says where each node runs and what its settings file holds.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/endpoint.h"
#include "harness/systems/operations/machine.h"

namespace faultline::harness::operations {

inline constexpr std::uint16_t client_port = 9092;
inline constexpr std::uint16_t quorum_port = 9093;
/// The name of the ZooKeeper of containers, which listens on `client_port`.
inline constexpr const char* zookeeper_host = "zookeeper.production";

/// A node as a settings file lists it.
struct ListedNode {
  Endpoint address;
  bool is_voter = true;

  bool operator==(const ListedNode&) const = default;
};
using NodeList = std::map<std::int32_t, ListedNode>;

/// The keys and values of a settings file.
using Settings = std::map<std::string, std::string>;
using Setting = std::pair<std::string, std::string>;

struct Member {
  std::int32_t id = 0;
  Machine* machine = nullptr;
  std::string host{};  // A name in DNS, or the machine's address.
  bool is_voter = false;
  bool serves_clients = true;  // Only a dedicated controller serves no clients.
  bool is_upgraded = false;
  /// The nodes in the settings file. A process reads them when the operator starts it.
  NodeList listed{};
  Settings edits{};  // These values replace those of the file that the guide prescribes.

  Endpoint quorum_address() const { return {host, quorum_port}; }
};

struct Site {
  std::string name;
  /// The cluster id and the cluster key are derived from this text.
  std::string credentials;
  std::vector<Member> members{};
  NodeList founders{};  // The nodes with which the cluster was founded.

  /// Returns the list that a correct settings file has now.
  NodeList nodes() const {
    NodeList list;
    for (const Member& member : members)
      list[member.id] = {member.quorum_address(), member.is_voter};
    return list;
  }
  std::vector<Endpoint> client_addresses() const {
    std::vector<Endpoint> addresses;
    for (const Member& member : members) {
      if (member.serves_clients) addresses.push_back({member.host, client_port});
    }
    return addresses;
  }
};

}  // namespace faultline::harness::operations
