// Decodes a request for a handler. The result is bounded in size, and the memory for it and its
// response is charged to the connection. Dispatchers decode all client requests this way, so no
// handler can forget these steps.
#pragma once

#include <cstddef>

#include "broker/protocol/frame.h"
#include "broker/server/handlers/caller.h"
#include "broker/server/response_size.h"
#include "runtime/sync.h"

namespace faultline {

/// A type-erased reference to the request that decode_charged() fills in, so that the function is
/// compiled only once. The request must be default-constructed.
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

/// What a request has, or may have.
struct RequestSize {
  std::size_t elements = 0;
  std::size_t text_bytes = 0;

  RequestSize operator+(RequestSize other) const {
    return {elements + other.elements, text_bytes + other.text_bytes};
  }
  bool exceeds(RequestSize most) const {
    return elements > most.elements || text_bytes > most.text_bytes;
  }
};

/// Returns the limits that follow from max.request.elements.
RequestSize size_for_elements(std::size_t elements_max);
/// Returns what `reader` has read, if it began with the limits `most`.
RequestSize size_read(const codec::Reader& reader, RequestSize most);

/// Decodes `body` into `slot`. Returns: the memory to charge for it, without its descriptions.
/// Errors: as decode.
Result<std::size_t> decode_within(RequestSize most, const protocol::RequestHeader& header,
                                  const Slice& body, const RequestSlot& slot);

/// Decodes `body` into `slot`. Suspends until there is memory. Returns: the memory that was
/// charged.
/// Errors: as decode; cancelled. The detail identifies the request and its client, because the
/// error appears only in the broker's log.
Result<MemoryCharge> decode_charged(const protocol::RequestHeader& header, const Slice& body,
                                    Caller& caller, const metadata::ClusterImage& image,
                                    const RequestSlot& slot);

}  // namespace faultline
