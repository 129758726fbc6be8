#include "broker/protocol/frame.h"

#include <fmt/format.h>

namespace faultline::protocol {
namespace {

constexpr std::uint32_t history_tag = codec::own_tags;
// The limit for RequestHeader::history, which is twice the size of the longest history.
constexpr std::uint32_t history_bytes_max = 64 << 10;

bool response_header_is_flexible(ApiKey key, Version version) {
  return key != ApiKey::api_versions && version >= api_info(key).flexible_since;
}

bool read_client_id(Reader& reader, std::optional<std::string>& client_id) {
  std::int16_t length = 0;
  if (!reader.integer(length)) return false;
  if (length < 0) return true;
  Bytes text;
  if (!reader.view(static_cast<std::size_t>(length), text)) return false;
  client_id.emplace(as_text(text));
  return true;
}

bool read_header_tags(Reader& reader, Blob& history) {
  std::uint32_t count = 0;
  if (!reader.uvarint(count)) return false;
  if (count != 0 && !reader.begin_array(count, 1)) return false;
  for (std::uint32_t i = 0; i < count; ++i) {
    std::uint32_t tag = 0;
    std::uint32_t size = 0;
    if (!reader.uvarint(tag) || !reader.uvarint(size)) return false;
    const bool is_history = tag == history_tag && size <= history_bytes_max;
    if (!(is_history ? reader.blob(size, history) : reader.skip(size))) return false;
  }
  return true;
}

void write_header_tags(Encoder& encoder, const Blob& history) {
  encoder.uvarint(history.empty() ? 0 : 1);
  if (history.empty()) return;
  encoder.uvarint(history_tag);
  encoder.uvarint(static_cast<std::uint32_t>(history.size()));
  encoder.bytes(history);
}

Error header_error(Reader& reader, std::string_view field) {
  reader.failed_inside(field);
  return reader.error();
}

}  // namespace

Result<RequestHeader> decode_request_header(Reader& reader) {
  RequestHeader header;
  std::int16_t key = 0;
  if (!reader.integer(key)) return header_error(reader, "api_key");
  if (!reader.integer(header.api_version)) return header_error(reader, "api_version");
  if (!reader.integer(header.correlation_id)) return header_error(reader, "correlation_id");

  header.api_key = static_cast<ApiKey>(key);
  const ApiInfo* api = find_api(header.api_key);
  if (api == nullptr) return Error(Errc::unsupported, fmt::format("api key {}", key));
  if (!api->has(header.api_version)) {
    if (header.api_key == ApiKey::api_versions) return header;
    return Error(Errc::unsupported, fmt::format("{} version {}", api->name, header.api_version));
  }

  if (!read_client_id(reader, header.client_id)) return header_error(reader, "client_id");
  if (header.api_version >= api->flexible_since && !read_header_tags(reader, header.history))
    return header_error(reader, "header tags");
  return header;
}

void encode_request_header(Encoder& encoder, const RequestHeader& header) {
  encoder.integer(static_cast<std::int16_t>(header.api_key));
  encoder.integer(header.api_version);
  encoder.integer(header.correlation_id);
  if (header.client_id.has_value()) {
    ENSURE(header.client_id->size() <= INT16_MAX);
    encoder.integer(static_cast<std::int16_t>(header.client_id->size()));
    encoder.bytes(as_bytes(*header.client_id));
  } else {
    encoder.integer(std::int16_t{-1});
  }
  if (header.api_version >= api_info(header.api_key).flexible_since)
    write_header_tags(encoder, header.history);
}

Result<std::int32_t> decode_response_header(Reader& reader, ApiKey key, Version version) {
  std::int32_t correlation_id = 0;
  if (!reader.integer(correlation_id)) return header_error(reader, "correlation_id");
  if (response_header_is_flexible(key, version) && !reader.skip_tagged_fields())
    return header_error(reader, "header tags");
  return correlation_id;
}

void encode_response_header(Encoder& encoder, ApiKey key, Version version,
                            std::int32_t correlation_id) {
  encoder.integer(correlation_id);
  if (response_header_is_flexible(key, version)) encoder.uvarint(0);
}

std::vector<Slice> request_frame(const RequestHeader& header, const WireType& type,
                                 const void* message) {
  Encoder encoder;
  encoder.integer(std::int32_t{0});
  encode_request_header(encoder, header);
  write(encoder, type, message, api_info(header.api_key).format(header.api_version));
  return finish_frame(std::move(encoder));
}

std::vector<Slice> response_frame(ApiKey key, std::int32_t correlation_id, Version version,
                                  const WireType& type, const void* message, Pause pause) {
  Encoder encoder;
  encoder.set_pause(pause);
  encoder.integer(std::int32_t{0});
  encode_response_header(encoder, key, version, correlation_id);
  write(encoder, type, message, api_info(key).format(version));
  return finish_frame(std::move(encoder));
}

}  // namespace faultline::protocol
