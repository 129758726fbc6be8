// InputFaults applies the faults that change an application's input: a bad record, a repeated one,
// and a new partition. Each waits for the next burst, so that other records are fetched with it.
#pragma once

#include <list>

#include "app/io/input.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

class InputFaults {
 public:
  /// Requires: the arguments outlive this object.
  InputFaults(const Scenario& scenario, ProblemTrace& trace, Disturbance& disturbance)
      : scenario_(scenario), trace_(trace), disturbance_(disturbance) {}

  /// Requires: changes_input(fault.kind), and the fault outlives this object.
  void inject(const FaultSpec& fault);
  /// Changes the records that `writer` is about to write. Suspends. Errors: those of `writer`.
  Result<> apply(std::vector<InputRecord>& records, bool is_burst, InputWriter& writer);
  void on_fed(const InputRecord& input, const Receipt& receipt);

 private:
  /// The records that go where `model` went now go to `partition`.
  struct Move {
    client::ProducerRecord model;
    std::int32_t partition = 0;
  };

  /// Returns: whether the fault applies to this record. If so, it may have added one behind it.
  Result<bool> apply_at(std::size_t index, const FaultSpec& fault,
                        std::vector<InputRecord>& records, InputWriter& writer);

  const Scenario& scenario_;
  ProblemTrace& trace_;
  Disturbance& disturbance_;
  std::list<const FaultSpec*> waiting_;
  std::string bad_form_;
  std::optional<Move> move_;
};

}  // namespace faultline::harness
