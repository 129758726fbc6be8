#include "checkers/messaging/object.h"

#include <algorithm>
#include <set>

namespace faultline::messaging {

namespace {

// Returns an empty name for the only object of a history.
std::string name_of(const Object& object) {
  const checkers::Names& names = object.history.names;
  return object.key < names.keys.size() && !names.keys[object.key].empty() ? names.key(object.key)
                                                                           : std::string();
}

}  // namespace

std::vector<std::uint32_t> Object::ok_reads() const {
  std::vector<std::uint32_t> reads;
  for (const std::uint32_t index : operations) {
    if (at(index).function == Function::read && at(index).ok()) reads.push_back(index);
  }
  return reads;
}

std::vector<std::uint32_t> Object::final_among(std::span<const std::uint32_t> reads) const {
  std::vector<std::uint32_t> finals;
  std::set<std::int32_t> processes;
  for (auto read = reads.rbegin(); read != reads.rend(); ++read) {
    if (at(*read).is_final && processes.insert(at(*read).process).second) finals.push_back(*read);
  }
  std::ranges::reverse(finals);
  return finals;
}

void Object::doubt(const std::string& reason) const {
  if (results.doubts++ > 0) return;
  const std::string name = name_of(*this);
  results.report.verdict.reason = name.empty() ? reason : name + ": " + reason;
}

void Object::count(std::string_view name, std::uint64_t more) const {
  std::vector<Count>& counts = results.report.counts;
  const auto known = std::ranges::find(counts, name, &Count::name);
  (known == counts.end() ? counts.emplace_back(Count{name}) : *known).count += more;
}

void Object::count_messages(const checkers::Loss& loss, std::uint64_t read) const {
  checkers::Verdict& verdict = results.report.verdict;
  verdict.impact.acks_all += loss;
  verdict.vacuity.acknowledged = verdict.impact.acks_all.records;
  verdict.vacuity.acknowledged_read += read;
}

Sentence Object::named(std::int64_t value) const {
  std::string text = history.names.value(value);
  return text == std::to_string(value) ? Sentence(checkers::part::Value{value})
                                       : Sentence(std::move(text));
}

Finding Object::about_it(Finding finding) const {
  const std::string name = name_of(*this);
  if (name.empty()) return finding;
  finding.subject = checkers::Subject("key", history.names.keys[key]);
  finding.sentence = say("on {}, {}", name, finding.sentence);
  return finding;
}

}  // namespace faultline::messaging
