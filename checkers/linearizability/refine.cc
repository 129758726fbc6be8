// Reduces the indefinite operations on registers, mutexes, sets and znodes, without changing the
// verdict. An operation is dropped if no result can depend on it, and bounded if some result must.
// Operations that no result can tell apart are marked as alike.
//
// The key-value store is in refine_texts.cc. The queue, the stack and the log are in sequences.cc.
#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <string_view>
#include <tuple>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "base/sort.h"
#include "checkers/linearizability/models.h"
#include "checkers/linearizability/seen.h"

namespace faultline::linearizability {
namespace {

// Finds the values of a register that some result may depend on.
class RegisterNeeds {
 public:
  RegisterNeeds(Value initial, std::span<const RegisterOperation> operations,
                std::span<const Item> items) {
    ++values_[initial].sources;
    std::unordered_multimap<Value, Value> expected_by_result;
    for (const Item& item : items) {
      const RegisterOperation& operation = operations[item.index];
      add(operation);
      if (operation.input.kind == Kind::cas && !operation.ok())
        expected_by_result.emplace(operation.input.value, operation.input.expected);
    }

    std::vector<std::pair<std::uint32_t, Value>> needed;
    for (const Item& item : items) {
      const RegisterInput& input = operations[item.index].input;
      if (input.kind == Kind::cas && item.optional() && of(input.value).is_needed)
        needed.emplace_back(of(input.value).first, input.value);
    }
    // The earliest needs go first, so that each value is bounded only once.
    sort_range(needed);
    needed.erase(std::ranges::unique(needed).begin(), needed.end());
    for (const auto& [first, value] : needed) need_expected_values(value, expected_by_result);
  }

  const Seen& of(Value value) const { return values_.at(value); }
  // Returns the last completion of a failed cas that expected `value`, or 0.
  std::uint32_t last_refusal(Value value) const {
    const auto found = refusals_.find(value);
    return found == refusals_.end() ? 0 : found->second;
  }

  // Even a value that nobody has seen can be the reason why a cas failed.
  bool may_matter(const RegisterInput& change, std::uint32_t invoke) const {
    if (of(change.value).is_needed) return true;
    return change.kind == Kind::cas ? last_refusal(change.expected) > invoke : !refusals_.empty();
  }

 private:
  using Kind = RegisterInput::Kind;

  // An indefinite cas that may have written a needed value needs its expected value, and so on. If
  // it is the only source, the need is as certain as that of its value.
  void need_expected_values(Value result,
                            const std::unordered_multimap<Value, Value>& expected_by_result) {
    for (std::vector<Value> open{result}; !open.empty();) {
      const Seen& written = of(open.back());
      const std::uint32_t by = written.sources == 1 ? written.first : no_event;
      const auto [begin, end] = expected_by_result.equal_range(open.back());
      open.pop_back();
      for (auto cas = begin; cas != end; ++cas) {
        Seen& expected = values_[cas->second];
        if (!expected.is_needed || by < expected.first) open.push_back(cas->second);
        expected.need_by(by);
      }
    }
  }

  void add(const RegisterOperation& operation) {
    const RegisterInput& input = operation.input;
    if (input.kind == Kind::read) {
      values_[operation.output.value].need_by(operation.completion_index);
      return;
    }
    if (input.kind == Kind::cas && operation.ok()) {
      if (!operation.output.succeeded) {
        refusals_[input.expected] =
            std::max(last_refusal(input.expected), operation.completion_index);
        return;
      }
      values_[input.expected].need_by(operation.completion_index);
    }
    ++values_[input.value].sources;
  }

  std::unordered_map<Value, Seen> values_;
  std::unordered_map<Value, std::uint32_t> refusals_;
};

// Returns whether the result of a completed operation on one element shows that the element was in
// the set before, or nothing if the result is not known.
std::optional<bool> was_present(const SetOperation& operation) {
  if (operation.output.result == SetOutput::Reply::not_told) return std::nullopt;
  const bool yes = operation.output.result == SetOutput::Reply::yes;
  return operation.input.kind == SetInput::Kind::add ? !yes : yes;
}

// The last completions of operations that found an element present and absent.
struct LastSightings {
  std::uint32_t present = 0;
  std::uint32_t absent = 0;
  bool may_be_added = false;
};

// Adds what the reads of the whole set say about `elements`. The cost is that of reading the
// results once, because an element leaves `always_present` at the last read that lacks it.
void add_whole_reads(std::vector<const SetOperation*> reads,
                     std::map<Value, LastSightings>& elements) {
  sort_range(reads, std::greater(), &SetOperation::completion_index);
  std::vector<Value> always_present;
  for (const auto& [element, last] : elements) always_present.push_back(element);

  for (const SetOperation* read : reads) {
    std::vector<Value> found;
    for (const Value element : read->output.elements) {
      const auto known = elements.find(element);
      if (known == elements.end()) continue;
      known->second.present = std::max(known->second.present, read->completion_index);
      found.push_back(element);
    }
    sort_range(found);
    std::erase_if(always_present, [&](Value element) {
      if (std::ranges::binary_search(found, element)) return false;
      elements[element].absent = std::max(elements[element].absent, read->completion_index);
      return true;
    });
  }
}

}  // namespace

void Register::refine(std::span<const RegisterOperation> operations,
                      std::vector<Item>& items) const {
  if (!has_indefinite(items)) return;
  const RegisterNeeds needs(initial_state(*this, operations, items), operations, items);
  std::erase_if(items, [&](const Item& item) {
    return item.optional() && !needs.may_matter(operations[item.index].input, item.invoke);
  });

  std::uint32_t unseen_write = no_event;
  for (Item& item : items) {
    if (!item.optional()) continue;
    const RegisterInput& input = operations[item.index].input;
    const Seen& seen = needs.of(input.value);
    seen.bound(item);
    if (input.kind == RegisterInput::Kind::cas || seen.is_needed) continue;

    // Only a failed cas that expected the value can tell it from other values that nobody needs.
    if (const std::uint32_t refusal = needs.last_refusal(input.value); refusal > item.invoke) {
      if (seen.sources == 1) item.distinct_until = refusal;
      continue;
    }
    if (unseen_write == no_event) unseen_write = item.index;
    item.like = unseen_write;
  }
}

void MultiRegister::refine(std::span<const MultiRegisterOperation> operations,
                           std::vector<Item>& items) const {
  if (!has_indefinite(items)) return;
  std::map<std::pair<Key, Value>, Seen> values;
  const auto seen = [&](Key key, Value value) -> Seen& {
    const Seen at_first{.sources = value == start.of(key) ? 1U : 0U};
    return values.try_emplace({key, value}, at_first).first->second;
  };

  for (const Item& item : items) {
    const MultiRegisterOperation& operation = operations[item.index];
    for (std::size_t i = 0; i < operation.input.accesses.size(); ++i) {
      const MultiRegisterInput::Access& access = operation.input.accesses[i];
      if (access.write) {
        ++seen(access.key, access.value).sources;
      } else if (operation.ok() && i < operation.output.values.size()) {
        seen(access.key, operation.output.values[i]).need_by(item.completion);
      }
    }
  }

  std::erase_if(items, [&](Item& item) {
    if (!item.optional()) return false;
    bool is_needed = false;
    for (const MultiRegisterInput::Access& access : operations[item.index].input.accesses) {
      if (!access.write) continue;
      const Seen& written = seen(access.key, access.value);
      written.bound(item);
      is_needed |= written.is_needed;
    }
    return !is_needed;
  });
}

// If owners are checked, a caller that releases nothing later keeps the mutex for ever. That can
// explain only refusals, and it does not matter who the caller is.
void Mutex::refine(std::span<const MutexOperation> operations, std::vector<Item>& items) const {
  if (!has_indefinite(items)) return;
  std::unordered_map<std::int32_t, std::uint32_t> last_release;
  bool has_refusal = false;
  for (const Item& item : items) {
    const MutexOperation& operation = operations[item.index];
    has_refusal |= operation.ok() && !operation.output.granted;
    if (operation.input.kind == MutexInput::Kind::acquire) continue;
    std::uint32_t& last = last_release[operation.input.owner];
    last = std::max(last, item.completion);
  }

  std::map<MutexInput::Kind, std::uint32_t> first_of_kind;
  std::erase_if(items, [&](Item& item) {
    if (!item.optional()) return false;
    const MutexInput& input = operations[item.index].input;
    if (check_owner && last_release[input.owner] > item.invoke) return false;
    item.like = first_of_kind.try_emplace(input.kind, item.index).first->second;
    return check_owner && !has_refusal;
  });
}

// An add matters only if the element was found present later, and a remove only if it was found
// absent.
void Set::refine(std::span<const SetOperation> operations, std::vector<Item>& items) const {
  std::map<Value, LastSightings> elements;
  for (const Item& item : items) {
    if (item.optional()) elements.try_emplace(operations[item.index].input.element);
  }
  if (elements.empty()) return;

  std::vector<const SetOperation*> reads;
  for (const Item& item : items) {
    const SetOperation& operation = operations[item.index];
    if (item.optional()) continue;
    if (operation.input.kind == SetInput::Kind::read) {
      reads.push_back(&operation);
      continue;
    }
    const auto known = elements.find(operation.input.element);
    if (known == elements.end()) continue;
    known->second.may_be_added |= operation.input.kind == SetInput::Kind::add;
    if (const std::optional<bool> present = was_present(operation)) {
      std::uint32_t& last = *present ? known->second.present : known->second.absent;
      last = std::max(last, item.completion);
    }
  }
  add_whole_reads(std::move(reads), elements);

  std::erase_if(items, [&](const Item& item) {
    if (!item.optional()) return false;
    const SetInput& input = operations[item.index].input;
    const LastSightings& last = elements.at(input.element);
    if (input.kind == SetInput::Kind::add) return last.present <= item.invoke;
    return last.absent <= item.invoke || (!last.may_be_added && last.present == 0);
  });
}

// Data that no get has returned leave only a node or a version behind.
void Znodes::refine(std::span<const ZnodeOperation> operations, std::vector<Item>& items) const {
  if (!has_indefinite(items)) return;
  std::unordered_set<Value> returned;
  for (const Item& item : items) {
    const ZnodeOperation& operation = operations[item.index];
    if (operation.input.kind == ZnodeInput::Kind::get) returned.insert(operation.output.data);
  }

  std::map<std::tuple<ZnodeInput::Kind, std::string_view, std::int32_t, bool>, std::uint32_t> first;
  for (Item& item : items) {
    const ZnodeInput& input = operations[item.index].input;
    if (!item.optional() || returned.contains(input.data)) continue;
    item.like =
        first.try_emplace({input.kind, input.path, input.version, input.sequential}, item.index)
            .first->second;
  }
}

}  // namespace faultline::linearizability
