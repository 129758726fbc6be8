#include "harness/why/causal_chain.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "harness/systems/kafka/explain/words.h"

namespace faultline::harness {
namespace {

using harness::Fact;
using harness::mentions;

// How many links of each kind a reader is given, at most.
constexpr std::size_t most_faults = 8;
constexpr std::size_t most_of_trail = 12;
constexpr std::size_t most_alarming = 4;
constexpr std::size_t most_reactions = 8;
constexpr std::size_t notable_beside_trail = 2;
// Routine fills a chain up to so many reactions; further where nothing wrong happened, and something good did not.
constexpr std::size_t least_reactions = 4;
// A fact after the pivot counts as so many times as far from it as one before.
constexpr int later_penalty = 3;

// A finding may quote the whole state of a coordinator.
std::string abridged(const std::string& text) {
  constexpr std::size_t longest = 200;
  return text.size() <= longest ? text : text.substr(0, text.rfind(' ', longest)) + " ...";
}

bool ranks_between(std::string_view rule, std::string_view first, std::string_view last) {
  return checkers::rank_of(rule) >= checkers::rank_of(first) && checkers::rank_of(rule) <= checkers::rank_of(last);
}

bool is_of_partition(const Fact& fact) {
  return fact.scope == Fact::Scope::partition || fact.scope == Fact::Scope::progress || fact.scope == Fact::Scope::record;
}

class ChainMaker {
 public:
  ChainMaker(const RunRecord& record, const Violation& violation) : testimony_(record), violation_(violation) {
    namespace anomaly = checkers::anomaly;
    partition_ = partition_of(violation);
    root_ = find_root();
    if (partition_.empty() && root_ != nullptr) partition_ = partition_of(*root_);
    of_quorum_ = ranks_between(violation.rule, anomaly::two_votes_in_term, anomaly::metadata_not_restored);
    const checkers::Rule* rule = checkers::find_rule(violation.rule);
    of_safety_ = rule != nullptr && rule->severity == checkers::Severity::safety;
    const auto has_transactions = [&](const Fact& fact) {
      return fact.subject == partition_ && mentions(fact.text, "transaction");
    };
    of_coordinator_ = ranks_between(violation.rule, anomaly::split_ownership, anomaly::never_processed) ||
                      violation.rule == anomaly::coordinator_differs || violation.rule == anomaly::transaction_overdue ||
                      std::ranges::any_of(record.facts, has_transactions);
    tells_witness_ = of_coordinator_ || ranks_between(violation.rule, anomaly::deleted_early, anomaly::key_resurrected);
    followed_ = {violation.offset};
    for (const Fact& fact : record.facts) {
      if (fact.subject == partition_ && fact.offsets == std::vector{violation.offset}) followed_.insert(fact.because_of);
    }
  }

  std::vector<reports::Cause> make(std::optional<reports::Decision> decided) && {
    gather();
    pivot_ = decided ? decided->until : first_alarm();
    choose_trail();
    // The steps of a record alone do not say what its replicas did meanwhile.
    const std::size_t least = least_reactions + (tells_witness_ ? 0 : chosen_.size() / 2);
    choose(Fact::Kind::alarming, chosen_.size() + most_alarming, links_.size());
    // Once a partition has come to harm, what it does next is aftermath.
    const bool harmed = of_safety_ && !partition_.empty() && !tells_witness_ && !chosen_.empty();
    const std::size_t end = harmed && links_[*chosen_.rbegin()].fact.at >= pivot_ ? *chosen_.rbegin() : links_.size();
    choose(Fact::Kind::notable, std::max(most_reactions, chosen_.size() + notable_beside_trail), end);
    choose(Fact::Kind::routine, of_safety_ ? least : most_reactions - 1, end);
    choose(Fact::Kind::fault, chosen_.size() + most_faults, links_.size());
    std::vector<reports::Cause> chain;
    for (const std::size_t place : chosen_) chain.push_back(cause_at(place));
    if (root_ != nullptr) {
      chain.insert(std::ranges::upper_bound(chain, root_->at, {}, &reports::Cause::at),
                   {reports::Cause::Kind::reaction, root_->at, {}, partition_, abridged(root_->text) + " (" + root_->rule + ")"});
    }
    chain.push_back({reports::Cause::Kind::violation, violation_.at, {}, partition_, violation_.text});
    return chain;
  }

 private:
  struct Link {
    Fact fact;
    std::vector<std::string> nodes;  // of which the same is true at that instant
  };

  // The trail: facts about the very record, transactions and operations of the violation. They are told wherever they lie in time.
  bool is_on_trail(const Fact& fact) const {
    const auto is_followed = [&](std::int64_t offset) { return followed_.contains(offset); };
    const auto has_fact = [&](const TransactionSpan& span) {
      return (fact.subject.empty() || fact.subject == span.client) && span.from < fact.at && fact.at <= span.until;
    };
    switch (fact.scope) {
      case Fact::Scope::witness: return tells_witness_ && fact.subject == violation_.rule;
      case Fact::Scope::record: return fact.subject == partition_ && std::ranges::any_of(fact.offsets, is_followed);
      case Fact::Scope::transaction: return std::ranges::any_of(violation_.transactions, has_fact);
      default: return false;
    }
  }

  // A request that a client repeats is told once. Steps of transactions are the first to give way.
  void choose_trail() {
    std::set<std::string> told;
    for (const bool of_transaction : {false, true}) {
      for (std::size_t place = 0; place < links_.size() && chosen_.size() < most_of_trail; ++place) {
        const Fact& fact = links_[place].fact;
        if (!is_on_trail(fact) || (fact.scope == Fact::Scope::transaction) != of_transaction) continue;
        if (told.insert(fact.node + fact.text).second) chosen_.insert(place);
      }
    }
  }

  bool bears_on_violation(const Fact& fact) const {
    switch (fact.scope) {
      case Fact::Scope::node: return fact.kind != Fact::Kind::routine || !of_quorum_;
      case Fact::Scope::partition:
        if (of_coordinator_ && fact.subject.starts_with("__") && fact.kind >= Fact::Kind::alarming) return true;
        return partition_.empty() ? !of_quorum_ && !of_coordinator_ : fact.subject == partition_;
      case Fact::Scope::witness:
      case Fact::Scope::record: return is_on_trail(fact);
      case Fact::Scope::transaction: return violation_.transactions.empty() ? of_coordinator_ || !of_safety_ : is_on_trail(fact);
      case Fact::Scope::progress: return !of_safety_ && (partition_.empty() || fact.subject == partition_);
      case Fact::Scope::quorum:
        return (partition_.empty() && !of_coordinator_) || (!of_safety_ && fact.kind == Fact::Kind::alarming);
      case Fact::Scope::coordinator:
        if (!of_coordinator_) return !of_safety_;
        return fact.subject.empty() || mentions(violation_.text, "group " + fact.subject) ||
               violation_.rule == checkers::anomaly::coordinator_differs;
    }
    return false;
  }

  void gather() {
    std::map<std::pair<Duration, std::string>, std::string> circumstances;
    for (Fact fact : testimony_.facts) {
      if (fact.at > violation_.at || !bears_on_violation(fact)) continue;
      if (fact.kind == Fact::Kind::circumstance) {
        circumstances.try_emplace({fact.at, fact.node}, fact.text);
        continue;
      }
      if (fact.kind == Fact::Kind::fault) fact.text += std::exchange(circumstances[{fact.at, fact.node}], {});
      const bool same = !links_.empty() && links_.back().fact.at == fact.at && links_.back().fact.text == fact.text;
      if (!same) links_.push_back({fact, {}});
      if (!fact.node.empty() && std::ranges::count(links_.back().nodes, fact.node) == 0) links_.back().nodes.push_back(fact.node);
    }
  }

  // Without experiments: the first alarming fact while the witness lasted, or else the last one before it.
  Duration first_alarm() const {
    const Duration from = root_ != nullptr && !of_safety_ ? root_->at : violation_.from;
    Duration alarm = from;
    for (const Link& link : links_) {
      // Missing progress is noticed when time is up, long after its cause.
      if (!of_safety_ && from == violation_.at && link.fact.kind == Fact::Kind::fault) alarm = link.fact.at;
    }
    for (const Link& link : links_) {
      if (link.fact.kind != Fact::Kind::alarming) continue;
      alarm = link.fact.at;
      if (alarm >= from) break;
    }
    return alarm;
  }

  // Adds the facts of one kind that are nearest to the pivot. What a node does again and again between two faults is told once.
  void choose(Fact::Kind kind, std::size_t up_to, std::size_t end) {
    std::map<std::string, std::pair<Duration, std::size_t>> nearest;
    std::size_t faults = 0;
    for (std::size_t place = 0; place < end; ++place) {
      const Fact& fact = links_[place].fact;
      if (fact.kind == Fact::Kind::fault) ++faults;
      if (fact.kind != kind || is_on_trail(fact)) continue;
      const std::pair entry(fact.at <= pivot_ ? pivot_ - fact.at : (fact.at - pivot_) * later_penalty, place);
      const std::string shape = std::to_string(faults) + (tells_witness_ && fact.at > pivot_ ? "+" : "-") +
                                reason_of({.anomaly = fact.node, .sentence = fact.text});
      auto& best = nearest.try_emplace(shape, entry).first->second;
      best = std::min(best, entry);
    }
    std::set<std::pair<Duration, std::size_t>> by_distance;
    for (const auto& [shape, entry] : nearest) by_distance.insert(entry);
    for (const auto& [distance, place] : by_distance) {
      if (chosen_.size() < up_to) chosen_.insert(place);
    }
  }

  reports::Cause cause_at(std::size_t place) const {
    const auto& [fact, nodes] = links_[place];
    const std::string who = nodes.empty() ? "" : (nodes.size() > 1 ? "each of " : "") + harness::listed(nodes) + " ";
    return {.kind = fact.kind == Fact::Kind::fault ? reports::Cause::Kind::fault : reports::Cause::Kind::reaction,
            .at = fact.at,
            .node = nodes.size() == 1 ? fact.node : "",
            .partition = is_of_partition(fact) ? fact.subject : "",
            .text = who + fact.text};
  }

  std::string partition_of(const Violation& violation) const {
    for (const Fact& fact : testimony_.facts) {
      if (is_of_partition(fact) && (mentions(violation.subject, fact.subject) || mentions(violation.text, fact.subject)))
        return fact.subject;
    }
    return {};
  }

  // The table of rules lists causes first. The chain takes as its root the first rule that broke earlier on the same subject.
  const Violation* find_root() const {
    for (const Violation& root : testimony_.violations) {
      if (root.rule == violation_.rule) break;
      const bool elsewhere = !partition_.empty() && !root.subject.empty() && !mentions(root.subject, partition_);
      if (!elsewhere && root.at <= violation_.at && root.at >= Duration{}) return &root;
    }
    return nullptr;
  }

  // Constant after construction.
  const RunRecord& testimony_;
  const Violation& violation_;
  std::string partition_;            // that the violation is about, if any
  std::set<std::int64_t> followed_;  // the offset of the violation, and those of the records that superseded it
  const Violation* root_ = nullptr;
  bool of_quorum_ = false;
  bool of_coordinator_ = false;
  bool tells_witness_ = false;
  bool of_safety_ = false;
  // Volatile.
  std::vector<Link> links_;
  Duration pivot_{};
  std::set<std::size_t> chosen_;
};

}  // namespace

std::vector<reports::Cause> causal_chain(const RunRecord& record, const Violation& violation,
                                         std::optional<reports::Decision> decided) {
  return ChainMaker(record, violation).make(decided);
}

}  // namespace faultline::harness
