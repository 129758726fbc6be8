#include "broker/server/charged_request.h"

#include <algorithm>
#include <string>

#include "base/names/printable.h"

namespace faultline {
namespace {

Result<MemoryCharge> decode_and_charge(const protocol::RequestHeader& header, const Slice& body,
                                       Caller& caller, const metadata::ClusterImage& image,
                                       const RequestSlot& slot) {
  // Each element and each string takes memory several times: in the request, the handler's tables,
  // the response (with an error message) and the frame.
  constexpr std::size_t bytes_per_element = 512;
  constexpr std::size_t copies_of_text = 6;
  constexpr std::size_t text_bytes_per_element = 128;
  constexpr Duration time_per_element = 40ns;

  const bool appends = header.api_key == protocol::ApiKey::produce;
  const std::size_t text_bytes_max = caller.elements_max * text_bytes_per_element;
  const auto yield_to_clients = [&](std::size_t elements) {
    if (!caller.is_node) maybe_yield_before(time_per_element * static_cast<std::int64_t>(elements));
  };

  MemoryCharge memory(appends ? caller.memory.appends : caller.memory.responses);
  for (bool charged = false;; charged = true) {
    if (!appends) yield_to_clients(std::min(body.size(), caller.elements_max));
    codec::Reader reader(body, caller.elements_max, text_bytes_max);
    reader.be_lenient();
    TRY(protocol::read_message(reader, slot.type, slot.object,
                               protocol::api_info(header.api_key).format(header.api_version)));

    const std::size_t elements = caller.elements_max - reader.elements_left();
    const std::size_t bytes = elements * bytes_per_element +
                              (text_bytes_max - reader.text_bytes_left()) * copies_of_text +
                              slot.described_bytes(slot.object, image);
    if (charged || memory.try_grow(bytes)) {
      yield_to_clients(bytes / bytes_per_element);
      return memory;
    }

    // While waiting, keep only the encoded request, whose memory is already charged.
    slot.clear(slot.object);
    TRY(memory.grow(bytes));
  }
}

}  // namespace

Result<MemoryCharge> decode_charged(const protocol::RequestHeader& header, const Slice& body,
                                    Caller& caller, const metadata::ClusterImage& image,
                                    const RequestSlot& slot) {
  Result<MemoryCharge> memory = decode_and_charge(header, body, caller, image, slot);
  if (memory) return memory;
  constexpr std::size_t client_id_bytes_max = 100;
  const Error error = memory.error();
  return Error(error.code, std::string(to_string(header.api_key)) + " version " +
                               std::to_string(header.api_version) + " of client '" +
                               truncated_name(header.client_id.value_or(""), client_id_bytes_max) +
                               "': " + error.detail);
}

}  // namespace faultline
