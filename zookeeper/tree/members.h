// The servers of an ensemble, in the syntax of zoo.cfg, /zookeeper/config and reconfig:
//
//   server.ID=HOST:PORT:ELECTION_PORT[:participant|observer][;[CLIENT_HOST:]CLIENT_PORT]
//
// The quorum needs one port only. The election port is kept for the clients that parse this text.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/endpoint.h"
#include "zookeeper/protocol/messages.h"

namespace faultline::zookeeper {

struct Member {
  Endpoint address{};  // The address to which other servers connect.
  std::uint16_t election_port = 0;
  bool is_observer = false;
  std::optional<Endpoint> client_address{};

  bool operator==(const Member&) const = default;
};

/// The members, keyed by server id.
using Members = std::map<std::int32_t, Member>;

/// The content of /zookeeper/config. A standalone server has no members.
struct Configuration {
  Members members{};
  Zxid version = 0;  // The transaction that created this configuration.
};

/// `key` has the form "server.1". Fails with invalid_argument and a message that says what was
/// expected.
Result<std::pair<std::int32_t, Member>> parse_member(std::string_view key, std::string_view value);
/// Parses members that are separated by newlines or commas. Errors: as parse_member().
Result<Configuration> parse_configuration(std::string_view text);
std::string to_string(const Configuration& configuration);

std::size_t count_participants(const Members& members);
/// Returns whether a listener on `address` accepts connections to every address of its machine.
bool is_wildcard(const Endpoint& address);

/// Returns the members after a reconfig. Fails with invalid_argument if a text cannot be parsed, no
/// participant is left, two servers have the same address, or a remaining server changes its
/// address.
Result<Members> reconfigured(const Members& members, const Reconfig& change);

}  // namespace faultline::zookeeper
