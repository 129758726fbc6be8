#include "checkers/formats/read/text_input.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/check.h"

namespace faultline::formats {

namespace {

// A chunk is large enough that few forms cross its end, and small enough to stay in the CPU cache.
constexpr std::size_t chunk_bytes = 256u << 10;

}  // namespace

/// Moves the unconsumed text to the front of the buffer, and counts the discarded lines for
/// position().
void TextInput::forget_consumed() {
  first_ = position(0);
  counted_bytes_ = 0;
  std::copy(window_.begin(), window_.end(), buffer_.begin());
  passed_ = 0;
}

Result<> TextInput::grow() {
  ENSURE(!complete_);
  if (window_.size() >= max_form_bytes) {
    return error(
        0, fmt::format("this event is longer than the limit of {} MiB", max_form_bytes >> 20));
  }

  const std::size_t kept = window_.size();
  if (passed_ > 0) forget_consumed();
  if (buffer_.size() - kept < chunk_bytes) buffer_.resize(std::max(kept * 2, kept + chunk_bytes));

  const Result<std::size_t> count = source_(std::span(buffer_).subspan(kept));
  window_ = std::string_view(buffer_.data(), kept);
  if (!count) return count.error();
  ENSURE(*count <= buffer_.size() - kept);
  window_ = std::string_view(buffer_.data(), kept + *count);
  complete_ = *count == 0;
  return {};
}

void TextInput::consume(std::size_t count) {
  ENSURE(count <= window_.size());
  window_.remove_prefix(count);
  passed_ += count;
  consumed_ += count;
}

TextPosition TextInput::position(std::size_t offset) const {
  const std::string_view before(window_.data() - passed_,
                                passed_ + std::min(offset, window_.size()));
  if (before.size() < counted_bytes_) {
    counted_ = first_;
    counted_bytes_ = 0;
  }

  std::string_view rest = before.substr(counted_bytes_);
  for (std::size_t end = rest.find('\n'); end != std::string_view::npos; end = rest.find('\n')) {
    counted_ = {.line = counted_.line + 1, .column = 1};
    rest.remove_prefix(end + 1);
  }
  counted_.column += rest.size();
  counted_bytes_ = before.size();
  return counted_;
}

Error TextInput::error(TextPosition position, std::string_view message) const {
  return {Errc::malformed,
          fmt::format("{}:{}:{}: {}", name_, position.line, position.column, message)};
}

}  // namespace faultline::formats
