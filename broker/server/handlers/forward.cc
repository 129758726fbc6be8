#include "broker/server/handlers/forward.h"

#include <fmt/format.h>

#include "broker/catalog/bugs.h"
#include "broker/client/software.h"
#include "broker/coordinator/request_batcher.h"

namespace faultline {
namespace {

// When the broker stops, a request in progress gets this long to finish. In a healthy cluster a
// request takes milliseconds.
constexpr Duration timeout_at_stop = 2s;

/// Returns the number of metadata records that another broker has applied. Suspends.
client::ClientResult<std::int64_t> records_applied_by(HandlerContext context, metadata::BrokerId id,
                                                      Time deadline) {
  const std::shared_ptr<client::Connection> connection =
      TRY(context.broker.peers().lane(id, coordinator::metadata_progress_lane, deadline));
  const protocol::ApiVersionsResponse response = TRY(connection->call(
      protocol::ApiVersionsRequest{client::software_name, client::software_version},
      {.deadline = deadline}));
  return response.finalized_features_epoch;
}

}  // namespace

Result<> wait_for_metadata(HandlerContext context, const std::function<bool()>& holds,
                           Time deadline) {
  while (!holds()) {
    const std::int64_t next = context.broker.replicas().applied() + 1;
    TRY(context.broker.wait_metadata(next, deadline));
  }
  return {};
}

// Waits for a limited time until this broker has applied a change of the controller. The request
// succeeds even if the wait times out, as with thousands of new logs on a slow disk. A client that
// got no response in time would retry, and be told that its own topic already exists.
void wait_for_own_part(HandlerContext context, std::int64_t applied, Time deadline) {
  // This is half of request.timeout.ms. Clients close the connection after the full timeout.
  constexpr Duration longest = 15s;
  const Time now = context.env.clock.now();
  static_cast<void>(
      context.broker.wait_metadata(applied, after(now, std::min((deadline - now) / 2, longest))));
}

Result<> wait_for_all_brokers(HandlerContext context, std::int64_t applied, Time deadline) {
  constexpr Duration attempt_timeout = 2s;  // The wait notices after this time that one is fenced.
  constexpr Duration attempt_pause = 5ms;
  Broker& broker = context.broker;
  const Clock& clock = context.env.clock;
  TRY(broker.metadata().wait_applied(applied, deadline));

  std::vector<metadata::BrokerId> others;
  for (const auto& [id, record] : broker.image().brokers()) {
    if (id != broker.node_id()) others.push_back(id);
  }
  for (const metadata::BrokerId id : others) {
    while (broker.image().broker(id) != nullptr && !broker.image().broker(id)->fenced) {
      const client::ClientResult<std::int64_t> theirs =
          records_applied_by(context, id, std::min(deadline, after(clock.now(), attempt_timeout)));
      if (theirs && *theirs >= applied) break;
      if (clock.now() >= deadline) {
        return Error(Errc::timed_out,
                     fmt::format("the change is made, but broker {} may not know it yet", id));
      }
      TRY(sleep_until(after(clock.now(), attempt_pause)));
    }
  }
  return {};
}

void wait_for_likely_failover(HandlerContext context) {
  constexpr Duration step = 5ms;
  constexpr int steps_max = 60;
  if (!context.broker.config().own.fast_failover) return;
  for (int steps = 0; steps < steps_max && context.broker.peers().failover_is_likely(); ++steps) {
    if (!sleep_until(after(context.env.clock.now(), step))) return;
  }
}

bool needs_envelope(const HandlerContext& context) {
  if (bug(bugs::forwarded_as_broker)) return false;
  return !context.caller.is_node &&
         (context.broker.authorizer() != nullptr || context.broker.image().acls().size() > 0);
}

void while_wanted(HandlerContext context, const std::function<void()>& work) {
  Event finished_or_unwanted;
  bool finished = false;
  TaskGroup group(context.env.tasks);
  group.spawn("forward", [&] {
    work();
    finished = true;
    finished_or_unwanted.set();
  });

  const LongPolls::Registration poll(context.caller.polls, finished_or_unwanted);
  while (!finished && !context.caller.polls.ended() && finished_or_unwanted.wait())
    finished_or_unwanted.reset();
  if (!finished) {
    finished_or_unwanted.reset();
    static_cast<void>(finished_or_unwanted.wait(after(context.env.clock.now(), timeout_at_stop)));
  }
  group.cancel();
  group.join();
}

}  // namespace faultline
