// WireLog: what a program has asked of the cluster and what it was told, read from the bytes of its connections.
//
// The wire shows what was fetched, produced and committed. It does not show what a library has handed to the program's own code.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "base/uuid.h"
#include "broker/protocol/any_message.h"
#include "broker/protocol/error_code.h"
#include "harness/systems/kafka/programs/identity.h"

namespace faultline::harness {

/// Offsets of one partition, such as "in-0". A commit and a lookup have only an end.
struct OffsetSpan {
  std::string partition;
  std::int64_t first = 0;
  std::int64_t end = 0;
};

struct ProducedBatch {
  std::string partition;
  std::int64_t producer_id = -1;  // -1: without idempotence
  std::int16_t epoch = -1;
  std::int32_t sequence = -1;
  std::vector<checkers::OutputRecord> records{};
};

/// One request with its response. Times are those of the world.
struct Exchange {
  std::size_t start = 0;  // which start of an instance has sent it: a place in Observation::starts
  protocol::ApiKey api{};
  Time sent{};
  std::optional<Time> answered{};  // when the program got the response
  bool was_carried_out = false;    // a response without an error has come back, whether the program got it or not
  protocol::ErrorCode error{};     // the first one that the program was told
  std::vector<OffsetSpan> offsets{};
  std::vector<ProducedBatch> batches{};
  std::int16_t acks = -1;
  bool is_transactional = false;  // a Produce
  bool commits = false;           // an EndTxn that does not abort
  bool asks_for_end = false;      // a ListOffsets

  bool is_acknowledged() const { return (answered || acks == 0) && error == protocol::ErrorCode::none; }
};

class WireLog {
 public:
  using Message = protocol::AnyMessage::Object;

  explicit WireLog(Identity identity) : identity_(std::move(identity)) {}

  /// Both fill in `exchange`, whose `api` says what type the message has.
  void read_request(Exchange& exchange, const Message& request);
  void read_response(Exchange& exchange, const Message& response);

  /// The exchanges that move records or offsets, or change a group. They stay where they are.
  std::deque<Exchange> exchanges;
  /// By partition, as far as responses have shown it.
  std::map<std::string, std::int64_t> committed;
  /// By start and partition: the offset that it has asked for last.
  std::map<std::pair<std::size_t, std::string>, std::int64_t> positions;
  /// The longest one that a member has asked for.
  Duration session_timeout{};

 private:
  std::string partition_name(const std::string& topic, const Uuid& id, std::int32_t index) const;
  template <class Request>
  void read_commit(Exchange& exchange, const Request& request) const;
  void read_produce(Exchange& exchange, const Message& request) const;
  void note_committed(const std::vector<OffsetSpan>& offsets);

  Identity identity_;
  std::map<Uuid, std::string> topics_;
  std::map<std::size_t, std::vector<OffsetSpan>> in_transaction_;  // by start
};

/// Whether give_retriable_error() can change a response of this kind.
bool has_retriable_error(protocol::ApiKey api);
/// Makes `response` the one that a broker gives if it cannot tell whether the request has taken effect. Returns: the error.
protocol::ErrorCode give_retriable_error(protocol::ApiKey api, const WireLog::Message& response);

}  // namespace faultline::harness
