// Facts about the transactions of one partition: which offsets belong to each, and which marker ended it.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "broker/replica/rules/producer_state.h"
#include "harness/systems/kafka/explain/fact.h"

namespace faultline::harness {

class TransactionFacts {
 public:
  /// The leader has appended from offset `from` on, and `producers` is its state since then. The facts have no node yet.
  std::vector<Fact> appended(const std::string& partition, const replication::ProducerStates& producers, std::int64_t from);

 private:
  std::map<replication::ProducerId, std::vector<std::int64_t>> open_;  // the offsets of each open transaction, ascending
};

}  // namespace faultline::harness
