// A Step is one event in the history of a record: who did what, at which server, with which
// outcome. The log of each server gives the same kind of steps (trace/server_log.h), and the table
// of causes reads nothing else (explain/causes.h).
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <vector>
#include "base/time.h"

namespace faultline::harness {

struct Fix;
struct ServerKind;

/// A fact about a step that the traffic shows.
enum class Trait : std::uint8_t {
  // History sets these.
  last,       // It is the last step with its action.
  final,      // No process has received the input after it.
  unseen,     // The program did not see it succeed.
  unawaited,  // The program committed the input while it awaited the response.
  partial,    // The run has fewer such writes than the baseline.
  held,       // A commit before a further input that the record needs.
  first_copy,
  second_copy,
  // Of the input, and of the server that has it.
  of_input,
  request,      // It came as a request, and not from a broker.
  offset,       // A commit covers all earlier input.
  queued,       // A queue has it, and each message gets an ack of its own.
  locked,       // The server locks it for one reader for some time, and counts the attempts.
  forgotten,    // The server forgets the message as it delivers it.
  by_position,  // The program keeps its own position in a stream.
  by_script,
  from_end,    // The reader gets only what arrives after its start.
  reassigned,  // Another process has had it, or this one before a rebalance.
  new_group,
  at_limit,   // The server gives a message up after that many deliveries.
  exclusive,  // The queue ends with its connection.
  holding,    // The message is still not acknowledged.
  reclaims,   // The program is seen to take over old messages.
  renamed,    // Its holder has ended, and the later processes read under other names.
  untouched,  // Since its delivery, the program has done nothing for any input.
  requeued,   // The program itself has sent it back.
  // Of a commit.
  closing,  // The process is shutting down.
  at_rebalance,
  overtaken,  // It also covers a later input whose output is written.
  on_timer,
  sometimes_early,  // In this run, the commit of some record comes before its write has succeeded.
  cumulative,       // Its request names a later message.
  blind,            // It deletes an input that its process has not read.
  // Of a write.
  call,  // A request to a server of --with.
  printed,
  publish,
  one_way,   // The request has no response.
  buffered,  // The client may send it after the program has gone on.
  unreplicated,
  transient,
  item,          // Only the record's item of a bulk request has failed.
  deduplicated,  // The server ignores a repeated idempotency key.
  anonymous,     // The server cannot recognise a repetition.
  new_session,   // The client has changed its identity since the last attempt.
  transactional,
  with_input,  // The transaction commits the input too.
  unfenced,    // The server cannot tell that its sender has lost the input.
  other_value,
  of_record,  // A violation that only this record shows.
  // Of the end of a process.
  finished,   // It has exited by itself, with status 0.
  cut_short,  // A fault has ended it.

  count,  // The number of traits.
};

class Traits {
 public:
  constexpr Traits() = default;
  constexpr Traits(std::initializer_list<Trait> traits) {
    for (const Trait trait : traits) add(trait);
  }

  constexpr Traits& add(Trait trait, bool holds = true) {
    bits_ |= std::uint64_t{holds} << static_cast<int>(trait);
    return *this;
  }
  void add(Traits more) { bits_ |= more.bits_; }
  bool has(Trait trait) const { return has_all({trait}); }
  bool has_all(Traits wanted) const { return (bits_ & wanted.bits_) == wanted.bits_; }
  bool has_any(Traits wanted) const { return (bits_ & wanted.bits_) != 0; }

 private:
  std::uint64_t bits_ = 0;
  static_assert(static_cast<std::size_t>(Trait::count) <= 8 * sizeof bits_);
};

/// Names a request in the log of a server, by its address.
using RequestId = const void*;

struct Step {
  enum class Action : std::uint8_t {
    received,   // A process has fetched the input, or the input has arrived as a request.
    skipped,    // A process has begun behind the input, or had passed its offset before it came.
    committed,  // The input was acknowledged, or its request or its record was confirmed.
    returned,   // The input has gone back to its queue.
    dropped,    // The queue no longer has the input, although no process has acknowledged it.
    staged,     // The write was accepted in a transaction.
    written,    // The write has taken effect.
    failed,     // The write or its commit got an error or no response, or was never sent.
    aborted,
    stored,     // The record was written to another place than its output.
    read_back,  // A query has returned the record.
    marked,     // A change without the record's id: after such a query, or of its message.
    ended,      // A process that had the record has ended.
    // The others are circumstances, which the two histories of a report leave out.
    outage,        // A fault or a failed request has concerned a server that the record needs.
    declared,      // The program has declared a transient home for the record.
    restarted,     // The server has started again.
    disconnected,  // The server has lost a reader's connection.
    bad_record,    // That was the run's only fault.
    repeated,      // The input has the record twice.
    violated,      // The client library has broken the server's protocol.
    // These concern a program that makes no progress.
    started,
    unsubscribed,
    abandoned,  // The program reads another queue than the one that has its input.
    evicted,    // Its group has refused a commit, because it was no longer a member.
    left,       // It has left its group.
    refused,    // It has received an error that no retry resolves.
    unread,     // It has never asked for a part of its input.
  };

  enum class Outcome : std::uint8_t { succeeded, refused, unknown, not_sent };

  Action action;
  Time at{};
  std::size_t start = 0;  // Who: an index into ProcessTrace::starts.
  std::string text{};     // "committed offset 20", for the history.
  /// "committed offset 20 of in-0", for a sentence, if that differs. "{it}" stands for the record.
  std::string phrase{};
  Traits traits{};
  Outcome outcome = Outcome::succeeded;  // As the program saw it.
  std::optional<Time> responded{};
  RequestId request = nullptr;
  const ServerKind* kind = nullptr;
  std::string server{};
  std::string statement{};  // See statement_of(). A commit has that of its last write.
  std::string identity{};   // If two writes have the same one, the server keeps only the first.
  bool changes_data = true;
  const Fix* fix = nullptr;  // Of a violation.

  bool is_in_doubt() const { return action == Action::failed && outcome == Outcome::unknown; }
  bool is_circumstance() const { return action > Action::ended; }
};

using Steps = std::vector<Step>;

/// Returns the outcome of a request, and what the text of its step says about it.
inline std::pair<Step::Outcome, std::string> outcome_of(bool has_left, bool has_response,
                                                        std::string_view error) {
  using enum Step::Outcome;
  if (has_response && error.empty()) return {succeeded, ""};
  if (has_response) return {refused, ", and received " + std::string(error)};
  if (has_left) return {unknown, ", without a response"};
  return {not_sent, " (not sent)"};
}

}  // namespace faultline::harness
