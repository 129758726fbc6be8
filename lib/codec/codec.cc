// Decodes, encodes and prints all messages by recursing over their WireType.
//
// The interpreter reaches members by their offsets, so it cannot reorder fields between versions,
// which Kafka never does. A template instance for each version would be twelve times the code, to
// save comparisons that the processor predicts. With C++ reflection, a table could name only what
// differs from the member.
//
// In a plain version, a string has an int16 length, arrays and bytes have an int32 length, and -1
// is null. In a flexible version, each has its length plus one as an unsigned varint, 0 is null,
// and a struct ends with `count { tag size value }`. A nullable struct begins with the byte 1 or
// -1.
#include "codec/codec.h"

#include <fmt/format.h>

#include <cstring>

#include "base/uuid.h"
#include "codec/records.h"

namespace faultline::codec {
namespace {

void* part(void* object, std::size_t offset) { return static_cast<char*>(object) + offset; }
const void* part(const void* object, std::size_t offset) {
  return static_cast<const char*>(object) + offset;
}

template <class T>
const T& as(const void* value) {
  return *static_cast<const T*>(value);
}

/// Returns the bits of an integer, an enum or a double.
template <class Integer>
Integer bits_of(const void* value) {
  Integer bits = 0;
  std::memcpy(&bits, value, sizeof bits);
  return bits;
}

// ---- decoding ----

/// Returns a lower bound on the encoded size of one value, which is used to check array counts.
std::size_t bytes_min(const WireType& type, Format format) {
  // The kinds up to `uuid` have a fixed size.
  if (type.kind <= WireKind::uuid) return type.size;
  // A length or a null marker takes at least one byte.
  if (type.kind != WireKind::structure) return 1;

  std::size_t sum = format.flexible ? 1 : 0;
  for (const Field& field : type.fields) {
    if (!field.exists(format.version) || field.is_tagged()) continue;
    if (field.kind == WireKind::structure) {
      sum += bytes_min(*field.type, format);
    } else {
      sum += field.kind <= WireKind::uuid ? field.type->size : 1;
    }
  }
  return sum == 0 ? 1 : sum;
}

enum class Length : std::uint8_t { failed, null, present };

/// Reads the length of a string, an array or records. A compact length is the varint n + 1, where 0
/// means null. Any other length is an integer, where -1 means null.
Length read_length(Reader& reader, WireKind kind, Format format, std::size_t& length) {
  if (format.flexible) {
    std::uint32_t raw = 0;
    if (!reader.uvarint(raw)) return Length::failed;
    if (raw == 0 || (raw - 1 > INT32_MAX && reader.lenient())) return Length::null;
    length = raw - 1;
    return Length::present;
  }

  std::int32_t raw = 0;
  if (kind == WireKind::string) {
    std::int16_t narrow = 0;
    if (!reader.integer(narrow)) return Length::failed;
    raw = narrow;
  } else if (!reader.integer(raw)) {
    return Length::failed;
  }

  if (raw == -1 || (raw < 0 && reader.lenient())) return Length::null;
  if (raw < 0) {
    reader.fail(Errc::malformed, "negative length");
    return Length::failed;
  }
  length = static_cast<std::size_t>(raw);
  return Length::present;
}

bool read_struct(Reader& reader, const WireType& type, void* value, Format format);

bool read_array(Reader& reader, const WireType& type, void* value, std::size_t count,
                Format format) {
  if (count == 0 && type.elements(value).count == 0) return true;
  const WireType& element = *type.element;
  if (!reader.begin_array(count, bytes_min(element, format))) return false;
  void* const first = type.assign(value, count);
  for (std::size_t i = 0; i < count; ++i) {
    if (!read(reader, element, part(first, i * element.size), format)) return false;
  }
  return true;
}

/// Reads the contents that follow the length of a string, a blob, records or an array.
bool read_contents(Reader& reader, const WireType& type, void* value, std::size_t length,
                   Format format) {
  if (type.kind == WireKind::array) return read_array(reader, type, value, length, format);
  if (type.kind == WireKind::string) return reader.text(length, *static_cast<std::string*>(value));
  if (type.kind == WireKind::blob) return reader.blob(length, *static_cast<Blob*>(value));
  Slice bytes;
  if (!reader.slice(length, bytes)) return false;
  *static_cast<Records*>(value) = Records(std::move(bytes));
  return true;
}

/// Reads a length-prefixed value that is not optional. Only records may be null, and null then
/// means empty.
bool read_sized(Reader& reader, const WireType& type, void* value, Format format) {
  std::size_t length = 0;
  const Length kind = read_length(reader, type.kind, format, length);
  if (kind == Length::present) return read_contents(reader, type, value, length, format);
  if (kind == Length::failed) return false;
  return type.kind == WireKind::records || reader.fail(Errc::malformed, "null");
}

bool read_optional(Reader& reader, const WireType& type, void* value, bool may_be_null,
                   Format format) {
  const WireType& element = *type.element;
  if (element.kind == WireKind::structure) {
    std::int8_t marker = 0;
    if (!reader.integer(marker)) return false;
    if (marker >= 0) return read_struct(reader, element, type.assign(value, 1), format);
  } else {
    std::size_t length = 0;
    const Length kind = read_length(reader, element.kind, format, length);
    if (kind == Length::present)
      return read_contents(reader, element, type.assign(value, 1), length, format);
    if (kind == Length::failed) return false;
  }
  type.assign(value, 0);
  return may_be_null || reader.fail(Errc::malformed, "null");
}

template <class Integer>
bool read_bits(Reader& reader, void* value) {
  Integer bits = 0;
  if (!reader.integer(bits)) return false;
  std::memcpy(value, &bits, sizeof bits);
  return true;
}

/// This function is inlined, so that the loop over a struct's fields makes no call for a number.
[[gnu::always_inline]] inline bool read_field(Reader& reader, WireKind kind, const WireType& type,
                                              void* value, bool may_be_null, Format format) {
  switch (kind) {
    case WireKind::boolean: {
      std::int8_t raw = 0;
      if (!reader.integer(raw)) return false;
      *static_cast<bool*>(value) = raw != 0;
      return true;
    }
    case WireKind::int8: return read_bits<std::int8_t>(reader, value);
    case WireKind::int16: return read_bits<std::int16_t>(reader, value);
    case WireKind::int32: return read_bits<std::int32_t>(reader, value);
    case WireKind::int64:
    case WireKind::float64: return read_bits<std::int64_t>(reader, value);
    case WireKind::uuid: {
      Bytes bytes;
      if (!reader.view(sizeof(Uuid), bytes)) return false;
      std::memcpy(static_cast<Uuid*>(value)->bytes.data(), bytes.data(), sizeof(Uuid));
      return true;
    }
    case WireKind::optional: return read_optional(reader, type, value, may_be_null, format);
    case WireKind::structure: return read_struct(reader, type, value, format);
    default: return read_sized(reader, type, value, format);
  }
}

/// Reads one tagged field into the struct `value`, or skips the field if its tag is unknown.
bool read_tagged_field(Reader& reader, const WireType& type, void* value, Format format) {
  std::uint32_t tag = 0;
  std::uint32_t size = 0;
  if (!reader.uvarint(tag) || !reader.uvarint(size)) return false;

  for (const Field& field : type.fields) {
    if (!field.is_tagged() || static_cast<std::uint32_t>(field.tag) != tag ||
        !field.exists(format.version))
      continue;
    Reader::Scope scope;
    if (reader.begin_scope(size, scope) &&
        read(reader, *field.type, part(value, field.offset), format) && reader.end_scope(scope))
      return true;
    reader.failed_inside(field.name);
    return false;
  }
  return reader.skip(size);
}

bool read_struct(Reader& reader, const WireType& type, void* value, Format format) {
  for (const Field& field : type.fields) {
    if (field.is_tagged() || !field.exists(format.version)) continue;
    const bool may_be_null = format.version >= field.nullable_since;
    if (!read_field(reader, field.kind, *field.type, part(value, field.offset), may_be_null,
                    format)) [[unlikely]] {
      reader.failed_inside(field.name);
      return false;
    }
  }

  if (!format.flexible) return true;
  std::uint32_t count = 0;
  if (!reader.uvarint(count)) return false;
  if (count != 0 && !reader.begin_array(count, 1)) return false;
  for (std::uint32_t i = 0; i < count; ++i) {
    if (!read_tagged_field(reader, type, value, format)) return false;
  }
  return true;
}

// ---- encoding ----

/// A length of -1 means null.
void write_length(Encoder& encoder, WireKind kind, std::size_t length, Format format) {
  if (format.flexible) return encoder.uvarint(static_cast<std::uint32_t>(length + 1));
  if (kind == WireKind::string) return encoder.integer(static_cast<std::int16_t>(length));
  encoder.integer(static_cast<std::int32_t>(length));
}

/// Returns the prefix of `text` that fits in a string field, without splitting a character. In
/// non-flexible messages, the length has 16 bits. Only a response that quotes a client's compact
/// string can exceed this limit, and truncated text is better than no text.
std::string_view fitting_prefix(std::string_view text, Format format) {
  if (format.flexible || text.size() <= INT16_MAX) return text;
  std::size_t end = INT16_MAX;
  const auto continues_character = [&] {
    return (static_cast<std::uint8_t>(text[end]) & 0xC0) == 0x80;
  };
  while (end > 0 && continues_character()) --end;
  return text.substr(0, end);
}

void write_struct(Encoder& encoder, const WireType& type, const void* value, Format format);

void write_sized(Encoder& encoder, const WireType& type, const void* value, Format format) {
  if (type.kind == WireKind::array) {
    const WireType& element = *type.element;
    const auto [first, count] = type.elements(value);
    write_length(encoder, type.kind, count, format);
    for (std::size_t i = 0; i < count; ++i) {
      write(encoder, element, part(first, i * element.size), format);
      if (element.kind == WireKind::structure) encoder.end_element();
    }
  } else if (type.kind == WireKind::records) {
    if (as<Records>(value).is_null()) [[unlikely]]
      return write_length(encoder, type.kind, static_cast<std::size_t>(-1), format);
    write_length(encoder, type.kind, as<Records>(value).size(), format);
    for (const Slice& bytes : as<Records>(value).parts()) encoder.splice(bytes);
  } else {
    const Bytes bytes = type.kind == WireKind::blob
                            ? Bytes(as<Blob>(value))
                            : as_bytes(fitting_prefix(as<std::string>(value), format));
    write_length(encoder, type.kind, bytes.size(), format);
    encoder.bytes(bytes);
  }
}

void write_optional(Encoder& encoder, const WireType& type, const void* value, bool may_be_null,
                    Format format) {
  const WireType& element = *type.element;
  const auto [present, count] = type.elements(value);
  if (count == 0 && !may_be_null) return write(encoder, element, type.defaults(), format);
  if (element.kind == WireKind::structure) {
    encoder.integer(static_cast<std::int8_t>(count == 0 ? -1 : 1));
  } else if (count == 0) {
    write_length(encoder, element.kind, static_cast<std::size_t>(-1), format);
  }
  if (count != 0) write(encoder, element, present, format);
}

/// This function is inlined for the same reason as read_field().
[[gnu::always_inline]] inline void write_field(Encoder& encoder, WireKind kind,
                                               const WireType& type, const void* value,
                                               bool may_be_null, Format format) {
  switch (kind) {
    case WireKind::boolean:
    case WireKind::int8: return encoder.integer(bits_of<std::int8_t>(value));
    case WireKind::int16: return encoder.integer(bits_of<std::int16_t>(value));
    case WireKind::int32: return encoder.integer(bits_of<std::int32_t>(value));
    case WireKind::int64:
    case WireKind::float64: return encoder.integer(bits_of<std::int64_t>(value));
    case WireKind::uuid: return encoder.bytes(as<Uuid>(value).bytes);
    case WireKind::optional: return write_optional(encoder, type, value, may_be_null, format);
    case WireKind::structure: return write_struct(encoder, type, value, format);
    default: return write_sized(encoder, type, value, format);
  }
}

void write_tagged_fields(Encoder& encoder, const WireType& type, const void* value, Format format) {
  const void* const defaults = type.defaults();
  const auto is_written = [&](const Field& field) {
    return field.is_tagged() && field.exists(format.version) &&
           !equal_values(*field.type, part(value, field.offset), part(defaults, field.offset));
  };

  std::uint32_t count = 0;
  for (const Field& field : type.fields) count += is_written(field) ? 1u : 0u;
  encoder.uvarint(count);
  if (count == 0) return;

  for (const Field& field : type.fields) {
    if (!is_written(field)) continue;
    encoder.uvarint(static_cast<std::uint32_t>(field.tag));
    const std::size_t start = encoder.mark();
    write(encoder, *field.type, part(value, field.offset), format);
    encoder.insert_length(start);
  }
}

void write_struct(Encoder& encoder, const WireType& type, const void* value, Format format) {
  for (const Field& field : type.fields) {
    if (field.is_tagged() || !field.exists(format.version)) continue;
    write_field(encoder, field.kind, *field.type, part(value, field.offset),
                format.version >= field.nullable_since, format);
  }
  if (!format.flexible) return;
  if (type.has_tagged_fields) return write_tagged_fields(encoder, type, value, format);
  encoder.uvarint(0);
}

// ---- printing ----

template <class Signed>
void print_integer(std::string& out, const WireType& type, const void* value) {
  if (type.print != nullptr) return type.print(out, value);
  out += type.is_unsigned ? std::to_string(bits_of<std::make_unsigned_t<Signed>>(value))
                          : std::to_string(bits_of<Signed>(value));
}

void print_array(std::string& out, const WireType& type, const void* value, Version version) {
  const auto [first, count] = type.elements(value);
  out += '[';
  for (std::size_t i = 0; i < count; ++i) {
    if (i > 0) out += ", ";
    print_value(out, *type.element, part(first, i * type.element->size), version);
  }
  out += ']';
}

void print_struct(std::string& out, const WireType& type, const void* value, Version version) {
  std::string_view separator = "";
  out += '{';
  for (const Field& field : type.fields) {
    if (!field.exists(version)) continue;
    out.append(separator).append(field.name).append("=");
    separator = ", ";
    print_value(out, *field.type, part(value, field.offset), version);
  }
  out += '}';
}

}  // namespace

bool read(Reader& reader, const WireType& type, void* value, Format format) {
  return read_field(reader, type.kind, type, value, true, format);
}

Result<> read_message(Reader& reader, const WireType& type, void* value, Format format) {
  if (!read_struct(reader, type, value, format)) return reader.error();
  if (reader.remaining() != 0 && !reader.lenient())
    return Error(Errc::malformed, fmt::format("{} bytes after the message", reader.remaining()));
  return {};
}

void write(Encoder& encoder, const WireType& type, const void* value, Format format) {
  write_field(encoder, type.kind, type, value, true, format);
}

void print_value(std::string& out, const WireType& type, const void* value, Version version) {
  switch (type.kind) {
    case WireKind::boolean: out += as<bool>(value) ? "true" : "false"; break;
    case WireKind::int8: print_integer<std::int8_t>(out, type, value); break;
    case WireKind::int16: print_integer<std::int16_t>(out, type, value); break;
    case WireKind::int32: print_integer<std::int32_t>(out, type, value); break;
    case WireKind::int64: print_integer<std::int64_t>(out, type, value); break;
    case WireKind::float64: out += fmt::format("{}", as<double>(value)); break;
    case WireKind::uuid: out += to_string(as<Uuid>(value)); break;
    case WireKind::string: out += fmt::format("{:?}", as<std::string>(value)); break;
    case WireKind::blob: out += fmt::format("<{} bytes>", as<Blob>(value).size()); break;
    case WireKind::records: out += fmt::format("<{} bytes>", as<Records>(value).size()); break;
    case WireKind::array: print_array(out, type, value, version); break;
    case WireKind::structure: print_struct(out, type, value, version); break;
    case WireKind::optional: {
      const auto [present, count] = type.elements(value);
      if (count != 0) return print_value(out, *type.element, present, version);
      out += "null";
    }
  }
}

bool equal_values(const WireType& type, const void* a, const void* b) {
  switch (type.kind) {
    case WireKind::string: return as<std::string>(a) == as<std::string>(b);
    case WireKind::blob: return as<Blob>(a) == as<Blob>(b);
    case WireKind::records: return as<Records>(a) == as<Records>(b);
    case WireKind::array:
    case WireKind::optional: {
      const auto [first_a, count] = type.elements(a);
      const auto [first_b, count_b] = type.elements(b);
      if (count != count_b) return false;
      for (std::size_t offset = 0; offset < count * type.element->size;
           offset += type.element->size) {
        if (!equal_values(*type.element, part(first_a, offset), part(first_b, offset)))
          return false;
      }
      return true;
    }
    case WireKind::structure:
      for (const Field& field : type.fields) {
        if (!equal_values(*field.type, part(a, field.offset), part(b, field.offset))) return false;
      }
      return true;
    case WireKind::int32: return bits_of<std::int32_t>(a) == bits_of<std::int32_t>(b);
    case WireKind::int64: return bits_of<std::int64_t>(a) == bits_of<std::int64_t>(b);
    default: return std::memcmp(a, b, type.size) == 0;
  }
}

}  // namespace faultline::codec
