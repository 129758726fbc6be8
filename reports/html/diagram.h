// Diagram holds everything that a report draws, as plain data: the lanes, the events on and between
// them, the replicas' logs, and the plots.
//
// It holds no coordinates. They follow from time and lane, as in Lamport's space-time diagrams
// (1978). Every part is optional, because a Kafka run, a user's own system and a recorded history
// provide different data. The page shows the parts that are present.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/time.h"
#include "checkers/cycle.h"
#include "checkers/history.h"
#include "reports/explanation.h"
#include "reports/html/coordination.h"
#include "reports/html/details/record_trails.h"
#include "reports/subject.h"

namespace faultline::reports {

struct Lane {
  std::string name;
  bool client = false;
  bool observer = false;  // A client of the harness that only reads.
  /// When its process started, ended, started again, and so on. Empty if that is not known.
  std::vector<Time> switches{};
};

/// The decoded content of a message.
struct Content {
  std::string kind{};  // "Fetch"
  std::string gist{};  // A short addition to the arrow's label, such as "from 131".
  std::string text{};  // The full content, which is shown on hover.
  std::vector<std::string> subjects{};  // The partitions or keys that the message is about.
  bool routine = false;  // Routine messages, such as heartbeats and empty polls, are drawn faintly.
  bool error = false;
  /// A one-way message is never a response, whichever end of the connection sends it.
  bool one_way = false;
  /// A decoder may leave its costly work to this function, because few messages are ever shown. It
  /// then sets only `kind`, and for a request `routine`. No message of a finished diagram has it.
  std::function<Content()> deferred{};
};

/// Does what the decoder has deferred.
void complete_content(Content& content);

struct Message {
  std::string from;
  std::string to;
  Time sent{};
  std::optional<Time> arrived{};  // This is empty if the message never arrived.
  Content content{};
};

/// A client's operation, from its invocation to its response.
struct Operation {
  std::string lane;
  Time begin{};
  Time end{};
  std::string text{};
  checkers::Outcome outcome = checkers::Outcome::ok;
  std::vector<std::string> subjects{};
  bool writes = false;
  std::uint32_t records = 1;
  bool offending = false;   // Whether the finding blames the operation.
  std::string gist{};       // A label that is shorter than `text`. If it is empty, `text` is used.
  bool unanswered = false;  // Whether this is a write that asks for no acknowledgement (acks=0).
  bool final_read = false;  // The operation rereads a whole log, and is not part of the workload.
  bool supporting = false;  // The operation is correct, and shows why another is offending.

  bool is_in_witness() const { return offending || supporting; }
};

/// Something that happened on one lane in an instant.
struct Mark {
  enum class Kind : std::uint8_t { event, election, isr, loss, phase };

  Time at{};
  std::string lane{};  // The lane is empty for a phase, which concerns all lanes.
  Kind kind = Kind::event;
  std::string text{};
  std::string subject{};
};

/// A replica's log from `at` on.
struct ReplicaState {
  enum class Role : std::uint8_t { down, follower, leader };
  struct Epoch {
    std::int32_t epoch = 0;
    std::int64_t start = 0;
    bool operator==(const Epoch&) const = default;
  };

  Time at{};
  std::string node{};
  Role role = Role::down;  // If the role is `down`, the other fields hold the replica's last state.
  std::int64_t start = 0;
  std::int64_t end = 0;
  std::int64_t durable = 0;
  std::int64_t watermark = 0;
  std::vector<Epoch> epochs{};

  bool operator==(const ReplicaState&) const = default;
};

/// The decided leadership of a log from `at` on.
struct Leadership {
  Time at{};
  std::string leader{};    // The name is empty if there is no leader.
  std::int32_t epoch = 0;  // -1 if it is not known.
  std::vector<std::string> replicas{};
  std::vector<std::string> isr{};
};

/// The timeline of one log. Both lists are sorted by time.
struct LogTimeline {
  std::string name{};
  /// Whether this is a quorum's log. If so, the epochs are Raft terms, the watermark is the commit
  /// index, and there is no ISR.
  bool quorum = false;
  std::vector<ReplicaState> states{};
  std::vector<Leadership> leaders{};
  std::vector<std::int64_t> offsets{};  // The offsets that the finding is about.
};

struct Plot {
  struct Row {
    Time at{};
    std::vector<double> values{};  // One value for each series. NaN marks a missing value.
  };

  std::string title;
  std::string unit;
  std::vector<std::string> series;
  std::vector<Row> rows{};
};

/// The time during which something existed: a session, a znode.
struct Lifetime {
  std::string group;  // "Sessions"
  std::string name;
  Time begin{};
  Time end{};
  std::string text{};      // The object's history, which is shown on hover.
  bool offending = false;  // Whether the finding is about this object.
};

/// A difference between a program's output and the expected one. All fields are readable text.
struct OutputChange {
  std::string what;  // "missing", "twice", "unexpected" or "wrong"
  std::string output;
  std::string key;
  std::string value;
};

/// The data that a page shows about an unmodified program, besides its operations.
struct ProgramOutput {
  std::vector<Mark> printed{};  // The printed lines, in chronological order.
  std::vector<OutputChange> changes{};
};

struct Diagram {
  Time begin{};
  Time end{};
  /// If false, the order of events replaces time: event N happens at N seconds.
  bool has_clock = true;
  std::string subject{};  // The messages and operations about this one are shown first.
  std::vector<Lane> lanes{};
  std::vector<Message> messages{};
  /// Messages were recorded only within this distance of an instant in `recorded_around`.
  Duration message_reach = Duration::max();
  Time messages_until = no_deadline;  // Later messages were not recorded.
  /// The instants whose details were recorded, in ascending order. If the list is empty, the page
  /// chooses the instants.
  std::vector<Time> recorded_around{};
  std::vector<Operation> operations{};
  std::vector<Mark> marks{};
  std::vector<checkers::FaultInterval> faults{};
  LogTimeline log{};                // The log that the finding is about.
  std::vector<LogTimeline> logs{};  // The logs that the player shows.
  std::vector<Lifetime> lifetimes{};
  GroupTimeline group{};
  TransactionTimeline transactions{};
  std::optional<ProgramOutput> program{};
  std::vector<checkers::CycleNode> cycle{};
  std::vector<Plot> plots{};
  /// Whether the latency and unavailability plots may be relevant to the finding.
  bool plots_waits = true;
  /// The heading for the subjects of operations and messages, such as "Partitions" or "Keys".
  std::string subjects_title = "Subjects";
  std::string counted = "operations";  // The unit of Operation::records.
  RecordTrails records{};
  ReportSubject about{};
  /// A sentence for each thing that the run had and this diagram lacks. diagram_json() adds those
  /// for what does not fit into the page.
  std::vector<std::string> omitted{};
};

/// Returns a history's operations in their original order. Without a clock, event numbers serve as
/// times.
std::vector<Operation> operations_of(const checkers::LogHistory& history, bool has_clock = true);

/// Adds the operations to the diagram, with a lane for each client, and extends its time range to
/// cover them. `witness` holds indices into `operations`. `offender` is as in checkers::Finding.
void set_operations(Diagram& diagram, std::vector<Operation> operations,
                    std::span<const std::uint32_t> witness,
                    std::optional<std::size_t> offender = {});

/// Builds a causal chain from the operations of the witness, for a failure that has no other
/// explanation.
std::vector<Cause> witness_chain(const Diagram& diagram);

/// Returns the times of the chain's links and of the witness's operations, ascending. If there are
/// none, returns the end of the run.
std::vector<Time> decisive_instants(const Diagram& diagram, std::span<const Cause> chain);

/// Returns the instants around which the page of a long run keeps details, in ascending order.
/// These are the `decisive` instants and the few fault start times closest to them. Requires:
/// `decisive` is sorted.
std::vector<Time> detailed_instants(std::span<const Time> decisive, std::vector<Time> faults);

/// Returns the distance between the interval from `begin` to `end` and the nearest of `instants`,
/// which must be ascending.
Duration distance_to(std::span<const Time> instants, Time begin, Time end);

/// Returns the lanes on which a fault is drawn. For a network cut such as "a, b <> c", these are
/// the lanes of the smaller side.
std::vector<std::string> affected_lanes(const Diagram& diagram,
                                        const checkers::FaultInterval& fault);

/// Returns the message that carried the response to `operation`, or nullptr if the diagram has
/// none.
const Message* response_to(const Diagram& diagram, const Operation& operation);

}  // namespace faultline::reports
