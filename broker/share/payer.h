// The broker writes a dead letter, but a member has caused it. So the letter counts against that
// member's producer_byte_rate, as if the member had produced it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

#include "base/time.h"

namespace faultline::share {

/// The member that held a record last. After a change of leader it is not known, and both names are
/// empty: the default quotas apply then.
struct Payer {
  std::string principal;
  std::string client_id;
};

/// What a payer's quota allows now.
struct Allowance {
  Duration delay{};  // The time until its debt is paid.
  std::size_t bytes = SIZE_MAX;
};

/// Charges `bytes`, which may be 0, and returns what is left. Does not suspend.
using ChargeLetters = std::function<Allowance(const Payer& payer, std::size_t bytes)>;

}  // namespace faultline::share
