#include "cli/admin/group.h"

#include <algorithm>

#include "broker/client/admin/admin_groups.h"
#include "broker/client/admin/visibility.h"
#include "cli/admin/admin_command.h"
#include "cli/admin/group_reset.h"
#include "cli/admin/listing.h"

namespace faultline::cli {
namespace {

using namespace client;
using nlohmann::ordered_json;

ClientResult<ExitCode> list_groups(const Administration& cluster, const GroupOptions& options) {
  Listing listing({"group", "type", "protocol", "state", "coordinator"});
  for (const auto& [id, group] : TRY(GroupAdmin(cluster.admin).list(cluster.deadline()))) {
    if (!options.state.empty() && group.state != options.state) continue;
    listing.add({id, group.type, group.protocol_type, group.state, group.coordinator});
  }

  // An empty list would claim that there is no such group.
  const ClientResult<> completeness =
      check_groups_visible(cluster.admin.cluster(), cluster.deadline());
  if (!completeness && listing.rows().empty()) return completeness.error();
  listing.print(options.json);
  note_if_incomplete(completeness);
  return ExitCode::ok;
}

ordered_json assignment_cell(const PartitionSet& partitions) {
  ordered_json topics = ordered_json::object();
  for (const TopicPartition& partition : partitions)
    topics[partition.topic].push_back(partition.partition);
  return topics;
}

Listing member_listing(const GroupDescription& group) {
  Listing listing({"member", "instance", "client", "host", "epoch", "assignment", "target"});
  for (const GroupDescription::Member& member : group.members) {
    listing.add({member.id, cell_of(member.instance_id), member.client_id, member.host,
                 cell_of(member.epoch), assignment_cell(member.assignment),
                 member.target ? assignment_cell(*member.target) : ordered_json()});
  }
  return listing;
}

/// Returns the end offsets of `partitions`. Skips those without a leader, because waiting for a
/// leader would leave no time for the others.
ClientResult<Offsets> reachable_ends(const Administration& cluster,
                                     const PartitionSet& partitions) {
  std::map<TopicPartition, std::int64_t> wanted;
  for (const auto& [name, topic] : TRY(cluster.admin.list_topics(cluster.deadline()))) {
    for (const auto& [index, partition] : topic.partitions) {
      if (partition.leader >= 0 && partitions.contains({name, index}))
        wanted[{name, index}] = latest_offset;
    }
  }

  Offsets ends;
  for (const auto& [partition, end] : TRY(cluster.admin.offsets(wanted, cluster.deadline()))) {
    if (end) ends[partition] = end->offset;
  }
  return ends;
}

/// Returns a row for each partition that is assigned or has an offset. The end and the lag are null
/// if the partition's leader does not respond.
ClientResult<Listing> lag_listing(const Administration& cluster, const GroupDescription& group,
                                  const std::string& id) {
  const Offsets committed = TRY(GroupAdmin(cluster.admin).offsets(id, cluster.deadline()));
  std::map<TopicPartition, std::string> owners;
  PartitionSet partitions;
  for (const auto& [partition, offset] : committed) partitions.insert(partition);
  for (const GroupDescription::Member& member : group.members) {
    for (const TopicPartition& partition : member.assignment) {
      owners[partition] = member.id;
      partitions.insert(partition);
    }
  }

  const Offsets ends = TRY(reachable_ends(cluster, partitions));
  Listing listing({"topic", "partition", "committed", "end", "lag", "member"});
  for (const TopicPartition& partition : partitions) {
    ordered_json lag;
    if (ends.contains(partition) && committed.contains(partition)) {
      lag = std::max<std::int64_t>(ends.at(partition) - committed.at(partition), 0);
    }
    listing.add({partition.topic, partition.partition, cell_of(committed, partition),
                 cell_of(ends, partition), lag, cell_of(owners, partition)});
  }
  return listing;
}

/// The same for a share group, whose members share partitions. Its lag leaves out the finished
/// records after the start offset, so only the coordinator knows it.
ClientResult<Listing> share_lag_listing(const Administration& cluster,
                                        const GroupDescription& group, const std::string& id) {
  auto offsets = TRY(GroupAdmin(cluster.admin).share_offsets(id, cluster.deadline()));
  PartitionSet partitions;
  std::map<TopicPartition, int> members;
  for (const auto& [partition, offset] : offsets) partitions.insert(partition);
  for (const GroupDescription::Member& member : group.members) {
    partitions.insert(member.assignment.begin(), member.assignment.end());
    for (const TopicPartition& partition : member.assignment) ++members[partition];
  }

  const Offsets ends = TRY(reachable_ends(cluster, partitions));
  const auto if_known = [](std::int64_t value) {
    return value < 0 ? ordered_json() : ordered_json(value);
  };
  Listing listing({"topic", "partition", "start", "end", "lag", "members"});
  for (const TopicPartition& partition : partitions)
    listing.add({partition.topic, partition.partition, if_known(offsets[partition].start_offset),
                 cell_of(ends, partition), if_known(offsets[partition].lag), members[partition]});
  return listing;
}

/// Returns null if the lag of any committed offset is unknown, because a partial sum would make the
/// lag look too small.
ordered_json total_lag(const Listing& offsets) {
  std::int64_t sum = 0;
  for (const ordered_json& row : offsets.rows()) {
    if (row.contains("committed") && row.at("committed").is_null()) continue;
    if (row.at("lag").is_null()) return nullptr;
    sum += row.at("lag").get<std::int64_t>();
  }
  return sum;
}

ClientResult<ExitCode> describe_group(const Administration& cluster, const GroupOptions& options) {
  GroupAdmin groups(cluster.admin);
  const GroupDescription group = TRY(groups.describe(options.group, cluster.deadline()));
  const Listing offsets =
      TRY(group.summary.type == "share" ? share_lag_listing(cluster, group, options.group)
                                        : lag_listing(cluster, group, options.group));

  // The coordinator omits the offsets of hidden topics.
  const ClientResult<> completeness =
      TRY(list_visible_topics(cluster.admin.cluster(), cluster.deadline())).completeness;

  const GroupSummary& summary = group.summary;
  Listing head({"group", "type", "protocol", "state", "coordinator", "assignor", "epoch", "lag"});
  head.add({options.group, summary.type, summary.protocol_type, summary.state, summary.coordinator,
            group.assignor, cell_of(group.epoch),
            completeness ? total_lag(offsets) : ordered_json()});
  head.print_with({{"members", member_listing(group)}, {"offsets", offsets}}, options.json);
  note_if_incomplete(completeness);
  return ExitCode::ok;
}

ClientResult<PartitionOutcomes> delete_group_offsets(const Administration& cluster,
                                                     const GroupOptions& options) {
  GroupAdmin groups(cluster.admin);
  const PartitionSet partitions = TRY(existing_partitions(cluster, options.partitions));
  if (TRY(groups.describe(options.group, cluster.deadline())).summary.type != "share")
    return groups.remove_offsets(options.group, partitions, cluster.deadline());

  for (const std::string& name : options.partitions) {
    if (name.find(':') != std::string::npos)
      return Error(Errc::invalid_argument,
                   "--topic: a share group forgets only whole topics, got '" + name + "'");
  }
  TRY(groups.remove_share_offsets(options.group, options.partitions, cluster.deadline()));
  PartitionOutcomes outcomes;
  for (const TopicPartition& partition : partitions) outcomes[partition] = {};
  return outcomes;
}

ClientResult<ExitCode> delete_group(const Administration& cluster, const GroupOptions& options) {
  GroupAdmin groups(cluster.admin);
  if (!options.partitions.empty())
    return print_outcomes(TRY(delete_group_offsets(cluster, options)), "offset deleted",
                          options.json);

  TRY(groups.remove(options.group, cluster.deadline()));
  Listing done({"group", "outcome"});
  done.add({options.group, "deleted"});
  done.print_with({}, options.json);
  return ExitCode::ok;
}

}  // namespace

ExitCode group_command(const GroupOptions& options) {
  return administer("group", options.client,
                    [&](const Administration& cluster) -> ClientResult<ExitCode> {
                      switch (options.action) {
                        case GroupOptions::Action::list: return list_groups(cluster, options);
                        case GroupOptions::Action::describe:
                          return describe_group(cluster, options);
                        case GroupOptions::Action::reset_offsets:
                          return reset_offsets(cluster, options);
                        case GroupOptions::Action::remove: return delete_group(cluster, options);
                      }
                      return ExitCode::internal;
                    });
}

}  // namespace faultline::cli
