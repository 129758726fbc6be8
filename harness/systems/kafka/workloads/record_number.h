// A record's number combines its sender and its index in one integer, because histories and
// payloads hold integers. With checkers::Names::senders it prints as "bulky-0#17".
#pragma once

#include <cstdint>

#include "checkers/sentence.h"

namespace faultline::harness {

/// The number of record `index` of a client. Clients count from 0, records as well. No number is small enough to be taken for an
/// offset.
constexpr std::int64_t record_number(std::uint32_t client, std::uint32_t index) {
  return (std::int64_t{client} + 1) * checkers::values_per_sender + index;
}

}  // namespace faultline::harness
