// From the bytes of a request to a value that a handler may work on: bounded in size, and with the memory for itself and for its
// response charged to its connection. Dispatchers decode clients' requests in no other way, so that no handler can forget.
#pragma once

#include <algorithm>
#include <utility>

#include "broker/protocol/frame.h"
#include "broker/server/handlers/caller.h"
#include "broker/server/response_size.h"
#include "runtime/sync.h"

namespace faultline {

template <class Request>
struct Charged {
  Request request;
  MemoryCharge memory;
};

/// Suspends until there is memory. Errors: as decode; cancelled.
template <class Request>
Result<Charged<Request>> decode_charged(const Slice& body, protocol::Version version, Caller& caller,
                                        const metadata::ClusterImage& image) {
  // An element is in the request, the handler's tables, the response with an error message, and the frame; a text in each too.
  constexpr std::size_t bytes_per_element = 512;
  constexpr std::size_t copies_of_text = 6;
  constexpr std::size_t text_bytes_per_element = 128;
  constexpr Duration time_per_element = 40ns;
  constexpr bool appends = Request::api_key == protocol::ApiKey::produce;
  const std::size_t text_bytes_max = caller.elements_max * text_bytes_per_element;
  const auto yield_to_clients = [&](std::size_t elements) {
    if (!caller.is_node) maybe_yield_before(time_per_element * static_cast<std::int64_t>(elements));
  };
  MemoryCharge memory(appends ? caller.memory.appends : caller.memory.responses);
  for (bool charged = false;; charged = true) {
    if (!appends) yield_to_clients(std::min(body.size(), caller.elements_max));
    protocol::Reader reader(body, caller.elements_max, text_bytes_max);
    reader.be_lenient();
    Request request = TRY(protocol::decode<Request>(reader, version));
    const std::size_t elements = caller.elements_max - reader.elements_left();
    const std::size_t bytes = elements * bytes_per_element + (text_bytes_max - reader.text_bytes_left()) * copies_of_text +
                              description_bytes(request, image);
    if (charged || memory.try_grow(bytes)) {
      yield_to_clients(bytes / bytes_per_element);
      return Charged<Request>{std::move(request), std::move(memory)};
    }
    request = {};  // it waits as bytes, which are charged already
    TRY(memory.grow(bytes));
  }
}

}  // namespace faultline
