// From the bytes of a request to a value that a handler may work on: bounded in size, and with the memory for itself and for its
// response charged to its connection. Dispatchers decode clients' requests in no other way, so that no handler can forget.
#pragma once

#include <cstddef>

#include "broker/protocol/frame.h"
#include "broker/server/handlers/caller.h"
#include "broker/server/response_size.h"
#include "runtime/sync.h"

namespace faultline {

/// A default request of any type to decode into, so that decode_charged() is compiled once.
struct RequestSlot {
  template <class Request>
  explicit RequestSlot(Request& request)
      : type(protocol::wire_type<Request>()),
        object(&request),
        described_bytes([](const void* decoded, const metadata::ClusterImage& image) {
          return description_bytes(*static_cast<const Request*>(decoded), image);
        }),
        clear([](void* decoded) { *static_cast<Request*>(decoded) = {}; }) {}

  const protocol::WireType& type;
  void* object;
  std::size_t (*described_bytes)(const void* object, const metadata::ClusterImage& image);
  void (*clear)(void* object);
};

/// Decodes `body` into `slot`. Suspends until there is memory. Returns: the memory that was charged.
/// Errors: as decode; cancelled. The detail names the request and its client, because only the broker's log tells of the error.
Result<MemoryCharge> decode_charged(const protocol::RequestHeader& header, const Slice& body, Caller& caller,
                                    const metadata::ClusterImage& image, const RequestSlot& slot);

}  // namespace faultline
