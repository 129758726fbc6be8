// A request is late if it was delayed, and arrives after its sender has closed the connection or
// after a later request of its kind. A response is lost if the client closes the connection without
// it.
#include "harness/why/causal_chain.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "base/sort.h"
#include "harness/faults/words.h"
#include "harness/why/run_record.h"

namespace faultline::harness {
namespace {

// The maximum number of links of each kind that a chain shows.
constexpr std::size_t most_faults = 8;
constexpr std::size_t most_faults_of_program = 24;  // Its failure may need a long series of them.
constexpr std::size_t most_actions = 12;
constexpr std::size_t most_files = 3;
constexpr std::size_t most_of_trail = 12;
constexpr std::size_t most_alarming = 4;
constexpr std::size_t most_reactions = 8;
constexpr std::size_t notable_beside_trail = 2;
constexpr std::size_t most_messages = 2;
// The chain of a safety violation is filled with routine events until it has this many reactions.
constexpr std::size_t least_reactions = 4;
// Events after the pivot (see ChainMaker) are less likely causes, so their distance is multiplied
// by this factor.
constexpr int later_penalty = 3;
// A node is assumed to finish handling a request within this time.
constexpr Duration handling_time = 100ms;
// If a node acts this soon after a request arrives, the action counts as an effect of the request,
// whatever its subject.
constexpr Duration immediately = 2ms;

/// Selects the links of a causal chain. Events that directly concern the violation form the
/// *trail*, and are chosen first. Other events are ranked by their distance from the *pivot*, the
/// time at which the failure was probably decided.
class ChainMaker {
 public:
  ChainMaker(std::span<const RunEvent> events, const Violation& violation,
             std::span<const Subject> needed)
      : violation_(violation), needed_(needed) {
    const checkers::Rule* rule = checkers::find_rule(violation.rule);
    is_safety_violation_ = rule != nullptr && rule->severity == checkers::Severity::safety;
    const std::optional<std::int64_t> offset = violation.subject.offset;
    if (offset) followed_ = {*offset};
    for (const RunEvent& event : events) {
      if (event.because_of && offset && event.offsets == std::vector{*offset} &&
          shares_subject(event))
        followed_.insert(*event.because_of);
    }
    gather(events);
  }

  std::vector<reports::Cause> make(std::optional<reports::Decision> decided) && {
    pivot_ = decided ? Time(decided->until) : first_alarm();
    choose_trail();
    // A trail that only follows one item omits what the nodes did meanwhile, so a longer trail gets
    // more reactions.
    const std::size_t least = least_reactions + (has_witness() ? 0 : chosen_.size() / 2);
    choose(Weight::alarming, chosen_.size() + most_alarming, links_.size());

    // Once the subject has been affected, its later events are only consequences.
    const bool affected =
        is_safety_violation_ && !violation_.subjects.empty() && !has_witness() && !chosen_.empty();
    const std::size_t end = affected && links_[*chosen_.rbegin()].event.at >= pivot_
                                ? *chosen_.rbegin()
                                : links_.size();
    choose(Weight::notable, std::max(most_reactions, chosen_.size() + notable_beside_trail), end);
    // Nothing shows that a routine event has to do with what a user's command has found.
    if (violation_.rule != checkers::anomaly::property_violated)
      choose(Weight::routine, is_safety_violation_ ? least : most_reactions - 1, end);
    choose_messages();
    choose_faults();

    std::vector<reports::Cause> chain;
    for (const std::size_t index : chosen_) chain.push_back(cause_of(links_[index]));
    add_files(chain);
    for (const LossStep& loss : violation_.losses) add_loss(loss, chain);
    if (violation_.root) insert(cause_of({*violation_.root}), chain);
    chain.push_back({reports::Cause::Kind::violation,
                     violation_.at - Time{},
                     {},
                     violation_.subject.of.plain_name(),
                     violation_.text,
                     violation_.rule});
    return chain;
  }

 private:
  using Role = RunEvent::Role;
  struct Link {
    RunEvent event;
    // Whether the event concerns exactly the item, transaction or operation of the violation.
    bool on_trail = false;
    std::vector<std::string> nodes{};  // All nodes that had the same event at that instant.
  };

  // Returns the name of what the event has affected. A fault's first subject is the fault itself.
  static std::string affected_name(const RunEvent& event) {
    const auto affected = std::ranges::find_if(event.subjects, [](const Subject& subject) {
      return !subject.overlaps(fault_subject({})) && !subject.overlaps(action_subject());
    });
    return affected == event.subjects.end() ? "" : affected->plain_name();
  }
  static std::vector<reports::Cause>::iterator insert(const reports::Cause& cause,
                                                      std::vector<reports::Cause>& chain) {
    return chain.insert(std::ranges::upper_bound(chain, cause.at, {}, &reports::Cause::at), cause);
  }
  static bool is_action(const RunEvent& event) { return event.is_about(action_subject()); }
  bool is_needed(const RunEvent& event) const {
    return std::ranges::any_of(needed_,
                               [&](const Subject& fault) { return event.is_about(fault); });
  }
  static bool is_message(const RunEvent& event) {
    return event.role == Role::late_request || event.role == Role::lost_response;
  }
  bool has_witness() const { return !violation_.witness.empty(); }
  Duration distance(const RunEvent& event) const {
    return event.at <= pivot_ ? pivot_ - event.at : (event.at - pivot_) * later_penalty;
  }

  bool shares_subject(const RunEvent& event) const {
    return std::ranges::any_of(violation_.subjects,
                               [&](const Subject& subject) { return event.is_about(subject); });
  }

  bool is_on_trail(const RunEvent& event) const {
    if (event.role == Role::step)
      return shares_subject(event) && std::ranges::any_of(event.offsets, [&](auto offset) {
               return followed_.contains(offset);
             });
    return std::ranges::any_of(violation_.spans, [&](const WitnessSpan& span) {
      return span.from < event.at && event.at <= span.until && event.is_about(span.subject);
    });
  }

  bool is_in_witness(const RunEvent& event) const {
    return std::ranges::any_of(violation_.witness, [&](const RunEvent& own) {
      return own.at == event.at && own.kind == event.kind && own.node == event.node &&
             own.subjects == event.subjects;
    });
  }

  bool is_of_interest(const RunEvent& event) const {
    if (event.role == Role::step || (event.role == Role::stall && is_safety_violation_))
      return false;
    if (event.role == Role::fault || is_message(event) || event.subjects.empty()) return true;
    if (violation_.interests.empty())
      return violation_.subjects.empty() || shares_subject(event) || event.role == Role::lost_file;
    return std::ranges::any_of(violation_.interests, [&](const Interest& interest) {
      return (event.weight >= interest.least || event.role == Role::circumstance) &&
             event.is_about(interest.subject);
    });
  }

  void gather(std::span<const RunEvent> events) {
    std::map<std::pair<Time, std::string>, const RunEvent*> circumstances;
    for (const RunEvent& event : events) {
      if (event.weight == Weight::detail || event.at < Time{} || event.at > violation_.at) continue;
      if (is_in_witness(event)) continue;
      if (event.role == Role::change && is_about_other_client(event, violation_.subjects)) continue;
      const bool on_trail = is_on_trail(event);
      if (!on_trail && !is_of_interest(event)) continue;
      if (!on_trail && event.at > violation_.complete_at.value_or(no_deadline) && !is_needed(event))
        continue;
      if (event.role == Role::lost_file) {
        files_.push_back(&event);
        continue;
      }
      if (event.role == Role::circumstance) {
        circumstances.try_emplace({event.at, event.node}, &event);
        continue;
      }

      Link link{event, on_trail};
      if (event.role == Role::fault) {
        if (const auto known = circumstances.extract({event.at, event.node})) {
          link.event.text += known.mapped()->text;
          link.event.subjects.append_range(known.mapped()->subjects);
        }
      }
      // Several nodes that do the same at one instant share a line.
      if (links_.empty() || links_.back().event.at != event.at ||
          links_.back().event.text != link.event.text)
        links_.push_back(std::move(link));
      std::vector<std::string>& nodes = links_.back().nodes;
      if (!event.node.empty() && std::ranges::count(nodes, event.node) == 0)
        nodes.push_back(event.node);
    }

    for (const RunEvent& operation : violation_.witness) {
      if (operation.at > violation_.at) continue;
      const auto iterator = std::ranges::upper_bound(
          links_, operation.at, {}, [](const Link& link) { return link.event.at; });
      links_.insert(iterator, {operation, true, {operation.node}})->event.role = Role::step;
    }
  }

  // Without experiments, the pivot is the first alarming event during the witness. If there is
  // none, the pivot is the last alarming event before the witness.
  Time first_alarm() const {
    const Time from =
        violation_.root && !is_safety_violation_ ? violation_.root->at : violation_.from;
    Time alarm = from;
    for (const Link& link : links_) {
      // A lack of progress is noticed only at the deadline, long after its cause.
      if (!is_safety_violation_ && from == violation_.at && link.event.role == Role::fault)
        alarm = link.event.at;
    }
    for (const Link& link : links_) {
      if (link.event.weight != Weight::alarming) continue;
      alarm = link.event.at;
      if (alarm >= from) break;
    }
    return alarm;
  }

  // Adds the events on the trail, regardless of their time. Steps and operations have priority over
  // other events. A repeated line is shown only once.
  void choose_trail() {
    std::set<std::pair<std::string, std::string>> told;
    for (const bool steps : {true, false}) {
      for (std::size_t index = 0; index < links_.size() && chosen_.size() < most_of_trail;
           ++index) {
        const RunEvent& event = links_[index].event;
        if (!links_[index].on_trail || is_message(event) || (event.role == Role::step) != steps)
          continue;
        if (told.emplace(event.node, event.text).second) chosen_.insert(index);
      }
    }
  }

  // Adds reactions of `weight`, nearest to the pivot first, until the chain has `up_to` links. Only
  // links before the index `end` qualify. Between two faults, a node's repeated events of one kind
  // count once.
  void choose(Weight weight, std::size_t up_to, std::size_t end) {
    std::map<std::tuple<std::size_t, bool, std::string, std::string>,
             std::pair<Duration, std::size_t>>
        nearest;
    std::size_t faults = 0;
    for (std::size_t index = 0; index < end; ++index) {
      const RunEvent& event = links_[index].event;
      if (event.role == Role::fault) ++faults;
      if (event.weight != weight || event.role == Role::fault || is_message(event) ||
          links_[index].on_trail)
        continue;
      const std::pair entry(distance(event), index);
      auto& best =
          nearest
              .try_emplace({faults, has_witness() && event.at > pivot_, event.node, event.kind},
                           entry)
              .first->second;
      best = std::min(best, entry);
    }

    std::set<std::pair<Duration, std::size_t>> ranked;
    for (const auto& [shape, entry] : nearest) ranked.insert(entry);
    take_first(ranked, up_to);
  }

  // Returns whether `link` is the server's reaction to a late request, or an event that the server
  // reported in a lost response.
  static bool is_handling_of(const RunEvent& link, const RunEvent& message) {
    const Duration gap =
        message.role == Role::late_request ? link.at - message.at : message.at - link.at;
    if (link.node != message.node || gap < Duration{} || gap > handling_time) return false;
    if (message.role == Role::late_request && gap <= immediately) return true;
    return std::ranges::all_of(message.subjects, is_client) ||
           std::ranges::any_of(message.subjects,
                               [&](const Subject& subject) { return link.is_about(subject); });
  }

  // Faults delay or drop many messages. Such a message counts as a cause only if it belongs to the
  // witness or to a chosen link.
  void choose_messages() {
    std::set<std::pair<std::pair<int, Duration>, std::size_t>> ranked;
    for (std::size_t index = 0; index < links_.size(); ++index) {
      const RunEvent& message = links_[index].event;
      if (!is_message(message)) continue;
      const bool handled = std::ranges::any_of(
          chosen_, [&](auto link) { return is_handling_of(links_[link].event, message); });
      if (!handled && !links_[index].on_trail) continue;
      const int doubts = (handled ? 0 : 2) + (links_[index].on_trail ? 0 : 1) +
                         (message.role == Role::late_request ? 0 : 2);
      ranked.insert({{doubts, distance(message)}, index});
    }
    take_first(ranked, chosen_.size() + most_messages);
  }

  // Actions have their own limit, so that no number of faults can displace one.
  void choose_faults() {
    std::set<std::pair<Duration, std::size_t>> faults;
    std::set<std::pair<Duration, std::size_t>> actions;
    const std::size_t others = chosen_.size();
    for (std::size_t index = 0; index < links_.size(); ++index) {
      const RunEvent& event = links_[index].event;
      if (event.role != Role::fault) continue;
      if (is_needed(event)) chosen_.insert(index);
      (is_action(event) ? actions : faults).emplace(distance(event), index);
    }
    const bool is_of_program = !violation_.groups.empty();
    take_first(faults, others + (is_of_program ? most_faults_of_program : most_faults));
    take_first(actions, chosen_.size() + most_actions);
  }

  // Adds what the chosen power losses have done to files, nearest to the pivot first.
  void add_files(std::vector<reports::Cause>& chain) const {
    std::vector<const RunEvent*> files = files_;
    std::erase_if(files, [&](const RunEvent* file) {
      return std::ranges::none_of(chosen_, [&](std::size_t index) {
        const Link& fault = links_[index];
        return fault.event.role == Role::fault && fault.event.at == file->at &&
               std::ranges::contains(fault.nodes, file->node);
      });
    });
    stable_sort_by(files, [&](const RunEvent* file) { return distance(*file); });
    for (const RunEvent* file : files | std::views::take(most_files))
      insert(cause_of({*file, false, {file->node}}), chain)->is_needed = file == files.front();
  }

  template <class Rank>
  void take_first(const std::set<std::pair<Rank, std::size_t>>& ranked, std::size_t up_to) {
    for (const auto& [rank, position] : ranked) {
      if (chosen_.size() < up_to) chosen_.insert(position);
    }
  }

  void add_loss(const LossStep& loss, std::vector<reports::Cause>& chain) const {
    if (loss.event.at > violation_.at) return;
    Link link{loss.event};
    if (!loss.event.node.empty()) link.nodes = {loss.event.node};
    const reports::Cause cause = cause_of(link);
    auto shown = std::ranges::find_if(chain, [&](const reports::Cause& one) {
      return one.at == cause.at && one.id == cause.id && one.subject == cause.subject;
    });
    if (shown == chain.end()) shown = insert(cause, chain);
    shown->is_needed = shown->is_needed || loss.has_subject;
    shown->records_lost += loss.records;
    shown->lost_since = loss.since - Time{};
  }

  reports::Cause cause_of(const Link& link) const {
    const auto& [event, on_trail, nodes] = link;
    const bool is_fault = event.role == Role::fault;
    const char* each_of = nodes.size() > 1 ? "each of " : "";
    const std::string who = nodes.empty() ? "" : each_of + listed(nodes) + " ";
    return {.kind = is_fault ? reports::Cause::Kind::fault : reports::Cause::Kind::reaction,
            .at = event.at - Time{},
            .node = nodes.size() == 1 ? event.node : "",
            .subject = affected_name(event),
            .text = who + event.text,
            .id = event.kind,
            .is_damage = event.weight == Weight::alarming,
            .is_needed = is_action(event) || is_needed(event)};
  }

  // These members never change.
  const Violation& violation_;
  const std::span<const Subject> needed_;
  bool is_safety_violation_ = false;
  // The offset of the violation, and the offsets of the items that superseded its item.
  std::set<std::int64_t> followed_;
  std::vector<Link> links_;             // The events that may be chosen, in chronological order.
  std::vector<const RunEvent*> files_;  // Likewise, for the files that power losses have damaged.
  // These members change, and exist only in memory.
  Time pivot_{};
  std::set<std::size_t> chosen_;
};

}  // namespace

std::vector<reports::Cause> causal_chain(std::span<const RunEvent> events,
                                         const Violation& violation,
                                         std::optional<reports::Decision> decided,
                                         std::span<const Subject> needed) {
  return ChainMaker(events, violation, needed).make(decided);
}

// A link that several nodes share names none of them.
bool is_in_chain(const RunEvent& event, std::span<const reports::Cause> chain) {
  return std::ranges::any_of(chain, [&](const reports::Cause& cause) {
    return Time(cause.at) == event.at && cause.id == event.kind &&
           (cause.node.empty() || cause.node == event.node);
  });
}

}  // namespace faultline::harness
