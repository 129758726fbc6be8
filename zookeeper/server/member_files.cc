// The znode gets the most frequent line for each server. An outdated file counts as a change if a
// majority has it, or exactly the servers that it lists. Refusing to start with another list would
// also refuse the first step of each change.
#include "zookeeper/server/member_files.h"

#include <algorithm>
#include <vector>

namespace faultline::zookeeper {
namespace {

/// A server's line in a file, or nothing if the file lacks that server.
using Line = std::optional<Member>;

Line line_in(const Members& members, std::int32_t id) {
  return members.contains(id) ? Line(members.at(id)) : std::nullopt;
}

/// Returns the voters whose files agree, or none.
ServerIds agreeing_voters(const ServerIds& voters, const MemberFiles& files) {
  std::map<ServerIds, ServerIds> voters_by_participants;
  for (const auto& [id, file] : files) {
    if (voters.contains(id)) voters_by_participants[participants_of(file)].insert(id);
  }

  // This rule comes first, because the servers that leave may be a majority until they have left.
  for (const auto& [participants, agreeing] : voters_by_participants) {
    if (agreeing == participants && agreeing.size() > 1) return agreeing;
  }
  for (const auto& [participants, agreeing] : voters_by_participants) {
    if (agreeing.size() > voters.size() / 2) return agreeing;
  }
  return {};
}

/// Returns the most frequent line. A tie leaves `logged` as it is, because each file may have its
/// own name for a server.
Line most_frequent(std::vector<Line> lines, const Line& logged) {
  // A server's own file may have a wildcard, which says nothing about its address.
  const auto has_wildcard = [](const Line& line) { return line && is_wildcard(line->address); };
  if (!std::ranges::all_of(lines, has_wildcard)) std::erase_if(lines, has_wildcard);

  Line line = *std::ranges::max_element(lines, {}, [&](const Line& candidate) {
    return std::pair(std::ranges::count(lines, candidate), candidate == logged);
  });
  if (line && logged && is_wildcard(line->address)) line->address = logged->address;
  return line;
}

}  // namespace

ServerIds participants_of(const Members& members) {
  ServerIds ids;
  for (const auto& [id, member] : members) {
    if (!member.is_observer) ids.insert(id);
  }
  return ids;
}

std::optional<Members> agreed_members(const Members& logged, const ServerIds& voters,
                                      const MemberFiles& files) {
  const ServerIds agreeing = agreeing_voters(voters, files);
  if (agreeing.empty()) return std::nullopt;

  ServerIds listed;
  for (const std::int32_t voter : agreeing) {
    for (const auto& [id, member] : files.at(voter)) listed.insert(id);
  }

  Members members;
  for (const std::int32_t id : listed) {
    std::vector<Line> lines;
    for (const std::int32_t voter : agreeing) lines.push_back(line_in(files.at(voter), id));
    if (const Line line = most_frequent(std::move(lines), line_in(logged, id))) members[id] = *line;
  }
  return members;
}

}  // namespace faultline::zookeeper
