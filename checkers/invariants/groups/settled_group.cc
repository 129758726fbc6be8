#include "checkers/invariants/groups/settled_group.h"

#include <algorithm>
#include <map>

#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {
namespace {

class SettledGroupCheck {
 public:
  explicit SettledGroupCheck(const SettledGroup& group) : group_(group) {}

  std::vector<Finding> run() && {
    for (const Member& member : group_.members) {
      check_topics(member, member.owned);
      check_topics(member, member.described);
    }
    for (const TopicPartition& partition : group_.partitions) check_owners(partition);
    check_assignor();
    // A classic group's assignment is its leader's work, or is left from before a conversion.
    if (findings_.empty() && group_.type == Type::consumer && group_.assignor == "range")
      check_ranges();
    return std::move(findings_);
  }

 private:
  using Member = SettledGroup::Member;
  using Type = SettledGroup::Type;

  void report(std::string_view variant, const Subject& subject, const Sentence& what) {
    if (std::ranges::count(findings_, variant, &Finding::variant) > 0) return;
    add(findings_, {anomaly::wrong_assignment, variant}, subject, "in group {}, {}", group_.name,
        what);
    findings_.back().also_about = {{"group", group_.name}};
  }

  void check_topics(const Member& member, const std::set<TopicPartition>& partitions) {
    for (const TopicPartition& partition : partitions) {
      if (!member.topics.contains(partition.topic))
        report("kept", partition,
               say("{} has it, but does not subscribe to its topic", member.name));
    }
  }

  void check_owners(const TopicPartition& partition) {
    const Member* subscriber = nullptr;
    const Member* owner = nullptr;
    for (const Member& member : group_.members) {
      if (!member.topics.contains(partition.topic)) continue;
      subscriber = &member;
      if (!member.owned.contains(partition)) continue;
      if (owner != nullptr && group_.type != Type::share)
        report("two-owners", partition, say("both {} and {} own it", owner->name, member.name));
      owner = &member;
    }
    if (subscriber != nullptr && owner == nullptr)
      report("unowned", partition,
             say("no subscriber owns it, although {} subscribes to its topic", subscriber->name));
  }

  // A classic member votes for the first of its assignors that all members have.
  const std::string* choice_of(const Member& member) const {
    if (group_.type == Type::consumer && member.is_classic) return nullptr;
    const auto choice = std::ranges::find_if(member.assignors, [&](const std::string& assignor) {
      const auto has_it = [&](const Member& other) {
        return std::ranges::count(other.assignors, assignor) > 0;
      };
      return group_.type == Type::consumer || std::ranges::all_of(group_.members, has_it);
    });
    return choice == member.assignors.end() ? nullptr : &*choice;
  }

  void check_assignor() {
    const Member* asking = nullptr;
    for (const Member& member : group_.members) {
      const std::string* const choice = choice_of(member);
      if (choice == nullptr) continue;
      if (*choice == group_.assignor) return;
      asking = &member;
    }
    if (asking != nullptr)
      report("assignor", {},
             say("the assignor is '{}', which no member prefers; {} asks for '{}'", group_.assignor,
                 asking->name, *choice_of(*asking)));
  }

  // The subscribers of a topic get consecutive partitions, in numbers that differ by at most one.
  void check_ranges() {
    std::map<std::string, std::size_t> counts;
    for (const TopicPartition& partition : group_.partitions) ++counts[partition.topic];
    for (const auto& [topic, count] : counts) {
      const auto subscribes = [&](const Member& member) { return member.topics.contains(topic); };
      const auto sharers =
          static_cast<std::size_t>(std::ranges::count_if(group_.members, subscribes));
      for (const Member& member : group_.members) {
        if (subscribes(member) && !is_range(member.owned, topic, count, sharers))
          report("no-ranges", {},
                 say("the assignor is 'range', but the partitions of {} that {} owns are none of "
                     "{} even ranges",
                     topic, member.name, sharers));
      }
    }
  }

  static bool is_range(const std::set<TopicPartition>& owned, const std::string& topic,
                       std::size_t count, std::size_t sharers) {
    std::vector<std::int32_t> indexes;
    for (const TopicPartition& partition : owned) {
      if (partition.topic == topic) indexes.push_back(partition.partition);
    }
    const bool has_gap =
        !indexes.empty() && indexes.back() - indexes.front() >= std::ssize(indexes);
    return !has_gap && indexes.size() >= count / sharers &&
           indexes.size() <= (count + sharers - 1) / sharers;
  }

  const SettledGroup& group_;
  std::vector<Finding> findings_;
};

}  // namespace

std::vector<Finding> check_settled_group(const SettledGroup& group) {
  return SettledGroupCheck(group).run();
}

}  // namespace faultline::checkers
