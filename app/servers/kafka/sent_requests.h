// Lists the requests of a library, and notes which have done work. The rule request-flood counts
// the others.
#pragma once

#include <deque>
#include <map>
#include <string>

#include "base/time.h"
#include "broker/protocol/error_code.h"
#include "broker/protocol/frame.h"

namespace faultline::harness {

/// A request of any kind. See checkers::library::Request.
struct SentRequest {
  std::size_t start = 0;  // An index into ProcessTrace::starts.
  std::string client_id;
  protocol::ApiKey api{};
  Time sent{};
  bool has_worked = false;
};

/// Adds the requests of one connection to a list.
class RequestLister {
 public:
  /// Does nothing if `list` is null. Requires: `list` outlives this object.
  explicit RequestLister(std::deque<SentRequest>* list) : list_(list) {}

  /// A request that gets no response has worked once it is sent.
  void add(std::size_t start, const protocol::RequestHeader& header, Time now, bool gets_response);
  /// For a response that the proxy has read.
  void add_outcome(std::int32_t correlation_id, protocol::ErrorCode error, bool has_records);
  /// For any other response, without the length before it.
  void add_response(std::int32_t correlation_id, const Slice& response);

 private:
  struct Pending {
    SentRequest* request;
    protocol::Version version;
  };

  std::deque<SentRequest>* const list_;
  std::map<std::int32_t, Pending> pending_;  // By correlation id.
};

}  // namespace faultline::harness
