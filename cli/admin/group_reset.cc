#include "cli/admin/group_reset.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdio>
#include <ctime>

#include "broker/client/admin/admin_groups.h"
#include "broker/client/admin/visibility.h"
#include "cli/admin/listing.h"
#include "harness/scenario/text_values.h"

namespace faultline::cli {
namespace {

using namespace client;

/// Parses a time such as "2026-01-31T12:00:00", with an optional fraction (".123") and an optional
/// zone ("Z" or "+01:00"). Returns milliseconds since 1970.
std::optional<std::int64_t> parse_datetime(const std::string& text) {
  std::tm parts{};
  const char* rest = strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S", &parts);
  if (rest == nullptr) return std::nullopt;

  std::int64_t fraction_ms = 0;
  if (*rest == '.') {
    std::int64_t unit = 100;
    for (++rest; *rest >= '0' && *rest <= '9'; ++rest, unit /= 10)
      fraction_ms += (*rest - '0') * unit;
  }
  if (*rest != '\0') rest = strptime(rest, "%z", &parts);
  if (rest == nullptr || *rest != '\0') return std::nullopt;

  std::tm normalised = parts;
  const std::int64_t seconds = timegm(&normalised) - parts.tm_gmtoff;
  // Reject a date that does not exist, such as 30 February.
  if (normalised.tm_mday != parts.tm_mday) return std::nullopt;
  return seconds * 1000 + fraction_ms;
}

/// Returns the timestamp to request with ListOffsets. If the target is not a time, the timestamp
/// selects the end of the log.
Result<std::int64_t> timestamp_of(const ResetTarget& target, WallTime now) {
  if (target.datetime) {
    if (const auto time = parse_datetime(*target.datetime)) return std::max<std::int64_t>(*time, 0);
    return Error(
        Errc::invalid_argument,
        fmt::format("expected a time like 2026-01-31T12:00:00Z, got '{}'", *target.datetime));
  }
  if (target.duration) {
    if (const auto duration = harness::parse_duration(*target.duration))
      return std::max<std::int64_t>(to_unix_ms(now - *duration), 0);
    return Error(
        Errc::invalid_argument,
        fmt::format("expected a duration like 90s, 15m or 2h, got '{}'", *target.duration));
  }
  return target.earliest ? earliest_offset : latest_offset;
}

ClientResult<Offsets> offsets_at(const Administration& cluster, const PartitionSet& partitions,
                                 std::int64_t timestamp) {
  Offsets offsets;
  for (const TopicPartition& partition : partitions) offsets[partition] = timestamp;
  for (const auto& [partition, found] : TRY(cluster.admin.offsets(offsets, cluster.deadline()))) {
    if (!found) return found.error();
    offsets[partition] = found->offset;
  }
  return offsets;
}

ClientResult<Offsets> plan_reset(const Administration& cluster, const GroupOptions& options,
                                 std::int64_t timestamp, const Offsets& committed) {
  PartitionSet partitions = TRY(existing_partitions(cluster, options.partitions));
  if (options.partitions.empty()) {
    // The coordinator omits the offsets of hidden topics.
    if (auto all = list_all_topics(cluster.admin.cluster(), cluster.deadline()); !all) {
      ClientError error = std::move(all).error();
      if (is_denial(error)) error.detail += "; name the group's topics with --topic";
      return error;
    }
    for (const auto& [partition, offset] : committed) partitions.insert(partition);
  }
  if (partitions.empty())
    return Error(Errc::invalid_argument, "the group has no offsets: name a topic with --topic");

  const Offsets starts = TRY(offsets_at(cluster, partitions, earliest_offset));
  const Offsets ends = TRY(offsets_at(cluster, partitions, latest_offset));
  Offsets planned = TRY(offsets_at(cluster, partitions, timestamp));

  for (auto& [partition, offset] : planned) {
    const std::int64_t end = ends.at(partition);
    if (offset < 0) offset = end;  // No record is as recent as the requested time.
    if (options.target.offset) offset = *options.target.offset;
    if (options.target.shift) {
      const auto old = committed.find(partition);
      if (old == committed.end())
        return Error(Errc::invalid_argument,
                     "the group has no offset to shift for " + to_string(partition));
      // This sum cannot overflow.
      offset = old->second + std::min(*options.target.shift, end - old->second);
    }
    offset = std::max(starts.at(partition), std::min(offset, end));
  }
  return planned;
}

/// Fails if the group has members. The coordinator would also refuse the reset, but only with
/// UNKNOWN_MEMBER_ID, and not in a dry run. Returns: its type, or an empty text for a new group.
ClientResult<std::string> type_of_empty_group(GroupAdmin& groups, const std::string& id,
                                              Time deadline) {
  const ClientResult<GroupDescription> group = groups.describe(id, deadline);
  if (!group && group.error().code != protocol::ErrorCode::group_id_not_found) return group.error();
  if (group && !group->members.empty())
    return ClientError(protocol::ErrorCode::non_empty_group,
                       "stop the members of " + id + " first");
  return group ? group->summary.type : std::string();
}

ClientResult<Offsets> start_offsets_of(GroupAdmin& groups, const std::string& id, Time deadline) {
  Offsets starts;
  for (const auto& [partition, found] : TRY(groups.share_offsets(id, deadline))) {
    if (found.error != protocol::ErrorCode::none)
      return ClientError(found.error, to_string(partition));
    if (found.start_offset >= 0) starts[partition] = found.start_offset;
  }
  return starts;
}

}  // namespace

ClientResult<ExitCode> reset_offsets(const Administration& cluster, const GroupOptions& options) {
  const std::int64_t timestamp = TRY(timestamp_of(options.target, cluster.clock.wall_now()));
  GroupAdmin groups(cluster.admin);
  const std::string type = TRY(type_of_empty_group(groups, options.group, cluster.deadline()));
  const bool is_share = type.empty() ? options.is_share : type == "share";
  if (options.is_share && !is_share)
    return Error(Errc::invalid_argument, "--share: " + options.group + " is a consumer group");

  Offsets committed;
  if (!is_share) committed = TRY(groups.offsets(options.group, cluster.deadline()));
  if (type == "share") committed = TRY(start_offsets_of(groups, options.group, cluster.deadline()));
  const Offsets planned = TRY(plan_reset(cluster, options, timestamp, committed));
  if (options.execute)
    TRY(is_share ? groups.set_share_offsets(options.group, planned, cluster.deadline())
                 : groups.set_offsets(options.group, planned, cluster.deadline()));

  Listing listing({"topic", "partition", "old", "new"});
  for (const auto& [partition, offset] : planned)
    listing.add({partition.topic, partition.partition, cell_of(committed, partition), offset});
  listing.print(options.json);
  std::fflush(stdout);
  if (!options.execute)
    fmt::print(stderr, "nothing was changed: --execute commits these offsets\n");
  return ExitCode::ok;
}

}  // namespace faultline::cli
