#include "zookeeper/protocol/jute.h"

namespace faultline::zookeeper {

bool JuteReader::read_length(std::optional<std::size_t>& length) {
  std::int32_t number = 0;
  if (!reader_.integer(number)) return false;
  if (number >= 0) length = static_cast<std::size_t>(number);
  return number >= -1 || fail("a negative length");
}

bool JuteReader::read(bool& value) {
  std::uint8_t byte = 0;
  const bool is_read = reader_.integer(byte);
  value = byte != 0;
  return is_read;
}

bool JuteReader::read(std::string& value) {
  std::optional<std::size_t> length;
  return read_length(length) && reader_.text(length.value_or(0), value);
}

bool JuteReader::read(Slice& value) {
  std::optional<std::size_t> length;
  return read_length(length) && reader_.slice(length.value_or(0), value);
}

bool JuteReader::read(Data& value) {
  std::optional<std::size_t> length;
  value.reset();
  return read_length(length) && (!length || reader_.slice(*length, value.emplace()));
}

void JuteWriter::write(const std::string& value) {
  encoder_.integer(static_cast<std::int32_t>(value.size()));
  encoder_.bytes(as_bytes(value));

  constexpr std::size_t bytes_between_pauses = 64 << 10;
  if (encoder_.size() < paused_at_ + bytes_between_pauses) return;
  paused_at_ = encoder_.size();
  pause_();
}

void JuteWriter::write(const Slice& value) {
  encoder_.integer(static_cast<std::int32_t>(value.size()));
  encoder_.splice(value);
}

void JuteWriter::write(const Data& value) {
  value ? write(*value) : encoder_.integer(std::int32_t{-1});
}

Slice joined(codec::Encoder encoder) {
  const std::vector<Slice> pieces = std::move(encoder).finish();
  return pieces.size() == 1 ? pieces.front() : concatenate(pieces);
}

}  // namespace faultline::zookeeper
