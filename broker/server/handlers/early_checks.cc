#include "broker/server/handlers/early_checks.h"

#include <algorithm>

#include "broker/protocol/batch_cost.h"
#include "broker/replica/produce_rules.h"
#include "broker/server/handlers/authorization.h"
#include "broker/server/handlers/long_work.h"
#include "runtime/jobs.h"

namespace faultline {

EarlyChecks::EarlyChecks(HandlerContext context, const protocol::ProduceRequest& request,
                         protocol::Version version)
    : context_(context), memory_(context.caller.memory.appends) {
  Replicas& replicas = context.broker.replicas();
  for (const protocol::ProduceRequest::Topic& topic : request.topic_data) {
    for (const auto& wanted : topic.partition_data) {
      if (&wanted != &topic.partition_data.front() || &topic != &request.topic_data.front())
        maybe_yield();
      const Outcome<std::shared_ptr<Partition>> found =
          version > protocol::last_produce_version_by_name
              ? replicas.partition(topic.topic_id, wanted.index)
              : replicas.partition(topic.name, wanted.index);
      if (found && (*found)->leads()) consider(**found, wanted.records.joined(), version);
    }
  }
}

void EarlyChecks::consider(const Partition& partition, const Slice& records,
                           protocol::Version version) {
  const Result<protocol::BatchView> batch = protocol::BatchView::parse(records);
  if (!batch || batches_.contains(partition.id())) return;
  const std::int64_t now_ms = to_unix_ms(context_.env.clock.wall_now());
  const protocol::ProduceRules rules = produce_rules_of(partition.config(), version, now_ms);
  const protocol::Codec stored_as = rules.stored_as.value_or(batch->codec());
  if (!context_.env.jobs.is_worthwhile(
          protocol::time_to_check(*batch, protocol::likely_plain_bytes(*batch), stored_as)))
    return;
  // A client must not get processor time for a topic that it may not write to.
  const access::Access access = access_of(context_);
  if (!access.is_unrestricted() && !access.allows(acl::Operation::write, acl::ResourceType::topic,
                                                  partition.topic_partition().topic))
    return;

  const std::size_t bad_records =
      std::min(static_cast<std::size_t>(std::max(batch->count(), 0)), protocol::bad_records_max);
  const std::size_t recompressed = stored_as == batch->codec() ? 0 : rules.batch_bytes_max;
  // An early check only saves time, so it leaves memory to the requests of other producers.
  const MemoryPool& pool = context_.caller.memory.appends.pool();
  if (pool.used() + static_cast<std::int64_t>(recompressed) > pool.capacity() / 2) return;
  if (!memory_.try_grow(sizeof(Chosen) + bad_records * sizeof(BadRecord) + recompressed)) return;
  batches_.emplace(partition.id(), Chosen{{records, now_ms, rules, Error(Errc::cancelled)}});
}

void EarlyChecks::run() {
  constexpr std::size_t fibers_max = 4;
  Caller& caller = context_.caller;
  LongWork work(context_.env.clock, caller);
  auto next = batches_.begin();
  const auto check_rest = [&] {
    while (next != batches_.end() && !caller.appends.is_closed() && work.check_wanted()) {
      auto& [batch, is_checked] = (next++)->second;
      batch.result = context_.broker.replicas().batch_checker().check(context_.env.jobs,
                                                                      batch.records, batch.rules);
      is_checked = true;
      caller.throttle.run_time += Fiber::current()->take_run_time();
    }
  };

  TaskGroup helpers(context_.env.tasks);
  for (std::size_t i = 1; i < std::min(batches_.size(), fibers_max); ++i)
    helpers.spawn("early check", check_rest);
  check_rest();
  helpers.join();
}

const CheckedBatch* EarlyChecks::find(const Partition& partition) const {
  const auto found = batches_.find(partition.id());
  return found != batches_.end() && found->second.is_checked ? &found->second.batch : nullptr;
}

}  // namespace faultline
