#include "app/servers/mongodb/message.h"

#include <bson/bson.h>

#include <cstring>
#include <memory>

#include "base/text.h"

namespace faultline::harness {
namespace {

using MongoDocument = nlohmann::ordered_json;

constexpr std::uint32_t op_msg = 2013;
constexpr std::uint32_t checksum_present = 1;
constexpr std::uint32_t more_to_come = 2;

// The protocol is little-endian, as are all machines that Faultline runs on.
std::uint32_t word_at(std::string_view bytes, std::size_t offset) {
  std::uint32_t word = 0;
  if (offset + sizeof word <= bytes.size()) std::memcpy(&word, bytes.data() + offset, sizeof word);
  return word;
}

/// Removes a part that begins with its own length. Returns an empty text if the length is wrong.
std::string_view take_sized(std::string_view& rest) {
  const std::size_t size = word_at(rest, 0);
  const bool fits = size > sizeof(std::uint32_t) && size <= rest.size();
  const std::string_view part = fits ? rest.substr(0, size) : "";
  rest.remove_prefix(fits ? size : rest.size());
  return part;
}

/// libbson limits the depth of what it prints.
MongoDocument document_in(std::string_view bytes, MongoJson form) {
  bson_t document;
  if (!bson_init_static(&document, reinterpret_cast<const std::uint8_t*>(bytes.data()),
                        bytes.size()))
    return MongoDocument::object();

  const std::unique_ptr<char, decltype(&bson_free)> text(
      form == MongoJson::relaxed ? bson_as_relaxed_extended_json(&document, nullptr)
                                 : bson_as_canonical_extended_json(&document, nullptr),
      bson_free);
  MongoDocument json = MongoDocument::parse(text != nullptr ? text.get() : "", nullptr, false);
  return json.is_object() ? json : MongoDocument::object();
}

}  // namespace

std::optional<std::size_t> mongo_message_bytes(std::string_view bytes) {
  if (bytes.size() < mongo_header_bytes) return std::nullopt;
  return word_at(bytes, 0);
}

MongoMessage decode_mongo_message(std::string_view bytes, MongoJson form) {
  MongoMessage message{static_cast<std::int32_t>(word_at(bytes, 4)),
                       static_cast<std::int32_t>(word_at(bytes, 8))};
  constexpr std::size_t sections_offset = mongo_header_bytes + 4;
  if (word_at(bytes, 12) != op_msg || bytes.size() < sections_offset + 4) return message;

  const std::uint32_t flags = word_at(bytes, mongo_header_bytes);
  message.is_one_way = (flags & more_to_come) != 0;
  std::string_view rest = bytes.substr(sections_offset);
  if ((flags & checksum_present) != 0) rest.remove_suffix(4);

  // The command's name must stay the first member, and a sequence may come before it.
  MongoDocument sequences = MongoDocument::object();
  while (!rest.empty()) {
    const bool is_body = rest.front() == 0;
    rest.remove_prefix(1);
    std::string_view section = take_sized(rest);
    if (is_body) message.body = document_in(section, form);
    const std::size_t name_end = section.find('\0', 4);
    if (is_body || name_end == std::string_view::npos) continue;

    MongoDocument& items = sequences[std::string(section.substr(4, name_end - 4))];
    for (section.remove_prefix(name_end + 1); !section.empty();)
      items.push_back(document_in(take_sized(section), form));
  }
  message.body.update(sequences);
  return message;
}

std::string encode_mongo_message(const MongoMessage& message) {
  const std::string json =
      message.body.dump(-1, ' ', false, MongoDocument::error_handler_t::replace);
  bson_t document;
  if (!bson_init_from_json(&document, json.data(), std::ssize(json), nullptr)) return {};
  std::uint32_t size = 0;
  const std::unique_ptr<std::uint8_t, decltype(&bson_free)> body(
      bson_destroy_with_steal(&document, true, &size), bson_free);

  const std::uint32_t words[] = {static_cast<std::uint32_t>(mongo_header_bytes) + 5 + size,
                                 static_cast<std::uint32_t>(message.id),
                                 static_cast<std::uint32_t>(message.response_to), op_msg, 0};
  std::string bytes(reinterpret_cast<const char*>(words), sizeof words);
  bytes += '\0';
  return bytes.append(reinterpret_cast<const char*>(body.get()), size);
}

std::int64_t mongo_number(const MongoDocument& document, const char* member) {
  if (!document.contains(member)) return 0;
  const MongoDocument& value = document[member];
  if (value.is_number_integer()) return value.get<std::int64_t>();
  if (value.is_number()) return value.get<double>() == 0 ? 0 : 1;  // Only `ok` is a double.
  if (!value.is_object() || value.empty() || !value.front().is_string()) return 0;

  const auto& text = value.front().get_ref<const std::string&>();
  return integer_value<std::int64_t>(text.substr(0, text.find('.'))).value_or(0);
}

}  // namespace faultline::harness
