// Jute is ZooKeeper's encoding of records. Integers are big-endian. A string, a buffer or a vector
// has a 32-bit length prefix, where -1 means null. There are no tags and no versions.
//
// A record names its fields once, for both directions:
//
//   static bool fields(auto& io, auto& self) { return io(self.scheme, self.id); }
//
// The tables of codec/schema.h cannot express this, because in Jute an earlier field often decides
// which fields follow.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "codec/encoder.h"
#include "codec/reader.h"

namespace faultline::zookeeper {

/// The content of a znode. Null is not the same as empty.
using Data = std::optional<Slice>;

/// Only `Data` preserves null; other types read null as empty. `Slice` and `Data` values share the
/// input's bytes, and all other values are copied.
class JuteReader {
 public:
  static constexpr bool reads = true;

  explicit JuteReader(Slice bytes) : reader_(std::move(bytes)) {}

  /// Returns false if the bytes cannot be parsed. error() then gives the reason.
  template <class... Values>
  bool operator()(Values&... values) {
    return (read(values) && ...);
  }
  bool fail(std::string_view what) { return reader_.fail(Errc::malformed, what); }
  std::size_t remaining() const { return reader_.remaining(); }
  Error error() const { return reader_.error(); }

 private:
  template <class T>
  bool read(T& value) {
    if constexpr (std::is_integral_v<T>) {
      return reader_.integer(value);
    } else if constexpr (std::is_enum_v<T>) {
      std::underlying_type_t<T> number = 0;
      const bool is_read = reader_.integer(number);
      value = static_cast<T>(number);
      return is_read;
    } else {
      return T::fields(*this, value);
    }
  }
  // The vector grows only as elements are read, so a false count allocates nothing.
  template <class T>
  bool read(std::vector<T>& values) {
    std::optional<std::size_t> count;
    if (!read_length(count)) return false;
    for (values.clear(); values.size() < count.value_or(0);) {
      if (!read(values.emplace_back())) return false;
    }
    return true;
  }
  bool read(bool& value);
  bool read(std::string& value);
  bool read(Slice& value);
  bool read(Data& value);
  bool read_length(std::optional<std::size_t>& length);

  codec::Reader reader_;
};

class JuteWriter {
 public:
  static constexpr bool reads = false;

  /// `pause` is called now and then between strings.
  explicit JuteWriter(codec::Encoder& encoder, Pause pause = no_pause)
      : encoder_(encoder), pause_(pause) {}

  template <class... Values>
  bool operator()(const Values&... values) {
    (write(values), ...);
    return true;
  }

 private:
  template <class T>
  void write(const T& value) {
    if constexpr (std::is_integral_v<T>) {
      encoder_.integer(value);
    } else if constexpr (std::is_enum_v<T>) {
      encoder_.integer(static_cast<std::underlying_type_t<T>>(value));
    } else {
      T::fields(*this, value);
    }
  }
  template <class T>
  void write(const std::vector<T>& values) {
    encoder_.integer(static_cast<std::int32_t>(values.size()));
    for (const T& value : values) write(value);
  }
  void write(const bool& value) { encoder_.integer(static_cast<std::uint8_t>(value)); }
  void write(const std::string& value);
  void write(const Slice& value);
  void write(const Data& value);

  codec::Encoder& encoder_;
  Pause pause_;
  std::size_t paused_at_ = 0;  // The encoder's size at the last pause.
};

/// Returns the content of `encoder` as one Slice.
Slice joined(codec::Encoder encoder);

template <class Record>
Slice to_jute(const Record& record) {
  codec::Encoder encoder;
  JuteWriter{encoder}(record);
  return joined(std::move(encoder));
}

/// Bytes after the record are ignored, as ZooKeeper ignores them. Errors: truncated, malformed.
template <class Record>
Result<Record> from_jute(const Slice& bytes) {
  JuteReader reader(bytes);
  Result<Record> record;
  if (!reader(*record)) return reader.error();
  return record;
}

/// Appends a frame: a length, and the records. `pause` is as for JuteWriter.
template <class... Records>
void write_long_frame(codec::Encoder& encoder, Pause pause, const Records&... records) {
  const std::size_t length_at = encoder.mark();
  encoder.integer(std::int32_t{0});
  const std::size_t begin = encoder.size();
  JuteWriter{encoder, pause}(records...);
  encoder.patch(length_at, static_cast<std::int32_t>(encoder.size() - begin));
}

template <class... Records>
void write_frame(codec::Encoder& encoder, const Records&... records) {
  write_long_frame(encoder, no_pause, records...);
}

}  // namespace faultline::zookeeper
