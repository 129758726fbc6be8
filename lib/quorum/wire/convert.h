// Converts between the core's messages and their wire form. Incoming messages are validated against
// all of the core's assumptions, so that a peer cannot trigger a failed ENSURE.
#pragma once

#include "base/result.h"
#include "quorum/raft/history.h"
#include "quorum/raft/identity.h"
#include "quorum/raft/messages.h"
#include "quorum/wire/messages.h"

namespace faultline::quorum::wire {

/// These functions convert a directory id to and from the protocol's Uuid.
Uuid uuid_of(const raft::DirectoryId& directory);
raft::DirectoryId directory_of(const Uuid& id);

Envelope to_wire(const std::string& cluster_id, const raft::Message& message);
/// Leaves the lineage out if it is `sent`, because the receiver has that lineage already.
History to_wire(const raft::History& history, const raft::Lineage* sent);
Process to_wire(const raft::Process& process);

// These functions convert the message bodies. The caller fills in the envelope.
VoteRequest to_wire(const raft::VoteRequest& body);
VoteReply to_wire(const raft::VoteReply& body);
AppendRequest to_wire(const raft::AppendRequest& body);
AppendAccepted to_wire(const raft::AppendAccepted& body);
AppendRejected to_wire(const raft::AppendRejected& body);
SnapshotChunk to_wire(const raft::SnapshotChunk& body);
SnapshotProgress to_wire(const raft::SnapshotProgress& body);
TimeoutNow to_wire(const raft::TimeoutNow& body);
Observe to_wire(const raft::Observe& body);
LeaderHint to_wire(const raft::LeaderHint& body);
Forward to_wire(const raft::Forward& body);
Introduction to_wire(const raft::Introduction& body);
Inquiry to_wire(const raft::Inquiry& body);

/// Checks sender, receiver and term. Returns: the message without its body. Errors: malformed.
Result<raft::Message> from_wire(const Envelope& envelope);
/// `received` is the last lineage that arrived on the same stream, or null. Errors: malformed.
Result<raft::History> from_wire(const History& history,
                                const std::shared_ptr<const raft::Lineage>& received);
/// Errors: malformed.
Result<raft::Process> from_wire(const Process& process);

// Errors: malformed; the detail says which condition is violated.
Result<raft::VoteRequest> from_wire(const VoteRequest& message);
Result<raft::VoteReply> from_wire(const VoteReply& message);
Result<raft::AppendRequest> from_wire(const AppendRequest& message);
Result<raft::AppendAccepted> from_wire(const AppendAccepted& message);
Result<raft::AppendRejected> from_wire(const AppendRejected& message);
Result<raft::SnapshotChunk> from_wire(const SnapshotChunk& message);
Result<raft::SnapshotProgress> from_wire(const SnapshotProgress& message);
Result<raft::TimeoutNow> from_wire(const TimeoutNow& message);
Result<raft::Observe> from_wire(const Observe& message);
Result<raft::LeaderHint> from_wire(const LeaderHint& message);
Result<raft::Forward> from_wire(const Forward& message);
Result<raft::Introduction> from_wire(const Introduction& message);
Result<raft::Inquiry> from_wire(const Inquiry& message);

}  // namespace faultline::quorum::wire
