// Jepsen's bank: transfers move money between accounts, so every read of all accounts finds the
// same total.
//
// Jepsen stores the total in the test's options, not in the history. If no total is given, the most
// common total among the reads is expected.
#include <algorithm>
#include <limits>
#include <optional>

#include "checkers/messaging/object.h"

namespace faultline::messaging {

namespace {

// Returns the sum of the balances, or nothing if a balance is nil. A sum that overflows is clamped
// to the 64-bit range.
std::optional<std::int64_t> total_of(std::span<const std::int64_t> entries) {
  using Limits = std::numeric_limits<std::int64_t>;
  __extension__ __int128 total = 0;
  for (std::size_t i = 1; i < entries.size(); i += 2) {
    if (entries[i] == no_balance) return std::nullopt;
    total += entries[i];
  }
  return static_cast<std::int64_t>(
      std::clamp<decltype(total)>(total, Limits::min(), Limits::max()));
}

struct Total {
  std::int64_t value = 0;
  std::uint32_t reads = 0;
  std::uint32_t first_read = no_row;  // The value is no_row if the test states the total.
};

Total expected_total(const Object& bank, std::span<const std::uint32_t> reads) {
  if (bank.history.total) return {*bank.history.total};
  ValueTable<Total> totals;
  for (const std::uint32_t index : reads) {
    const std::optional<std::int64_t> sum = total_of(bank.values(index));
    if (!sum || bank.values(index).empty()) continue;
    Total& total = totals[*sum];
    if (total.reads++ == 0) total.first_read = index;
  }
  return totals.rows().empty() ? Total()
                               : *std::ranges::max_element(totals.rows(), {}, &Total::reads);
}

void check_accounts(const Object& bank, std::uint32_t read) {
  const std::vector<std::int64_t>& accounts = bank.history.accounts;
  const std::span<const std::int64_t> entries = bank.values(read);
  for (std::size_t i = 0; i < entries.size(); i += 2) {
    const std::int64_t balance = entries[i + 1];
    const auto report = [&](std::string_view name, std::string_view remark) {
      bank.found(name, [&] {
        return Finding{.witness = {read},
                       .sentence = say("{} found {} in account {}{}", op(read),
                                       balance == no_balance ? Sentence("nil") : Sentence(balance),
                                       bank.named(entries[i]), remark)};
      });
    };
    if (!accounts.empty() && !std::ranges::binary_search(accounts, entries[i]))
      report(anomaly::unexpected_account, ", which the bank does not have");
    if (balance < 0)
      report(balance == no_balance ? anomaly::nil_balance : anomaly::negative_balance, "");
  }
}

}  // namespace

void check_bank(const Object& bank) {
  const std::vector<std::uint32_t> reads = bank.ok_reads();
  const Total expected = expected_total(bank, reads);
  for (const std::uint32_t index : reads) {
    check_accounts(bank, index);
    const std::optional<std::int64_t> total = total_of(bank.values(index));
    if (!total || *total == expected.value) continue;

    bank.found(anomaly::wrong_total, [&] {
      const Sentence found = say("the balances that {} read sum to {}", op(index), *total);
      if (expected.first_read == no_row)
        return Finding{.witness = {index}, .sentence = say("{}, not to {}", found, expected.value)};
      return Finding{.witness = {expected.first_read, index},
                     .sentence = say("{}, but those of {} to {}", found, op(expected.first_read),
                                     expected.value)};
    });
  }

  bank.count("reads", reads.size());
  const bool saw_account =
      std::ranges::any_of(reads, [&](std::uint32_t index) { return !bank.values(index).empty(); });
  bank.results.tested |= saw_account;
  if (!saw_account) return bank.doubt("no read has returned an account");
  if (reads.size() == 1 && !bank.history.total)
    bank.doubt(
        "there is only one read, and no total to compare it with; --initial TOTAL states one");
}

}  // namespace faultline::messaging
