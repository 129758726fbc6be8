#include "cli/client/record_source.h"

#include <algorithm>

namespace faultline::cli {
namespace {

using namespace client;

constexpr Duration source_poll_wait = 100ms;
constexpr Duration source_commit_interval = 1s;

}  // namespace

ClientResult<std::vector<TopicPartition>> RecordSource::partitions() {
  std::vector<TopicPartition> all =
      TRY(consumer_.partitions_of(options_.topic, session_.deadline(env_)));
  if (options_.partitions.empty()) return all;
  std::vector<TopicPartition> chosen;
  for (const std::int32_t index : options_.partitions) {
    chosen.push_back({options_.topic, index});
    if (index < 0 || index >= std::ssize(all))
      return ClientError(protocol::ErrorCode::unknown_topic_or_partition, to_string(chosen.back()));
  }
  return chosen;
}

ClientResult<> RecordSource::begin() {
  const std::vector<TopicPartition> wanted = TRY(partitions());
  if (config_.group.has_value()) {
    GroupHooks hooks;
    hooks.find_positions = [this](const PartitionSet& given) { return find_positions(given); };
    // Without this commit, the next owner of the partitions would print some records again.
    hooks.before_revoking = [this] { static_cast<void>(commit()); };
    member_.emplace(env_, config_.consumer, *config_.group, std::move(hooks));
  } else {
    consumer_.assign(wanted);
    for (const TopicPartition& partition : wanted) consumer_.seek(partition, config_.from);
    TRY(consumer_.resolve_positions(session_.deadline(env_)));
  }
  if (options_.exit_at_end) ends_ = TRY(consumer_.end_offsets(wanted, session_.deadline(env_)));
  return {};
}

ClientResult<Positions> RecordSource::find_positions(const PartitionSet& partitions) {
  Positions positions;
  for (const TopicPartition& partition : partitions) positions[partition] = config_.from;
  const Offsets offsets = TRY(member_->committed(partitions, session_.deadline(env_)));
  for (const auto& [partition, offset] : offsets) positions[partition] = Position::offset(offset);
  return positions;
}

ClientResult<Polled> RecordSource::poll(std::size_t records_max) {
  ClientResult<> saved;
  if (member_.has_value() && env_.clock.now() >= next_commit_) saved = commit();
  Polled polled = TRY(member_.has_value() ? member_->poll(source_poll_wait, records_max)
                                          : consumer_.poll(source_poll_wait, records_max));
  if (!saved) polled.retrying = saved.error();

  if (!options_.exit_at_end) return polled;
  std::erase_if(polled.records, [this](const ConsumerRecord& record) {
    const bool is_past = record.offset >= ends_[record.partition];
    if (is_past) unprinted_.try_emplace(record.partition, record.offset);
    return is_past;
  });
  return polled;
}

void RecordSource::take_back() {
  if (member_.has_value()) member_->rewind();
}

bool RecordSource::at_end() const {
  if (!options_.exit_at_end || (member_.has_value() && !member_->is_joined())) return false;
  const Offsets positions = member_.has_value() ? member_->positions() : Offsets();
  return std::ranges::all_of(ends_, [&](const auto& end) {
    if (!member_.has_value()) return consumer_.position(end.first).value_or(-1) >= end.second;
    const auto position = positions.find(end.first);
    return position == positions.end() ? !member_->owned().contains(end.first)
                                       : position->second >= end.second;
  });
}

ClientResult<> RecordSource::commit() {
  next_commit_ = after(env_.clock.now(), source_commit_interval);
  Offsets offsets = member_->positions();
  for (const auto& [partition, first] : unprinted_) {
    if (offsets.contains(partition)) offsets[partition] = first;
  }
  if (offsets.empty() || offsets == committed_) return {};
  TRY(member_->commit(offsets, session_.deadline(env_)));
  committed_ = std::move(offsets);
  return {};
}

ClientResult<> RecordSource::finish() {
  if (!member_.has_value()) return {};
  const Time deadline = session_.deadline(env_);
  ClientResult<> saved = commit();
  while (!saved && saved.error().retriable() && env_.clock.now() < deadline) {
    TRY(sleep_until(after(env_.clock.now(), source_poll_wait)));
    saved = commit();
  }
  member_->rewind();
  const ClientResult<> left = member_->leave(deadline);
  return saved ? left : saved;
}

}  // namespace faultline::cli
