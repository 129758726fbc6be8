// Checks a grow-only set without a search, if every read returns the whole set. It uses the same
// sweep as for logs, with sets instead of offsets.
//
// The results of the reads must form a chain, in which each set is contained in the next. An
// element was added before the first read that has it and after the last read that lacks it. This
// gives every operation a position: adds are ranked by the first read that has their element,
// followed by the reads of that set. The sweep visits the positions in order. Nothing can take
// effect before the latest invocation so far, so an operation that had ended by then cannot be
// ordered. Sets that are never read whole need none of this, because their elements are checked one
// by one.
#include <algorithm>
#include <tuple>

#include "checkers/flat_index.h"
#include "checkers/linearizability/models.h"
#include "checkers/linearizability/text.h"

namespace faultline::linearizability {
namespace {

class GrowingSet {
 public:
  GrowingSet(std::span<const SetOperation> operations, std::span<const Item> items)
      : operations_(operations), items_(items), index_(items.size()) {}

  std::optional<Decision> decide() {
    if (!collect()) return std::nullopt;
    if (!rank_elements() || !sweep()) decision_.valid = false;
    return std::move(decision_);
  }

 private:
  static constexpr std::uint32_t unseen = no_event;

  struct Element {
    Value value;
    std::uint32_t add;                 // The item index of the add.
    std::uint32_t rank;                // The rank of the first read that contains the element.
    std::uint32_t last_read = unseen;  // The item index of the latest read that contains it.
  };
  struct Rank {
    std::uint32_t rank;
    bool read;
    std::uint32_t invoke;
    std::uint32_t item;

    auto key() const { return std::tie(rank, read, invoke); }
  };

  const std::vector<Value>& elements_of(std::uint32_t item) const {
    return operations_[items_[item].index].output.elements;
  }

  std::uint32_t row_of(Value value) const {
    return index_.find(mixed(value),
                       [&](std::uint32_t row) { return elements_[row].value == value; });
  }

  // Returns false if the algorithm does not apply.
  bool collect() {
    for (std::uint32_t i = 0; i < items_.size(); ++i) {
      const SetOperation& operation = operations_[items_[i].index];
      if (operation.input.kind == SetInput::Kind::read) {
        reads_.push_back(i);
        continue;
      }

      const bool plain = operation.input.kind == SetInput::Kind::add &&
                         (!operation.ok() || operation.output.result != SetOutput::Reply::no);
      if (!plain || row_of(operation.input.element) != checkers::no_row) return false;
      elements_.push_back({operation.input.element, i, unseen});
      index_.insert(mixed(operation.input.element),
                    static_cast<std::uint32_t>(elements_.size() - 1),
                    [&](std::uint32_t row) { return mixed(elements_[row].value); });
    }

    std::sort(reads_.begin(), reads_.end(), [&](std::uint32_t a, std::uint32_t b) {
      return std::tuple(elements_of(a).size(), a) < std::tuple(elements_of(b).size(), b);
    });
    return !reads_.empty();
  }

  // Returns false if the reads do not form a chain of subsets, or if a read has an element twice or
  // has one that was never added.
  bool rank_elements() {
    std::uint32_t rank = 0;
    std::size_t ranked = 0;
    for (std::size_t i = 0; i < reads_.size(); ++i) {
      const std::uint32_t read = reads_[i];
      std::size_t known = 0;
      if (i == 0 || elements_of(read).size() > ranked) ++rank;

      std::size_t added = 0;
      for (const Value value : elements_of(read)) {
        const std::uint32_t row = row_of(value);
        if (row == checkers::no_row || elements_[row].last_read == read) {
          decision_.suspects = {read};
          return false;
        }

        elements_[row].last_read = read;
        if (elements_[row].rank == unseen) {
          elements_[row].rank = rank;
          ++added;
        } else {
          ++known;
        }
      }

      if (known != ranked) {
        suspect_read(read);
        if (i > 0) suspect_read(reads_[i - 1]);
        return false;
      }

      ranked += added;
      positions_.push_back({rank, true, items_[read].invoke, read});
      first_read_.resize(rank + 1, read);
    }
    return true;
  }

  // Returns false if the order of the ranks contradicts real time, because an operation ended
  // before one of its predecessors began.
  bool sweep() {
    for (const Element& element : elements_) {
      const Item& add = items_[element.add];
      if (element.rank != unseen || !add.optional())
        positions_.push_back({element.rank, false, add.invoke, element.add});
    }
    std::sort(positions_.begin(), positions_.end(),
              [](const Rank& a, const Rank& b) { return a.key() < b.key(); });

    const Rank* latest = nullptr;
    for (const Rank& position : positions_) {
      if (latest == nullptr || position.invoke > latest->invoke) latest = &position;
      if (latest->invoke > items_[position.item].completion) {
        suspect(*latest);
        suspect(position);
        return false;
      }
    }
    return true;
  }

  void suspect(const Rank& position) {
    decision_.suspects.push_back(position.item);
    if (position.read) {
      suspect_read(position.item);
    } else if (position.rank != unseen) {
      suspect_read(first_read_[position.rank]);
    }
  }

  // A read is evidence only together with the adds of its elements.
  void suspect_read(std::uint32_t read) {
    decision_.suspects.push_back(read);
    for (const Value value : elements_of(read)) {
      const std::uint32_t row = row_of(value);
      if (row != checkers::no_row) decision_.suspects.push_back(elements_[row].add);
    }
  }

  const std::span<const SetOperation> operations_;
  const std::span<const Item> items_;
  std::vector<Element> elements_;
  checkers::FlatIndex index_;
  std::vector<std::uint32_t> reads_;       // The reads, sorted by size.
  std::vector<std::uint32_t> first_read_;  // The first read of each rank.
  std::vector<Rank> positions_;
  Decision decision_{.algorithm = "set order"};
};

}  // namespace

std::optional<Decision> Set::decide(std::span<const SetOperation> operations,
                                    std::span<const Item> items) const {
  return GrowingSet(operations, items).decide();
}

}  // namespace faultline::linearizability
