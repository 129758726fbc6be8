#include "broker/catalog/catalog.h"

#include <algorithm>
#include <array>
#include <cstddef>

#include "broker/catalog/bugs.h"
#include "broker/catalog/probes.h"

namespace faultline {
namespace {

template <class T, std::size_t N, std::size_t M>
constexpr std::array<T, N + M> concatenated(const std::array<T, N>& first,
                                            const std::array<T, M>& second) {
  std::array<T, N + M> both{};
  std::ranges::copy(second, std::ranges::copy(first, both.begin()).out);
  return both;
}

constexpr auto all_probes = concatenated(probes::of_quorum, probes::of_broker);
constexpr auto all_bugs = concatenated(bugs::of_broker, bugs::of_quorum);

}  // namespace

std::span<const Probe* const> broker_probes() { return all_probes; }
std::span<const Bug* const> broker_bugs() { return all_bugs; }

}  // namespace faultline
