// Converts messages to bytes and back. A message type M is a struct with a table of fields
// (schema.h). The templates here only pass a value's address and its `WireType` to the interpreter
// in codec.cc. So each message adds a table to the program, but almost no code.
#pragma once

#include <string>
#include <type_traits>

#include "base/check.h"
#include "base/result.h"
#include "base/slice.h"
#include "codec/encoder.h"
#include "codec/reader.h"
#include "codec/schema.h"

namespace faultline::codec {

/// Describes how a message version encodes lengths, and whether its structs end in tagged fields.
struct Format {
  Version version;
  bool flexible;
};

/// Returns the format of M in `version`. If M declares `latest_version`, it starts at version 0 and
/// is always flexible. Otherwise its protocol must define `Format
/// message_format(std::type_identity<M>, Version)` in M's namespace. Requires: M has this version.
template <class M>
Format format_of(Version version) {
  if constexpr (requires { M::latest_version; }) {
    ENSURE(version >= 0);
    ENSURE(version <= M::latest_version);
    return {version, true};
  } else {
    return message_format(std::type_identity<M>(), version);
  }
}

/// The definition is in tables.h.
template <class T>
const WireType& wire_type();

// ---- The interpreter. `value` points to an object of the C++ type that `type` describes. ----

/// Returns: false if the bytes do not parse; then `reader` has the error.
bool read(Reader& reader, const WireType& type, void* value, Format format);
/// Like read(), but a strict reader must have no bytes left afterwards.
Result<> read_message(Reader& reader, const WireType& type, void* value, Format format);
void write(Encoder& encoder, const WireType& type, const void* value, Format format);
void print_value(std::string& out, const WireType& type, const void* value, Version version);
bool equal_values(const WireType& type, const void* a, const void* b);

// ---- Parts of messages. ----

template <class T>
bool read(Reader& reader, T& value, Format format) {
  return read(reader, wire_type<T>(), &value, format);
}

template <class T>
void write(Encoder& encoder, const T& value, Format format) {
  write(encoder, wire_type<T>(), &value, format);
}

template <class T>
void print_value(std::string& out, const T& value, Version version) {
  print_value(out, wire_type<T>(), &value, version);
}

// ---- Whole messages. ----

/// Reads a whole message body from the rest of `reader`, using the reader's limits and leniency.
/// `records` fields share the reader's bytes.
///
/// Requires: `version` is one that api.h lists for M.
/// Errors:   truncated, malformed (also when bytes are left over), too_large; the detail is the
///           path of the field.
template <class M>
Result<M> decode(Reader& reader, Version version) {
  Result<M> message;
  TRY(read_message(reader, wire_type<M>(), &*message, format_of<M>(version)));
  return message;
}

template <class M>
Result<M> decode(const Slice& body, Version version) {
  Reader reader(body);
  return decode<M>(reader, version);
}

/// Appends `message` to `encoder`. Requires: as decode. Fields that `version` does not have are
/// left out.
template <class M>
void encode(Encoder& encoder, const M& message, Version version) {
  write(encoder, wire_type<M>(), &message, format_of<M>(version));
}

/// Formats a message as one line for traces, such as "{throttle_time_ms=0, topics=[{name=a}]}".
/// Shows only the fields of `version`, and only the size of records.
template <class M>
std::string print(const M& message, Version version) {
  std::string out;
  print_value(out, wire_type<M>(), &message, version);
  return out;
}

}  // namespace faultline::codec
