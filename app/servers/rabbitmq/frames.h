// The frames of AMQP 0-9-1 (the specification's section 4.2).
#pragma once

#include "app/protocols/wire_protocol.h"

namespace faultline::harness {

constexpr std::uint32_t method_id(std::uint32_t of_class, std::uint32_t method) {
  return of_class << 16 | method;
}

enum class AmqpMethod : std::uint32_t {
  heartbeat = 0,  // This is a type of frame.
  connection_start_ok = method_id(10, 11),
  connection_tune_ok = method_id(10, 31),
  connection_close = method_id(10, 50),
  connection_blocked = method_id(10, 60),
  connection_unblocked = method_id(10, 61),
  channel_open = method_id(20, 10),
  channel_close = method_id(20, 40),
  channel_close_ok = method_id(20, 41),
  queue_declare = method_id(50, 10),
  queue_declare_ok = method_id(50, 11),
  queue_bind = method_id(50, 20),
  queue_purge = method_id(50, 30),
  queue_purge_ok = method_id(50, 31),
  queue_delete = method_id(50, 40),
  queue_delete_ok = method_id(50, 41),
  qos = method_id(60, 10),
  consume = method_id(60, 20),
  consume_ok = method_id(60, 21),
  cancel = method_id(60, 30),
  cancel_ok = method_id(60, 31),
  publish = method_id(60, 40),
  returned = method_id(60, 50),
  deliver = method_id(60, 60),
  get = method_id(60, 70),
  get_ok = method_id(60, 71),
  get_empty = method_id(60, 72),
  ack = method_id(60, 80),
  reject = method_id(60, 90),
  recover = method_id(60, 110),
  nack = method_id(60, 120),
  confirm_select = method_id(85, 10),
  tx_select = method_id(90, 10),
  tx_commit = method_id(90, 20),
  tx_commit_ok = method_id(90, 21),
  tx_rollback = method_id(90, 30),
  tx_rollback_ok = method_id(90, 31),
};

struct AmqpFrame {
  enum Type : std::uint8_t {
    method_frame = 1,
    header_frame = 2,
    body_frame = 3,
    heartbeat_frame = 8
  };

  Type type;
  std::uint16_t channel;
  std::string_view payload;
  std::string_view whole;

  /// Returns zero for another type of frame.
  AmqpMethod method() const {
    return static_cast<AmqpMethod>(type == method_frame ? ParameterReader(payload).big_endian(4)
                                                        : 0);
  }
  /// Returns the arguments of a method, or the size and the properties in a header.
  ParameterReader fields() const {
    ParameterReader reader(payload);
    reader.bytes(4);
    return reader;
  }
};

/// Returns the first frame, or nothing if it is incomplete.
inline std::optional<AmqpFrame> amqp_frame_in(std::string_view bytes) {
  constexpr std::size_t framing_bytes = 8;
  ParameterReader reader(bytes);
  const auto type = static_cast<AmqpFrame::Type>(reader.big_endian(1));
  const auto channel = static_cast<std::uint16_t>(reader.big_endian(2));
  const std::uint64_t size = reader.big_endian(4);
  if (reader.rest().size() <= size) return std::nullopt;
  return AmqpFrame{type, channel, reader.bytes(size), bytes.substr(0, size + framing_bytes)};
}

inline std::string amqp_number(std::uint64_t value, std::size_t bytes) {
  std::string encoded;
  while (bytes-- > 0) encoded += static_cast<char>(value >> (8 * bytes));
  return encoded;
}

inline std::string amqp_string(std::string_view text) {
  return amqp_number(text.size(), 1).append(text);
}

inline std::string amqp_frame(AmqpFrame::Type type, std::uint16_t channel,
                              const std::string& payload) {
  return amqp_number(type, 1) + amqp_number(channel, 2) + amqp_number(payload.size(), 4) + payload +
         '\xce';
}

inline std::string amqp_method(std::uint16_t channel, AmqpMethod method,
                               const std::string& arguments) {
  return amqp_frame(AmqpFrame::method_frame, channel,
                    amqp_number(static_cast<std::uint32_t>(method), 4) + arguments);
}

}  // namespace faultline::harness
