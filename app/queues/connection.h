// QueueConnection is a connection to one kind of server. Each function blocks.
#pragma once

#include <memory>
#include <span>

#include "app/model/queue_client.h"
#include "base/result.h"
#include "harness/programs/url.h"

namespace faultline::harness {

/// After an error, a connection is not used again. Each error has a message for the user.
class QueueConnection {
 public:
  virtual ~QueueConnection() = default;

  /// Sets the outcome and the tag of each message. They are `refused` and empty at first.
  virtual Result<> publish(const QueueRequest& request, QueueReply& reply) = 0;
  virtual Result<> create(const std::string& name) = 0;
  virtual Result<std::int64_t> count(const QueueRequest& request) = 0;
  virtual Result<std::vector<std::string>> read(const QueueRequest& request) = 0;
  /// Requires: there is a word.
  virtual Result<> run(std::span<const std::string> words) = 0;
};

inline Error queue_error(std::string message) {
  return {Errc::invalid_argument, std::move(message)};
}

}  // namespace faultline::harness
