#include "zookeeper/tree/members.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/text.h"

namespace faultline::zookeeper {
namespace {

constexpr std::size_t members_max = 255;

/// Removes ":LAST" from the end of `text`, and returns "LAST".
std::string_view take_last_part(std::string_view& text) {
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) return std::exchange(text, {});
  const std::string_view part = text.substr(colon + 1);
  text = text.substr(0, colon);
  return part;
}

std::optional<Member> member_in(std::string_view value) {
  Member member;
  if (const std::size_t semicolon = value.find(';'); semicolon != std::string_view::npos) {
    const std::string client(value.substr(semicolon + 1));
    const Result<Endpoint> address =
        parse_endpoint(client.find(':') == std::string::npos ? "0.0.0.0:" + client : client);
    if (!address) return std::nullopt;
    member.client_address = *address;
    value = value.substr(0, semicolon);
  }

  member.is_observer = value.ends_with(":observer");
  if (member.is_observer || value.ends_with(":participant")) take_last_part(value);
  const std::optional<std::uint16_t> election_port =
      integer_value<std::uint16_t>(take_last_part(value));
  const Result<Endpoint> address = parse_endpoint(value);
  if (!election_port || !address || address->port == 0) return std::nullopt;
  member.address = *address;
  member.election_port = *election_port;
  return member;
}

}  // namespace

Result<std::pair<std::int32_t, Member>> parse_member(std::string_view key, std::string_view value) {
  constexpr std::string_view prefix = "server.";
  const std::optional<std::int32_t> id =
      key.starts_with(prefix) ? integer_value<std::int32_t>(key.substr(prefix.size()))
                              : std::nullopt;
  if (!id || *id < 0)
    return Error(Errc::invalid_argument,
                 fmt::format("expected server.ID with a number as ID, got '{}'", key));
  const std::optional<Member> member = member_in(value);
  if (member && value.find_first_of("|, \t") == std::string_view::npos)
    return std::pair(*id, *member);
  return Error(
      Errc::invalid_argument,
      fmt::format("{}: expected HOST:PORT:ELECTION_PORT[:observer][;CLIENT_PORT], got '{}'", key,
                  value));
}

Result<Configuration> parse_configuration(std::string_view text) {
  Configuration configuration;
  for (const std::string_view line : list_items(text, ",\n")) {
    if (line.empty()) continue;
    const std::string_view key = without_blanks(line.substr(0, line.find('=')));
    const std::string_view value =
        without_blanks(line.substr(std::min(line.find('='), line.size() - 1) + 1));
    if (key == "version") {
      configuration.version = integer_value<Zxid>(value, 16).value_or(0);
      continue;
    }
    const auto [id, member] = TRY(parse_member(key, value));
    configuration.members[id] = member;
  }
  return configuration;
}

std::string to_string(const Configuration& configuration) {
  std::string text;
  for (const auto& [id, member] : configuration.members) {
    text += fmt::format("server.{}={}:{}:{}{}\n", id, to_string(member.address),
                        member.election_port, member.is_observer ? "observer" : "participant",
                        member.client_address ? ";" + to_string(*member.client_address) : "");
  }
  return text + fmt::format("version={:x}", configuration.version);
}

std::size_t count_participants(const Members& members) {
  return static_cast<std::size_t>(std::ranges::count_if(
      members, [](const auto& member) { return !member.second.is_observer; }));
}

bool is_wildcard(const Endpoint& address) {
  return address.host == "0.0.0.0" || address.host == "::";
}

Result<Members> reconfigured(const Members& members, const Reconfig& change) {
  const auto refuse = [](const char* why) { return Error(Errc::invalid_argument, why); };

  Members next =
      change.members.empty() ? members : TRY(parse_configuration(change.members)).members;
  for (const std::string_view leaving : list_items(change.leaving)) {
    const std::optional<std::int32_t> id = integer_value<std::int32_t>(leaving);
    if (!id) return refuse("a server that leaves is named by its id");
    next.erase(*id);
  }
  for (const auto& [id, member] : TRY(parse_configuration(change.joining)).members)
    next[id] = member;

  if (count_participants(next) == 0 || next.size() > members_max)
    return refuse("expected 1 to 255 servers, and a participant");
  std::set<Endpoint> addresses;
  for (const auto& [id, member] : next) {
    if (!addresses.insert(member.address).second)
      return refuse("two servers have the same address");
    const auto before = members.find(id);
    const bool moves = before != members.end() && !is_wildcard(before->second.address) &&
                       before->second.address != member.address;
    if (moves) return refuse("a server cannot get another address; remove it, and add it again");
  }
  return next;
}

}  // namespace faultline::zookeeper
