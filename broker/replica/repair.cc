#include "broker/replica/repair.h"

#include <algorithm>
#include <limits>
#include <set>
#include <utility>

#include "broker/log/batch_header.h"
#include "broker/replica/recopy.h"

namespace faultline {
namespace {

constexpr TracePoint repair_began{"repair.began", TraceLevel::warning};
constexpr TracePoint repair_done{"repair.done", TraceLevel::warning};
constexpr TracePoint repair_failed{"repair.failed", TraceLevel::error};

using ReadAnswer = protocol::FetchResponse::Topic::Partition;

/// What another replica answers to a read that takes no part in replication there. See Fetcher::repairs().
struct PeerRead {
  TopicIdPartition partition;
  metadata::BrokerEpoch self_epoch = metadata::no_broker_epoch;
  std::int32_t leader_epoch = replication::no_epoch;  // in which it has to be a replica; none: any will do
  std::int64_t offset = 0;
  std::int32_t bytes_max = 0;
  bool committed = false;  // read_committed
};

Result<ReadAnswer> ask(const Peers& peers, BrokerId replica, const PeerRead& read, Time deadline) {
  protocol::FetchRequest request;
  request.replica_state = {replication::no_broker, read.self_epoch};
  request.max_bytes = read.bytes_max;
  request.isolation_level = read.committed ? 1 : 0;
  auto& topic = request.topics.emplace_back();
  topic.topic_id = read.partition.topic_id;
  auto& wanted = topic.partitions.emplace_back();
  wanted.partition = read.partition.partition;
  wanted.current_leader_epoch = read.leader_epoch;
  wanted.fetch_offset = read.offset;
  wanted.partition_max_bytes = read.bytes_max;
  protocol::FetchResponse response = TRY(peers.read(replica, request, deadline));
  if (response.responses.empty() || response.responses.front().partitions.empty()) return Error(Errc::malformed, "no answer");
  return std::move(response.responses.front().partitions.front());
}

// The topic may have been compacted under an earlier policy.
bool may_be_compacted(const PartitionLog& log) {
  return log.config().compaction || log.compaction().reach != 0 || std::ranges::any_of(log.segments().all(), &Segment::thinned);
}

}  // namespace

// By asking for what no log has: a leader knows that it has not, while a follower may just be behind.
Result<> confirm_leader(const Peers& peers, const TopicIdPartition& partition, const replication::PartitionState& state,
                        metadata::BrokerEpoch self_epoch, Time deadline) {
  const PeerRead read{.partition = partition,
                      .self_epoch = self_epoch,
                      .leader_epoch = state.leader_epoch,
                      .offset = std::numeric_limits<std::int64_t>::max()};
  const ReadAnswer answer = TRY(ask(peers, state.leader, read, deadline));
  if (answer.error_code == ErrorCode::offset_out_of_range) return {};
  return Error(Errc::not_found, "the leader answers " + std::string(to_string(answer.error_code)));
}

Repair::Repair(Env& env, const Peers& peers, Partition& partition, RepairConfig config)
    : env_(env), peers_(peers), partition_(partition), config_(std::move(config)) {}

void Repair::run() {
  const std::string name = partition_.name();
  std::set<std::int64_t> given_up;  // others that read here may meet the same again and again, while they are asked
  while (const std::optional<LogDamage> damage = partition_.log().take_damage()) {
    if (given_up.contains(damage->begin)) continue;
    env_.trace.emit(repair_began, {{"partition", name}, {"begin", damage->begin}, {"end", damage->end}});
    const Result<BrokerId> from = repair(*damage);
    if (from) {
      env_.trace.emit(repair_done, {{"partition", name}, {"begin", damage->begin}, {"from", *from}});
      partition_.repairs().progressed();
    } else {
      given_up.insert(damage->begin);
      const std::string why = to_string(from.error());
      env_.trace.emit(repair_failed, {{"partition", name}, {"begin", damage->begin}, {"why", why}});
    }
  }
  partition_.repairs().ended();
}

/// Returns: who had a good copy. Errors: those of the last that was asked.
Result<BrokerId> Repair::repair(const LogDamage& damage) {
  Error last(Errc::not_found, "there is no other replica to ask");
  bool does_not_fit = false;
  for (const BrokerId other : config_.others) {
    const Time deadline = after(env_.clock.now(), config_.patience);
    // Either will do if it is whole. But one may be damaged too, in front of this place, or not know yet that all behind it is
    // committed.
    for (const std::int64_t begin : {damage.met_at, damage.begin}) {
      const Result<Slice> copy = copy_from(other, begin, damage, deadline);
      const Result<bool> repaired = copy ? partition_.log().repair(*copy) : Result<bool>(copy.error());
      if (repaired && *repaired) return other;
      last = repaired ? Error(Errc::not_found, "others hold the same") : repaired.error();
      if (last == Errc::cancelled) return last;
      does_not_fit = does_not_fit || last == Errc::invalid_argument;
    }
  }
  return does_not_fit && may_be_compacted(partition_.log()) ? copy_segments(damage) : last;
}

Result<BrokerId> Repair::copy_segments(const LogDamage& damage) {
  constexpr std::int32_t read_bytes = 1 << 20;
  Result<> copied;
  for (const BrokerId other : config_.others) {
    copied = recopy(partition_, damage.met_at, [&](std::int64_t offset) -> Result<ReadAnswer> {
      const PeerRead wanted{.partition = partition_.id(),
                            .self_epoch = config_.self_epoch,
                            .offset = offset,
                            .bytes_max = read_bytes,
                            .committed = true};
      ReadAnswer answer = TRY(ask(peers_, other, wanted, after(env_.clock.now(), config_.patience)));
      if (answer.error_code != ErrorCode::none) return Error(Errc::not_found, std::string(to_string(answer.error_code)));
      return answer;
    });
    if (copied) return other;
  }
  return copied.error();
}

/// What `other` holds from `begin` to the end of the stretch, as far as it can be read and is known there to be committed.
Result<Slice> Repair::copy_from(BrokerId other, std::int64_t begin, const LogDamage& damage, Time deadline) {
  std::vector<Slice> batches;
  for (std::int64_t offset = begin; offset < damage.end;) {
    const Result<protocol::Records> records = read(other, offset, damage.bytes, deadline);
    if (!records && batches.empty()) return records.error();
    if (!records || records->empty()) break;
    // They may begin before `offset`, and go on behind the stretch.
    for (Slice rest = records->joined(); !rest.empty() && offset < damage.end;) {
      const BatchHeader header = TRY(read_batch_header(rest));
      if (header.bytes > rest.size() || header.next_offset() <= offset)
        return Error(Errc::malformed, "not the batches asked for");
      batches.push_back(rest.part(0, header.bytes));
      rest = rest.from(header.bytes);
      offset = header.next_offset();
    }
  }
  if (batches.empty()) return Error(Errc::not_found, "nothing of it is known to be committed");
  return concatenate(batches);
}

Result<protocol::Records> Repair::read(BrokerId other, std::int64_t offset, std::size_t bytes, Time deadline) {
  const PeerRead read{.partition = partition_.id(),
                      .self_epoch = config_.self_epoch,
                      .offset = offset,
                      .bytes_max = static_cast<std::int32_t>(std::min<std::size_t>(bytes, INT32_MAX))};
  ReadAnswer answer = TRY(ask(peers_, other, read, deadline));
  if (answer.error_code != ErrorCode::none) return Error(Errc::not_found, std::string(to_string(answer.error_code)));
  return std::move(answer.records);
}

}  // namespace faultline
