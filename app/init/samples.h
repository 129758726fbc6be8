// Makes an input template from an Avro schema, a JSON Schema or a sample record. The members that
// identify a record get placeholders, so that the records differ and can be followed. Pure.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "app/records/json.h"

namespace faultline::harness {

inline constexpr const char* sample_time = "2023-11-14T22:13:20Z";  // A run begins at this time.

struct Sample {
  std::filesystem::path file;
  std::string input_template;  // As for --input-template.
  /// The record has the header of Confluent's serializers, with the schema's id 1.
  bool needs_registry = false;
  /// If this is set, it differs from the template only by the member that got a placeholder.
  std::string original{};
};

/// A way to give the program input.
struct InputCandidate {
  std::string channel;            // An item of `reads`.
  std::vector<Sample> samples{};  // Those that are known to belong to it.
  std::string enqueue{};
  std::string assumption{};  // A sentence, if `enqueue` makes a choice that affects the verdict.
};

/// Returns the forms of a record that the text describes, or none. An Avro schema gives a record
/// for the registry, a bare one and one in JSON.
std::vector<Sample> samples_in(const std::filesystem::path& file, std::string_view text);

/// `root` is the document in which references begin.
JsonValue value_for_schema(const JsonValue& root, const JsonValue& schema);
/// Follows the "$ref" of a value, if it has one. Returns null if that leads nowhere.
const JsonValue& resolved(const JsonValue& root, const JsonValue& value);
const JsonValue& member_or_null(const JsonValue& object, const std::string& name);

/// This only says which member is varied first.
bool names_an_id(const std::string& member);
/// Returns false if the record has no placeholder, and no member that can take one.
bool add_placeholder(JsonValue& record);
/// Returns a template for `value` with the same headers, by which a program may choose its handler.
std::string with_other_value(const std::string& input_template, const std::string& value);
/// For a program that responds to the sender of a message. Returns nothing if it has headers.
std::optional<std::string> with_reply_address(const std::string& input_template);
/// In a template, {{number}} has no quotes. In a value it is a text.
std::string json_template(const JsonValue& record);
JsonValue parse_template(std::string text);

}  // namespace faultline::harness
