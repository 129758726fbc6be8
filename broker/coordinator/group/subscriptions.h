// Subscriptions: the topics that the members of a consumer group subscribe to. Members with equal
// subscriptions share one entry, and the group matches each regular expression only once. If there
// are many topics, matching is spread over several heartbeats.
#pragma once

#include <compare>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/coordinator/group/assignor.h"
#include "broker/coordinator/group/group_context.h"

namespace faultline::group {

struct Subscription {
  std::vector<std::string> topics;  // The topic names, sorted and without duplicates.
  std::string pattern;              // The regular expression, or an empty string if there is none.

  auto operator<=>(const Subscription&) const = default;

  static Subscription of(std::vector<std::string> topics, std::string pattern);
};

/// Returns the approximate size of a list of topics in a record.
std::size_t record_bytes(const std::vector<std::string>& topics);

/// The subscribed topics that exist, numbered for the assignors.
struct NumberedTopics {
  AssignmentProblem problem;  // The input of the assignor, without the members.
  std::vector<Uuid> ids;
  std::size_t partition_count = 0;
  std::size_t names_seen = 0;
  std::int64_t hash = 0;  // A hash of the topic ids and their partition counts.
};

class Subscriptions {
 public:
  struct Use {
    std::size_t members = 0;
    std::uint32_t number = 0;  // The subscription's index in the last result of number().
  };
  using Entry = std::pair<const Subscription, Use>;

  /// Returns the number of bytes that add() would use.
  std::size_t bytes_to_add(const GroupContext& context, const Subscription& subscription) const;
  /// The returned entry is valid until the matching call to remove().
  Entry* add(const GroupContext& context, Subscription subscription);
  void remove(GroupContext& context, Entry* entry);
  /// Restores the stored matches of `pattern`. Returns false if no member subscribes to that
  /// pattern.
  bool restore(const std::string& pattern, PatternValue value);

  enum class Match : std::uint8_t { unchanged, changed, unfinished };
  /// Starts to match `pattern` if the cluster's topics or ACLs have changed, or continues an
  /// unfinished match. The result is shared by all members with that pattern. As in Kafka, it has
  /// only topics that the calling member `sees`.
  /// Errors: GROUP_MAX_SIZE_REACHED.
  Outcome<Match> match(GroupContext& context, const std::string& pattern,
                       const TopicVisibility& sees);

  /// Numbers the subscriptions and their topics for the assignors. Errors: GROUP_MAX_SIZE_REACHED,
  /// if the distinct subscriptions have too many topics in total.
  Outcome<NumberedTopics> number(const metadata::ClusterImage& image);
  std::set<std::string> topics() const;
  /// Returns whether the subscription certainly lacks `topic`. That is not known while its pattern
  /// is matched for the first time.
  bool excludes(const Subscription& subscription, const std::string& topic) const;
  /// Returns whether the subscription has a pattern whose topics are not known yet.
  bool awaits_match(const Subscription& subscription) const;
  void add_records(const std::string& group_id, std::vector<Record>& records) const;
  std::size_t bytes() const { return bytes_; }
  /// Returns the additional memory that would be needed if each member had its own copy of its
  /// subscription.
  std::size_t repeated_bytes() const;

 private:
  struct Pattern {
    std::size_t subscriptions = 0;
    std::optional<PatternValue> matched;
    // The version of the topics and ACLs when the last match began.
    std::int64_t topics_as_of = -1;
    std::optional<std::string> next_topic;  // The topic at which an unfinished match continues.
    std::vector<std::string> found;         // The topics that the unfinished match has found.
  };

  Outcome<> match_some(GroupContext& context, const std::string& text, Pattern& pattern,
                       const TopicVisibility& sees);

  std::map<Subscription, Use> entries_;
  std::map<std::string, Pattern> patterns_;
  std::size_t bytes_ = 0;
};

}  // namespace faultline::group
