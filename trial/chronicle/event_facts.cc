#include "trial/chronicle/event_facts.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "broker/log/trace_points.h"
#include "broker/replica/trace_points.h"
#include "trial/chronicle/words.h"
#include "trial/news.h"

namespace faultline::trial {
namespace {

Fact about(std::string_view partition, bool notable, std::string text) {
  return {
      notable ? Fact::Kind::notable : Fact::Kind::routine, Fact::Scope::partition, {}, std::string(partition), std::move(text)};
}

std::optional<Fact> typed_fact(const sim::News& news) {
  if (const auto batch = event_in<BatchRepeated>(news)) {
    const bool open = batch->last_offset >= batch->watermark;
    return about(batch->partition, false,
                 fmt::format("took a batch for a repetition of offset {} of {}{}", batch->last_offset, batch->partition,
                             open ? ", which was not committed yet" : ""));
  }
  if (const auto batch = event_in<BatchOutOfOrder>(news)) {
    return about(batch->partition, true,
                 fmt::format("refused a batch for {} as out of order (sequence {})", batch->partition, batch->first_sequence));
  }
  if (const auto isr = event_in<IsrAnswered>(news)) {
    const bool accepted = isr->answer == "NONE";
    return about(
        isr->partition, !accepted || isr->repeated,
        fmt::format("had asked{} to change the in-sync set of {}, and got the answer {}", isr->repeated ? " more than once" : "",
                    isr->partition, accepted ? "that it was done" : isr->answer));
  }
  if (const auto fetch = event_in<FetchRefused>(news)) {
    const bool late = fetch->asked_epoch < fetch->epoch;
    return about(
        fetch->partition, late && fetch->error != "NOT_LEADER_OR_FOLLOWER",
        fmt::format(
            "got {} for a fetch of {}{}", fetch->error, fetch->partition,
            late ? fmt::format(" from leader epoch {}, when it followed in epoch {}", fetch->asked_epoch, fetch->epoch) : ""));
  }
  if (const auto raised = event_in<LogStartRaised>(news)) {
    return about(raised->directory, false, fmt::format("deleted {} below offset {}", raised->directory, raised->log_start));
  }
  return std::nullopt;
}

// "{key}" stands for the field of that name. An event without words repeats what another fact says.
constexpr auto phrases = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"log.fenced", "gave up its log of {log} ({cause}), synced up to offset {durable_end}"},
    {"log.no_space", "took back what it had appended to {log} from offset {kept} on, for lack of space"},
    {"log.refused", "could not recover its log of {log}: {detail}"},
    {"log.corrupt_read", "found its log of {log} damaged at offset {offset}"},
    {"replicas.damaged", "reported that its copy of {partition} may lack records"},
    {"partition.not_stored", "could not store what it had fetched of {partition}: {why}"},
    {"quorum.failed", "left the quorum: {error}"},
    {"quorum.refused", "refused a message of the quorum: {why}"},
    {"broker.disk_failed", "stopped, since its disk had failed"},
    {"consumer.log_truncated", "had read {partition} up to offset {position}, and found it cut back to {end}"},
    {"log.cleaned", "compacted its log of {log} up to offset {clean_end}, and removed {removed} records"},
    {"coordinator.loaded", "became the coordinator of {partition}, having read it up to offset {end}"},
    {"coordinator.unloaded", "stopped being the coordinator of {partition}"},
    {"group.rebalanced", "began generation {generation} of group {group}"},
    {"group.member_expelled", "expelled {member} from group {group}"},
    {"txn.decided", "decided the transaction of {id}: {state}"},
    {"txn.completed", ""},
    {"broker.registration_refused", ""},
    {"node.log_refused", ""},
    {"replicas.offline", ""},
    {"replicas.step_failed", ""},
});

std::string filled(std::string text, const sim::News& news) {
  for (const TraceField& field : news.fields) {
    const std::string place = "{" + std::string(field.key) + "}";
    const std::size_t at = text.find(place);
    if (at != std::string::npos)
      text.replace(at, place.size(), field.text.empty() ? std::to_string(field.number) : std::string(field.text));
  }
  return text;
}

std::string text_field(const sim::News& news, std::initializer_list<std::string_view> keys) {
  const auto found = std::ranges::find_first_of(news.fields, keys, {}, &TraceField::key);
  return found == news.fields.end() ? std::string() : std::string(found->text);
}

std::optional<Fact> named_fact(const sim::News& news) {
  const std::string_view name = news.point->name;
  const std::string_view component = name.substr(0, name.find('.'));
  const bool of_coordinator = component == "group" || component == "txn" || component == "coordinator";
  const auto phrase = std::ranges::find_if(phrases, [&](const auto& one) { return one.first == name; });
  const bool known = phrase != phrases.end();
  if (known ? phrase->second.empty() : !of_coordinator && news.point->level < TraceLevel::warning) return std::nullopt;
  if (name == "coordinator.loaded" && filled("{epoch}", news) == "0") return std::nullopt;  // the first one succeeds none
  Fact fact{.kind = news.point->level == TraceLevel::error ? Fact::Kind::alarming : Fact::Kind::notable};
  fact.text =
      known ? filled(std::string(phrase->second), news) : fmt::format("reported {} ({})", name, sim::format_fields(news.fields));
  fact.subject = of_coordinator ? text_field(news, {"group", "id"}) : text_field(news, {"partition", "log"});
  if (!fact.subject.empty()) fact.scope = Fact::Scope::partition;
  if (of_coordinator) fact.scope = Fact::Scope::coordinator;
  if (component == "quorum") fact.scope = Fact::Scope::quorum;
  return fact;
}

}  // namespace

void tell_event(const std::string& node, const sim::News& news, const TellFact& tell) {
  std::optional<Fact> fact = typed_fact(news);
  if (!fact) fact = named_fact(news);
  if (!fact) return;
  fact->node = node;
  tell(*std::move(fact));
}

}  // namespace faultline::trial
