#include "cli/histories/promises.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <limits>

namespace faultline::cli {
namespace {

Error expected(std::string_view what) {
  return Error(Errc::invalid_argument, fmt::format("expected {}", what));
}

Result<std::int64_t> number_of(std::string_view text) {
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (text.empty() || error != std::errc{} || end != text.data() + text.size() || number < 0)
    return expected("a number");
  return number;
}

Result<Duration> milliseconds_of(std::int64_t number, std::int64_t unit_ms = 1) {
  // The time must fit in 64 bits as nanoseconds, with room left for additions.
  const std::int64_t most = std::numeric_limits<std::int64_t>::max() / 4 / 1'000'000;
  if (number > most / unit_ms) return expected("a shorter time");
  return Duration(1ms) * (number * unit_ms);
}

// Parses a duration such as "500ms", "10s" or "5m".
Result<Duration> time_of(std::string_view text) {
  const std::size_t digits = std::min(text.find_first_not_of("0123456789"), text.size());
  const std::string_view unit = text.substr(digits);
  std::int64_t unit_ms = 0;
  if (unit == "ms") unit_ms = 1;
  if (unit == "s") unit_ms = 1000;
  if (unit == "m") unit_ms = 60'000;
  const Result<std::int64_t> number = number_of(text.substr(0, digits));
  if (unit_ms == 0 || !number) return expected("a time such as 500ms, 10s or 5m");
  return milliseconds_of(*number, unit_ms);
}

Result<> set_retention(std::string_view text, checkers::RetentionPolicy& policy) {
  const std::size_t equals = text.find('=');
  const std::string_view name = text.substr(0, equals);
  const std::string_view value =
      equals == std::string_view::npos ? std::string_view() : text.substr(equals + 1);

  if (name == "log-start") {
    policy.log_start = TRY(number_of(value));
  } else if (name == "deleted-below") {
    policy.deleted_below = TRY(number_of(value));
  } else if (name == "retention.ms") {
    policy.retention = TRY(milliseconds_of(TRY(number_of(value))));
  } else if (name == "retention.bytes") {
    policy.retention_bytes = TRY(number_of(value));
  } else if (text == "cleanup.policy=compact") {
    policy.compact = true;
  } else if (name == "min.compaction.lag.ms") {
    policy.min_compaction_lag = TRY(milliseconds_of(TRY(number_of(value))));
  } else if (name == "delete.retention.ms") {
    policy.delete_retention = TRY(milliseconds_of(TRY(number_of(value))));
  } else {
    return expected(
        "log-start=N, deleted-below=N, retention.ms=N, retention.bytes=N, cleanup.policy=compact, "
        "min.compaction.lag.ms=N or delete.retention.ms=N");
  }
  return {};
}

Result<> add_retention(std::string_view text, GivenPromises& promises) {
  std::size_t comma = std::min(text.find(','), text.size());
  const std::string partition(text.substr(0, comma));
  checkers::RetentionPolicy policy;
  while (comma < text.size()) {
    const std::size_t begin = comma + 1;
    comma = std::min(text.find(',', begin), text.size());
    TRY(set_retention(text.substr(begin, comma - begin), policy));
  }

  const bool deletes = policy.deleted_below > 0 || policy.retention || policy.retention_bytes;
  const bool compacts =
      policy.min_compaction_lag > Duration::zero() || policy.delete_retention > Duration::zero();
  if (partition.empty()) return expected("a partition, such as retention=t-0,log-start=5");
  if (policy.log_start == 0 && (deletes || !policy.compact))
    return expected("log-start=N: without it nothing may have been deleted");
  if (compacts && !policy.compact)
    return expected("cleanup.policy=compact beside a setting of compaction");
  const auto same = [&](const auto& other) { return other.first == partition; };
  if (std::ranges::any_of(promises.retention, same))
    return expected("one retention for each partition");

  promises.retention.emplace_back(partition, policy);
  return {};
}

bool needs_times(const GivenPromises& promises) {
  const checkers::LogPromises& all = promises.of_all;
  if (all.recency_bound || all.write_bound || all.produce_p99 || all.ownership_bound) return true;
  return std::ranges::any_of(promises.retention, [](const auto& named) {
    const checkers::RetentionPolicy& policy = named.second;
    return policy.retention || policy.min_compaction_lag > Duration::zero() ||
           policy.delete_retention > Duration::zero();
  });
}

}  // namespace

Result<> add_promise(std::string_view text, GivenPromises& promises) {
  const std::size_t equals = text.find('=');
  const std::string_view name = text.substr(0, equals);
  const std::string_view value =
      equals == std::string_view::npos ? std::string_view() : text.substr(equals + 1);

  if (text == "key-order") {
    promises.of_all.key_order = true;
  } else if (text == "linearizable") {
    promises.of_all.linearizable.emplace();
  } else if (text == "rewind-on-abort") {
    promises.of_all.rewinds_on_abort = true;
  } else if (text == "no-loss" || text == "at-least-once") {
    std::erase_if(promises.of_all.tolerated, checkers::is_loss);
  } else if (name == "recency") {
    promises.of_all.recency_bound = TRY(time_of(value));
  } else if (name == "writes") {
    promises.of_all.write_bound = TRY(time_of(value));
  } else if (name == "produce-p99") {
    promises.of_all.produce_p99 = TRY(time_of(value));
  } else if (name == "ownership") {
    promises.of_all.ownership_bound = TRY(time_of(value));
  } else if (name == "exactly-once") {
    if (value.empty()) return expected("the name of a group");
    promises.of_all.exactly_once_groups.emplace_back(value);
  } else if (name == "at-least-once") {
    if (value.empty()) return expected("the name of a group");
    promises.of_all.at_least_once_groups.emplace_back(value);
  } else if (name == "member-epochs") {
    if (value.empty()) return expected("the name of a group");
    promises.of_all.member_epoch_groups.emplace_back(value);
  } else if (name == "retention") {
    TRY(add_retention(value, promises));
  } else {
    return expected(
        "key-order, linearizable, recency=TIME, writes=TIME, produce-p99=TIME, ownership=TIME, "
        "exactly-once=GROUP, at-least-once=GROUP, member-epochs=GROUP, rewind-on-abort, no-loss or "
        "retention=PARTITION,SETTING,...");
  }

  promises.texts.emplace_back(text);
  return {};
}

Result<checkers::LogPromises> promises_for(const checkers::LogHistory& history,
                                           const GivenPromises& promises) {
  const bool has_times =
      std::ranges::any_of(history.operations, [](const checkers::LogOperation& operation) {
        return operation.invoked != Time{} || operation.completed != Time{};
      });
  if (!has_times && needs_times(promises))
    return Error(Errc::invalid_argument, "with a time cannot be checked: the history has no times");

  checkers::LogPromises result = promises.of_all;
  const auto find_group = [&](std::string_view promise, const std::string& group) -> Result<> {
    if (std::find(history.groups.begin() + 1, history.groups.end(), group) != history.groups.end())
      return {};
    return Error(Errc::invalid_argument,
                 fmt::format("{}={}: the history has no group of that name", promise, group));
  };
  for (const std::string& group : result.exactly_once_groups)
    TRY(find_group("exactly-once", group));
  for (const std::string& group : result.at_least_once_groups)
    TRY(find_group("at-least-once", group));
  for (const std::string& group : result.member_epoch_groups)
    TRY(find_group("member-epochs", group));

  for (const auto& [name, policy] : promises.retention) {
    const auto partition = history.find_partition(name);
    if (!partition)
      return Error(Errc::invalid_argument,
                   fmt::format("retention={}: the history has no partition of that name", name));
    result.retention.push_back(policy);
    result.retention.back().partition = *partition;
    // Compaction leaves holes that no append has to fill.
    if (result.linearizable && policy.compact) result.linearizable->fill_holes = false;
  }
  return result;
}

Result<> add_guarantees(std::span<const std::string> texts, const checkers::LogHistory& history,
                        checkers::Guarantees& guarantees) {
  GivenPromises alone;
  GivenPromises all;
  all.of_all = *guarantees.log;
  all.of_all.tolerated = guarantees.tolerated;
  for (const std::string& text : texts) {
    TRY(add_promise(text, alone));
    TRY(add_promise(text, all));
  }

  // Only the added guarantees are validated, since a group of the run may have done nothing.
  const checkers::LogPromises added = TRY(promises_for(history, alone));
  checkers::LogPromises& promises = guarantees.log.emplace(all.of_all);
  promises.retention.insert(promises.retention.end(), added.retention.begin(),
                            added.retention.end());
  guarantees.tolerated = promises.tolerated;
  if (added.key_order) std::erase(guarantees.tolerated, checkers::anomaly::key_reordered);
  if (!added.at_least_once_groups.empty())
    std::erase(guarantees.tolerated, checkers::anomaly::lost_by_group);
  if (added.linearizable) {
    promises.linearizable.reset();
    if (!promises.real_time) promises.real_time.emplace();
    std::erase(guarantees.tolerated, checkers::anomaly::stale_end);
  }
  return {};
}

std::vector<std::string> unasked_guarantees(const checkers::LogHistory& history,
                                            const checkers::LogPromises& promises) {
  std::vector<std::string> names;
  const auto add = [&](bool is_unasked, const char* name) {
    if (is_unasked) names.emplace_back(name);
  };
  const bool has_groups = history.groups.size() > 1;
  const bool has_keys =
      std::ranges::any_of(history.attributes, [](const checkers::RecordAttributes& record) {
        return record.key != checkers::RecordAttributes::no_key;
      });
  add(!promises.linearizable && !promises.real_time, "linearizable");
  add(has_keys && !promises.key_order, "key-order");
  add(has_groups && promises.at_least_once_groups.empty(), "at-least-once");
  add(has_groups && promises.exactly_once_groups.empty(), "exactly-once");
  add(has_groups && !promises.ownership_bound, "ownership");
  add(!promises.recency_bound, "recency");
  add(!promises.write_bound, "writes");
  add(!promises.produce_p99, "produce-p99");
  return names;
}

}  // namespace faultline::cli
