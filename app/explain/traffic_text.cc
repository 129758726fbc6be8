#include "app/explain/traffic_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/faults/words.h"

namespace faultline::harness {
namespace {

constexpr std::size_t traffic_rows_max = 16;
constexpr std::size_t listed_channels_max = 6;

/// The key of the inner map is the name of an application.
using TrafficTable = std::map<ChannelName, std::map<std::string, ChannelTraffic>>;

/// Joins the channels that a program has for each record or each key, such as "order:17".
TrafficTable table_of_traffic(std::span<const TracedApp> applications) {
  constexpr std::size_t family_size_min = 4;
  std::map<ChannelName, std::set<ChannelName>> families;
  std::set<ChannelName> queues;
  for (const TracedApp& one : applications) {
    for (const auto& [name, own] : one.trace.traffic.channels) {
      families[family_of(name)].insert(name);
      if (own.has_messages) queues.insert(name);
    }
  }

  TrafficTable table;
  for (const auto& [trace, expectation] : applications) {
    for (const auto& [name, own] : trace.traffic.channels) {
      const ChannelName family = family_of(name);
      const bool is_joined = !name.server.empty() && families[family].size() >= family_size_min;
      ChannelName shown = is_joined ? family : name;
      if (own.is_key && !queues.contains(name)) shown.name = masked_key(name.name);
      ChannelTraffic& sum = table[shown][expectation.program.name];
      sum = {sum.written + own.written,
             sum.refused + own.refused,
             sum.received + own.received,
             sum.queries + own.queries,
             std::max(sum.reception, own.reception),
             own.subscription,
             own.has_messages,
             own.is_missing};
    }
  }
  return table;
}

std::string counts_on_channel(const std::map<std::string, ChannelTraffic>& by_application,
                              bool names_them) {
  std::multimap<int, std::string> parts;
  for (const auto& [name, own] : by_application) {
    const std::string by = names_them ? " by " + name : "";
    const bool waits = own.reception == Reception::waiting || own.reception == Reception::listening;
    const std::string route = own.subscription.empty() ? "" : " through " + own.subscription;
    if (own.written > 0) parts.emplace(0, fmt::format("{} written{}", own.written, by));
    if (own.refused > 0)
      parts.emplace(1, fmt::format("{} refused{}", own.refused, names_them ? " for " + name : ""));
    if (own.is_missing) {
      parts.emplace(2, fmt::format("asked for{}, but does not exist", by));
    } else if (own.received > 0 || waits) {
      parts.emplace(2, fmt::format("{} read{}{}", own.received, by, route));
    }
    if (own.queries > 0)
      parts.emplace(3, counted(static_cast<std::int64_t>(own.queries), "lookup") + by);
  }

  std::string text;
  for (const auto& [order, part] : parts) text += (text.empty() ? "" : ", ") + part;
  return text;
}

/// The order in which channels are shown.
enum class ChannelRank : std::uint8_t { suspect, messages, written, queried };

ChannelRank rank_of_channel(const ChannelTraffic& own) {
  if (own.refused > 0 || own.reception == Reception::waiting) return ChannelRank::suspect;
  if (own.has_messages) return ChannelRank::messages;
  return own.written > 0 ? ChannelRank::written : ChannelRank::queried;
}

std::string uptime_text(std::span<const TracedApp> applications) {
  std::vector<std::string> steady;
  std::vector<std::string> parts;
  for (const auto& [trace, expectation] : applications) {
    const std::string& name = expectation.program.name;
    const std::int64_t exits = std::ranges::count_if(
        trace.starts, [](const ProgramStart& start) { return start.exit.has_value(); });
    if (exits > 0) {
      parts.push_back(fmt::format("{} exited {}", name, counted(exits, "time")));
    } else if (trace.rows.empty() && trace.ports.empty()) {
      parts.push_back(name + " opened no port and sent no request");
    } else {
      steady.push_back(name);
    }
  }
  if (!steady.empty()) parts.insert(parts.begin(), listed(steady) + " came up and stayed up");
  return fmt::format("{}", fmt::join(parts, "; "));
}

}  // namespace

std::vector<reports::Row> traffic_rows(std::span<const TracedApp> applications, bool shows_all) {
  std::multimap<ChannelRank, std::string> lines;
  for (const auto& [name, by_application] : table_of_traffic(applications)) {
    ChannelRank rank = ChannelRank::queried;
    for (const auto& [application, own] : by_application)
      rank = std::min(rank, rank_of_channel(own));
    const std::string counts = counts_on_channel(by_application, applications.size() > 1);
    if (!counts.empty()) lines.emplace(rank, name.text() + ": " + counts);
  }

  // A framework queries many tables of the database's own catalogue.
  const bool fits = shows_all || lines.size() <= traffic_rows_max;
  std::vector<reports::Row> rows;
  for (const auto& [rank, line] : lines) {
    if (fits || (rank != ChannelRank::queried && rows.size() < traffic_rows_max))
      rows.push_back({"", line});
  }
  if (!fits) rows.push_back({"", fmt::format("and {} more", lines.size() - rows.size())});
  if (!rows.empty()) rows.front().label = "traffic";
  if (applications.size() > 1) rows.insert(rows.begin(), {"services", uptime_text(applications)});
  return rows;
}

std::string channel_list(std::span<const ChannelName> channels) {
  std::vector<std::string> names;
  for (const ChannelName& one : channels.first(std::min(channels.size(), listed_channels_max)))
    names.push_back("'" + one.text() + "'");
  if (channels.size() > names.size())
    names.push_back(fmt::format("{} more", channels.size() - names.size()));
  return listed(names);
}

std::string refusal_text(const WriteAttempts& attempts) {
  return fmt::format("{} refused each '{}' ({}): {}",
                     attempts.channel.server.empty() ? "the brokers" : attempts.channel.server,
                     attempts.statement, counted(static_cast<std::int64_t>(attempts.count), "time"),
                     attempts.error);
}

}  // namespace faultline::harness
