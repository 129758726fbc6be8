#include "cli/client/consume_shared.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdio>
#include <utility>

#include "broker/client/admin/admin_groups.h"
#include "broker/client/consumer/share_consumer.h"
#include "cli/client/interruptible.h"
#include "cli/common/print_line.h"

namespace faultline::cli {
namespace {

using namespace client;

constexpr Duration shared_poll_wait = 100ms;
constexpr std::int64_t shared_records_max = 500;

ClusterConfig without_topic_creation(ClusterConfig cluster) {
  cluster.auto_create_topics_allowed = false;
  return cluster;
}

class SharedSource {
 public:
  SharedSource(ClientSession& session, Env& env, const ConsumeOptions& options)
      : session_(session), env_(env), options_(options) {}

  ClientResult<> join(Position from) {
    ConsumerConfig of_lookups;
    of_lookups.cluster = cluster_;
    Consumer lookups(env_, of_lookups);
    const std::vector<TopicPartition> all = TRY(lookups.partitions_of(options_.topic, deadline()));
    if (from.kind != Position::Kind::latest) TRY(set_missing_starts(lookups, all, from));
    if (options_.exit_at_end) ends_ = TRY(lookups.end_offsets(all, deadline()));

    ShareConsumerConfig config;
    config.cluster = cluster_;
    config.group_id = group_;
    config.topics = {options_.topic};
    config.fetch_wait_max = shared_poll_wait;
    // A record that is acquired beyond --count would lose an attempt without being printed.
    config.acquire_mode = protocol::ShareAcquireMode::record_limit;
    config.fetches_in_turn = options_.count >= 0;
    member_.emplace(env_, std::move(config));
    return {};
  }

  ClientResult<ExitCode> print_all(const RecordPrinter& printer) {
    using enum protocol::AcknowledgeType;
    std::string told;
    for (std::int64_t left = options_.count < 0 ? INT64_MAX : options_.count; left > 0;) {
      const std::vector<AcquiredRecord> records = TRY(member_->poll(
          shared_poll_wait, static_cast<std::int32_t>(std::min(left, shared_records_max))));
      for (const AcquiredRecord& record : records) printer.print(record, record.delivery_count);
      left -= std::ssize(records);
      std::fflush(stdout);
      if (std::ferror(stdout) != 0) return session_.fail("cannot write to stdout");

      // Released records come again at once, so a second fetch would use up their attempts.
      // leave() releases them.
      if (options_.acknowledge == "release" && !records.empty()) break;
      for (const AcquiredRecord& record : records)
        member_->acknowledge(record, options_.acknowledge == "reject" ? reject : accept);
      const ClientResult<> saved = member_->commit(deadline());
      if (!saved && (left <= 0 || saved.error().is_cancelled())) return saved.error();
      if (!saved)
        static_cast<void>(
            session_.fail(to_string(saved.error()) + "; some records may come again"));
      if (const auto& error = member_->retrying()) report_retry(session_, *error, told);
      if (options_.exit_at_end && TRY(is_at_end())) break;
    }
    return ExitCode::ok;
  }

  ClientResult<> leave() { return member_ ? member_->close(deadline()) : ClientResult<>(); }

 private:
  Time deadline() const { return session_.deadline(env_); }

  /// Leaves out the partitions that have none.
  ClientResult<Offsets> start_offsets() {
    Offsets starts;
    for (const auto& [partition, one] : TRY(GroupAdmin(admin_).share_offsets(group_, deadline()))) {
      // A start offset that could not be read must not be taken for a missing one.
      if (one.start_offset >= 0 || one.error != protocol::ErrorCode::none)
        starts[partition] = one.start_offset;
    }
    return starts;
  }

  ClientResult<> set_missing_starts(Consumer& lookups, const std::vector<TopicPartition>& all,
                                    Position from) {
    lookups.assign(all);
    for (const TopicPartition& partition : all) lookups.seek(partition, from);
    TRY(lookups.resolve_positions(deadline()));

    const Offsets known = TRY(start_offsets());
    Offsets missing;
    // A start beyond the end would make the group skip records that are yet to be written.
    const Offsets ends = TRY(lookups.end_offsets(all, deadline()));
    for (const auto& [partition, end] : ends) {
      if (!known.contains(partition))
        missing[partition] = std::min(lookups.position(partition).value_or(0), end);
    }
    if (missing.size() < ends.size())
      print_line(stderr,
                 "--from does not move the start offsets that {0} has; for that, use `faultline "
                 "group reset-offsets {1}`",
                 group_, shell_word(group_));
    if (missing.empty()) return {};
    ClientResult<> set = GroupAdmin(admin_).set_share_offsets(group_, missing, deadline());
    if (set || set.error().code != protocol::ErrorCode::non_empty_group) return set;

    // Another member may have begun at the same time.
    const Offsets now = TRY(start_offsets());
    if (std::ranges::all_of(all, [&](const auto& one) { return now.contains(one); })) return {};
    return ClientError(set.error().code, "--from cannot apply while " + group_ + " has members");
  }

  /// Other members take records too, so only the group's start offsets show the end.
  ClientResult<bool> is_at_end() {
    auto found = TRY(GroupAdmin(admin_).share_offsets(group_, deadline()));
    // Apache Kafka may report an old start offset beside the right lag.
    return std::ranges::all_of(ends_, [&](const auto& end) {
      const ShareOffset& own = found[end.first];
      return own.lag == 0 || std::max<std::int64_t>(own.start_offset, 0) >= end.second;
    });
  }

  // These members never change.
  ClientSession& session_;
  Env& env_;
  const ConsumeOptions& options_;
  const std::string group_ = options_.group.value_or("");
  const ClusterConfig cluster_ = without_topic_creation(session_.cluster());
  // These members change, and exist only in memory.
  Admin admin_{env_, cluster_};
  std::optional<ShareConsumer> member_;
  Offsets ends_;
};

}  // namespace

void report_retry(ClientSession& session, const ClientError& error, std::string& told) {
  const std::string text = to_string(error);
  if (text != std::exchange(told, text)) static_cast<void>(session.fail(text + "; trying again"));
}

ExitCode give_up_consuming(ClientSession& session, const ClientError& error) {
  if (error.code == protocol::ErrorCode::inconsistent_group_protocol ||
      error.code == protocol::ErrorCode::group_id_not_found)
    return session.fail(to_string(error) +
                        "; `faultline group list` shows the group's type for --group-protocol");
  return error.is_cancelled() ? ExitCode::ok : session.fail(error);
}

ExitCode consume_shared(ClientSession& session, Env& env, const ConsumeOptions& options,
                        Position from, const RecordPrinter& printer) {
  if (options.group.value_or("").empty()) return session.usage("--group: expected a name");
  if (options.instance_id)
    return session.usage("--instance-id: a share group has no static members");
  if (options.has_isolation_level)
    return session.usage(
        "--isolation-level: that is a setting of the share group; use `faultline config set group "
        "GROUP share.isolation.level=LEVEL`");

  SharedSource source(session, env, options);
  const ExitCode code = run_interruptibly(session, env, [&] {
    const ClientResult<> joined = source.join(from);
    const ClientResult<ExitCode> printed = joined ? source.print_all(printer) : joined.error();
    if (printed) return *printed;
    return give_up_consuming(session, printed.error());
  });
  const ClientResult<> left = source.leave();
  return left ? code : session.fail(left.error());
}

}  // namespace faultline::cli
