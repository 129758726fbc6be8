// A load generator that costs very little compared with the broker. It uses one blocking connection
// and prebuilt frames.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/slice.h"
#include "tests/bench/posix.h"

namespace faultline::bench {

/// Selects how durably a topic stores its records.
enum class Durability : std::uint8_t {
  synced,      // The broker responds after the sync. This is the default.
  page_cache,  // As in Kafka, flush.messages is set to its maximum.
};

struct Batch {
  Slice bytes;
  std::int64_t records = 0;
};

/// Builds the largest batch that fits in `bytes`, from records of size `record_bytes`. The batch
/// has at least one record.
Batch make_batch(std::size_t bytes, std::size_t record_bytes);

class KafkaLoad {
 public:
  static Result<KafkaLoad> connect(std::uint16_t port);

  /// Creates a topic with one partition. Errors: invalid_argument, with the broker's message.
  Result<> create_topic(const std::string& topic, Durability durability);
  Result<> configure_topic(const std::string& topic,
                           const std::vector<std::pair<std::string, std::string>>& settings);
  /// Returns the offset up to which the topic is compacted.
  Result<std::int64_t> clean_end(const std::string& topic);
  /// Sends `count` copies of `batch` with acks=-1, with up to `in_flight` requests in flight.
  Result<> produce(const std::string& topic, const Batch& batch, std::size_t count,
                   std::size_t in_flight);
  /// Like produce(), but sends one request at a time. Returns each request's time in seconds from
  /// the first byte sent to the response.
  Result<std::vector<double>> produce_timed(const std::string& topic, const Batch& batch,
                                            std::size_t count);
  /// Fetches `count` batches, one per response, starting at batch number `first`. Requires: all
  /// those batches equal `batch`.
  Result<> consume(const std::string& topic, const Batch& batch, std::size_t first,
                   std::size_t count, std::size_t in_flight);

 private:
  explicit KafkaLoad(OwnedFd socket) : socket_(std::move(socket)) {}
  Result<> send_frame(const std::vector<std::uint8_t>& frame) {
    return send_all(socket_.number(), frame);
  }
  /// Receives a response and returns it without its length prefix.
  Result<Slice> receive_frame();
  Result<> receive_produced();

  OwnedFd socket_;
};

}  // namespace faultline::bench
