// Serves a request with a long list of independent entries as a series of ordinary requests.
//
// MirrorMaker 2 sends the settings of all topics in one request, which has almost two million
// elements for a full cluster. Decoded at once, it would take a gigabyte, and the controller would
// decide it in one step. So only one part at a time is decoded, checked and forwarded. The rest of
// the request, and the results so far, stay encoded.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

#include "broker/server/charged_request.h"
#include "broker/server/handlers/handler.h"
#include "broker/server/request_starter.h"

namespace faultline {

class RequestParts {
 public:
  /// Divides `body`, whose first field is the list. Returns nothing if the request needs no parts,
  /// or if it is malformed or too large even for parts: decode_charged() then reports that.
  /// The arguments must outlive the result. May suspend.
  static std::optional<RequestParts> divide(HandlerContext context,
                                            const protocol::RequestHeader& header,
                                            const Slice& body, const RequestSlot& slot);

  /// Calls `respond` each time that the slot holds the next part. `respond` passes its results to
  /// add(). Suspends. Errors: cancelled; closed if the client has disconnected.
  Result<Reply> serve(const std::function<void()>& respond);

  /// Appends the results of a part. `response` has a throttle time, followed by `results`.
  template <class Response, class Entry>
  void add(const Response& response, std::vector<Entry>& results) {
    for (Entry& result : results) shorten(result.error_message);
    add_results(protocol::wire_type<Response>(), &response, &results);
  }

 private:
  struct Part {
    Slice entries;
    std::size_t count = 0;
  };

  RequestParts(HandlerContext context, const protocol::RequestHeader& header,
               const RequestSlot& slot);

  bool find_parts(const Slice& body);
  bool estimate_memory();
  Result<std::size_t> decode(const Part& part);
  static void shorten(std::optional<std::string>& message);
  void add_results(const protocol::WireType& type, const void* response, const void* results);

  // These members never change after divide().
  HandlerContext context_;
  const protocol::RequestHeader& header_;
  const RequestSlot& slot_;
  const protocol::Format format_;
  std::vector<Part> parts_;
  Slice tail_;                   // The fields after the list, which each part repeats.
  bool exceeds_limits_ = false;  // Whether decode_charged() would refuse the whole request.
  std::size_t part_bytes_ = 0;   // The memory for the most expensive part.
  std::size_t results_bytes_ = 0;

  // These members change in serve().
  std::vector<Slice> results_;
  std::size_t result_count_ = 0;
  protocol::ErrorCode first_error_ = protocol::ErrorCode::none;
};

}  // namespace faultline
