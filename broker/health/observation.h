// What a cluster tells of its health through ordinary requests, which Apache Kafka serves too. It leaves out the tagged
// fields that tell of refused writes, failed repairs and an open port.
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

namespace faultline::health {

struct Observation {
  std::map<std::string, client::TopicMetadata, std::less<>> topics;
  std::map<std::int32_t, Endpoint> brokers;  // that the metadata offer to clients
  std::set<std::int32_t> fenced;
  std::map<std::int32_t, std::string> unreachable;  // those of `brokers` that did not respond, and the error
  std::map<std::int32_t, std::vector<client::LogDirDescription>> directories;
  std::map<std::int32_t, std::vector<std::string>> full_directories;  // that refuse writes, by their broker's own word
  std::set<std::int32_t> open_quorum_ports;
  std::optional<client::QuorumDescription> quorum;  // its leader is -1 if no leader has responded
  std::map<std::int32_t, std::string> racks;        // of the brokers that have one
  std::map<std::string, std::int32_t> min_isr;
  std::set<std::string> with_unclean_election;
  std::map<TopicPartition, client::Reassignment> reassignments;  // only asked for if a partition lacks in-sync replicas
  std::vector<client::OpenTransaction> hanging;
  /// The checks that could not be made, each with the reason: the cluster does not serve the request, or refuses this client.
  std::map<std::string, std::string> not_checked;
};

/// `deadline` gives the end of an operation that begins now. Suspends. Errors: no broker has sent its metadata.
client::ClientResult<Observation> observe(client::Admin& admin, const std::function<Time()>& deadline);

}  // namespace faultline::health
