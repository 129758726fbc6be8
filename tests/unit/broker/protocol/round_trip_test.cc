// Uses the field tables to test the properties that must hold for every message in every version.
#include <algorithm>
#include <vector>

#include "arbitrary.h"
#include "broker/protocol/any_message.h"
#include "catch2.h"

using namespace faultline;
using namespace faultline::protocol;

namespace {

std::vector<AnyMessage> all_messages() {
  std::vector<AnyMessage> all(all_requests().begin(), all_requests().end());
  for (const AnyMessage& response : all_responses()) all.push_back(response);
  return all;
}

Result<AnyMessage::Object> decoded_as(const AnyMessage& kind, const Slice& body, Version version) {
  protocol::Reader reader(body);
  return kind.decode(reader, version);
}

/// Checks `property(kind, message, version)` on `cases` arbitrary messages of each kind and
/// version.
template <class Property>
void check_arbitrary_messages(int cases, Property property) {
  for (const AnyMessage& kind : all_messages()) {
    const ApiInfo api = api_info(kind.key);
    for (Version version = api.min_version; version <= api.max_version; ++version) {
      const std::string failure = arbitrary::failure_of(cases, [&] {
        const AnyMessage::Object message = kind.make();
        arbitrary::fill(kind.type, message.get(), api_info(kind.key).format(version));
        property(kind, message, version);
      });
      INFO(api.name << (&kind.type == &request_of(kind.key).type ? " request" : " response")
                    << " version " << version << "\n"
                    << failure);
      REQUIRE(failure.empty());
    }
  }
}

std::size_t alignment_of(const WireType& type) {
  if (type.kind < WireKind::uuid) return type.size;
  if (type.kind == WireKind::uuid) return alignof(Uuid);
  if (type.kind == WireKind::optional) return alignment_of(*type.element);
  if (type.kind != WireKind::structure) return alignof(void*);
  std::size_t alignment = 1;
  for (const Field& field : type.fields) alignment = std::max(alignment, alignment_of(*field.type));
  return alignment;
}

/// Checks that the field table covers the struct's bytes. A member missing from the table would
/// never be encoded.
void check_table_covers(const WireType& type) {
  if (type.element != nullptr) check_table_covers(*type.element);
  if (type.fields.empty()) return;
  int last_tag = -1;
  for (const Field& field : type.fields) {
    check_table_covers(*field.type);
    if (!field.is_tagged()) continue;
    REQUIRE(field.tag > last_tag);
    last_tag = field.tag;
  }
  std::vector<Field> fields(type.fields.begin(), type.fields.end());
  std::sort(fields.begin(), fields.end(),
            [](const Field& a, const Field& b) { return a.offset < b.offset; });
  std::size_t end = 0;
  for (const Field& field : fields) {
    INFO(field.name);
    const std::size_t alignment = alignment_of(*field.type);
    REQUIRE(field.offset == (end + alignment - 1) / alignment * alignment);
    end = field.offset + field.type->size;
  }
  REQUIRE(type.size - end < alignment_of(type));
}

}  // namespace

TEST_CASE("codec: every message survives a round trip at every version") {
  check_arbitrary_messages(
      20, [](const AnyMessage& kind, const AnyMessage::Object& message, Version version) {
        const Result<AnyMessage::Object> decoded =
            decoded_as(kind, kind.encode(message, version), version);
        RC_ASSERT(decoded.has_value());
        RC_ASSERT(equal_values(kind.type, decoded->get(), message.get()));
      });
}

TEST_CASE("codec: every message cut at any byte is an error") {
  check_arbitrary_messages(
      3, [](const AnyMessage& kind, const AnyMessage::Object& message, Version version) {
        const Slice whole = kind.encode(message, version);
        for (std::size_t size = 0; size < whole.size(); ++size)
          RC_ASSERT(decoded_as(kind, whole.part(0, size), version).has_error());
      });
}

TEST_CASE("codec: values are equal if and only if their bytes on the wire are") {
  check_arbitrary_messages(
      3, [](const AnyMessage& kind, const AnyMessage::Object& message, Version version) {
        const AnyMessage::Object other = kind.make();
        arbitrary::fill(kind.type, other.get(), api_info(kind.key).format(version));
        const bool same_bytes =
            as_text(kind.encode(message, version)) == as_text(kind.encode(other, version));
        RC_ASSERT(equal_values(kind.type, message.get(), other.get()) == same_bytes);
      });
}

TEST_CASE("codec: unknown tagged fields are skipped") {
  for (const AnyMessage& kind : all_messages()) {
    const ApiInfo api = api_info(kind.key);
    for (Version version = std::max(api.min_version, api.flexible_since);
         version <= api.max_version; ++version) {
      INFO(api.name << " version " << version);
      const Slice plain = kind.encode(kind.make(), version);
      // The last byte counts the tagged fields of the outermost struct. It is 0 because default
      // values are not written.
      REQUIRE(plain[plain.size() - 1] == 0);
      const Slice pieces[] = {plain.part(0, plain.size() - 1),
                              Slice::copy_of("\x02\x63\x03xyz\x64"),
                              Slice::copy_of(std::string_view("\0", 1))};
      const Result<AnyMessage::Object> decoded = decoded_as(kind, concatenate(pieces), version);
      REQUIRE(decoded.has_value());
      // Compare with the decoded message rather than the default one, because a null decodes as
      // empty in versions that do not allow null.
      REQUIRE(equal_values(kind.type, decoded->get(), decoded_as(kind, plain, version)->get()));
    }
  }
}

TEST_CASE("codec: every member of every struct is in its table, tags in ascending order") {
  for (const AnyMessage& kind : all_messages()) check_table_covers(kind.type);
}
