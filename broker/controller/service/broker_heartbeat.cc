// Translates BrokerHeartbeat between wire messages and controller calls. A response can also ask
// where some of the broker's logs end. The broker reports this in its next heartbeat.
#include "broker/protocol/messages/broker_heartbeat.h"

#include <algorithm>

#include "broker/controller/service/decisions.h"
#include "broker/controller/service/trace_points.h"

namespace faultline::control {

namespace {

using protocol::BrokerHeartbeatRequest;
using protocol::BrokerHeartbeatResponse;

/// A broker with a failed directory can no longer serve, so it is treated as if it had asked to be
/// fenced.
controller::Heartbeat parse(const BrokerHeartbeatRequest& request) {
  controller::Heartbeat heartbeat;
  heartbeat.broker_id = request.broker_id;
  heartbeat.broker_epoch = request.broker_epoch;
  heartbeat.applied = request.current_metadata_offset;
  heartbeat.wants_fence = request.want_fence || !request.offline_log_dirs.empty();
  heartbeat.wants_shut_down = request.want_shut_down;
  heartbeat.is_cordoned = request.is_cordoned;
  return heartbeat;
}

/// Returns whether the broker's state stays the same. A slightly stale response is then harmless,
/// because the broker soon sends its next heartbeat. So the heartbeats of a hundred idle brokers
/// need no round trip to the quorum.
bool changes_nothing(const BrokerHeartbeatResponse& response) {
  return response.error_code == ErrorCode::none && !response.should_shut_down;
}

void report_log_ends(Controller& controller, const BrokerHeartbeatRequest& request) {
  for (const auto& end : request.log_ends) {
    controller::LogState log{.end = {end.leader_epoch, end.end_offset}, .torn = end.torn};
    if (end.former_end_offset >= 0)
      log.former_end = controller::LogEnd{end.former_leader_epoch, end.former_end_offset};
    // A report for a topic that has since been deleted needs no response.
    static_cast<void>(controller.report_log_end(
        {request.broker_id, request.broker_epoch, {end.topic_id, end.partition}, log}));
  }
}

}  // namespace

BrokerHeartbeatResponse ControllerService::handle(const BrokerHeartbeatRequest& request) {
  return decided(
      deadline_in(default_timeout_ms),
      [&](Controller& controller) {
        BrokerHeartbeatResponse response;
        report_log_ends(controller, request);
        const Outcome<controller::HeartbeatResult> result =
            controller.heartbeat(env_.clock.now(), parse(request));
        set_outcome(response, result);
        if (!result) return response;
        emit_event(env_.trace, HeartbeatAccepted{request.broker_id, request.broker_epoch});

        response.is_caught_up = result->caught_up;
        response.is_fenced = result->fenced;
        response.should_shut_down = result->may_shut_down;
        for (const TopicIdPartition& wanted : result->log_ends_wanted) {
          response.log_ends_wanted.push_back({wanted.topic_id, wanted.partition});
        }
        return response;
      },
      [](const ApiError&) {
        BrokerHeartbeatResponse response;
        response.error_code = ErrorCode::not_controller;
        return response;
      },
      [](const BrokerHeartbeatResponse& response) {
        return changes_nothing(response) ? Knowledge::own : Knowledge::current;
      });
}

}  // namespace faultline::control
