// ControllerService: handles the requests that change the cluster's metadata, if this node leads
// the quorum.
//
// broker/controller makes the decisions, and this class drives it. One request becomes one decision
// and one entry of the quorum's log. A large decision yields to the clients of this node, and other
// decisions wait for their turn meanwhile. The response is sent when that entry is applied here,
// which means that it is on the disks of a majority. A response without a decision (an error, a
// read) also waits until earlier decisions are applied, since it is based on them. A majority also
// has to confirm that this node still leads (quorum::Node::read_index), because a leader that is
// cut off does not know its successor's decisions.
//
// The controller becomes active as soon as this node leads and has applied an entry of its own
// term, because all earlier entries are then applied too. The controller resigns when this node
// stops leading or the quorum refuses an entry. Decisions that are not in the log are then
// discarded.
//
// Each API has its own file, named after it, which converts between wire messages and the
// controller's types. These files all follow the same pattern (decisions.h).
#pragma once

#include <cstdint>
#include <optional>

#include "base/result.h"
#include "base/time.h"
#include "broker/client/calls.h"
#include "broker/controller/controller.h"
#include "broker/controller/service/metadata_log.h"
#include "broker/security/access/access.h"
#include "quorum/node/node.h"
#include "runtime/env.h"
#include "runtime/sync.h"

namespace faultline::control {

/// For maybe_yield_before(): the expected time to decide a client's request.
inline constexpr Duration usual_decision_time = 2ms;

class ControllerService {
 public:
  /// `node` applies its log to `log`; both outlive this, and so does `authorizer`, if there is one.
  ControllerService(Env& env, quorum::Node& node, MetadataLog& log,
                    controller::ControllerConfig config,
                    const acl::Authorizer* authorizer = nullptr);
  ~ControllerService() { node_.on_link_lost({}); }
  ControllerService(const ControllerService&) = delete;
  ControllerService& operator=(const ControllerService&) = delete;

  /// Activates the controller when this node becomes the quorum's leader, and resigns when it stops
  /// leading. Also expires broker sessions. Suspends.
  /// Errors: cancelled.
  Result<> run();

  /// Returns whether this node is the active controller.
  bool active() const;
  /// Returns the metadata with the decisions that are not committed yet. Requires: active().
  const metadata::ClusterImage& decided_image() const { return controller_.image(); }
  /// Suspends while a decision is being made. A handler that is called next decides without
  /// waiting. Errors: cancelled.
  Result<> wait_for_turn();
  /// Returns a client's rights under all ACLs decided so far. The checks do not suspend. If this
  /// node is not active(), it may not know the newest ACLs, and only an unrestricted client may be
  /// served. Call wait_for_turn() first, so that no ACL changes before the client's decision.
  access::Access access_of(const acl::Requester& client) const;

  // Each handler suspends until its decision is committed. If the response has a metadata_applied
  // field, the handler reports there how much metadata is applied by then.
  //
  // Errors, in the response: NOT_CONTROLLER means that this node is not the active controller, or
  // another node was elected first, and nothing was done. If the outcome is unknown, the error is
  // REQUEST_TIMED_OUT, or NOT_CONTROLLER for brokers, which retry in either case. Other errors come
  // from broker/controller.

  // Brokers.
  protocol::BrokerRegistrationResponse handle(const protocol::BrokerRegistrationRequest& request);
  protocol::BrokerHeartbeatResponse handle(const protocol::BrokerHeartbeatRequest& request);
  protocol::AlterPartitionResponse handle(const protocol::AlterPartitionRequest& request);
  protocol::AllocateProducerIdsResponse handle(const protocol::AllocateProducerIdsRequest& request);
  protocol::UnregisterBrokerResponse handle(const protocol::UnregisterBrokerRequest& request);

  // Topics. A topic that a request names more than once is not changed, and gets a single
  // INVALID_REQUEST result.
  protocol::CreateTopicsResponse handle(const protocol::CreateTopicsRequest& request);
  protocol::DeleteTopicsResponse handle(const protocol::DeleteTopicsRequest& request);
  protocol::CreatePartitionsResponse handle(const protocol::CreatePartitionsRequest& request);
  protocol::AlterConfigsResponse handle(const protocol::AlterConfigsRequest& request);
  protocol::IncrementalAlterConfigsResponse handle(
      const protocol::IncrementalAlterConfigsRequest& request);
  protocol::ElectLeadersResponse handle(const protocol::ElectLeadersRequest& request);
  protocol::AlterPartitionReassignmentsResponse handle(
      const protocol::AlterPartitionReassignmentsRequest& request);
  protocol::ListPartitionReassignmentsResponse handle(
      const protocol::ListPartitionReassignmentsRequest& request);

  // Users.
  protocol::AlterUserScramCredentialsResponse handle(
      const protocol::AlterUserScramCredentialsRequest& request);

  // ACLs.
  protocol::CreateAclsResponse handle(const protocol::CreateAclsRequest& request);
  protocol::DeleteAclsResponse handle(const protocol::DeleteAclsRequest& request);
  /// Serves the parts of a forwarded request that the client is authorized for.
  /// Errors of the envelope: NOT_CONTROLLER; INVALID_REQUEST (the request cannot be decoded, or
  /// brokers do not forward that API).
  protocol::EnvelopeResponse handle(const protocol::EnvelopeRequest& request);

  // These requests concern the whole cluster.
  protocol::AlterClientQuotasResponse handle(const protocol::AlterClientQuotasRequest& request);
  protocol::UpdateFeaturesResponse handle(const protocol::UpdateFeaturesRequest& request);
  protocol::DescribeQuorumResponse handle(const protocol::DescribeQuorumRequest& request);
  protocol::AddRaftVoterResponse handle(const protocol::AddRaftVoterRequest& request);
  protocol::RemoveRaftVoterResponse handle(const protocol::RemoveRaftVoterRequest& request);
  /// Describes the voters (endpoint type 2). Every node knows them.
  protocol::DescribeClusterResponse handle(const protocol::DescribeClusterRequest& request);

 private:
  /// How fresh the metadata in a response must be, if nothing was decided.
  enum class Knowledge : std::uint8_t {
    current,  // The response needs the state of the quorum's leader, confirmed by a majority.
    own,      // This node's state is enough, although another node may lead by now.
  };
  static constexpr auto always_current = [](const auto&) { return Knowledge::current; };

  /// Activates the controller or resigns, to match this node's role in the quorum.
  void follow();
  /// Calls `decide`, which may yield, while no other fiber changes the controller. Requires: no
  /// suspension since wait_for_turn(). Defined in decisions.h.
  template <class Decide>
  void in_turn(Decide&& decide);
  void fence_all_brokers();
  void resign();
  /// Fences the broker on `node` if its process turns out to have exited. Does not suspend.
  void probe(raft::NodeId node);
  /// Proposes the pending decisions. Returns: the log position of the last decision, or nothing if
  /// the proposal was refused.
  std::optional<raft::Position> propose_decided();
  Outcome<> wait_committed(const raft::Position& position, Time deadline);
  /// Proposes what was decided and waits for it. Errors: NOT_CONTROLLER, REQUEST_TIMED_OUT.
  Outcome<> commit(Time deadline, Knowledge needed);
  /// Suspends until a majority has confirmed, after this call, that this node leads. Errors:
  /// NOT_CONTROLLER.
  Outcome<> confirm_leadership(Time deadline);
  /// Returns the deadline of a request with this timeout. Zero selects the default timeout.
  Time deadline_in(std::int32_t timeout_ms) const;
  /// Runs the steps that all requests share (see decisions.h). `needs(response)` returns how fresh
  /// the response must be, as a `Knowledge` value.
  template <class Decide, class Refuse, class Needs = decltype(always_current)>
  auto decided(Time deadline, Decide&& decide, Refuse&& refuse,
               const Needs& needs = always_current);
  /// Changes the quorum's voters. The proposal is retried as long as the error may be temporary.
  template <class Propose>
  Outcome<> change_voters(Time deadline, Propose&& propose);

  // These members never change.
  Env& env_;
  quorum::Node& node_;
  MetadataLog& log_;
  const std::string cluster_id_;
  const acl::Authorizer* const authorizer_;

  // These members are used while the controller is active.
  controller::Controller controller_;
  raft::Term term_;
  /// The log up to this position contains everything in the controller's image.
  raft::Position last_decided_;

  bool is_deciding_ = false;
  Condition turn_ended_;
  Condition changed_;  // This condition is notified when the log or the leader changes.
  TaskGroup probes_;   // This member is last, because its fibers use all the members above.
};

}  // namespace faultline::control
