// A record's number combines its sender and its index in one integer, because histories and
// payloads hold integers. With checkers::Names::senders it prints as "bulky-0#17".
#pragma once

#include <cstdint>

#include "checkers/sentence.h"

namespace faultline::harness {

/// Returns the number of record `index` of a client. Both clients and records count from 0. Every
/// number is too large to be mistaken for an offset.
constexpr std::int64_t record_number(std::uint32_t client, std::uint32_t index) {
  return (std::int64_t{client} + 1) * checkers::values_per_sender + index;
}

}  // namespace faultline::harness
