#include "checkers/formats/convert/to_transactions.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "base/sort.h"
#include "checkers/formats/convert/log_history_builder.h"
#include "checkers/formats/write/write_value.h"

namespace faultline::formats {

using transactions::Function;
using transactions::Key;
using transactions::TransactionHistory;
using transactions::TransactionId;

namespace {

constexpr std::size_t small_keys_max = 1u << 20;
constexpr std::uint32_t unknown_key = std::numeric_limits<std::uint32_t>::max();

/// The kind of a micro-operation ("mop" in Elle). `none` means that the value is not a
/// micro-operation.
enum class Mop : std::uint8_t { none, append, write, read };

Mop mop_of(const Value& mop) {
  const std::span<const Value> parts = mop.items();
  if (!mop.is_sequence() || parts.size() < 2 || !parts[0].is_name()) return Mop::none;
  const std::string_view name = parts[0].text();
  if (parts.size() > 3) return Mop::none;
  if (name == "r" || name == "read") return Mop::read;
  if (parts.size() != 3) return Mop::none;
  if (name == "append") return Mop::append;
  return name == "w" || name == "write" ? Mop::write : Mop::none;
}

constexpr std::string_view mop_hint =
    "expected a micro-operation: [:append key value], [:w key value] or [:r key value]";

}  // namespace

Key TransactionConverter::key_of(const Value& value) {
  if (!value.is_integer()) return builder_.key(plain_text(value));
  const fmt::format_int text(value.integer());
  if (value.integer() < 0 || value.integer() >= static_cast<std::int64_t>(small_keys_max))
    return builder_.key({text.data(), text.size()});

  const auto number = static_cast<std::size_t>(value.integer());
  if (number >= small_keys_.size())
    small_keys_.resize(std::max(number + 1, small_keys_.size() * 2), unknown_key);
  if (small_keys_[number] == unknown_key)
    small_keys_[number] = builder_.key({text.data(), text.size()}).value();
  return Key(small_keys_[number]);
}

transactions::Value TransactionConverter::value_of(const Value& value) {
  if (value.is_integer()) return builder_.value(value.integer());
  if (value.is_nil()) return transactions::nil;
  text_.clear();
  append_edn(value, text_);
  return builder_.value(std::string_view(text_));
}

Result<> TransactionConverter::add(const Event& event, const EventReader& reader) {
  if (!event.client) {
    tally_.add_fault(event);
    return {};
  }
  if (builder_.full()) return {};

  const bool statement = TRY(initial_.read(event, reader));
  if (lists_ && !initial_.empty())
    return reader.error("an initial value is stated, but a list starts empty");
  if (statement) return {};

  realtime_ = realtime_ && reader.has_realtime();
  if (event.type == EventType::invoke) {
    TRY(begin(event, reader, true));
    return {};
  }

  std::optional<std::uint32_t> slot = TRY(pairing_.close(event, reader));
  if (!slot) slot = TRY(begin(event, reader, false));
  TRY(complete(event, reader, open_[*slot]));
  open_[*slot].in_use = false;
  free_.push_back(*slot);
  return {};
}

/// Starts a transaction and returns its slot in `open_`. `paired` is false for a completion that
/// has no invocation.
Result<std::uint32_t> TransactionConverter::begin(const Event& event, const EventReader& reader,
                                                  bool paired) {
  if (free_.empty()) {
    free_.push_back(static_cast<std::uint32_t>(open_.size()));
    open_.emplace_back();
  }
  const std::uint32_t slot = free_.back();
  if (paired) TRY(pairing_.open(event, slot, reader));
  free_.pop_back();

  Open& open = open_[slot];
  TRY(read_operations(event, reader, open));
  open.id = builder_.invoke(pairing_.process_of(event, operations_), operations_);
  open.begun = tally_.time_of(event);
  open.in_use = true;
  ++operations_;
  tally_.begun(open.begun);
  return slot;
}

// Reads the micro-operations of an invocation. They are kept until the transaction ends, because
// the completion may not repeat them.
Result<> TransactionConverter::read_operations(const Event& event, const EventReader& reader,
                                               Open& open) {
  open.operations.clear();
  open.writes = false;
  if (!event.value.is_sequence())
    return reader.error(event.value,
                        "the value of a transaction must be a vector of micro-operations");
  for (const Value& mop : event.value.items()) {
    if (mop_of(mop) == Mop::none) return reader.error(mop, mop_hint);
    open.operations.push_back(request_of(mop));
    open.writes = open.writes || open.operations.back().function != Function::read_unknown;
  }
  return {};
}

TransactionConverter::Write TransactionConverter::request_of(const Value& mop) {
  const Mop kind = mop_of(mop);
  const Key key = key_of(mop.items()[1]);
  if (kind == Mop::read) return {key, transactions::Value(0), Function::read_unknown};
  return {key, value_of(mop.items()[2]), kind == Mop::append ? Function::append : Function::write};
}

// Checks that a completion repeats the micro-operations of its invocation. If the completion is not
// ok, its value may instead be an error, or may stop where the transaction was interrupted.
Result<> TransactionConverter::check_result(const Event& event, const EventReader& reader,
                                            const Open& open) {
  const bool ok = event.type == EventType::ok;
  if (ok && !event.value.is_sequence())
    return reader.error(event.value,
                        "the value of a transaction must be a vector of micro-operations");

  const std::span<const Value> mops = event.value.items();
  for (std::size_t i = 0; i < mops.size(); ++i) {
    if (mop_of(mops[i]) == Mop::none)
      return ok ? Result<>(reader.error(mops[i], mop_hint)) : Result<>();
    if (i >= open.operations.size() || request_of(mops[i]) != open.operations[i])
      return reader.error(
          mops[i],
          "the completion must repeat the operations of the invocation, and this one differs");
  }

  if (!ok || mops.size() == open.operations.size()) return {};
  return reader.error(
      event.value,
      fmt::format(
          "the completion must repeat the operations of the invocation: expected {}, found {}",
          open.operations.size(), mops.size()));
}

Result<> TransactionConverter::complete(const Event& event, const EventReader& reader, Open& open) {
  TRY(check_result(event, reader, open));
  const checkers::Outcome outcome = outcome_of(event.type);
  if (outcome == checkers::Outcome::ok) {
    for (std::size_t i = 0; i < open.operations.size(); ++i)
      add_operation(event.value.items()[i], open.operations[i]);
  } else {
    add_known(open);
  }
  builder_.complete(open.id, outcome);
  tally_.ended(open.begun, tally_.time_of(event), outcome, open.writes);
  return {};
}

void TransactionConverter::add_operation(const Value& mop, const Write& request) {
  const std::span<const Value> parts = mop.items();
  const Key key = request.key;
  if (request.function == Function::read_unknown && parts.size() == 3) ++reads_;
  if (request.function == Function::append) {
    builder_.append(key, request.value);
  } else if (request.function == Function::write) {
    builder_.write(key, request.value);
  } else if (parts.size() < 3) {
    builder_.read_unknown(key);
  } else if (lists_ && (parts[2].is_sequence() || parts[2].is_nil())) {
    add_list(key, parts[2]);
  } else {
    builder_.read_register(key, value_of(parts[2]));
  }
}

void TransactionConverter::add_list(Key key, const Value& list) {
  list_.clear();
  for (const Value& item : list.items()) list_.push_back(value_of(item));
  builder_.read_list(key, list_);
}

/// Adds the micro-operations as the invocation states them, so the results of reads are unknown.
void TransactionConverter::add_known(const Open& open) {
  for (const Write& operation : open.operations) {
    if (operation.function == Function::append) {
      builder_.append(operation.key, operation.value);
    } else if (operation.function == Function::write) {
      builder_.write(operation.key, operation.value);
    } else {
      builder_.read_unknown(operation.key);
    }
  }
}

// Returns the initial value of each key. The `sessions` format cannot express nil. So in that
// format, 0 is a key's default initial value unless a transaction writes 0 to that key.
std::vector<transactions::Value> TransactionConverter::initial_versions() {
  constexpr transactions::Value zero{0};
  std::vector<transactions::Value> versions;
  for (const std::string& key : builder_.history().keys)
    versions.push_back(value_of(initial_.of(key)));
  if (realtime_) return versions;

  std::ranges::replace(versions, transactions::nil, zero);
  for (const transactions::MicroOperation& operation : builder_.history().operations) {
    transactions::Value& version = versions[operation.key().value()];
    if (operation.is_write() && operation.value() == zero && version == zero)
      version = transactions::nil;
  }
  return versions;
}

// The checker represents every initial version as nil. If a key has another initial value, a nil in
// the file is an ordinary value.
TransactionHistory TransactionConverter::take_history() {
  if (realtime_ && initial_.empty()) return std::move(builder_).take();
  std::vector<transactions::Value> versions = initial_versions();
  const transactions::Value plain_nil = builder_.value(std::string_view("nil"));
  TransactionHistory history = std::move(builder_).take();
  history.initial = std::move(versions);

  for (transactions::MicroOperation& operation : history.operations) {
    if (operation.function() != Function::read_register && operation.function() != Function::write)
      continue;
    if (operation.value() == history.initial_of(operation.key())) {
      operation.argument = transactions::nil.value();
    } else if (operation.value() == transactions::nil) {
      operation.argument = plain_nil.value();
    }
  }
  return history;
}

ReadTransactions TransactionConverter::take() && {
  std::vector<const Open*> left;
  for (const Open& open : open_) {
    if (open.in_use) left.push_back(&open);
  }
  sort_range(left, {}, [](const Open* open) { return open->id; });
  for (const Open* open : left) {
    add_known(*open);
    builder_.leave_open(open->id);
    tally_.left_open(open->writes);
  }

  builder_.set_has_realtime(realtime_ && !pairing_.completions_only());
  ReadTransactions result;
  result.cut_short = builder_.full();
  result.reads = reads_;
  result.history = take_history();
  result.initial = std::move(initial_);
  result.vacuity = tally_.vacuity();
  // A transaction that writes may read too.
  result.vacuity.ok_polls = result.vacuity.records_read = reads_;
  result.vacuity.partitions = result.history.keys.size();
  return result;
}

}  // namespace faultline::formats
