// What a cluster reports about its health through ordinary requests. Apache Kafka serves these
// requests too, but omits the tagged fields that report refused writes, failed repairs and an open
// port.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/client/admin/admin.h"
#include "broker/client/admin/admin_transactions.h"
#include "broker/protocol/messages/tls_check.h"

namespace faultline::health {

struct Observation {
  std::map<std::string, client::TopicMetadata, std::less<>> topics;
  std::map<std::int32_t, Endpoint> brokers;  // The brokers that the metadata lists for clients.
  std::set<std::int32_t> fenced;
  /// The error for each broker in `brokers` that did not respond.
  std::map<std::int32_t, std::string> unreachable;
  /// For each broker in `brokers` at whose address another process responds: who that is.
  std::map<std::int32_t, std::string> wrong_responders;
  /// For each broker that disagrees with `brokers`: a broker that it knows at another address.
  std::map<std::int32_t, std::pair<std::int32_t, Endpoint>> disagreements;
  std::map<std::int32_t, std::vector<client::LogDirDescription>> directories;
  /// Directories that refuse writes, as reported by their broker.
  std::map<std::int32_t, std::vector<std::string>> full_directories;
  std::map<std::int32_t, std::vector<protocol::FullLimit>> full_limits;
  std::map<std::int32_t, std::vector<protocol::Strays>> strays;
  std::map<std::int32_t, std::vector<protocol::StoppedQueue>> stopped_queues;
  /// The age of each partition's last one, as far as a broker still reports it.
  std::map<TopicPartition, Duration> unclean_elections;
  std::set<std::int32_t> open_quorum_ports;
  std::vector<protocol::TlsFinding> tls_findings;
  /// The leader in this description is -1 if no leader has responded.
  std::optional<client::QuorumDescription> quorum;
  /// The voters that the leader has not heard from since this observation began.
  std::set<std::int32_t> silent_voters;
  std::map<std::int32_t, std::string> racks;  // The rack of each broker that has a rack.
  std::map<std::string, std::int32_t> min_isr;
  std::set<std::string> with_unclean_election;
  /// The reassignments are requested only if a partition lacks in-sync replicas.
  std::map<TopicPartition, client::Reassignment> reassignments;
  std::vector<client::OpenTransaction> hanging;
  /// The checks that could not be made, each with the reason: the cluster does not serve the
  /// request, or refuses this client.
  std::map<std::string, std::string> not_checked;
  /// The checks among those for which this client lacks a right on the cluster.
  std::set<std::string> denied;
  /// The checks among those whose request the cluster serves, but which ended with another error.
  std::set<std::string> failed;
  /// A sentence for each right that this client lacks on topics or transactional ids.
  std::vector<std::string> missing_rights;
  /// The error, if the brokers have not told whether `topics` has all topics.
  std::optional<std::string> unknown_total;
};

/// Returns whether the server does not serve the request, rather than that the request has failed.
bool is_unserved(const client::ClientError& error);

/// Queries the cluster's health. `deadline` returns the deadline for an operation that begins now.
/// Suspends. Errors: no broker has sent its metadata.
client::ClientResult<Observation> observe(client::Admin& admin,
                                          const std::function<Time()>& deadline);

}  // namespace faultline::health
