#include "app/protocols/http2_frames.h"

#include <nghttp2/nghttp2.h>

#include "base/bytes.h"
#include "base/check.h"

namespace faultline::harness {
namespace {

constexpr std::size_t frame_header_bytes = 9;
constexpr std::size_t usual_frame_bytes_max = 16 << 10;
constexpr std::size_t header_block_bytes_max = 1 << 20;

std::optional<Http2Headers> inflated(nghttp2_hd_inflater& inflater, Bytes block) {
  constexpr std::size_t overhead_bytes = 32;  // RFC 7541, section 4.1.
  Http2Headers headers;
  for (std::size_t size = 0; size < header_block_bytes_max;) {
    nghttp2_nv field{};
    int state = 0;
    const ssize_t used =
        nghttp2_hd_inflate_hd2(&inflater, &field, &state, block.data(), block.size(), 1);
    if (used < 0 || (used == 0 && state == 0)) break;
    block = block.subspan(static_cast<std::size_t>(used));

    if ((state & NGHTTP2_HD_INFLATE_EMIT) != 0) {
      headers.emplace_back(as_text(Bytes(field.name, field.namelen)),
                           as_text(Bytes(field.value, field.valuelen)));
      size += field.namelen + field.valuelen + overhead_bytes;
    }
    if ((state & NGHTTP2_HD_INFLATE_FINAL) != 0) {
      nghttp2_hd_inflate_end_headers(&inflater);
      return headers;
    }
  }
  return std::nullopt;
}

std::string deflated(Http2Headers headers) {
  const auto bytes_of = [](std::string& text) {
    return reinterpret_cast<std::uint8_t*>(text.data());
  };
  std::vector<nghttp2_nv> fields;
  for (auto& [name, value] : headers)
    fields.push_back(
        {bytes_of(name), bytes_of(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NO_INDEX});

  nghttp2_hd_deflater* deflater = nullptr;
  nghttp2_hd_deflate_new(&deflater, 0);
  ENSURE(deflater != nullptr);
  std::string block(nghttp2_hd_deflate_bound(deflater, fields.data(), fields.size()), '\0');
  const ssize_t length =
      nghttp2_hd_deflate_hd(deflater, bytes_of(block), block.size(), fields.data(), fields.size());
  nghttp2_hd_deflate_del(deflater);
  ENSURE(length >= 0);
  return block.substr(0, static_cast<std::size_t>(length));
}

}  // namespace

std::string_view Http2Frame::content() const {
  if (type == Type::continuation) return payload;
  ParameterReader reader(payload);
  const std::uint64_t padding = (flags & NGHTTP2_FLAG_PADDED) != 0 ? reader.big_endian(1) : 0;
  if (type == Type::headers && (flags & NGHTTP2_FLAG_PRIORITY) != 0) reader.bytes(5);
  if (type == Type::push_promise) reader.bytes(4);
  return reader.bytes(reader.rest().size() - std::min(padding, reader.rest().size()));
}

std::string Http2Frame::header(std::string_view name) const {
  if (!headers) return {};
  const auto found = std::ranges::find(*headers, name, &Http2Headers::value_type::first);
  return found != headers->end() ? found->second : "";
}

std::string Http2Frame::bytes() const {
  std::string all;
  for (const int shift : {16, 8, 0}) all += static_cast<char>(payload.size() >> shift);
  all += {static_cast<char>(type), static_cast<char>(flags)};
  for (const int shift : {24, 16, 8, 0}) all += static_cast<char>(stream >> shift);
  return all + payload;
}

Http2FrameReader::Http2FrameReader() : inflater_(nullptr, nghttp2_hd_inflate_del) {
  nghttp2_hd_inflater* made = nullptr;
  nghttp2_hd_inflate_new(&made);
  ENSURE(made != nullptr);
  inflater_.reset(made);
  // The receiver may have allowed a larger table than the default.
  nghttp2_hd_inflate_change_table_size(made, header_block_bytes_max);
}

std::vector<Http2Frame> Http2FrameReader::add(std::string_view bytes) {
  buffer_.add(bytes);
  std::vector<Http2Frame> frames;
  while (buffer_.unread().size() >= frame_header_bytes) {
    ParameterReader reader(buffer_.unread());
    const std::size_t length = frame_header_bytes + reader.big_endian(3);
    if (buffer_.unread().size() < length) break;

    Http2Frame frame{static_cast<Http2Frame::Type>(reader.big_endian(1)),
                     static_cast<std::uint8_t>(reader.big_endian(1)),
                     static_cast<std::uint32_t>(reader.big_endian(4) & INT32_MAX),
                     std::string(buffer_.take(length).substr(frame_header_bytes))};
    frame.ends_stream =
        frame.type == Http2Frame::Type::data && (frame.flags & Http2Frame::end_stream) != 0;
    if (read_headers(frame)) {
      frames.push_back(std::move(frame));
    } else {
      buffer_.give_up();
    }
  }
  return frames;
}

bool Http2FrameReader::read_headers(Http2Frame& frame) {
  using enum Http2Frame::Type;
  if (frame.type != headers && frame.type != continuation && frame.type != push_promise)
    return true;
  if (frame.type != continuation) ends_stream_ = (frame.flags & Http2Frame::end_stream) != 0;
  if (block_.size() + frame.payload.size() > header_block_bytes_max) return false;
  block_ += frame.content();
  if ((frame.flags & NGHTTP2_FLAG_END_HEADERS) == 0) return true;

  frame.headers = inflated(*inflater_, as_bytes(block_));
  frame.ends_stream = ends_stream_;
  block_.clear();
  return frame.headers.has_value();
}

std::string http2_header_frames(std::uint32_t stream, const Http2Headers& headers,
                                bool ends_stream) {
  const std::string block = deflated(headers);
  std::string bytes;
  for (std::size_t at = 0; at < block.size(); at += usual_frame_bytes_max) {
    Http2Frame frame{at == 0 ? Http2Frame::Type::headers : Http2Frame::Type::continuation, 0,
                     stream, block.substr(at, usual_frame_bytes_max)};
    if (at == 0 && ends_stream) frame.flags |= Http2Frame::end_stream;
    if (at + usual_frame_bytes_max >= block.size()) frame.flags |= NGHTTP2_FLAG_END_HEADERS;
    bytes += frame.bytes();
  }
  return bytes;
}

}  // namespace faultline::harness
