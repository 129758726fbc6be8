// Definitions shared by the analyses of lists and registers: which transactions took effect, and
// the evidence for an edge.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/isolation/dependency_graph.h"
#include "checkers/isolation/transaction_history.h"

namespace faultline::transactions {

/// The reason why one transaction depends on another: `newer` replaced `older` (ww, rw), or `older`
/// was written and then read (wr).
struct Evidence {
  Key key;
  Value older = nil;
  Value newer = nil;
  bool found = false;
};

/// For each transaction, whether it took effect: either it reported success, or it is indefinite
/// and another transaction read what it wrote.
using Effective = std::vector<bool>;

/// Formats a transaction for use in a sentence: "op 7 {append(x, 1) read(y) -> [2]}".
std::string name_of(const TransactionHistory& history, std::uint32_t transaction);

/// Formats the result of `read`, for example "[1 2 3]". The middle of a long list is omitted.
std::string list_text(const TransactionHistory& history, const MicroOperation& read);

/// Formats a micro-operation, for example "append(x, 3)" or "read(y) -> [1 2]".
std::string operation_text(const TransactionHistory& history, const MicroOperation& operation);

}  // namespace faultline::transactions
