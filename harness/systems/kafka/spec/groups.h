// Defines the parts of a scenario that use coordinators: consumer groups and transactional
// pipelines. The types are plain data, as in harness/scenario/scenario.h.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/random.h"
#include "base/time.h"
#include "harness/scenario/range.h"

namespace faultline::harness {

struct Scenario;

enum class GroupProtocol : std::uint8_t { classic, cooperative, consumer };
enum class Assignor : std::uint8_t { uniform, range };
enum class SubscriptionChange : std::uint8_t { topics, pattern, assignor };
enum class StartAt : std::uint8_t { earliest, latest };
enum class Isolation : std::uint8_t { read_uncommitted, read_committed };  // isolation.level

/// The client library that group members imitate when their coordinator is unavailable. It matters
/// only if `like` selects Apache Kafka.
enum class ClientLibrary : std::uint8_t { java, librdkafka };

/// Selects when a member commits the records of a poll.
enum class CommitMode : std::uint8_t {
  after,   // The member commits after processing the records, and waits for the response.
  before,  // The member commits before processing the records, and waits for the response.
  /// The member commits between two polls without waiting, like Java's enable.auto.commit.
  automatic,
  /// The member commits at any moment, even during processing, like librdkafka's
  /// enable.auto.commit.
  background,
};

/// The settings shared by the `count` members of the consumer group `name`.
struct Members {
  std::string name;
  std::int64_t count = 1;
  std::vector<std::string> topics;  // If this is empty, topics_read_by() chooses the topics.
  bool subsets = false;  // Whether each member except the first subscribes to a subset of `topics`.
  /// A member picks one of these protocols at random each time it joins.
  std::vector<GroupProtocol> protocols{GroupProtocol::classic};
  bool is_static = false;
  Assignor assignor = Assignor::uniform;  // The assignor under the consumer protocol.
  /// Whether members subscribe by a regular expression under the consumer protocol.
  bool regex = false;
  /// What members change while they live, and when they return. Pipelines change nothing.
  std::vector<SubscriptionChange> changes{};
  Range<Duration> change_every{1s, 5s};  // The time between two changes of one member.
  Range<Duration> every{10ms, 100ms};    // The time between polls.
  Range<Duration> work{1ms, 20ms};       // The time to process the records of a poll.
  std::int64_t batch = 20;               // The maximum number of records per poll.
  /// The time until a member leaves. If this is unset, members never leave.
  std::optional<Range<Duration>> stay;
  /// The time until a member rejoins after leaving or being fenced.
  Range<Duration> away{100ms, 1s};
  // For unset times, times_of() in like.h supplies the defaults.
  std::optional<Duration> session_timeout{};
  std::optional<Duration> heartbeat{};
  std::optional<Duration> max_poll_interval{};
  std::optional<Duration> request_timeout{};
  std::optional<Duration> metadata_max_age{};
  std::optional<StartAt> reset{};  // auto.offset.reset
  ClientLibrary library = ClientLibrary::java;
  Isolation isolation = Isolation::read_committed;
  std::string rack{};  // As for a Consumer.

  bool operator==(const Members&) const = default;
};

/// A consumer group whose members read records and commit their offsets.
struct Group : Members {
  std::optional<CommitMode> commit{};
  std::optional<Duration> commit_every{};

  bool operator==(const Group&) const = default;
};

/// A consumer group whose members transactionally write one record to the topic `to` for each
/// record that they read.
struct Pipeline : Members {
  std::string to;
  std::int64_t keys = 0;  // The number of distinct keys in the output, or 0 for no keys.
  /// Versions of the transaction protocol. One is sampled at each start. If empty, the newest is
  /// used.
  std::vector<std::int64_t> versions;
  /// The number of transactional ids. Members that share an id fence each other. With 0, each
  /// member has its own id.
  std::int64_t transactional_ids = 0;
  Ratio abort{1, 10};  // The share of transactions that are aborted on purpose.
  std::optional<Duration> transaction_timeout{};
  std::optional<Duration> delivery_timeout{};

  bool operator==(const Pipeline&) const = default;
};

/// A share group (KIP-932). It has no use for the protocols, assignors and subsets of Members.
struct ShareGroup : Members {
  std::optional<Duration> lock_duration{};
  // If these two are unset, the brokers' settings apply.
  std::optional<std::int64_t> delivery_limit{};
  std::optional<std::int64_t> max_locks{};
  std::int64_t max_bytes = 1 << 20;  // The limit of one fetch.
  std::int64_t byte_rate = 0;        // The quota of each member in bytes a second, or 0 for none.
  bool read_committed = true;
  bool dead_letters = false;
  Ratio record_limit{1, 2};  // The share of members with that acquire mode.
  Ratio piggyback{1, 2};     // The share of polls whose acknowledgements wait for the next fetch.
  // A member accepts a record unless one of these chances applies.
  Ratio release{1, 10};
  Ratio reject{1, 20};
  Ratio renew{1, 20};
  Ratio late{1, 50};    // The member keeps the record for about as long as its lock lasts.
  Ratio poison{1, 50};  // Every member releases the record.
  /// The time after which the members leave, and an operator resets or deletes the offsets.
  std::optional<Range<Duration>> rewind_every{};

  bool operator==(const ShareGroup&) const = default;
};

/// Returns the groups, followed by the pipelines and the share groups.
std::vector<const Members*> groups_of(const Scenario& scenario);
/// Returns the topics that `members` lists. By default a group reads all topics, and a pipeline
/// reads the topics that no pipeline writes to.
std::vector<std::string> topics_read_by(const Scenario& scenario, const Members& members);
/// Returns whether a pipeline or a transactional producer writes to `topic`. If so, its log has
/// markers and aborted records.
bool has_transactions(const Scenario& scenario, std::string_view topic);
/// Returns the transactional ids of all pipelines and producers. An id may occur several times.
std::vector<std::string> transactional_ids(const Scenario& scenario);
/// Returns the transactional id of member `index`.
std::string transactional_id_of(const Pipeline& pipeline, std::int64_t index);

}  // namespace faultline::harness
