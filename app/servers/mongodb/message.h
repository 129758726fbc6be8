// The messages of MongoDB's wire protocol, with their documents as Extended JSON. Pure.
//
// Source: "MongoDB Wire Protocol" in the server's manual, and the drivers' specification of OP_MSG.
// libbson converts the documents (docs/internals/design/app-servers.md#stores).
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

namespace faultline::harness {

struct MongoMessage {
  std::int32_t id = 0;
  std::int32_t response_to = 0;
  /// Each sequence of documents is a member with an array. Another message than OP_MSG, or a
  /// malformed one, has an empty object.
  nlohmann::ordered_json body = nlohmann::ordered_json::object();
  bool is_one_way = false;  // It has the flag moreToCome.
};

/// `relaxed` is for people, and only `canonical` keeps the type of each number.
enum class MongoJson : std::uint8_t { relaxed, canonical };

inline constexpr std::size_t mongo_header_bytes = 16;

/// Returns the length that the first message states, or nothing if its header is incomplete.
std::optional<std::size_t> mongo_message_bytes(std::string_view bytes);
/// Requires: `bytes` is one whole message, of at least mongo_header_bytes.
MongoMessage decode_mongo_message(std::string_view bytes, MongoJson form = MongoJson::relaxed);
/// Returns an OP_MSG, or an empty string if the body is no valid Extended JSON.
std::string encode_mongo_message(const MongoMessage& message);

/// Reads a member in either form of JSON. Returns 0 if it is absent or no number.
std::int64_t mongo_number(const nlohmann::ordered_json& document, const char* member);

}  // namespace faultline::harness
