#include "harness/systems/kafka/verify/group_member.h"

#include <algorithm>

namespace faultline::harness::verify {
namespace {

constexpr Duration member_poll_wait = 200ms;
constexpr Duration member_pause = 100ms;
constexpr std::size_t member_poll_records = 10'000;
constexpr Duration member_heartbeat_interval = 1s;
constexpr Duration member_rebalance_timeout = 1min;
constexpr Duration before_joining_again = 500ms;

}  // namespace

GroupMember::GroupMember(Recording& recording, std::string group, std::string name, std::int32_t process)
    : recording_(recording), group_(std::move(group)), name_(std::move(name)), process_(process) {}

void GroupMember::run(const Work& work) {
  const std::vector<TopicPartition> wanted = recording_.partitions_of(recording_.plan.name);
  while (!recording_.stopping) {
    recording_.record_positioning(checkers::OperationKind::subscribe, process_, recording_.listed({wanted.begin(), wanted.end()}),
                                  group_);
    run_membership(work);
    recording_.record_positioning(checkers::OperationKind::subscribe, process_, {}, group_);
    if (!recording_.stopping && !recording_.sleep(before_joining_again)) return;
  }
}

// Runs one membership, from joining the group to leaving it.
void GroupMember::run_membership(const Work& work) {
  client::GroupConfig config;
  config.group_id = group_;
  config.protocol = recording_.plan.group_protocol;
  config.topics = {recording_.plan.name};
  config.heartbeat_interval = member_heartbeat_interval;
  config.rebalance_timeout = member_rebalance_timeout;

  const client::GroupHooks hooks{
      .find_places = [this](const client::PartitionSet& partitions) { return find_places(partitions); },
      .before_revoking = work.before_revoking,
      .after_change = [this] { record_owned(); },
  };
  client::GroupConsumer consumer(recording_.env, recording_.consumer_config(recording_.plan.name), config, hooks,
                                 name_ + "." + std::to_string(joins_++));
  consumer_ = &consumer;

  while (!recording_.stopping) {
    const client::ClientResult<client::Polled> polled = consumer.poll(member_poll_wait, member_poll_records);
    if (!polled) {
      note(polled.error());
      break;
    }
    if (polled->retrying) note(*polled->retrying);
    work.process(polled->records);
    for (const client::PartitionError& failed : polled->errors) recover(failed);
    if (!recording_.sleep(member_pause)) break;
  }

  note(consumer.leave(recording_.deadline()));
  consumer_ = nullptr;
}

void GroupMember::set_group(checkers::OperationId operation) {
  recording_.recorder.set_group(operation, group_, consumer_->identity().generation);
}

checkers::OperationId GroupMember::invoke_commit(const client::Offsets& offsets) {
  std::vector<checkers::LogRecord> records;
  for (const auto& [partition, offset] : offsets) records.push_back({recording_.index_of(partition), offset});
  const checkers::OperationId commit =
      recording_.recorder.invoke_positioning(checkers::OperationKind::commit, process_, recording_.now(), records);
  set_group(commit);
  return commit;
}

client::ClientResult<client::Offsets> GroupMember::fetch_offsets(const client::PartitionSet& partitions) {
  checkers::HistoryRecorder& recorder = recording_.recorder;
  const checkers::OperationId fetch = recorder.invoke_listing(checkers::OperationKind::offset_fetch, process_, recording_.now());
  recorder.set_group(fetch, group_);
  client::ClientResult<client::Offsets> offsets = consumer_->committed(partitions, recording_.deadline());
  if (offsets) {
    recording_.note_commit(group_, *offsets);
    recorder.complete_listing(fetch, recording_.now(), checkers::Outcome::ok, recording_.listed(partitions, *offsets));
  } else {
    recorder.complete_listing(fetch, recording_.now(), checkers::Outcome::fail, {}, note(offsets.error()));
  }
  return offsets;
}

std::string GroupMember::note(const client::ClientResult<>& result) {
  return result ? std::string() : recording_.note(name_, result.error());
}

// A group without a committed offset begins at 0, so that it is required to read every record.
client::ClientResult<client::Places> GroupMember::find_places(const client::PartitionSet& partitions) {
  client::Offsets offsets = TRY(fetch_offsets(partitions));
  client::Places places;
  for (const TopicPartition& partition : partitions) places[partition] = client::Place::offset(offsets[partition]);
  recording_.record_positioning(checkers::OperationKind::seek, process_, recording_.listed(partitions, offsets));
  return places;
}

// A member never goes back, because a deposed leader also reports a position past its own log end
// as out of range. Seeking to the same position makes the consumer accept a log that has lost
// records.
void GroupMember::recover(const client::PartitionError& failed) {
  note(failed.error);
  if (failed.error.code != protocol::ErrorCode::offset_out_of_range) return;
  const auto starts = consumer_->reader().beginning_offsets({failed.partition}, recording_.deadline());
  const client::Offsets positions = consumer_->positions();
  if (!starts || !positions.contains(failed.partition)) return;
  const std::int64_t next = std::max(positions.at(failed.partition), starts->at(failed.partition));
  recording_.record_positioning(checkers::OperationKind::seek, process_,
                                recording_.listed({failed.partition}, {{failed.partition, next}}));
  consumer_->reader().seek(failed.partition, client::Place::offset(next));
}

void GroupMember::record_owned() {
  checkers::HistoryRecorder& recorder = recording_.recorder;
  const checkers::OperationId rebalance = recorder.invoke_listing(checkers::OperationKind::rebalance, process_, recording_.now());
  set_group(rebalance);
  recorder.complete_listing(rebalance, recording_.now(), checkers::Outcome::ok, recording_.listed(consumer_->owned()));
  recording_.owned[name_] = consumer_->owned().size();
}

}  // namespace faultline::harness::verify
