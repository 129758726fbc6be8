// Writes transactions over registers as r(key,value,session,txn) and w(...), with integers only and
// one session per process.
//
// The notation records committed transactions and individual aborted writes. It has no time, so
// only the order within each process is kept, even if the history has invocations. It also has no
// nil: a read of the initial value is written as a read of 0, which is correct only if no
// transaction writes 0 to that key.
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>
#include <vector>

#include "checkers/formats/convert/pairing.h"
#include "checkers/formats/convert/to_transactions.h"
#include "checkers/formats/write/writers.h"
#include "checkers/isolation/check_transactions.h"

namespace faultline::formats {

namespace {

class SessionWriter final : public EventWriter {
 public:
  SessionWriter(const WriteOptions& options, TextSink sink)
      : EventWriter(Format::sessions, options, std::move(sink)) {}

  Result<> add(const Event& event, const EventReader& reader) override {
    if (!event.client) {
      leave_out("events of faults");
      return {};
    }
    if (states_initial_values(event)) return lose("initial values", event.value, reader);
    if (!options_.lossy) TRY(whole_.add(event, reader));
    if (!event.process) return refuse("needs the process of each transaction", Value(), reader);
    if (event.type == EventType::invoke) return begin(event, reader);

    const bool invoked = TRY(pairing_.close(event, reader)).has_value();
    if (!invoked) writes_of_[*event.process] = TRY(writes(event, reader));
    const auto open = writes_of_.extract(*event.process);
    if (open.empty())
      return refuse("needs a transaction to end in the process that began it",
                    event.fields.find("process"), reader);

    const Writes& known = open.mapped();
    if (event.type == EventType::ok) return commit(event, reader);
    if (event.type == EventType::info && !known.empty()) {
      return refuse("cannot express a transaction of unknown outcome that writes", Value(), reader);
    }
    for (const auto& [key, value] : known) write_line("w", key, value, *event.process, aborted);
    return {};
  }

  Result<> finish() override {
    if (std::ranges::any_of(writes_of_, [](const auto& open) { return !open.second.empty(); }))
      return Error(Errc::unsupported,
                   "the format sessions cannot express a transaction that never ended and writes");

    for (const auto& [key, zero] : zeros_) {
      if (zero.written && zero.nil_read)
        return ambiguous_zero_error(key, "is written as 0 and was read before it had a value");
      if (!zero.written && zero.read)
        return ambiguous_zero_error(key, "was read as 0, which was never written");
    }

    if (verdict_needs_time()) {
      return Error(Errc::unsupported,
                   "the format sessions cannot express real time, and a verdict on this history "
                   "depends on it; --lossy leaves this out");
    }
    flush();
    return {};
  }

 private:
  using Writes = std::vector<std::pair<std::int64_t, std::int64_t>>;
  static constexpr std::int64_t aborted = -1;

  // Records how the history uses the value 0 for one key.
  struct Zero {
    bool written = false;
    bool read = false;
    bool nil_read = false;
  };

  // Returns whether dropping the real-time order would change a verdict on the history. Consumes
  // `whole_`.
  bool verdict_needs_time() {
    using transactions::ConsistencyLevel;
    transactions::TransactionHistory history = std::move(whole_).take().history;
    if (!history.has_realtime) return false;

    const auto outcome = [&](ConsistencyLevel level, bool timed) {
      transactions::TransactionOptions options;
      options.workload = transactions::Workload::rw_register;
      options.level = level;
      history.has_realtime = timed;
      return check_level(history, options).verdict.outcome;
    };
    const auto differs = [&](ConsistencyLevel level) {
      return outcome(level, true) != outcome(level, false);
    };
    return differs(ConsistencyLevel::strict_serializable) ||
           differs(ConsistencyLevel::strong_snapshot_isolation);
  }

  Error ambiguous_zero_error(std::int64_t key, std::string_view what) const {
    return Error(Errc::unsupported, "the format sessions takes 0 for the initial value, but key " +
                                        std::to_string(key) + " " + std::string(what));
  }

  Result<> begin(const Event& event, const EventReader& reader) {
    TRY(pairing_.open(event, 0, reader));
    leave_out("invocations");
    if (writes_of_.emplace(*event.process, TRY(writes(event, reader))).second) return {};
    return refuse("can only have one transaction of a process under way",
                  event.fields.find("process"), reader);
  }

  static bool is_write(const Value& mop) {
    return !mop.items().empty() &&
           (mop.items()[0].text() == "w" || mop.items()[0].text() == "write");
  }

  // Returns the writes that a transaction intends to make.
  Result<Writes> writes(const Event& event, const EventReader& reader) const {
    Writes found;
    for (const Value& mop : event.value.items()) {
      if (is_write(mop)) found.push_back(TRY(numbers(mop, reader)));
    }
    return found;
  }

  // Returns the key and the value of a write, or of a read that returned a value.
  Result<std::pair<std::int64_t, std::int64_t>> numbers(const Value& mop,
                                                        const EventReader& reader) const {
    const std::span<const Value> parts = mop.items();
    if (parts.size() == 3 && parts[1].is_integer() && parts[2].is_integer())
      return std::pair(parts[1].integer(), parts[2].integer());
    return refuse("has integers as keys and values", mop, reader);
  }

  Result<> commit(const Event& event, const EventReader& reader) {
    if (!event.value.is_sequence())
      return reader.error(event.value,
                          "the value of a transaction must be a vector of micro-operations");

    for (const Value& mop : event.value.items()) {
      const std::span<const Value> parts = mop.items();
      const bool nothing = parts.size() < 3 || parts[2].is_nil();
      if (is_write(mop) || !nothing) {
        const auto [key, value] = TRY(numbers(mop, reader));
        if (value == 0 && !is_write(mop) && reader.has_realtime()) zeros_[key].read = true;
        write_line(is_write(mop) ? "w" : "r", key, value, *event.process, transactions_);
      } else if (parts.size() < 2 || !parts[1].is_integer()) {
        return refuse("has integers as keys and values", mop, reader);
      } else if (parts.size() == 3) {
        zeros_[parts[1].integer()].nil_read = true;
        write_line("r", parts[1].integer(), 0, *event.process, transactions_);
      } else {
        leave_out("reads of which nothing is known");
      }
    }

    ++transactions_;
    return {};
  }

  void write_line(std::string_view function, std::int64_t key, std::int64_t value,
                  std::int32_t session, std::int64_t transaction) {
    if (value == 0 && function == "w") zeros_[key].written = true;
    fmt::format_to(std::back_inserter(text_), "{}({},{},{},{})", function, key, value, session,
                   transaction);
    end_line();
  }

  // The history including its times. It stays empty if the conversion may be lossy.
  TransactionConverter whole_{false};
  Pairing pairing_;
  std::map<std::int32_t, Writes> writes_of_;  // The writes of each process's running transaction.
  std::map<std::int64_t, Zero> zeros_;
  std::int64_t transactions_ = 0;
};

}  // namespace

std::unique_ptr<EventWriter> make_session_writer(const WriteOptions& options, TextSink sink) {
  return std::make_unique<SessionWriter>(options, std::move(sink));
}

}  // namespace faultline::formats
