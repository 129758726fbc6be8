// Checks idempotence. The records that a producer sent to a partition must be stored once and in
// order, despite retries and leader changes.
//
// The check uses the epoch and sequence number that successful polls reported for each offset.
// Within an epoch, a producer's sequence numbers increase by one, and wrap to 0 after 2^31-1. A
// missing number is an error only if every offset between its neighbours was polled. Otherwise its
// record may be at an unpolled offset. A poll reports producers for all of its records or for none.
// If it does report them, a record without a producer was sent without idempotence.
#include <algorithm>
#include <tuple>

#include "base/sequence.h"
#include "checkers/log/expiry.h"
#include "checkers/log/log_rules.h"

namespace faultline::checkers {

namespace {

struct Numbered {
  std::uint32_t partition = 0;
  std::int64_t producer = 0;
  std::int64_t offset = 0;
  std::int16_t epoch = 0;
  std::int32_t sequence = 0;
  std::uint32_t rank = 0;  // The rank among the partition's polled offsets.
  std::uint32_t operation = 0;
  std::uint32_t record = 0;

  auto stream() const { return std::tie(partition, producer); }
  auto sort_key() const { return std::tie(partition, producer, offset, operation, record); }
  auto number() const { return std::tie(partition, producer, epoch, sequence); }
};

// Returns each offset row's rank: the running count of offsets that successful polls returned.
std::vector<std::uint32_t> ranks_among_polled(const LogCheck& check) {
  const LogModel& model = check.model;
  std::vector<bool> polled(model.offsets.size(), false);
  for (const LogOperation& operation : check.history.operations) {
    if (operation.outcome != Outcome::ok) continue;
    const RecordRange range = check.history.polled_range(operation);
    for (std::uint32_t r = range.begin; r < range.end; ++r) {
      if (model.offset_rows[r] != no_row) polled[model.offset_rows[r]] = true;
    }
  }

  std::vector<std::uint32_t> ranks(model.offsets.size(), 0);
  std::uint32_t rank = 0;
  for (const std::uint32_t row : model.by_index) ranks[row] = polled[row] ? ++rank : rank;
  return ranks;
}

// Returns one row per offset, as reported by the first poll that returned the offset.
std::vector<Numbered> numbered_records(const LogCheck& check) {
  const LogHistory& history = check.history;
  std::vector<Numbered> all;
  if (history.attributes.empty()) return all;

  const std::vector<std::uint32_t> ranks = ranks_among_polled(check);
  for (std::uint32_t i = 0; i < history.operations.size(); ++i) {
    if (history.operations[i].outcome != Outcome::ok) continue;
    const RecordRange polled = history.polled_range(history.operations[i]);
    for (std::uint32_t r = polled.begin; r < polled.end; ++r) {
      const RecordAttributes& known = history.attributes[r];
      if (known.producer < 0 || known.sequence < 0 || check.model.offset_rows[r] == no_row)
        continue;
      const LogRecord& record = history.records[r];
      all.push_back({record.partition.value(), known.producer, record.offset, known.epoch,
                     known.sequence, ranks[check.model.offset_rows[r]], i, r});
    }
  }

  std::sort(all.begin(), all.end(),
            [](const Numbered& a, const Numbered& b) { return a.sort_key() < b.sort_key(); });
  const auto same = [](const Numbered& a, const Numbered& b) {
    return a.stream() == b.stream() && a.offset == b.offset;
  };
  all.erase(std::unique(all.begin(), all.end(), same), all.end());
  return all;
}

void add(const LogCheck& check, std::string_view name, std::string_view what, const Numbered& a,
         const Numbered& b) {
  check.found.add(name, [&] {
    return Finding{
        .subject = check.history.subject(b.partition),
        .witness = {a.operation, b.operation},
        .sentence = say("in {}, producer {} has epoch {} and sequence {} at offset {}, polled by "
                        "{}, and epoch {} and sequence {} at offset {}, polled by {}: {}",
                        check.history.partitions[b.partition], b.producer, a.epoch, a.sequence,
                        part::Offset{a.offset}, part::Operation{a.operation}, b.epoch, b.sequence,
                        part::Offset{b.offset}, part::Operation{b.operation}, what)};
  });
}

bool may_be_forgotten(const LogCheck& check, const ProducerExpiry& expiry, const Numbered& before,
                      const Numbered& after) {
  return expiry.is_possible_between(check.model.offset_rows[before.record],
                                    check.model.offset_rows[after.record]);
}

void find_repeated(const LogCheck& check, const ProducerExpiry& expiry, std::vector<Numbered> all) {
  std::sort(all.begin(), all.end(), [](const Numbered& a, const Numbered& b) {
    return a.number() != b.number() ? a.number() < b.number() : a.offset < b.offset;
  });
  for (std::size_t i = 1; i < all.size(); ++i) {
    const bool first_repetition = all[i].number() == all[i - 1].number() &&
                                  (i == 1 || all[i - 2].number() != all[i].number());
    if (!first_repetition) continue;
    const std::vector<LogRecord>& records = check.history.records;
    const bool is_copy = records[all[i].record].value == records[all[i - 1].record].value;
    if (is_copy && may_be_forgotten(check, expiry, all[i - 1], all[i])) continue;
    add(check, anomaly::sequence_repeated,
        is_copy ? "the same record twice"
                : "two different records have one number, as when a producer id is given out twice",
        all[i - 1], all[i]);
  }
}

}  // namespace

void find_sequence_errors(const LogCheck& check) {
  const std::vector<Numbered> all = numbered_records(check);
  const ProducerExpiry expiry(check);
  for (std::size_t i = 1; i < all.size(); ++i) {
    const Numbered& before = all[i - 1];
    const Numbered& after = all[i];
    if (before.stream() != after.stream() || before.epoch < after.epoch) continue;
    if (may_be_forgotten(check, expiry, before, after)) continue;
    if (before.epoch > after.epoch) {
      add(check, anomaly::zombie_append, "an append of a producer that had been fenced", before,
          after);
      continue;
    }

    const std::int32_t expected = sequence_after(before.sequence, 1);
    if (after.sequence == expected || after.sequence == before.sequence) continue;
    const bool all_known =
        after.offset - before.offset == std::int64_t{after.rank} - std::int64_t{before.rank};
    if (wrapping_precedes(after.sequence, before.sequence)) {
      add(check, anomaly::sequence_out_of_order, "sent later, and earlier in the log", before,
          after);
    } else if (all_known) {
      add(check, anomaly::sequence_gap, "what was sent between them is not there", before, after);
    }
  }

  find_repeated(check, expiry, all);
}

}  // namespace faultline::checkers
