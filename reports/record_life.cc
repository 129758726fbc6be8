#include "reports/record_life.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

#include "base/sort.h"

namespace faultline::reports {
namespace {

class LifeWriter {
  using Request = checkers::ShareRequest;
  using Outcome = checkers::Outcome;

 public:
  LifeWriter(const checkers::LogHistory& history, const checkers::ShareGroupHistory& group,
             checkers::PartitionIndex partition, std::int64_t offset, Time found_at)
      : history_(history),
        group_(group),
        partition_(partition),
        offset_(offset),
        found_at_(found_at) {}

  std::vector<LifeStep> steps() && {
    add_send();
    for (const Request& request : group_.requests) add_request(request);
    for (auto& [link, hold] : holds_) end_silently(hold, no_deadline, "");
    add_leaders();
    add_lost_fetches();
    add_group_events();
    stable_sort_by(steps_, &LifeStep::from);
    return std::move(steps_);
  }

 private:
  struct OpenHold {
    std::size_t step = 0;
    std::int32_t process = 0;
    Time locked_until{};
    bool is_over = false;
  };

  void add(Time at, std::string who, std::string what) {
    steps_.push_back(
        {at - Time{}, at - Time{}, std::move(who), std::move(what), "", at == found_at_});
  }

  void add_send() {
    const auto record = std::ranges::find_if(history_.records, [&](const checkers::LogRecord& one) {
      return one.partition == partition_ && one.offset == offset_ && is_value(one);
    });
    if (record == history_.records.end()) return;
    for (const checkers::LogOperation& send : history_.operations) {
      for (const checkers::LogRecord& sent : history_.sent_by(send)) {
        if (sent.partition != partition_ || sent.value != record->value) continue;
        born_ = std::clamp(send.invoked, Time{}, Time(Duration::max() / 8));
        return add(born_, history_.names.process(send.process),
                   "sent it, with value " + history_.names.value(sent.value));
      }
    }
  }

  // Seeks and commits name offsets too.
  bool is_value(const checkers::LogRecord& record) const {
    const auto index = static_cast<std::uint32_t>(&record - history_.records.data());
    return std::ranges::any_of(history_.operations, [&](const checkers::LogOperation& operation) {
      return has_values(operation.kind) && index - operation.first_record < operation.record_count;
    });
  }

  void add_request(const Request& request) {
    const std::pair link(request.broker, request.member);
    OpenHold& hold = holds_.try_emplace(link, OpenHold{.is_over = true}).first->second;
    const Time ended = request.ended.value_or(request.sent);
    for (const checkers::SharePart& part : request.parts) {
      if (part.partition != partition_) continue;
      for (const checkers::ShareAck& ack : part.acks) {
        if (ack.offset == offset_) add_ack(request, part, ack.type, hold);
      }
      for (const checkers::ShareDelivery& delivery : part.delivered) {
        if (delivery.offset != offset_) continue;
        // The lock began a little before its member received the response.
        const bool is_due = ended + group_.lock_duration / 100 >= hold.locked_until;
        end_silently(hold, ended, is_due ? "its lock ran out" : "got it again");
        hold = {steps_.size(), request.process, ended + group_.lock_duration};
        add(ended, history_.names.process(request.process),
            fmt::format("got delivery {} from {}{}", delivery.count,
                        history_.names.node(request.broker),
                        delivery.value ? "" : ", without a record"));
      }
    }

    if (request.outcome != Outcome::ok) end_silently(hold, ended, "lost its session");
    if (request.session_epoch == -1) end_silently(hold, ended, "closed its session");
  }

  void add_ack(const Request& request, const checkers::SharePart& part, checkers::ShareAckType type,
               OpenHold& hold) {
    constexpr std::array names{"GAP", "ACCEPT", "RELEASE", "REJECT", "RENEW"};
    const std::string& error = part.ack_error.empty() ? request.error : part.ack_error;
    std::string result = "succeeded";
    if (part.ack_outcome != Outcome::ok)
      result = fmt::format("{} ({})",
                           part.ack_outcome == Outcome::fail ? "failed" : "had an unknown outcome",
                           error.empty() ? "no response" : error);
    const std::string text = fmt::format("{} {}", names.at(static_cast<std::size_t>(type)), result);
    const Time ended = request.ended.value_or(request.sent);

    if (request.sent > hold.locked_until) end_silently(hold, request.sent, "");
    const bool renews = type == checkers::ShareAckType::renew;
    if (renews && part.ack_outcome == Outcome::ok) hold.locked_until = ended + group_.lock_duration;
    if (hold.is_over || renews || part.ack_outcome == Outcome::fail)
      return add(ended, history_.names.process(request.process), text);
    end(hold, ended, text);
  }

  // Ends a hold without an acknowledgement, by `how`, a crash or its lock: whichever came first.
  void end_silently(OpenHold& hold, Time at, std::string how) {
    if (hold.is_over) return;
    if (hold.locked_until < at) {
      at = hold.locked_until;
      how = "its lock ran out";
    }
    for (const checkers::ShareMemberEvent& event : group_.member_events) {
      if (event.process != hold.process || event.at < Time(steps_[hold.step].from) || event.at > at)
        continue;
      if (event.kind == checkers::ShareMemberEvent::Kind::crashed)
        return end(hold, event.at, "crashed");
      if (event.kind == checkers::ShareMemberEvent::Kind::paused)
        add(event.at, history_.names.process(event.process), "paused");
    }
    end(hold, at, how);
  }

  void end(OpenHold& hold, Time at, const std::string& how) {
    hold.is_over = true;
    steps_[hold.step].until = at - Time{};
    steps_[hold.step].ending = how + " at " + checkers::seconds_text(at);
  }

  void add_leaders() {
    std::int32_t epoch = -1;
    for (const checkers::LeaderView& view : history_.shares.views) {
      if (view.partition != partition_ || view.epoch <= epoch || view.leader < 0) continue;
      // Clients ask for the leader only now and then, so they may learn of it after the finding.
      if (epoch >= 0 && view.ended >= born_ && view.ended - 1s <= found_at_)
        add(view.ended, history_.names.node(view.leader),
            fmt::format("was first seen as the leader of epoch {}", view.epoch));
      epoch = view.epoch;
    }
  }

  // No more of them are listed than could have used up all attempts.
  void add_lost_fetches() {
    std::int32_t listed = 0;
    for (const Request& request : group_.requests) {
      const bool is_lost =
          request.fetches && request.outcome == Outcome::indefinite &&
          std::ranges::count(request.parts, partition_, &checkers::SharePart::partition) > 0;
      const bool is_in_life = request.ended.value_or(born_) >= born_ && request.sent <= found_at_;
      if (is_lost && is_in_life && listed++ < group_.delivery_limit)
        add(request.sent, history_.names.process(request.process),
            "fetched from " + history_.names.node(request.broker) + ", and got no response");
    }
  }

  void add_group_events() {
    for (const checkers::ShareReset& reset : group_.resets) {
      if (reset.partition == partition_ && reset.outcome != Outcome::fail)
        add(reset.sent, "the group", fmt::format("was to be reset to offset {}", reset.offset));
    }
    for (const checkers::ShareDeadLetter& letter : group_.dead_letters) {
      if (letter.partition == partition_ && letter.offset == offset_)
        add(letter.read_at, "the group", "had a dead letter for it");
    }
    for (const checkers::ShareProgress& seen : group_.progress) {
      if (seen.partition == partition_ && seen.start_offset > offset_)
        return add(seen.ended, "the group", fmt::format("had start offset {}", seen.start_offset));
    }
  }

  const checkers::LogHistory& history_;
  const checkers::ShareGroupHistory& group_;
  const checkers::PartitionIndex partition_;
  const std::int64_t offset_;
  const Time found_at_;
  Time born_{};
  std::vector<LifeStep> steps_;
  std::map<std::pair<std::int32_t, std::string>, OpenHold> holds_;  // By broker and member.
};

// A record that is delivered for ever would fill the report. The steps up to the finding matter
// most.
void shorten_life(std::vector<LifeStep>& steps, Time found_at) {
  constexpr std::ptrdiff_t before = 24;
  constexpr std::ptrdiff_t after = 4;
  const auto leave_out = [&](std::ptrdiff_t first, std::ptrdiff_t last) {
    if (last - first < 2) return;
    const auto note = steps.begin() + first;
    *note = {note->from, note->from, "...", fmt::format("{} steps are left out", last - first)};
    steps.erase(note + 1, steps.begin() + last);
  };
  const std::ptrdiff_t found =
      std::ranges::upper_bound(steps, found_at - Time{}, {}, &LifeStep::from) - steps.begin();
  leave_out(found + after, std::ssize(steps));
  leave_out(1, found - before);
}

}  // namespace

std::optional<RecordLife> record_life(const checkers::Finding& finding,
                                      const checkers::LogHistory& history) {
  const auto partition = history.find_partition(finding.subject.name);
  if (!partition || !finding.record || !finding.seen) return std::nullopt;
  for (const checkers::ShareGroupHistory& group : history.shares.groups) {
    if (std::ranges::count(finding.also_about, checkers::Subject("group", group.name)) == 0)
      continue;
    RecordLife life{
        fmt::format("offset {} of {} in share group {}", *finding.record, finding.subject.name,
                    group.name),
        LifeWriter(history, group, *partition, *finding.record, finding.seen->at).steps()};
    shorten_life(life.steps, finding.seen->at);
    if (!life.steps.empty()) return life;
  }
  return std::nullopt;
}

}  // namespace faultline::reports
