#include <algorithm>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "base/regex.h"
#include "broker/catalog/bugs.h"
#include "broker/coordinator/group/memory.h"
#include "broker/coordinator/group/subscriptions.h"

namespace faultline::group {
namespace {

std::size_t names_bytes(const std::vector<std::string>& names) {
  std::size_t bytes = 0;
  for (const std::string& name : names) bytes += bytes_of(name);
  return bytes;
}

std::size_t entry_bytes(const GroupContext& context, const Subscription& subscription) {
  return 320 + context.group_id.size() + names_bytes(subscription.topics) +
         2 * subscription.pattern.size();
}

/// Numbers the existing topics of a series of subscriptions, in order of first appearance.
class TopicNumbering {
 public:
  explicit TopicNumbering(const metadata::ClusterImage& image) : image_(image) {}

  std::uint32_t begin_subscription() {
    result_.problem.subscriptions.emplace_back();
    return begun_++;
  }

  /// `names` must outlive this object.
  void add(const std::vector<std::string>& names) {
    result_.names_seen += names.size();
    for (const std::string& name : names) {
      const auto [at, is_new] = topics_.try_emplace(name);
      Topic& topic = at->second;
      if (is_new) topic.number = number(image_.topic(name));
      // Skip topics that do not exist or are already in the current subscription.
      if (topic.number && std::exchange(topic.last_subscription, begun_) != begun_)
        result_.problem.subscriptions.back().push_back(*topic.number);
    }
  }

  std::size_t names_seen() const { return result_.names_seen; }
  NumberedTopics take() { return std::move(result_); }

 private:
  struct Topic {
    std::optional<std::uint32_t> number;
    std::uint32_t last_subscription = 0;
  };

  std::optional<std::uint32_t> number(const metadata::TopicImage* topic) {
    if (topic == nullptr) return std::nullopt;
    const std::size_t count = topic->partitions.size();
    result_.ids.push_back(topic->id);
    result_.problem.partition_counts.push_back(static_cast<std::uint32_t>(count));
    result_.partition_count += count;
    result_.hash ^= static_cast<std::int64_t>(hash_text(as_text(topic->id.bytes), count));
    return static_cast<std::uint32_t>(result_.ids.size() - 1);
  }

  const metadata::ClusterImage& image_;
  std::unordered_map<std::string_view, Topic> topics_;
  std::uint32_t begun_ = 0;
  NumberedTopics result_;
};

}  // namespace

std::size_t record_bytes(const std::vector<std::string>& topics) {
  std::size_t bytes = 0;
  for (const std::string& name : topics) bytes += 2 + name.size();
  return bytes;
}

Subscription Subscription::of(std::vector<std::string> topics, std::string pattern) {
  std::sort(topics.begin(), topics.end());
  topics.erase(std::unique(topics.begin(), topics.end()), topics.end());
  topics.shrink_to_fit();
  return {std::move(topics), std::move(pattern)};
}

std::size_t Subscriptions::bytes_to_add(const GroupContext& context,
                                        const Subscription& subscription) const {
  return entries_.contains(subscription) ? 0 : entry_bytes(context, subscription);
}

Subscriptions::Entry* Subscriptions::add(const GroupContext& context, Subscription subscription) {
  Entry& entry = *entries_.try_emplace(std::move(subscription)).first;
  if (entry.second.members++ > 0) return &entry;
  bytes_ += entry_bytes(context, entry.first);
  if (!entry.first.pattern.empty()) ++patterns_[entry.first.pattern].subscriptions;
  return &entry;
}

void Subscriptions::remove(GroupContext& context, Entry* entry) {
  if (--entry->second.members > 0) return;
  bytes_ -= entry_bytes(context, entry->first);
  const auto found = patterns_.find(entry->first.pattern);
  entries_.erase(entries_.find(entry->first));
  if (found == patterns_.end() || --found->second.subscriptions > 0) return;

  const Pattern& pattern = found->second;
  bytes_ -= names_bytes(pattern.found);
  if (pattern.matched) {
    bytes_ -= names_bytes(pattern.matched->topics);
    context.erase(RecordType::pattern, found->first);
  }
  patterns_.erase(found);
}

bool Subscriptions::restore(const std::string& pattern, PatternValue value) {
  const auto found = patterns_.find(pattern);
  if (found == patterns_.end()) return false;
  bytes_ += names_bytes(value.topics);
  found->second.matched = std::move(value);
  return true;
}

Outcome<Subscriptions::Match> Subscriptions::match(GroupContext& context, const std::string& text,
                                                   const TopicVisibility& sees) {
  if (text.empty()) return Match::unchanged;
  Pattern& pattern = patterns_.at(text);
  if (!pattern.next_topic) {
    const std::int64_t as_of =
        std::max(context.step.image.topics_as_of(), context.step.image.acls_as_of());
    if (std::exchange(pattern.topics_as_of, as_of) == as_of) return Match::unchanged;
    pattern.next_topic.emplace();
  }

  TRY(match_some(context, text, pattern, sees));
  if (pattern.next_topic) return Match::unfinished;

  std::vector<std::string> found = std::exchange(pattern.found, {});
  if (const Outcome<> fits =
          context.check_write(record_bytes(found), "the topics of a regular expression");
      !fits) {
    bytes_ -= names_bytes(found);
    return fits.error();
  }

  if (pattern.matched) {
    bytes_ -= names_bytes(pattern.matched->topics);
    if (found == pattern.matched->topics) return Match::unchanged;
  }
  pattern.matched = {std::move(found), pattern.topics_as_of, context.step.wall_ms};
  context.write(RecordType::pattern, text, *pattern.matched);
  if (bug(bugs::kafka_21409) && pattern.matched->topics.empty()) return Match::unchanged;
  return Match::changed;
}

/// Matches topic names until the work limit is reached. `pattern.next_topic` is then the topic to
/// continue with, or nullopt if all topics are done.
Outcome<> Subscriptions::match_some(GroupContext& context, const std::string& text,
                                    Pattern& pattern, const TopicVisibility& sees) {
  // At worst a match runs each instruction of the expression for each byte of the name.
  constexpr std::size_t instructions_max = 2'000'000;
  constexpr std::size_t instructions_per_check = 200;

  const Result<Regex> regex = Regex::compile(text);
  const auto& names = context.step.image.topic_ids();
  std::size_t instructions = 0;
  for (auto at = names.lower_bound(*pattern.next_topic); regex && at != names.end(); ++at) {
    const std::string& name = at->first;
    pattern.next_topic = name;
    if (instructions > instructions_max) return {};
    instructions += name.size() * static_cast<std::size_t>(regex->program_size());
    if (!regex->matches(name)) continue;
    if (sees) instructions += instructions_per_check;
    if (sees && !sees(name)) continue;
    TRY(context.grow(0, bytes_of(name)));
    bytes_ += bytes_of(name);
    pattern.found.push_back(name);
  }

  pattern.next_topic.reset();
  return {};
}

Outcome<NumberedTopics> Subscriptions::number(const metadata::ClusterImage& image) {
  TopicNumbering numbering(image);
  for (auto& [subscription, use] : entries_) {
    use.number = numbering.begin_subscription();
    numbering.add(subscription.topics);
    const auto pattern = patterns_.find(subscription.pattern);
    if (pattern != patterns_.end() && pattern->second.matched)
      numbering.add(pattern->second.matched->topics);
    if (numbering.names_seen() > topic_names_max) {
      return ApiError(ErrorCode::group_max_size_reached,
                      "the different subscriptions of the group have more than a million topics");
    }
  }
  return numbering.take();
}

std::set<std::string> Subscriptions::topics() const {
  std::set<std::string> topics;
  for (const auto& [subscription, use] : entries_)
    topics.insert(subscription.topics.begin(), subscription.topics.end());
  for (const auto& [text, pattern] : patterns_) {
    if (pattern.matched)
      topics.insert(pattern.matched->topics.begin(), pattern.matched->topics.end());
  }
  return topics;
}

bool Subscriptions::awaits_match(const Subscription& subscription) const {
  return !subscription.pattern.empty() && !patterns_.at(subscription.pattern).matched;
}

bool Subscriptions::excludes(const Subscription& subscription, const std::string& topic) const {
  if (std::ranges::binary_search(subscription.topics, topic)) return false;
  if (subscription.pattern.empty()) return true;
  const std::optional<PatternValue>& matched = patterns_.at(subscription.pattern).matched;
  return matched && !std::ranges::binary_search(matched->topics, topic);
}

std::size_t Subscriptions::repeated_bytes() const {
  std::size_t bytes = 0;
  for (const auto& [subscription, use] : entries_)
    bytes += (use.members - 1) * (names_bytes(subscription.topics) + subscription.pattern.size());
  return bytes;
}

void Subscriptions::add_records(const std::string& group_id, std::vector<Record>& records) const {
  for (const auto& [text, pattern] : patterns_) {
    if (pattern.matched)
      records.push_back({{group_id, RecordType::pattern, text}, *pattern.matched});
  }
}

}  // namespace faultline::group
