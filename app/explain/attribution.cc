#include "app/explain/attribution.h"

#include <algorithm>

namespace faultline::harness {
namespace {

// The work is quadratic, so a longer run gets no attribution.
constexpr std::size_t attributed_max = 2000;

bool is_plain_write(const ServerCall& call) { return call.is_write() && !is_commit(call.kind); }

/// Returns each write without an id, and the input whose key it has. A key is a word with a digit
/// that the writes of only one input have sent to that server.
std::map<const ServerCall*, std::optional<std::size_t>> inputs_by_keys(const WireTrace& wire) {
  constexpr std::size_t key_bytes_min = 8;  // A shorter word may be an amount.
  std::map<std::pair<std::string, std::string>, std::set<std::size_t>> senders;
  for (const ServerCall& call : wire.calls) {
    if (!is_plain_write(call) || call.inputs.empty()) continue;
    for (const std::string& word : words_in(call.text + " " + call.data)) {
      if (word.size() >= key_bytes_min && word.find_first_of("0123456789") != std::string::npos)
        senders[{call.server, word}].insert(call.inputs.begin(), call.inputs.end());
    }
  }

  std::map<const ServerCall*, std::optional<std::size_t>> found;
  for (const ServerCall& call : wire.calls) {
    if (!is_plain_write(call) || !call.inputs.empty()) continue;
    std::set<std::size_t> inputs;
    for (const std::string& word : words_in(call.text + " " + call.data)) {
      const auto known = senders.find({call.server, word});
      if (known != senders.end() && known->second.size() == 1)
        inputs.insert(*known->second.begin());
    }
    found[&call] = inputs.size() == 1 ? std::optional(*inputs.begin()) : std::nullopt;
  }
  return found;
}

}  // namespace

Attribution::Attribution(const AppTrace& baseline) {
  if (baseline.input.size() > attributed_max) return;
  const std::map<std::size_t, std::string>& keys = baseline.identity.input_ids().keys;
  for (const FedRecord& fed : baseline.input) {
    if (fed.inputs.size() != 1) continue;
    const auto key = keys.find(fed.inputs.front());
    for (std::string& word : words_in(fed.value + " " + (key == keys.end() ? "" : key->second)))
      inputs_with_[std::move(word)].insert(fed.inputs.front());
  }
  std::erase_if(inputs_with_,
                [&](const auto& word) { return word.second.size() == baseline.input.size(); });

  std::vector<const ServerCall*> writes;
  std::set<std::size_t> named;  // The inputs whose ids some write contains.
  for (const ServerCall& call : baseline.calls) {
    if (!is_plain_write(call)) continue;
    named.insert(call.inputs.begin(), call.inputs.end());
    if (call.inputs.empty() && writes.size() < attributed_max) writes.push_back(&call);
  }
  for (const ServerCall* write : writes) {
    const Words words = telling_words_in(write->text + " " + write->data);
    const auto [constant, is_first] = constant_words_.try_emplace(statement_of(*write), words);
    std::erase_if(constant->second, [&](const std::string& word) { return !words.contains(word); });
  }

  std::map<std::set<std::size_t>, std::vector<Fingerprint>> by_candidates;
  for (const ServerCall* write : writes) {
    const Fingerprint fingerprint = fingerprint_of(*write);
    if (fingerprint.second.empty()) continue;
    std::set<std::size_t> candidates = inputs_with_.at(*fingerprint.second.begin());
    for (const std::string& word : fingerprint.second)
      std::erase_if(candidates, [&](auto input) { return !inputs_with_.at(word).contains(input); });
    by_candidates[candidates].push_back(fingerprint);
  }

  for (const auto& [all, fingerprints] : by_candidates) {
    // An input whose own write names it is no candidate, unless it has this write too.
    std::vector<std::size_t> candidates(all.begin(), all.end());
    const auto is_named = [&](std::size_t input) { return named.contains(input); };
    if (candidates.size() != fingerprints.size()) std::erase_if(candidates, is_named);
    if (candidates.size() != fingerprints.size()) continue;

    for (std::size_t index = 0; index < candidates.size(); ++index) {
      const auto [known, is_new] =
          inputs_of_writes_.emplace(fingerprints[index], candidates[index]);
      if (!is_new) known->second.reset();
    }
  }
}

void Attribution::add_follow_ups(const WireTrace& baseline, const WireTrace& run) {
  auto writes = inputs_by_keys(baseline);
  writes.merge(inputs_by_keys(run));

  // A time may match by chance. And a write that matches nothing may be the one that seems missing.
  std::set<std::string> unclear;
  for (const auto& [call, input] : writes) {
    if (!input) unclear.insert(statement_of(*call));
  }
  for (const auto& [call, input] : writes) {
    if (!unclear.contains(statement_of(*call))) inputs_of_calls_[call] = input;
  }
}

Attribution::Words Attribution::telling_words_in(std::string_view text) const {
  Words words;
  for (std::string& word : words_in(text)) {
    if (inputs_with_.contains(word)) words.insert(std::move(word));
  }
  return words;
}

Attribution::Fingerprint Attribution::fingerprint_of(const ServerCall& call) const {
  Fingerprint fingerprint{statement_of(call), telling_words_in(call.text + " " + call.data)};
  if (const auto constant = constant_words_.find(fingerprint.first);
      constant != constant_words_.end())
    std::erase_if(fingerprint.second,
                  [&](const auto& word) { return constant->second.contains(word); });
  return fingerprint;
}

bool Attribution::is_for(const ServerCall& call, std::optional<std::size_t> input) const {
  if (!input || !call.inputs.empty() || !is_plain_write(call)) return false;

  const auto [known, is_new] = inputs_of_calls_.try_emplace(&call);
  if (is_new && !inputs_of_writes_.empty()) {
    const auto found = inputs_of_writes_.find(fingerprint_of(call));
    if (found != inputs_of_writes_.end()) known->second = found->second;
  }
  return known->second == input;
}

std::vector<std::set<std::size_t>> Attribution::inputs_like(
    const checkers::OutputRecord& record) const {
  std::vector<std::set<std::size_t>> groups;
  for (const std::string& word : telling_words_in(record.key + " " + record.id)) {
    // A number may be a sum, which equals the amount of another input by chance.
    const bool is_number = word.find_first_not_of("0123456789") == std::string::npos;
    if (!is_number || word == record.key) groups.push_back(inputs_with_.at(word));
  }
  std::ranges::sort(groups, {},
                    [](const auto& inputs) { return std::pair(inputs.size(), inputs); });
  return groups;
}

}  // namespace faultline::harness
