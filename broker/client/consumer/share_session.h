// ShareSession is a member's side of its session with one broker (KIP-932). It builds the requests
// and interprets the responses, and does no input or output. Only one request may be in flight.
//
// A broker releases the member's records when the session ends. So an acknowledgement is sent at
// most once, and only in the session that has delivered its record.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/client/error.h"
#include "broker/client/record.h"
#include "broker/protocol/messages/share_fetch.h"

namespace faultline::client {

struct AcquiredRecord : ConsumerRecord {
  std::int16_t delivery_count = 1;
  std::int32_t broker = -1;
  std::uint64_t session = 0;  // The number of earlier sessions with that broker.
};

/// One ShareFetch or ShareAcknowledge, and later its response.
struct ShareExchange {
  struct Part {
    TopicPartition partition;
    std::vector<protocol::AcknowledgementBatch> acknowledgements;
    protocol::ErrorCode acknowledge_error = protocol::ErrorCode::none;
    protocol::ErrorCode fetch_error = protocol::ErrorCode::none;
    std::vector<protocol::AcquiredRecords> acquired;
    std::vector<AcquiredRecord> records;  // Only those in `acquired`.
    std::string fetch_error_message{};
  };

  std::int32_t broker = -1;
  std::int32_t epoch = 0;
  std::int32_t records_max = 0;  // It is 0 if the request cannot acquire records.
  /// A fetch has a part for each partition of the session.
  std::map<TopicIdPartition, Part> parts{};
  std::optional<ClientError> error{};  // An error of the whole request. It ends the session.
};

class ShareSession {
 public:
  using Partitions = std::map<TopicIdPartition, TopicPartition>;

  explicit ShareSession(std::int32_t broker) : broker_(broker) {}

  bool is_open() const { return epoch_ != protocol::opening_share_epoch; }
  /// Returns whether an acknowledgement waits for a partition that is not in `except`.
  bool has_acknowledgements(const Partitions& except = {}) const;
  /// Queues an acknowledgement, which replaces a queued one of the same record.
  /// Returns: false if the record's session has ended.
  bool acknowledge(const AcquiredRecord& record, protocol::AcknowledgeType type);
  /// Forgets the session and its queued acknowledgements.
  void restart();

  /// Adds the epoch, the changes of the partitions and the queued acknowledgements to `request`.
  /// With a renewal among them, the request fetches nothing (KIP-1222).
  /// Requires: !has_acknowledgements(wanted), because a fetch adds each partition that it names.
  ShareExchange begin(protocol::ShareFetchRequest& request, const Partitions& wanted);
  /// Requires: is_open().
  ShareExchange begin(protocol::ShareAcknowledgeRequest& request, bool closes);

  /// Adds the response to `exchange`, and queues a gap for each acquired offset without a record.
  /// Errors: the response's top-level code; malformed, corrupt or too_large. Call restart() then.
  ClientResult<> end(ShareExchange& exchange, const protocol::ShareFetchResponse& response);
  ClientResult<> end(ShareExchange& exchange, const protocol::ShareAcknowledgeResponse& response);

 private:
  struct Queued {
    TopicPartition partition;
    /// The key is the first offset. Each batch has one type.
    std::map<std::int64_t, protocol::AcknowledgementBatch> batches;
  };

  void queue(const TopicIdPartition& id, const TopicPartition& partition,
             protocol::AcknowledgementBatch batch);
  bool take_queued(ShareExchange& exchange);
  Result<> unpack(const TopicIdPartition& id, ShareExchange::Part& part, const Slice& batches);

  const std::int32_t broker_;
  std::uint64_t number_ = 0;
  std::int32_t epoch_ = protocol::opening_share_epoch;  // The epoch of the next request.
  Partitions partitions_;
  std::map<TopicIdPartition, Queued> queued_;
};

}  // namespace faultline::client
