// Jepsen's checkers for sets that only grow. `set` looks at the last read, and `set-full` follows
// each element through all reads.
//
// An element becomes *known* when its add is acknowledged or a read returns it. Every read that
// begins later must return it. The checker numbers the reads in invocation order, and visits only
// the elements that each read returned. A gap in an element's read numbers reveals a read that
// missed it. So the cost is proportional to the size of the history, not to reads times elements.
#include <fmt/format.h>

#include <algorithm>

#include "checkers/messaging/object.h"

namespace faultline::messaging {

namespace {

// Records which reads in a series contained an element. Reads are numbered from 1, and 0 means no
// read.
struct Sightings {
  std::uint32_t last_present = 0;
  std::uint32_t last_gap = 0;  // The last read before last_present that lacked the element.

  void note(std::uint32_t read) {
    if (read > last_present + 1) last_gap = read - 1;
    last_present = read;
  }
  std::uint32_t last_absent(std::size_t reads) const {
    return last_present == reads ? last_gap : static_cast<std::uint32_t>(reads);
  }
};

struct Element {
  std::int64_t value = 0;
  std::uint32_t add = no_row;    // The first add of the element.
  std::uint32_t known = no_row;  // The add or read whose completion made the element known.
  bool acknowledged = false;
  bool all_failed = true;  // Whether all adds of the element failed.
  bool unexpected = false;
  bool repeated = false;  // Whether a single read returned the element more than once.
  Sightings in_reads{};
  Sightings in_final_reads{};
};

class SetChecker {
 public:
  /// `reads` lists the reads to check, in invocation order.
  SetChecker(const Object& set, std::vector<std::uint32_t> reads)
      : set_(set), reads_(std::move(reads)), final_reads_(set.final_among(reads_)) {
    for (const std::uint32_t index : set.operations) {
      if (set.at(index).function == Function::write) note_add(index);
    }

    std::uint32_t finals = 0;
    for (std::uint32_t number = 1; number <= reads_.size(); ++number) {
      const bool is_final =
          finals < final_reads_.size() && final_reads_[finals] == reads_[number - 1];
      note_read(number, is_final ? ++finals : 0);
    }
  }

  /// Checks each element. With `over_time`, also reports stale elements and latencies.
  void check(bool over_time) {
    for (const Element& element : elements_.rows()) {
      if (element.add != no_row) check_element(element, over_time);
    }

    set_.count("attempted", attempted_);
    set_.count("acknowledged", loss_.records);
    set_.count(over_time ? "stable" : "present", stable_);
    if (over_time) set_.count("stale", stale_);
    set_.count("recovered", recovered_);
    set_.count("lost", lost_);
    set_.count("never-read", over_time ? attempted_ - stable_ - lost_ : loss_.unknown);
    set_.count_messages(loss_, acknowledged_read_);
    set_.results.tested |= decided_any();
  }

  bool decided_any() const { return stable_ + lost_ > 0; }
  const checkers::Loss& loss() const { return loss_; }

 private:
  void make_known(Element& element, std::uint32_t index) const {
    if (element.known == no_row || set_.at(index).end < set_.at(element.known).end)
      element.known = index;
  }

  void note_add(std::uint32_t index) {
    const Operation& add = set_.at(index);
    for (const std::int64_t value : set_.values(index)) {
      Element& element = elements_[value];
      element.add = std::min(element.add, index);
      element.all_failed &= add.outcome == Outcome::fail;
      element.acknowledged |= add.ok();
      if (add.ok()) make_known(element, index);
    }
  }

  // `final_number` is the read's number among the final reads, or 0 if the read is not final.
  void note_read(std::uint32_t number, std::uint32_t final_number) {
    const std::uint32_t index = reads_[number - 1];
    for (const std::int64_t value : set_.values(index)) {
      Element& element = elements_[value];
      if (element.add == no_row || set_.at(element.add).begin > set_.at(index).end) {
        if (!std::exchange(element.unexpected, true))
          report_read(anomaly::unexpected_element, index, value, ", which no client had added");
        continue;
      }

      if (element.in_reads.last_present == number && !std::exchange(element.repeated, true))
        report_read(anomaly::duplicate_elements, index, value, " more than once");
      if (element.in_reads.last_present == 0 && element.all_failed)
        report_read(anomaly::aborted_read, index, value, ", although its add had failed");

      make_known(element, index);
      element.in_reads.note(number);
      if (final_number != 0) element.in_final_reads.note(final_number);
    }
  }

  void report_read(std::string_view name, std::uint32_t read, std::int64_t value,
                   std::string_view remark) const {
    set_.found(name, [&] {
      return Finding{.witness = {read},
                     .sentence = say("{} returned {}{}", op(read), set_.named(value), remark)};
    });
  }

  // Returns the last of `reads` that began after the element was known but lacks the element, or
  // no_row.
  std::uint32_t last_miss(const Element& element, const Sightings& sightings,
                          std::span<const std::uint32_t> reads) const {
    const std::uint32_t absent = sightings.last_absent(reads.size());
    if (absent == 0 || element.known == no_row) return no_row;
    return set_.at(reads[absent - 1]).begin > set_.at(element.known).end ? reads[absent - 1]
                                                                         : no_row;
  }

  void report_miss(std::string_view name, const Element& element, std::uint32_t read,
                   std::string_view remark) const {
    set_.found(name, [&] {
      const bool added = set_.at(element.known).function == Function::write;
      return Finding{
          .witness = {element.known, read},
          .sentence = say("{} was {} to {}, but {}, which began later, did not return it; {}",
                          set_.named(element.value), added ? "acknowledged" : "returned",
                          op(element.known), op(read), remark)};
    });
  }

  // Returns the time from when the element became known to the invocation of `read`.
  Duration latency(const Element& element, std::uint32_t read) const {
    return read == no_row
               ? Duration()
               : std::max(Duration(), set_.at(read).begun_at - set_.at(element.known).ended_at);
  }

  void check_element(const Element& element, bool over_time) {
    const std::uint32_t present = element.in_reads.last_present;
    const bool in_last_read = present != 0 && present == reads_.size();
    const std::uint32_t miss = last_miss(element, element.in_reads, reads_);
    // The element is lost if the last read missed it, or if any final read did.
    const std::uint32_t loss = in_last_read || miss == no_row
                                   ? last_miss(element, element.in_final_reads, final_reads_)
                                   : miss;

    ++attempted_;
    recovered_ += present != 0 && !element.acknowledged ? 1 : 0;
    if (element.acknowledged) {
      loss_ += {1, loss != no_row ? 1u : 0u, loss == no_row && !in_last_read ? 1u : 0u};
      acknowledged_read_ += present != 0 ? 1 : 0;
    }

    if (loss != no_row) {
      ++lost_;
      report_miss(anomaly::lost_element, element, loss,
                  set_.at(loss).is_final ? "that is a final read" : "that is the last read");
      if (over_time)
        set_.results.lost_latencies.push_back(
            latency(element, present == 0 ? no_row : reads_[present - 1]));
    } else if (in_last_read) {
      ++stable_;
      if (over_time) set_.results.stable_latencies.push_back(latency(element, miss));
      if (miss == no_row) return;
      ++stale_;
      report_miss(anomaly::stale_element, element, miss, "all reads after that did");
    }
  }

  const Object& set_;
  const std::vector<std::uint32_t> reads_;
  const std::vector<std::uint32_t> final_reads_;
  ValueTable<Element> elements_;

  checkers::Loss loss_;
  std::uint64_t attempted_ = 0;
  std::uint64_t acknowledged_read_ = 0;
  std::uint64_t stable_ = 0;
  std::uint64_t stale_ = 0;
  std::uint64_t recovered_ = 0;
  std::uint64_t lost_ = 0;
};

void doubt_unread(const Object& set, const checkers::Loss& loss) {
  if (loss.unknown == 0) return;
  set.doubt(fmt::format(
      "no read has looked at the set since {} of its {} acknowledged elements were added",
      loss.unknown, loss.records));
}

}  // namespace

void check_set(const Object& set) {
  std::vector<std::uint32_t> reads = set.ok_reads();
  if (!reads.empty()) reads = {reads.back()};
  SetChecker checker(set, std::move(reads));
  checker.check(false);
  doubt_unread(set, checker.loss());
}

void check_set_full(const Object& set) {
  SetChecker checker(set, set.ok_reads());
  checker.check(true);
  // A test that reads continuously need not read again at its end, so its last adds may stay
  // unread. But if the test has final reads, every acknowledged add must be followed by a read.
  const auto is_final_read = [&](std::uint32_t index) { return set.at(index).is_final; };
  if (!checker.decided_any() || std::ranges::any_of(set.operations, is_final_read))
    doubt_unread(set, checker.loss());
}

}  // namespace faultline::messaging
