#include "app/protocols/call_faults.h"

#include <algorithm>

#include "app/trace/statement.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {

const FaultSpec* CallFaults::take(FaultKind kind, const ServerCall& call) {
  return interceptor_.take_fault(call.row, [&](const FaultSpec& fault) {
    return fault.kind == kind && interceptor_.targets_request(fault, *call.kind) &&
           (fault.form != one_record_form || has_held_input(fault, call));
  });
}

/// The first call that names an input decides which one the fault holds up.
bool CallFaults::has_held_input(const FaultSpec& fault, const ServerCall& call) {
  if (call.inputs.empty() || call.responded) return false;
  const auto held = interceptor_.shared.held_inputs.try_emplace(fault.id, call.inputs.front());
  return std::ranges::count(call.inputs, held.first->second) > 0;
}

const FaultSpec* CallFaults::take_error(const ServerCall& call) {
  const FaultSpec* once = take(FaultKind::error_response, call);
  const FaultSpec* fault = once != nullptr ? once : take(FaultKind::lasting_error, call);
  if (fault != nullptr) interceptor_.seen.problems().idle_faults.erase(fault->id);
  return fault;
}

bool CallFaults::is_refused(const ServerCall& call) {
  Interception& shared = interceptor_.shared;
  ConnectionView seen = interceptor_.seen;
  if (call.inputs.empty() || call.kind->purpose != Purpose::write || is_commit(call.kind))
    return false;

  if (const FaultSpec* fault =
          shared.disturbance.bad_input ? nullptr : take(FaultKind::refuse_record, call)) {
    seen.problems().idle_faults.erase(fault->id);
    shared.refused = {statement_of(call), call.inputs.front()};
    shared.disturbance.bad_input = call.inputs.front();
    shared.disturbance.bad_text = seen.outputs().identity.input_ids().id_of(call.inputs.front()) +
                                  ", which " + call.server + " refuses";
    shared.disturbance.affects_key = true;
  }
  return shared.refused && shared.refused->statement == statement_of(call) &&
         std::ranges::count(call.inputs, shared.refused->input) > 0;
}

std::optional<std::set<std::size_t>> CallFaults::failing_items(std::span<const Item> items,
                                                               const FaultSpec* error) {
  std::set<std::size_t> failing;
  if (error != nullptr && error->form != one_record_form) return failing;

  Interception& shared = interceptor_.shared;
  const std::size_t input =
      error == nullptr ? shared.refused->input : shared.held_inputs.at(error->id);
  for (std::size_t index = 0; index < items.size(); ++index) {
    const Item& item = items[index];
    if (std::ranges::count(item.inputs, input) == 0) continue;
    if (error == nullptr && !shared.refused->target) shared.refused->target = item.target;
    if (error != nullptr || item.target == shared.refused->target) failing.insert(index);
  }
  // Another index takes the record, for example as a dead letter.
  if (failing.empty() && !items.empty()) return std::nullopt;
  return failing;
}

}  // namespace faultline::harness
