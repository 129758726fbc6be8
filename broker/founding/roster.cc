#include "broker/founding/roster.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"

namespace faultline::founding {

const Roster::Entry* Roster::find(std::int32_t id) const {
  const auto found = std::ranges::find(brokers, id, &Entry::id);
  return found == brokers.end() ? nullptr : &*found;
}

void Roster::put(const Entry& entry) {
  const auto found = std::ranges::find(brokers, entry.id, &Entry::id);
  (found == brokers.end() ? brokers.emplace_back() : *found) = entry;
}

Voters Roster::voters() const {
  const std::size_t count = brokers.size() >= 3 ? 3 : 1;
  Voters first;
  for (const Entry& broker : brokers) {
    if (first.size() < count) first[broker.id] = broker.quorum_address;
  }
  return first;
}

Voters Roster::witnesses() const {
  if (brokers.size() != 2) return {};
  return {{brokers.back().id, brokers.back().quorum_address}};
}

std::int32_t Roster::generated_id(const Endpoint& advertised,
                                  const std::set<std::int32_t>& running) const {
  const auto earlier = std::ranges::find(brokers, advertised, &Entry::advertised);
  if (earlier != brokers.end()) return earlier->id;
  for (const Entry& broker : brokers) {
    if (!running.contains(broker.id)) return broker.id;
  }
  std::int32_t id = 1001;
  while (find(id) != nullptr) ++id;
  return id;
}

std::string encode_roster(const Roster& roster) {
  std::string text = fmt::format("{} {}\n", roster.created_ms, roster.cluster_id);
  for (const Roster::Entry& broker : roster.brokers)
    text += fmt::format("{} {} {}\n", broker.id, to_string(broker.quorum_address),
                        to_string(broker.advertised));
  return text;
}

Result<Roster> decode_roster(std::string_view text) {
  constexpr std::size_t brokers_max = 1000;
  const auto wrong = [] { return Error(Errc::malformed, "expected a list of brokers"); };
  Roster roster;
  for (const std::string_view line : list_items(text, "\n")) {
    if (roster.cluster_id.empty()) {
      const std::size_t space = line.find(' ');
      const auto created = integer_value<std::int64_t>(line.substr(0, space));
      if (!created || space == std::string_view::npos) return wrong();
      roster.created_ms = *created;
      roster.cluster_id = line.substr(space + 1);
      continue;
    }
    const std::vector<std::string_view> words = list_items(line, " ");
    if (words.size() != 3 || roster.brokers.size() == brokers_max) return wrong();
    const std::int32_t id = integer_value<std::int32_t>(words[0]).value_or(-1);
    const Result<Endpoint> quorum_address = parse_endpoint(words[1]);
    const Result<Endpoint> advertised = parse_endpoint(words[2]);
    if (id < 0 || !quorum_address || !advertised) return wrong();
    roster.put({id, *quorum_address, *advertised});
  }
  return roster;
}

}  // namespace faultline::founding
