#include "broker/controller/service/controller_service.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "base/check.h"
#include "broker/catalog/bugs.h"
#include "broker/controller/service/decisions.h"
#include "broker/controller/service/trace_points.h"
#include "broker/metadata/records.h"

namespace faultline::control {

namespace {

constexpr TracePoint resigned_point{"control.resigned", TraceLevel::info};

// This process may just have been paused. So it gets this much time to read pending heartbeats
// before it expires overdue sessions.
constexpr Duration catch_up_time = 20ms;

/// Returns whether the node leads and is not transferring leadership. A leader accepts no entries
/// during a transfer.
bool takes_entries(const raft::Core& core) {
  const auto* leader = std::get_if<raft::Leader>(&core.role());
  return leader != nullptr && !leader->transfer.has_value();
}

controller::ControllerConfig with_yields(controller::ControllerConfig config) {
  config.pause = maybe_yield_briefly;
  return config;
}

}  // namespace

ControllerService::ControllerService(Env& env, quorum::Node& node, MetadataLog& log,
                                     controller::ControllerConfig config,
                                     const acl::Authorizer* authorizer)
    : env_(env),
      node_(node),
      log_(log),
      cluster_id_(config.cluster_id),
      authorizer_(authorizer),
      controller_(with_yields(std::move(config)), env.random.stream("controller")),
      probes_(env.tasks) {
  node_.on_link_lost([this](raft::NodeId lost) { probe(lost); });
  log_.on_change([this] { changed_.notify_all(); });
}

bool ControllerService::active() const {
  return controller_.leading() && node_.core().leads() && node_.core().term() == term_;
}

Result<> ControllerService::wait_for_turn() {
  return is_deciding_ ? turn_ended_.wait_until([this] { return !is_deciding_; }) : Result<>();
}

access::Access ControllerService::access_of(const acl::Requester& client) const {
  return {authorizer_, controller_.image(), client, env_.trace, no_pause};
}

Result<> ControllerService::run() {
  for (Time woken_at = env_.clock.now(); wait_for_turn();) {
    // The controller then starts again from the log, as after a failover. This loop runs often, and
    // each start renews all sessions, so the site has to fire twice.
    if (active() && env_.buggify.fires("controller.resign") &&
        env_.buggify.fires("controller.resign"))
      resign();
    in_turn([&] {
      follow();
      if (!active()) return;
      for (const metadata::BrokerId id : controller_.tick(woken_at))
        emit_event(env_.trace, SessionExpired{id});
      propose_decided();
    });
    if (controller_.leading() && !active()) continue;

    // A failed leadership transfer is not reported, so the loop polls.
    constexpr Duration transfer_poll = 100ms;
    const bool waits_for_transfer = node_.core().leads() && !active();
    const Time next =
        waits_for_transfer ? after(env_.clock.now(), transfer_poll) : controller_.next_deadline();
    Result<> woken = changed_.wait(next);
    woken_at = env_.clock.now();
    if (woken_at >= next) woken = sleep_until(after(woken_at, catch_up_time));
    if (!woken && woken.error() == Errc::cancelled) break;
  }

  // A decision that is being made finds the controller inactive, and resigns.
  if (!is_deciding_) resign();
  term_ = {};
  probes_.cancel();
  probes_.join();
  return Error(Errc::cancelled);
}

void ControllerService::follow() {
  const raft::Core& core = node_.core();
  if (controller_.leading() && !active()) resign();
  if (active()) {
    // Once all decisions are applied, the log's image must match the controller's image.
    const bool caught_up = log_.position().index >= last_decided_.index;
    if (caught_up) ENSURE(log_.image().applied() == controller_.image().applied());
    return;
  }

  // The controller may start only from a complete image. Once an entry of this term is applied, so
  // are all entries of earlier leaders. If this node resigned in this term because an entry was
  // refused, its earlier decisions must be applied too.
  const bool seen_all = log_.position().term == core.term() && log_.position() >= last_decided_;
  if (!takes_entries(core) || !seen_all) return;

  term_ = core.term();
  last_decided_ = log_.position();
  std::optional<controller::LastController> last;
  if (core.predecessor())
    last = {.node = core.predecessor()->node.value(), .heard = core.predecessor()->at};
  ENSURE(core.leads());
  ENSURE(log_.position().term == term_);
  controller_.lead(env_.clock.now(), log_.image(), last);
  env_.trace.emit(active_point, {{"term", term_.value()}, {"applied", log_.image().applied()}});
  if (node_.has_moved()) fence_all_brokers();
  propose_decided();
  if (last) probe(raft::NodeId(last->node));
}

// A controller that has moved may be a restored copy. The brokers in its metadata are then those of
// the original cluster, and neither followers nor clients must be sent there. A broker of this
// cluster is unfenced again by its next heartbeat.
void ControllerService::fence_all_brokers() {
  std::vector<std::pair<metadata::BrokerId, metadata::BrokerEpoch>> unfenced;
  for (const auto& [id, broker] : controller_.image().brokers()) {
    if (!broker.fenced) unfenced.emplace_back(id, broker.broker_epoch);
  }
  for (const auto& [id, epoch] : unfenced) controller_.departed(id, epoch);
}

void ControllerService::probe(raft::NodeId node) {
  const metadata::BrokerRecord* broker =
      active() ? controller_.image().broker(node.value()) : nullptr;
  if (broker == nullptr || broker->fenced) return;
  const Endpoint listener{broker->endpoints.front().host, broker->endpoints.front().port};
  probes_.spawn("broker probe", [this, node, listener, epoch = broker->broker_epoch] {
    if (!node_.has_departed(node, listener) || !wait_for_turn() || !active()) return;
    in_turn([&] { controller_.departed(node.value(), epoch); });
    propose_decided();
  });
}

void ControllerService::resign() {
  if (!controller_.leading()) return;
  env_.trace.emit(resigned_point, {{"term", term_.value()}});
  controller_.resign();
}

std::optional<raft::Position> ControllerService::propose_decided() {
  const std::vector<metadata::Record> records = controller_.take_records();
  if (records.empty()) return last_decided_;
  // The decision may have yielded, and must not become an entry of a later term.
  std::optional<raft::ProposalOutcome> outcome;
  if (active()) outcome = node_.propose({metadata::encode(records)});
  if (!outcome || outcome->rejection != raft::Rejection::none) {
    resign();
    changed_.notify_all();
    return std::nullopt;
  }
  ENSURE(outcome->last > last_decided_);
  last_decided_ = outcome->last;
  return last_decided_;
}

Outcome<> ControllerService::wait_committed(const raft::Position& position, Time deadline) {
  // Entries of this term cannot be replaced while this node is the term's leader.
  if (active() && position.term <= term_ && log_.position().index >= position.index) return {};
  const Result<> applied = node_.wait_applied(position, deadline);
  if (applied) return {};
  if (applied.error() == Errc::closed)
    return ApiError(ErrorCode::not_controller, "another controller was elected");
  return ApiError(ErrorCode::request_timed_out, "not known to be committed");
}

Outcome<> ControllerService::commit(Time deadline, Knowledge needed) {
  const raft::Position previously_decided = last_decided_;
  const std::optional<raft::Position> position = propose_decided();
  if (!position)
    return ApiError(ErrorCode::not_controller, "this node is about to stop being the controller");
  // A decision needs no separate confirmation, because committing it already takes a majority.
  const bool decided_nothing = *position == previously_decided;
  if (decided_nothing && needed == Knowledge::current) TRY(confirm_leadership(deadline));
  return wait_committed(*position, deadline);
}

Outcome<> ControllerService::confirm_leadership(Time deadline) {
  // These known bugs appear only if a stale controller keeps responding and deciding.
  if (bug(bugs::kafka_14154) || bug(bugs::raft_single_server_change)) return {};
  if (node_.read_index(deadline)) return {};
  return ApiError(ErrorCode::not_controller,
                  "no majority confirms that this node leads the quorum");
}

Time ControllerService::deadline_in(std::int32_t timeout_ms) const {
  constexpr std::int32_t timeout_ms_max = 5 * 60 * 1000;
  const std::int32_t allowed_ms =
      timeout_ms > 0 ? std::min(timeout_ms, timeout_ms_max) : default_timeout_ms;
  return after(env_.clock.now(), std::chrono::milliseconds(allowed_ms));
}

}  // namespace faultline::control
