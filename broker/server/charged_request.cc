#include "broker/server/charged_request.h"

#include <algorithm>
#include <string>

#include "base/names/printable.h"

namespace faultline {
namespace {

// Each element and each string takes memory several times: in the request, the handler's tables,
// the response (with an error message) and the frame.
constexpr std::size_t charge_per_element = 512;
constexpr std::size_t charge_per_text_byte = 6;

/// Returns whether a client may have to name each topic and partition of the cluster in one
/// request. Other requests name those of one broker, or are served in parts (request_parts.h).
bool may_name_whole_cluster(protocol::ApiKey key) {
  using protocol::ApiKey;
  return key == ApiKey::metadata || key == ApiKey::describe_topic_partitions ||
         key == ApiKey::offset_commit || key == ApiKey::txn_offset_commit ||
         key == ApiKey::offset_fetch;
}

RequestSize size_of_all_topics(const metadata::ClusterImage& image) {
  RequestSize size;
  for (const auto& [id, topic] : image.topics())
    size = size + RequestSize{1 + topic.partitions.size(), topic.name.size()};
  return size;
}

Result<MemoryCharge> decode_and_charge(const protocol::RequestHeader& header, const Slice& body,
                                       Caller& caller, const metadata::ClusterImage& image,
                                       const RequestSlot& slot) {
  constexpr Duration time_per_element = 40ns;

  const bool appends = header.api_key == protocol::ApiKey::produce;
  RequestSize most = size_for_elements(caller.elements_max);
  // Each element takes at least one byte, so a small request does not pay for the sum.
  if (body.size() > most.elements && may_name_whole_cluster(header.api_key))
    most = most + size_of_all_topics(image);
  const auto yield_to_clients = [&](std::size_t elements) {
    if (!caller.is_node) maybe_yield_before(time_per_element * static_cast<std::int64_t>(elements));
  };

  MemoryCharge memory(appends ? caller.memory.appends : caller.memory.responses);
  for (bool charged = false;; charged = true) {
    if (!appends) yield_to_clients(std::min(body.size(), most.elements));
    const std::size_t decoded = TRY(decode_within(most, header, body, slot));
    const std::size_t bytes = decoded + slot.described_bytes(slot.object, image);
    if (charged || memory.try_grow(bytes)) {
      yield_to_clients(bytes / charge_per_element);
      return memory;
    }

    // While waiting, keep only the encoded request, whose memory is already charged.
    slot.clear(slot.object);
    TRY(memory.grow(bytes));
  }
}

}  // namespace

RequestSize size_for_elements(std::size_t elements_max) {
  constexpr std::size_t text_bytes_per_element = 128;
  return {elements_max, elements_max * text_bytes_per_element};
}

RequestSize size_read(const codec::Reader& reader, RequestSize most) {
  return {most.elements - reader.elements_left(), most.text_bytes - reader.text_bytes_left()};
}

Result<std::size_t> decode_within(RequestSize most, const protocol::RequestHeader& header,
                                  const Slice& body, const RequestSlot& slot) {
  codec::Reader reader(body, most.elements, most.text_bytes);
  reader.be_lenient();
  TRY(protocol::read_message(reader, slot.type, slot.object,
                             protocol::api_info(header.api_key).format(header.api_version)));
  const RequestSize size = size_read(reader, most);
  return size.elements * charge_per_element + size.text_bytes * charge_per_text_byte;
}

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
