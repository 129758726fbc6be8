#include "checkers/formats/convert/to_messaging.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "base/sort.h"
#include "checkers/formats/convert/log_history_builder.h"
#include "checkers/formats/operation_syntax.h"

namespace faultline::formats {

namespace {

// A family is a group of checkers that read the same operations.
enum class Family : std::uint8_t { queue, set, counter, ids, bank };

Family family_of(messaging::Checker checker) {
  using enum messaging::Checker;
  switch (checker) {
    case total_queue:
    case unordered_queue: return Family::queue;
    case set:
    case set_full:
    case broadcast: return Family::set;
    case counter:
    case g_counter:
    case pn_counter: return Family::counter;
    case unique_ids: return Family::ids;
    case bank: return Family::bank;
  }
  return Family::queue;
}

struct FunctionName {
  Family family;
  std::string_view name;
  messaging::Function function;
  // A counter operation adds `step` times its value, or just `step` if it has no value.
  int step = 0;
};

constexpr auto function_names = [] {
  using enum messaging::Function;
  using enum Family;
  return std::to_array<FunctionName>({{queue, "enqueue", write},
                                      {queue, "publish", write},
                                      {queue, "send", write},
                                      {queue, "dequeue", dequeue},
                                      {queue, "next-message", dequeue},
                                      {queue, "receive", dequeue},
                                      {queue, "consume", dequeue},
                                      {queue, "fetch", fetch},
                                      {queue, "read", fetch},
                                      {queue, "drain", drain},
                                      {set, "add", write},
                                      {set, "broadcast", write},
                                      {set, "publish", write},
                                      {set, "insert", write},
                                      {set, "read", read},
                                      {set, "final-read", read},
                                      {counter, "add", write},
                                      {counter, "inc", write, 1},
                                      {counter, "incr", write, 1},
                                      {counter, "increment", write, 1},
                                      {counter, "dec", write, -1},
                                      {counter, "decr", write, -1},
                                      {counter, "decrement", write, -1},
                                      {counter, "read", read},
                                      {counter, "final-read", read},
                                      {ids, "generate", read},
                                      {bank, "transfer", write},
                                      {bank, "read", read}});
}();

Result<FunctionName> function_named(messaging::Checker checker, const Event& event,
                                    const EventReader& reader) {
  const Family family = family_of(checker);
  for (const FunctionName& function : function_names) {
    if (function.family == family && function.name == event.f) return function;
  }
  // A test uses this operation to make Jepsen replace a client.
  if (event.f == "crash") return FunctionName{family, "crash", messaging::Function::other};

  std::vector<std::string_view> names;
  for (const FunctionName& function : function_names) {
    if (function.family == family) names.push_back(function.name);
  }
  return reader.error(event.fields.find("f"),
                      fmt::format("\"{}\" is not an operation of the workload {}, which has {}. "
                                  "For another workload give --model",
                                  event.f, to_string(checker), fmt::join(names, ", ")));
}

bool is_word_for_empty(const Value& value) {
  constexpr std::array<std::string_view, 3> words{"empty", "exhausted", "caught-up"};
  return value.is_name() && std::ranges::find(words, value.text()) != words.end();
}

}  // namespace

bool is_marked_final(const Event& event) {
  return event.f == "final-read" || event.fields.find("final?").is_true() ||
         event.fields.find("final").is_true();
}

bool failed_as_empty(const Event& event) {
  if (event.type != EventType::fail) return false;
  const Value error = event.error.is_sequence() && !event.error.items().empty()
                          ? event.error.items().front()
                          : event.error;
  const Value value = target_of(event, false).value;
  // Some of Jepsen's clients record an empty queue as a failure without any error.
  const bool is_silent = event.f == "dequeue" && error.is_nil() && value.is_nil() &&
                         !event.fields.contains("exception");
  return is_silent || is_word_for_empty(error) || is_word_for_empty(value);
}

MessagingConverter::MessagingConverter(messaging::Checker checker, InitialValues initial)
    : checker_(checker), initial_(std::move(initial)) {
  keys_.number("");
}

Result<> MessagingConverter::add(const Event& event, const EventReader& reader) {
  if (!event.client) {
    tally_.add_fault(event);
    return {};
  }
  if (TRY(initial_.read(event, reader))) return {};
  if (events_ == 0 && !initial_.empty()) TRY(read_initial(reader));
  if (events_ == messaging::never - 1)
    return reader.error("the history has more than 4 billion events, which is too many");
  return event.type == EventType::invoke ? begin(event, reader) : end(event, reader);
}

Result<> MessagingConverter::read_initial(const EventReader& reader) {
  if (family_of(checker_) != Family::bank)
    return reader.error(
        fmt::format("an initial value is stated, but the workload {} starts with nothing",
                    to_string(checker_)));

  std::vector<Value> amounts;
  for (const auto& [account, balance] : initial_.by_key()) {
    history_.accounts.push_back(account_number(Value::text(account)));
    amounts.push_back(balance);
  }
  if (amounts.empty()) amounts.push_back(initial_.of(""));
  sort_range(history_.accounts);

  std::int64_t total = 0;
  for (const Value& amount : amounts) {
    if (!amount.is_integer() || __builtin_add_overflow(total, amount.integer(), &total))
      return reader.error(
          "a bank starts with an integer as its total, or with an integer for each account");
  }
  history_.total = total;
  return {};
}

Result<> MessagingConverter::begin(const Event& event, const EventReader& reader) {
  const FunctionName function = TRY(function_named(checker_, event, reader));
  const auto number = static_cast<std::uint32_t>(history_.operations.size());
  TRY(pairing_.open(event, number, reader));
  messaging::Operation& operation = history_.operations.emplace_back();
  operation.function = function.function;
  operation.is_final = is_marked_final(event);
  operation.process = event.process.value_or(0);
  operation.begin = events_++;
  operation.begun_at = tally_.time_of(event);
  tally_.begun(operation.begun_at);

  const bool writes = function.function == messaging::Function::write;
  const bool sends = writes && (function.family == Family::queue || function.family == Family::set);
  const Target target = target_of(event, false);
  open_.emplace(number, Open{Request(event.key, sends ? &event.value : nullptr), target.keyed});
  if (sends && event.value.is_collection()) {
    operation.key = key_number(event.key);
    undecided_.push_back({number, arena_.deep_copy(event.value), target.keyed});
    return {};
  }

  operation.key = key_number(target.key);
  if (!writes && function.function != messaging::Function::other && !target.keyed)
    read_without_pair_ = true;
  if (writes && function.family == Family::counter)
    return read_amount(target.value, function.step, operation, reader);

  if (!sends) return {};
  if (target.value.is_nil())
    return reader.error(event.value, "the invocation must have the value that it writes");
  if (is_word_for_empty(target.value)) sent_words_.emplace(target.value.text());
  add_value(operation, values_.number(target.value));
  return {};
}

Result<> MessagingConverter::read_amount(const Value& value, int step, messaging::Operation& add,
                                         const EventReader& reader) {
  if (!value.is_integer() && (step == 0 || !value.is_nil()))
    return reader.error(value, "the value added to a counter must be an integer");
  const std::int64_t amount = value.is_nil() ? 1 : value.integer();
  constexpr std::uint64_t magnitudes_max = std::uint64_t{1} << 62;
  magnitudes_ +=
      amount < 0 ? 0 - static_cast<std::uint64_t>(amount) : static_cast<std::uint64_t>(amount);
  if (magnitudes_ > magnitudes_max)
    return reader.error(value, "the adds are too large: their sum must fit 62 bits");
  add_value(add, step < 0 ? -amount : amount);
  return {};
}

Result<> MessagingConverter::end(const Event& event, const EventReader& reader) {
  const std::optional<std::uint32_t> number = TRY(pairing_.close(event, reader));
  if (!number)
    return reader.error(
        "this completes an operation that was not invoked; the checker needs the invocations too");

  messaging::Operation& operation = history_.operations[*number];
  const bool writes = operation.function == messaging::Function::write;
  operation.outcome = outcome_of(event.type);
  operation.is_final |= is_marked_final(event);
  operation.end = events_++;
  operation.ended_at = tally_.time_of(event);
  tally_.ended(operation.begun_at, operation.ended_at, operation.outcome, writes);

  const auto open = open_.extract(*number);
  if (operation.ok()) TRY(open.mapped().request.check_result(event.key, event.value, reader));
  if (writes || operation.function == messaging::Function::other) return {};
  const Value result = open.mapped().keyed ? target_of(event, false).value : event.value;
  if (operation.function != messaging::Function::read)
    return read_received(event, result, *number, reader);
  return operation.ok() ? read_result(event, result, *number, reader) : Result<>();
}

Result<> MessagingConverter::read_received(const Event& event, const Value& value,
                                           std::uint32_t number, const EventReader& reader) {
  messaging::Operation& read = history_.operations[number];
  const bool single = read.function == messaging::Function::dequeue;
  const auto means_empty = [&] {
    if (value.is_nil()) return true;
    if (is_word_for_empty(value) && !sent_words_.contains(value.text())) return true;
    return value.is_collection() && value.items().empty();
  };

  if (read.outcome == checkers::Outcome::fail) {
    read.found_empty = failed_as_empty(event);
  } else if (!read.ok()) {
    // An interrupted drain may report the messages that it had already received.
    if (!single && value.is_collection()) add_items(read, value);
  } else if (means_empty()) {
    read.found_empty = true;
  } else if (!value.is_collection()) {
    if (!single)
      return reader.error(
          value, fmt::format("the completion of a {} is a collection of messages", event.f));
    reads_single_values_ = true;
    add_value(read, values_.number(value));
  } else if (single) {
    undecided_.push_back({number, arena_.deep_copy(value), false});
  } else {
    add_items(read, value);
  }
  return {};
}

Result<> MessagingConverter::read_result(const Event& event, const Value& value,
                                         std::uint32_t number, const EventReader& reader) {
  messaging::Operation& read = history_.operations[number];
  switch (family_of(checker_)) {
    case Family::bank: return read_balances(value, read, reader);
    case Family::ids: add_value(read, values_.number(value)); break;
    case Family::counter:
      if (!value.is_integer() && !value.is_nil())
        return reader.error(event.value, "the read of a counter returns an integer");
      add_value(read, value.is_nil() ? 0 : value.integer());
      break;
    case Family::queue:
    case Family::set:
      if (!value.is_collection() && !value.is_nil())
        return reader.error(event.value,
                            "the read of a set returns a collection of elements; a number suggests "
                            "--model counter");
      add_items(read, value);
      break;
  }
  return {};
}

// The value is either a map from accounts to balances, or a list of the balances of accounts 0, 1,
// 2, ...
Result<> MessagingConverter::read_balances(const Value& value, messaging::Operation& read,
                                           const EventReader& reader) {
  if (!value.is_map() && !value.is_sequence() && !value.is_nil())
    return reader.error(value, "the read of a bank returns a map from accounts to their balances");
  const std::span<const Value> items = value.items();
  for (std::size_t i = value.is_map() ? 1 : 0; i < items.size(); i += value.is_map() ? 2 : 1) {
    if (!items[i].is_integer() && !items[i].is_nil())
      return reader.error(items[i], "a balance must be an integer");
    add_value(read, value.is_map() ? account_number(items[i - 1]) : static_cast<std::int64_t>(i));
    add_value(read, items[i].is_nil() ? messaging::no_balance : items[i].integer());
  }
  return {};
}

void MessagingConverter::add_value(messaging::Operation& operation, std::int64_t value) {
  if (operation.value_count++ == 0) operation.first_value = history_.values.size();
  history_.values.push_back(value);
}

void MessagingConverter::add_items(messaging::Operation& operation, const Value& collection) {
  for (const Value& item : collection.items()) {
    (item.is_collection() ? collections_are_values_ : reads_single_values_) = true;
    add_value(operation, values_.number(item));
  }
}

// Returns whether the undecided collections are tuples, such as [process number], rather than
// batches. They count as tuples if all have the same size and some share an item.
bool MessagingConverter::has_tuples() const {
  const auto has_other_size = [&](const Undecided& one) {
    return one.value.items().size() != undecided_.front().value.items().size();
  };
  if (std::ranges::any_of(undecided_, has_other_size)) return false;

  ValueNumbers numbers;
  // Maps each item to the first collection that contains it.
  std::unordered_map<std::int64_t, std::int64_t> owners;
  for (const Undecided& write : undecided_) {
    if (history_.operations[write.operation].function != messaging::Function::write ||
        has_key(write))
      continue;
    const std::int64_t whole = numbers.number(write.value);
    for (const Value& item : write.value.items()) {
      if (owners.try_emplace(numbers.number(item), whole).first->second != whole) return true;
    }
  }
  return false;
}

/// Records a deferred collection as a [key value] pair, a single message or a batch.
void MessagingConverter::decide(const Undecided& undecided) {
  messaging::Operation& operation = history_.operations[undecided.operation];
  Value value = undecided.value;
  if (has_key(undecided)) {
    operation.key = key_number(value.items()[0]);
    value = value.items()[1];
  }
  if (!value.is_collection() || collections_are_values_) {
    add_value(operation, values_.number(value));
    return;
  }
  for (const Value& item : value.items()) add_value(operation, values_.number(item));
}

std::uint32_t MessagingConverter::key_number(const Value& key) {
  return key.is_nil() ? 0 : keys_.number(plain_text(key));
}

// The keys of JSON objects are strings, so account 7 is written as "7".
std::int64_t MessagingConverter::account_number(const Value& account) {
  if (!account.is_name()) return values_.number(account);
  const std::string_view text = account.text();
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return values_.number(error == std::errc{} && end == text.data() + text.size()
                            ? Value::integer(number)
                            : Value::text(text));
}

messaging::History MessagingConverter::take() && {
  if (!reads_single_values_ && !collections_are_values_) collections_are_values_ = has_tuples();
  for (const Undecided& undecided : undecided_) decide(undecided);

  std::uint64_t received = 0;
  for (const messaging::Operation& operation : history_.operations) {
    const bool writes = operation.function == messaging::Function::write;
    if (operation.end == messaging::never) tally_.left_open(writes);
    received += writes ? 0 : operation.value_count;
  }

  history_.vacuity = tally_.vacuity();
  if (family_of(checker_) != Family::bank) history_.vacuity.records_read = received;
  history_.names = {.keys = keys_.names(), .texts = values_.texts()};
  return std::move(history_);
}

}  // namespace faultline::formats
