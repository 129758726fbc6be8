// Fact: one change in a cluster, in plain words and with what a causal chain needs to choose among thousands
// (docs/testing/why.md).
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/time.h"

namespace faultline::harness {

struct Fact {
  enum class Kind : std::uint8_t {
    routine,       // what a healthy cluster does after any fault
    notable,       // changes which node holds or decides what
    alarming,      // records or promises are at stake
    fault,         // done to the cluster on purpose
    circumstance,  // of a node's process that has just been ended; the text continues that of the fault
  };
  /// progress: of a partition, and of interest only where something did not happen in time.
  /// witness: an operation of a client that shows the first finding of the rule that `subject` names.
  /// record: a step in the life of the records at `offsets`.
  /// transaction: a step of the present transaction of the client that `subject` names; empty: of any client.
  enum class Scope : std::uint8_t { node, partition, progress, quorum, coordinator, witness, record, transaction };

  Kind kind = Kind::routine;
  Scope scope = Scope::node;
  std::string node{};     // the subject of the sentence; empty: the text is a whole sentence
  std::string subject{};  // the partition, group or transactional id, if it is about one; of a fault, its id
  std::string text{};     // "lost power"
  Duration at{};          // since the start of the trial
  std::vector<std::int64_t> offsets{};
  std::int64_t because_of = -1;  // the offset of another record that brought this about; -1: none
};

using TellFact = std::function<void(Fact fact)>;

}  // namespace faultline::harness
