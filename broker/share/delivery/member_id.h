// MemberId: the id of a share group's member. The protocol limits its length (KIP-932), so each
// lock can name its owner without an allocation.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "base/check.h"

namespace faultline::share {

class MemberId {
 public:
  static constexpr std::size_t bytes_max = 36;

  MemberId() = default;
  /// Requires: `id` has at most `bytes_max` bytes.
  explicit MemberId(std::string_view id) : size_(static_cast<std::uint8_t>(id.size())) {
    ENSURE(id.size() <= bytes_max);
    id.copy(bytes_.data(), id.size());
  }

  std::string_view text() const { return {bytes_.data(), size_}; }
  bool operator==(const MemberId& other) const { return text() == other.text(); }

 private:
  std::array<char, bytes_max> bytes_{};
  std::uint8_t size_ = 0;
};

}  // namespace faultline::share
