// Checks committed offsets: they do not go back within a generation, a member of an older
// generation is refused, and a fetch returns what was committed.
//
// The check makes one pass over the events. When a commit begins, all operations that ended earlier
// are known. They give the highest offset that the commit's generation has committed for the
// partition, and the newest generation that any member has joined.
//
// Suppose that a fetch returns offset X, although a commit C of a higher offset ended before the
// fetch began. C was lost unless a commit of X may have taken effect after C began. To decide this,
// the checker needs only two facts: which higher commit began last, and how late a commit of X may
// have taken effect. Each takes one lookup. A fetch may also find nothing if C has expired.
#include <algorithm>
#include <iterator>
#include <limits>
#include <map>
#include <tuple>

#include "checkers/log/expiry.h"
#include "checkers/log/log_rules.h"

namespace faultline::checkers {

namespace {

struct Commit {
  std::int64_t offset = no_offset;
  std::uint32_t operation = 0;
};

// An attempt to commit an offset. The attempts for one offset are stored in order of invocation.
struct Attempt {
  std::uint32_t began = 0;
  // The latest completion of this attempt and all earlier attempts. With no_event, an attempt may
  // take effect at any later time.
  std::uint32_t until = 0;
};

// A group's commits for one partition.
struct Committed {
  std::map<std::int64_t, std::vector<Attempt>> attempts{};  // The attempts for each offset.
  // The event at which each offset was first sent, with any outcome.
  std::map<std::int64_t, std::uint32_t> first_sent{};
  // The completed ok commits, keyed by offset. A commit is dropped if another commit has a higher
  // offset and began no earlier. So in this map, a higher offset always belongs to a commit that
  // began earlier.
  std::map<std::int64_t, std::uint32_t> standing{};
};

class Commits {
 public:
  explicit Commits(const LogCheck& check) : check_(check), history_(check.history) {}

  void run() {
    if (history_.groups.size() == 1) return;

    collect_attempts();
    for (const EventRef& event : events_in_order(history_)) {
      const LogOperation& operation = history_.operations[event.operation];
      const OperationDetails& details = history_.details_of(operation);
      if (operation.kind == OperationKind::seek || operation.kind == OperationKind::assign)
        forget_highest(operation);
      if (details.group == 0) continue;

      if (operation.kind == OperationKind::commit && operation.outcome == Outcome::ok) {
        if (event.completion) {
          end_commit(event.operation, operation, details);
        } else {
          begin_commit(event.operation, operation, details);
        }
      } else if (operation.kind == OperationKind::offset_fetch &&
                 operation.outcome == Outcome::ok && !event.completion) {
        check_fetch(event.operation, operation, details.group);
      } else if (operation.outcome == Outcome::ok && event.completion &&
                 operation.kind == OperationKind::rebalance) {
        end_rebalance(event.operation, operation, details);
      }
    }
  }

 private:
  void collect_attempts() {
    for (const LogOperation& operation : history_.operations) {
      const std::uint32_t group = history_.details_of(operation).group;
      if (operation.kind != OperationKind::commit || group == 0) continue;
      const std::uint32_t end =
          operation.outcome == Outcome::ok ? operation.completion_index : no_event;
      for (const LogRecord& record : history_.records_of(operation)) {
        check_.step();
        Committed& committed = committed_[{group, record.partition.value()}];
        committed.first_sent.try_emplace(record.offset, operation.invoke_index);
        if (operation.outcome == Outcome::fail) continue;
        std::vector<Attempt>& attempts = committed.attempts[record.offset];
        attempts.push_back({operation.invoke_index,
                            attempts.empty() ? end : std::max(end, attempts.back().until)});
      }
    }
  }

  // A consumer that seeks back to read again also commits again from that position, possibly for
  // any group. So earlier commits are no longer a lower bound.
  void forget_highest(const LogOperation& moved) {
    for (const LogRecord& record : history_.records_of(moved)) {
      const std::uint32_t partition = record.partition.value();
      highest_.erase(
          highest_.lower_bound({partition, 0, std::numeric_limits<std::int32_t>::min()}),
          highest_.lower_bound({partition + 1, 0, std::numeric_limits<std::int32_t>::min()}));
    }
  }

  // Records the newest generation: per partition if the group has member epochs, and otherwise per
  // group. Here Commit::offset holds the generation.
  void end_rebalance(std::uint32_t index, const LogOperation& operation,
                     const OperationDetails& details) {
    const auto raise = [&](Commit& newest) {
      if (newest.offset == no_offset ? details.generation > no_offset
                                     : replaces_generation(history_, check_.promises, operation,
                                                           history_.operations[newest.operation]))
        newest = {details.generation, index};
    };
    if (!check_.promises.has_member_epochs(history_.groups[details.group]))
      return raise(newest_[details.group]);
    for (const LogRecord& record : history_.records_of(operation))
      raise(given_[{details.group, record.partition.value()}]);
  }

  // Checks, in a group with member epochs, that a commit does not come from a partition's former
  // owner. A coordinator that accepts such a commit treats two members as owners, or fails to
  // fence.
  void check_owner(std::uint32_t index, const LogRecord& record, const OperationDetails& details) {
    const auto given = given_.find({details.group, record.partition.value()});
    if (given == given_.end() || !is_later_generation(given->second.offset, details.generation))
      return;
    const std::int32_t process = history_.operations[index].process;
    const std::int32_t owner = history_.operations[given->second.operation].process;
    if (owner == process) return;

    check_.found.add(anomaly::zombie_commit, [&] {
      return Finding{
          .subject = history_.subject(record.partition),
          .witness = {given->second.operation, index},
          .sentence = say("{} committed {} for group {} with member epoch {} in {}, although {} "
                          "had been given it with epoch {} in {}",
                          part::Process{process}, history_.partition_name(record.partition),
                          history_.groups[details.group], details.generation,
                          part::Operation{index}, part::Process{owner}, given->second.offset,
                          part::Operation{given->second.operation}),
          .variant = "member-epoch",
          .also_about = {{"group", history_.groups[details.group]}}};
    });
  }

  // A commit without a generation comes from an operator while the group is empty, not from a
  // member.
  static bool is_member(const OperationDetails& details) { return details.generation >= 0; }

  // Checks a successful commit against the rebalances and commits that ended before it began.
  void begin_commit(std::uint32_t index, const LogOperation& operation,
                    const OperationDetails& details) {
    if (const auto newest = newest_.find(details.group);
        is_member(details) && newest != newest_.end() &&
        is_later_generation(newest->second.offset, details.generation)) {
      check_.found.add(anomaly::zombie_commit, [&] {
        return Finding{
            .witness = {newest->second.operation, index},
            .sentence = say("{} committed offsets for generation {} of group {} in {}, although {} "
                            "had brought generation {}",
                            part::Process{operation.process}, details.generation,
                            history_.groups[details.group], part::Operation{index},
                            part::Operation{newest->second.operation}, newest->second.offset),
            .variant = "generation",
            .also_about = {{"group", history_.groups[details.group]}}};
      });
    }

    for (const LogRecord& record : history_.records_of(operation))
      check_commit(index, record, details);
  }

  void check_commit(std::uint32_t index, const LogRecord& record, const OperationDetails& details) {
    if (!is_member(details)) return;
    check_owner(index, record, details);
    const auto before =
        highest_.find({record.partition.value(), details.group, details.generation});
    if (before == highest_.end() || before->second.offset <= record.offset) return;

    check_.found.add(anomaly::commit_went_back, [&] {
      return Finding{
          .subject = history_.subject(record.partition),
          .witness = {before->second.operation, index},
          .sentence = say(
              "in generation {} of group {}, {} committed offset {} of {}, and then {} offset {}",
              details.generation, history_.groups[details.group],
              part::Operation{before->second.operation}, part::Offset{before->second.offset},
              history_.partition_name(record.partition), part::Operation{index},
              part::Offset{record.offset}),
          .also_about = {{"group", history_.groups[details.group]}}};
    });
  }

  void end_commit(std::uint32_t index, const LogOperation& operation,
                  const OperationDetails& details) {
    for (const LogRecord& record : history_.records_of(operation)) {
      Commit& highest =
          highest_
              .try_emplace({record.partition.value(), details.group, details.generation},
                           Commit{record.offset, index})
              .first->second;
      if (record.offset > highest.offset) highest = {record.offset, index};
      add_standing_commit(committed_[{details.group, record.partition.value()}].standing,
                          record.offset, index);
    }
  }

  // Adds a commit to `standing`, and drops the commits that it supersedes (see
  // Committed::standing). An operation with a higher index began later.
  void add_standing_commit(std::map<std::int64_t, std::uint32_t>& standing, std::int64_t offset,
                           std::uint32_t operation) const {
    auto at = standing.lower_bound(offset);
    if (at != standing.end() && at->second >= operation) return;
    if (at != standing.end() && at->first == offset) at = standing.erase(at);
    while (at != standing.begin() && std::prev(at)->second < operation) {
      check_.step();
      at = standing.erase(std::prev(at));
    }
    standing.emplace_hint(at, offset, operation);
  }

  // A completed commit is lost if a fetch returns a lower offset, unless a commit of the fetched
  // offset may have come later.
  void check_fetch(std::uint32_t index, const LogOperation& fetch, std::uint32_t group) {
    for (const LogRecord& record : history_.records_of(fetch)) {
      check_.step();
      const auto& [attempts, first_sent, standing] = committed_[{group, record.partition.value()}];
      const auto sent = first_sent.find(record.offset);
      if (check_.promises.has_all_commits && record.offset != no_offset &&
          (sent == first_sent.end() || sent->second > fetch.completion_index)) {
        report_invented(index, record, group);
        continue;
      }

      // Of the commits with higher offsets, this commit began last.
      const auto lost = standing.upper_bound(record.offset);
      if (lost == standing.end()) continue;
      const LogOperation& by = history_.operations[lost->second];
      if (explained_until(attempts, record.offset, fetch) >= std::int64_t{by.invoke_index})
        continue;
      const bool has_expired =
          record.offset == no_offset &&
          expiry_.is_possible(group, record.partition, by.invoked, fetch.completed);
      if (!has_expired) report_lost(index, record, {lost->first, lost->second}, group);
    }
  }

  // Returns an event index, or -1 if there is none. Commits that began before that event may have
  // been overwritten by a commit of the offset `found`.
  static std::int64_t explained_until(const std::map<std::int64_t, std::vector<Attempt>>& attempts,
                                      std::int64_t found, const LogOperation& fetch) {
    const auto entry = attempts.find(found);
    if (entry == attempts.end()) return -1;
    const auto later = std::partition_point(
        entry->second.begin(), entry->second.end(),
        [&](const Attempt& each) { return each.began <= fetch.completion_index; });
    return later == entry->second.begin() ? -1 : std::int64_t{std::prev(later)->until};
  }

  void report_invented(std::uint32_t index, const LogRecord& record, std::uint32_t group) {
    check_.found.add(anomaly::lost_commit, [&] {
      return Finding{
          .subject = history_.subject(record.partition),
          .witness = {index},
          .sentence =
              say("{} found offset {} committed for {} by group {}, which no client had sent",
                  part::Operation{index}, part::Offset{record.offset},
                  history_.partition_name(record.partition), history_.groups[group]),
          .variant = "invented",
          .also_about = {{"group", history_.groups[group]}}};
    });
  }

  void report_lost(std::uint32_t index, const LogRecord& record, const Commit& lost,
                   std::uint32_t group) {
    check_.found.add(anomaly::lost_commit, [&] {
      const Sentence found =
          record.offset == no_offset ? "nothing" : say("offset {}", part::Offset{record.offset});
      return Finding{
          .subject = history_.subject(record.partition),
          .witness = {lost.operation, index},
          .sentence = say("{} found {} committed for {} by group {}, although {} had committed {}",
                          part::Operation{index}, found, history_.partition_name(record.partition),
                          history_.groups[group], part::Operation{lost.operation},
                          part::Offset{lost.offset}),
          .also_about = {{"group", history_.groups[group]}}};
    });
  }

  const LogCheck& check_;
  const LogHistory& history_;
  const OffsetExpiry expiry_{check_};
  // The highest commit for each (partition, group, generation).
  std::map<std::tuple<std::uint32_t, std::uint32_t, std::int32_t>, Commit> highest_;
  // The newest generation of each group, and the rebalance that started it.
  std::map<std::uint32_t, Commit> newest_;
  // The newest generation and its rebalance for each (group, partition).
  std::map<std::pair<std::uint32_t, std::uint32_t>, Commit> given_;
  // The commits for each (group, partition).
  std::map<std::pair<std::uint32_t, std::uint32_t>, Committed> committed_;
};

}  // namespace

void find_bad_commits(const LogCheck& check) { Commits(check).run(); }

}  // namespace faultline::checkers
