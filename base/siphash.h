// SipHash-2-4 of one word: a keyed function whose values cannot be foreseen without the key (Aumasson and Bernstein, 2012).
#pragma once

#include <array>
#include <bit>
#include <cstdint>

namespace faultline {

/// `word` stands for its eight bytes, the least significant first.
constexpr std::uint64_t siphash(const std::array<std::uint8_t, 16>& key, std::uint64_t word) {
  std::array<std::uint64_t, 2> k{};
  for (std::size_t i = 0; i < key.size(); ++i) k[i / 8] |= std::uint64_t{key[i]} << (i % 8 * 8);
  std::array<std::uint64_t, 4> v{k[0] ^ 0x736f6d6570736575, k[1] ^ 0x646f72616e646f6d, k[0] ^ 0x6c7967656e657261,
                                 k[1] ^ 0x7465646279746573};
  const auto mix = [&v](std::size_t sum, std::size_t other, int bits) {
    v[sum] += v[other];
    v[other] = std::rotl(v[other], bits) ^ v[sum];
  };
  const auto rounds = [&](int count) {
    for (int i = 0; i < count; ++i) {
      mix(0, 1, 13);
      v[0] = std::rotl(v[0], 32);
      mix(2, 3, 16);
      mix(0, 3, 21);
      mix(2, 1, 17);
      v[2] = std::rotl(v[2], 32);
    }
  };
  for (const std::uint64_t block : {word, std::uint64_t{sizeof(word)} << 56}) {
    v[3] ^= block;
    rounds(2);
    v[0] ^= block;
  }
  v[2] ^= 0xff;
  rounds(4);
  return v[0] ^ v[1] ^ v[2] ^ v[3];
}

// The authors' test vector for eight bytes.
static_assert(siphash({0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15}, 0x0706050403020100) == 0x93f5f5799a932462);

}  // namespace faultline
