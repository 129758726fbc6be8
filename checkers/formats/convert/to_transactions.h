// TransactionConverter: converts transaction events to a history for the transaction checkers
// (checkers/isolation).
//
// A transaction is an operation whose value is a vector of micro-operations in Elle's notation.
// Lists use [:append k v] and [:r k [v ...]]. Registers use [:w k v] and [:r k v]. The invocation
// states the writes. The results of reads are known only if the transaction completes as ok.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/result.h"
#include "checkers/formats/convert/initial_values.h"
#include "checkers/formats/convert/pairing.h"
#include "checkers/formats/tally.h"
#include "checkers/isolation/transaction_history.h"

namespace faultline::formats {

struct ReadTransactions {
  transactions::TransactionHistory history;
  InitialValues initial;
  checkers::Vacuity vacuity;
  /// True if the history was too long for 32-bit indices, so that the rest was not read.
  bool cut_short = false;
  std::uint64_t reads = 0;  // The micro-operations that have returned a value.
};

class TransactionConverter {
 public:
  /// `lists` says whether reads return lists (list-append) or single values (rw-register).
  explicit TransactionConverter(bool lists, InitialValues initial = {})
      : lists_(lists), initial_(std::move(initial)) {}

  /// Takes the event that `reader` has just read. Errors: malformed, with the position.
  Result<> add(const Event& event, const EventReader& reader);
  ReadTransactions take() &&;

 private:
  struct Write {
    transactions::Key key;
    transactions::Value value{0};
    // The function is `append`, `write` or `read_unknown`.
    transactions::Function function = transactions::Function::write;

    bool operator==(const Write&) const = default;
  };
  // A transaction in progress. Slots are reused, together with the memory of their lists.
  struct Open {
    transactions::TransactionId id;
    Time begun{};
    std::vector<Write> operations;
    bool writes = false;
    bool in_use = false;
  };

  Result<std::uint32_t> begin(const Event& event, const EventReader& reader, bool paired);
  Result<> read_operations(const Event& event, const EventReader& reader, Open& open);
  Result<> complete(const Event& event, const EventReader& reader, Open& open);
  Write request_of(const Value& mop);
  Result<> check_result(const Event& event, const EventReader& reader, const Open& open);
  void add_operation(const Value& mop, const Write& request);
  void add_list(transactions::Key key, const Value& list);
  void add_known(const Open& open);
  std::vector<transactions::Value> initial_versions();
  transactions::TransactionHistory take_history();
  transactions::Key key_of(const Value& value);
  transactions::Value value_of(const Value& value);

  const bool lists_;
  InitialValues initial_;
  bool realtime_ = true;
  transactions::TransactionHistoryBuilder builder_;
  Pairing pairing_;
  Tally tally_;
  std::vector<Open> open_;
  std::vector<std::uint32_t> free_;
  std::vector<transactions::Value> list_;
  /// A lookup table for keys that are small integers. An entry is unknown_key until its key first
  /// occurs.
  std::vector<std::uint32_t> small_keys_;
  std::string text_;
  std::uint32_t operations_ = 0;
  std::uint64_t reads_ = 0;
};

}  // namespace faultline::formats
