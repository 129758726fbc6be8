// WireLog records a program's requests to the cluster and the responses, decoded from the bytes of
// its connections.
//
// The wire shows what was fetched, produced and committed. It does not show what a library has
// handed to the program's own code.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "app/servers/kafka/error_codes.h"
#include "app/servers/kafka/shares/share_log.h"
#include "app/trace/server_log.h"
#include "base/time.h"
#include "base/uuid.h"
#include "broker/protocol/any_message.h"
#include "broker/protocol/error_code.h"

namespace faultline::harness {

class TrafficCounter;

/// Returns "orders" for "orders-0".
inline std::string topic_in(const std::string& partition) {
  return partition.substr(0, partition.rfind('-'));
}

/// A range of offsets in one partition, such as "in-0". Commits and offset lookups set only the
/// end.
struct OffsetSpan {
  std::string partition;
  std::int64_t first = 0;
  std::int64_t end = 0;
  std::size_t records = 0;   // Of a fetch, without the markers of transactions.
  std::int64_t attempt = 0;  // Of a ShareFetch: the delivery count.
};

struct ProducedBatch {
  std::string partition;
  std::int64_t producer_id = -1;  // -1 means that the producer is not idempotent.
  std::int16_t epoch = -1;
  std::int32_t sequence = -1;
  std::vector<checkers::OutputRecord> records{};
  protocol::ErrorCode error{};  // The error that the program received.
  /// The number of Kafka records in the batch. `records` has more entries if one Kafka record holds
  /// several ids.
  std::int64_t count = std::ssize(records);
};

/// One request with its response. Times use the world's clock.
struct Exchange {
  /// The process that sent the request, as an index into ProcessTrace::starts.
  std::size_t start = 0;
  protocol::ApiKey api{};
  Time sent{};
  std::uint64_t occurrence = 0;  // See Reached.
  bool has_left = false;         // A process that is killed just before a request does not send it.
  std::optional<Time> responded{};  // The time at which the program received the response.
  /// Whether the broker responded without an error, even if the program never received that
  /// response.
  bool was_carried_out = false;
  protocol::ErrorCode error{};  // The first error code in the response that the program received.
  RequestTraits traits{};
  std::vector<OffsetSpan> offsets{};
  std::vector<ProducedBatch> batches{};
  std::int16_t acks = -1;
  bool commits = false;         // True for an EndTxn that does not abort.
  bool asks_for_end = false;    // True for a ListOffsets that asks for the latest offset.
  bool has_generation = false;  // True for a TxnOffsetCommit that the group can fence (KIP-447).
  /// The topic and the text of each record. See WireLog::keeps_contents.
  std::vector<std::pair<std::string, std::string>> contents{};
  SharePart share{};

  /// Returns the kind of request whose probes it reaches. A ShareFetch that has acknowledgements
  /// counts as a ShareAcknowledge, so that a fault finds each acknowledgement at the same probes.
  protocol::ApiKey role() const {
    return share.acks.empty() ? api : protocol::ApiKey::share_acknowledge;
  }
  bool is_fetch() const {
    return api == protocol::ApiKey::fetch || api == protocol::ApiKey::share_fetch;
  }
  bool is_commit() const {
    return api == protocol::ApiKey::offset_commit || api == protocol::ApiKey::txn_offset_commit;
  }
  bool is_acknowledged() const {
    return (responded || acks == 0) && error == protocol::ErrorCode::none;
  }
  bool has_acknowledged(const ProducedBatch& batch) const {
    return (responded || acks == 0) && batch.error == protocol::ErrorCode::none;
  }
};

/// Records that a process went back to an offset below the committed offset.
struct Rewind {
  Time at{};
  std::string partition;
  std::int64_t committed = 0;
  std::int64_t offset = 0;
  bool is_commit = false;  // If false, the process fetched from that offset.
};

/// Records that a process found no committed offset, and began at the end of a partition.
struct OffsetReset {
  std::size_t start = 0;
  std::string partition;
  std::int64_t offset = 0;
  const Exchange* lookup = nullptr;  // The ListOffsets that gave it the offset.
};

class WireLog final : public ServerLog {
 public:
  using Message = protocol::AnyMessage::Object;
  /// Identifies one process reading one partition: an index into ProcessTrace::starts, and the
  /// partition's name.
  using Reader = std::pair<std::size_t, std::string>;

  struct Position {
    std::int64_t first = -1;    // The first offset that the reader requested.
    std::int64_t next = -1;     // The last offset that the reader requested.
    std::int64_t received = 0;  // The end of the last records that the reader received.
  };
  struct Commit {
    std::int64_t offset = 0;
    /// The send time of the request that revealed the commit. Responses on different connections
    /// may overtake each other.
    Time sent{};
  };

  explicit WireLog(Identity identity) : identity_(std::move(identity)) {}

  /// These three functions fill in `exchange`. Its `api` gives the type of the message.
  void read_request(Exchange& exchange, const Message& request);
  /// Records the response as the broker sent it.
  void read_response(Exchange& exchange, const Message& response);
  /// Records the response as the program receives it.
  void read_delivery(Exchange& exchange, const Message& response, Time now);

  /// Returns a name such as "orders-0". Newer request versions identify a topic only by its id.
  std::string partition_name(const std::string& topic, const Uuid& id, std::int32_t index) const;
  /// Returns 0 if no response has shown a committed offset.
  std::int64_t committed_offset(const std::string& partition) const;
  bool has_fetched_from(const std::string& partition) const;
  /// Returns whether a client has named itself as librdkafka or as one of its wrappers.
  bool uses_librdkafka() const;
  /// Returns text such as "the client library (librdkafka 2.16.0)".
  std::string library_text() const;

  /// Adds the libraries that a fix may name. "properties" stands for all that use Kafka's own names
  /// for their settings.
  void note_libraries(std::set<std::string>& libraries) const;

  // steps.cc, aggregate.cc and words.cc have these.
  void add_steps(const AppTrace& trace, const FollowedRecord& followed, const FedRecord* source,
                 Steps& steps) const override;
  void add_stall_steps(const AppTrace& trace, Time since, Steps& steps) const override;
  std::pair<Steps, Steps> steps_of_key(const AppTrace& trace, const AppTrace& baseline,
                                       const checkers::OutputRecord& record) const override;
  std::size_t request_count() const override { return exchanges.size(); }
  LoggedRequest request(const AppTrace& trace, std::size_t index) const override;
  std::optional<ExplainedWarning> explain(Warning warning, const AppTrace& trace,
                                          const Expectation& expectation) const override;
  std::optional<Explanation> responses(const AppTrace& trace,
                                       const checkers::OutputRecord* record) const override;
  Hint hint(const Program& program, const AppTrace& trace) const override;
  void add_use(const AppTrace& trace, ChannelUse& use) const override;
  std::vector<Transfer> transfers(const AppTrace& trace) const override;
  /// traffic.cc has this.
  void count_traffic(TrafficCounter& counter) const;

  bool keeps_contents = false;

  /// The exchanges that transfer records or offsets, change a group or a producer, or have failed.
  /// Their addresses are stable.
  std::deque<Exchange> exchanges;
  std::map<std::string, Commit> committed;  // The key is the partition's name.
  std::map<Reader, Position> positions;
  std::set<std::string> missing_topics;  // The last Metadata for each of them had an error.
  std::vector<Rewind> rewinds;
  std::vector<OffsetReset> resets;
  /// When the input at a partition and an offset was first seen to be truncated.
  std::map<std::pair<std::string, std::int64_t>, Time> truncations;
  std::map<protocol::ApiKey, RequestTraits> traits;  // The traits of the last request of each kind.
  /// The groups for which each process has committed. The key is an index into
  /// ProcessTrace::starts.
  std::map<std::size_t, std::set<std::string>> groups;
  /// The topics and ids of the records that each process has sent without an acknowledgement so
  /// far.
  std::map<std::size_t, std::set<std::pair<std::string, std::string>>> unacknowledged;
  std::map<std::size_t, Time> transactions_begun;  // For each process with an open transaction.
  struct Session {
    Time last_heartbeat{};
    Duration timeout{};
  };
  std::map<std::string, Session> sessions;  // The key is the id of a member of a classic group.
  ShareLog shares;
  ClientTimeouts timeouts;
  std::optional<Time> first_delivery;
  Time last_transfer{};
  std::size_t records_sent = 0;
  bool joins_as_streams = false;
  bool reads_uncommitted = false;  // At least one Fetch has read uncommitted data.

 private:
  template <class Request>
  void read_commit(Exchange& exchange, const Request& request);
  void read_produce(Exchange& exchange, const Message& request);
  void read_fetch(Exchange& exchange, const Message& request);
  void read_fetched(Exchange& exchange, const Message& response);
  void add_fetched(Exchange& exchange, OffsetSpan span, const codec::Records& records) const;
  void read_stored_offsets(Exchange& exchange, const Message& response);
  void read_batch_errors(Exchange& exchange, const Message& response);
  void note_committed(const std::vector<OffsetSpan>& offsets, Time sent);
  // share_wire.cc has these.
  void read_share_request(Exchange& exchange, const Message& request);
  void read_share_response(Exchange& exchange, const Message& response);
  std::optional<protocol::ErrorCode> result_of(const ShareAck& ack, protocol::ApiKey api,
                                               const Message& response) const;

  Identity identity_;
  std::map<Uuid, std::string> topics_;
  std::set<std::string> subscribed_topics_;
  std::map<std::string, Duration> session_timeouts_;  // The key is the group.
  /// The offsets in each process's open transaction. The key is an index into ProcessTrace::starts.
  std::map<std::size_t, std::vector<OffsetSpan>> in_transaction_;
  /// The committed offsets that each process has learned from responses.
  std::map<Reader, std::int64_t> known_commits_;
  /// The readers that were told of no committed offset and have not fetched since, and the ends
  /// that they have looked up.
  std::set<Reader> without_offset_;
  std::map<Reader, OffsetReset> ends_looked_up_;
  std::set<std::pair<std::string, std::string>> libraries_;  // Their names and versions.
};

const ServerKind& kafka_kind();

/// The log is empty if the run has no Kafka.
const WireLog& wire_of(const WireTrace& trace);

/// Requires: `message` is an M.
template <class M>
M& message_as(const WireLog::Message& message) {
  return *static_cast<M*>(message.get());
}

}  // namespace faultline::harness
