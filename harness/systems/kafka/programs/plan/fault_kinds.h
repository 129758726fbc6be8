// The kinds of fault of `faultline app`. A kind is one row of its result, and one word of --faults.
//
// A kind has several forms, such as one for each error code. A form is the faults of a scenario that wait for one probe.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "harness/scenario/scenario.h"
#include "harness/systems/kafka/programs/observation.h"
#include "harness/systems/kafka/programs/wire/request_probes.h"

namespace faultline::harness {

/// Those that cost little and find most come first. The last two combine the others.
enum class Aim : std::uint8_t {
  kill,
  lost_response,
  cut_off,
  sigterm,
  error_response,
  move,
  late_response,
  pause,
  metadata,
  network,
  disk_full,
  outage,
  broker_down,
  pairs,
  random,
};

struct AimedKind {
  Aim aim;
  std::string_view name;
  std::string_view what;

  bool is_combination() const { return aim >= Aim::pairs; }
};

/// In the order of Aim.
std::span<const AimedKind> aimed_kinds();

/// Before or after one kind of request.
struct Moment {
  const RequestProbes* request;
  bool is_after;

  const Probe& probe() const { return is_after ? request->after : request->before; }
};

using FaultForm = std::vector<FaultSpec>;

/// What the faults are fitted to.
struct FaultSetting {
  const Scenario& fault_free;
  const Observation& baseline;
  bool has_fatal_faults = false;  // also those that a correct program need not survive
};

/// The forms that make sense at that moment, the most telling one first. They have no time yet.
std::vector<FaultForm> forms_of(Aim aim, const Moment& moment, const FaultSetting& setting);

/// For how long a fault keeps the program from its work.
Duration length_of(const FaultSpec& fault);

}  // namespace faultline::harness
