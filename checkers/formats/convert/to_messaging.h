// MessagingConverter: converts events on queues, sets, counters, id generators and banks to a
// history for checkers/messaging.
//
// When a write's value is a collection, it can be Jepsen's [key value] pair, a batch, or a single
// message. Only the reads reveal which, and they may all come at the end. Such values are therefore
// interpreted after the whole history has been read.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/result.h"
#include "checkers/formats/convert/initial_values.h"
#include "checkers/formats/convert/pairing.h"
#include "checkers/formats/names.h"
#include "checkers/formats/request.h"
#include "checkers/formats/tally.h"
#include "checkers/messaging/check.h"

namespace faultline::formats {

/// Whether the test has marked `event` as one of its final reads.
bool is_marked_final(const Event& event);
/// Returns whether `event` records an empty queue as a failure. Such an event either has a word
/// like :empty or :exhausted, or is a failed dequeue without an error.
bool failed_as_empty(const Event& event);

class MessagingConverter {
 public:
  /// For a bank, `initial` is its total or the balance of each account.
  explicit MessagingConverter(messaging::Checker checker, InitialValues initial = {});

  /// Takes the event that `reader` has just read. Errors: malformed, with the position.
  Result<> add(const Event& event, const EventReader& reader);
  const InitialValues& initial() const { return initial_; }
  messaging::History take() &&;

 private:
  // The state of an operation in progress.
  struct Open {
    Request request;
    bool keyed = false;  // Whether the operation's value is a [key value] pair.
  };
  // A collection whose meaning is not known yet.
  struct Undecided {
    std::uint32_t operation = 0;
    Value value;
    bool may_have_key = false;
  };

  Result<> read_initial(const EventReader& reader);
  Result<> begin(const Event& event, const EventReader& reader);
  Result<> end(const Event& event, const EventReader& reader);
  Result<> read_amount(const Value& value, int step, messaging::Operation& add,
                       const EventReader& reader);
  Result<> read_result(const Event& event, const Value& value, std::uint32_t number,
                       const EventReader& reader);
  Result<> read_received(const Event& event, const Value& value, std::uint32_t number,
                         const EventReader& reader);
  Result<> read_balances(const Value& value, messaging::Operation& read, const EventReader& reader);
  void add_value(messaging::Operation& operation, std::int64_t value);
  void add_items(messaging::Operation& operation, const Value& collection);
  bool has_key(const Undecided& undecided) const {
    return undecided.may_have_key && !read_without_pair_;
  }
  bool has_tuples() const;
  void decide(const Undecided& undecided);
  std::uint32_t key_number(const Value& key);
  std::int64_t account_number(const Value& account);

  messaging::Checker checker_;
  InitialValues initial_;
  messaging::History history_;
  NameTable keys_;
  ValueNumbers values_;
  Pairing pairing_;
  Tally tally_;
  std::unordered_map<std::uint32_t, Open> open_;
  Arena arena_;
  std::vector<Undecided> undecided_;
  /// The sent messages, such as "empty", that could be mistaken for an empty-queue result.
  std::set<std::string, std::less<>> sent_words_;
  std::uint32_t events_ = 0;
  std::uint64_t magnitudes_ = 0;    // The sum of the absolute values of all additions to counters.
  bool read_without_pair_ = false;  // If this flag is set, the history has no independent keys.
  bool collections_are_values_ = false;  // Whether a collection is one message rather than a batch.
  /// Whether any read returned a message that is not a collection.
  bool reads_single_values_ = false;
};

}  // namespace faultline::formats
