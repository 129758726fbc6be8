#include "harness/systems/kafka/explain/event_facts.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "base/reachable.h"
#include "broker/log/trace_points.h"
#include "broker/replica/trace_points.h"
#include "harness/systems/kafka/explain/news.h"
#include "harness/systems/kafka/explain/words.h"

namespace faultline::harness {
namespace {

Fact about(std::string_view partition, bool notable, std::string text) {
  return {
      notable ? Fact::Kind::notable : Fact::Kind::routine, Fact::Scope::partition, {}, std::string(partition), std::move(text)};
}

Fact removal_of(const RecordCompacted& record) {
  return {.scope = Fact::Scope::record,
          .subject = std::string(record.directory),
          .text = record.newest == record.offset
                      ? fmt::format("purged the tombstone at offset {} of {}", record.offset, record.directory)
                      : fmt::format("compacted offset {} of {} away, because offset {} has the same key", record.offset,
                                    record.directory, record.newest),
          .offsets = {record.offset},
          .because_of = record.newest};
}

std::optional<Fact> typed_fact(const sim::News& news) {
  if (const auto record = event_in<RecordCompacted>(news)) return removal_of(*record);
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
    {"disk.full", "began to refuse records, with {free_bytes} bytes free on its disk"},
    {"disk.has_room", "had room for records again"},
    {"disk.exhausted", "waited for space on its disk"},
    {"disk.wait_over", "got the space that it had waited for"},
    {"log.refused", "could not recover its log of {log}: {detail}"},
    {"log.corrupt_read", "found its log of {log} damaged at offset {offset}"},
    {"replicas.damaged", "reported that its copy of {partition} may lack records"},
    {"repair.began", ""},
    {"log.mended", ""},
    {"repair.done", "repaired its log of {partition} from offset {begin} on"},
    {"repair.failed", "could not repair its log of {partition} at offset {offset}"},
    {"replicas.log_closed", "closed its log of {partition}, which it could not repair at offset {offset}"},
    {"replicas.log_mended", "mended its log of {partition} with batches of another replica"},
    {"replicas.log_cut", "cut its damaged log of {partition} at offset {offset}"},
    {"replicas.log_dropped", "dropped its damaged log of {partition}"},
    {"replicas.log_waits", "waited for an operator, since no replica had what its log of {partition} lacks"},
    {"quorum.damaged", "found its metadata damaged: {detail}"},
    {"partition.not_stored", "could not store what it had fetched of {partition}: {why}"},
    {"quorum.failed", "left the quorum: {error}"},
    {"quorum.refused", "refused a message of the quorum: {why}"},
    {"broker.gave_up", "refused to run on damaged data: {why}"},
    {"broker.disk_failed", "stopped, since its disk had failed"},
    {"consumer.log_truncated", "had read {partition} up to offset {position}, and found it cut back to {end}"},
    {"coordinator.loaded", "became the coordinator of {partition}, having read it up to offset {read} of {end}"},
    {"coordinator.unloaded", "stopped being the coordinator of {partition}"},
    {"group.rebalanced", "began generation {generation} of group {group}"},
    {"group.member_expelled", "expelled {member} from group {group}"},
    {"txn.decided", "decided the transaction of {id}: {state} in producer epoch {epoch}"},
    {"txn.completed", ""},
    {"broker.registration_refused", ""},
    {"node.log_refused", ""},
    {"node.setting_without_effect", ""},
    {"server.connection_dropped", ""},
    {"server.request_refused", ""},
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
  if (of_coordinator) fact.scope = component == "txn" ? Fact::Scope::transaction : Fact::Scope::coordinator;
  if (component == "quorum") fact.scope = Fact::Scope::quorum;
  return fact;
}

struct MarkPhrase {
  Mark mark;
  Fact::Scope scope;
  std::string_view text;
};

// The marks of moments that no other fact tells of.
constexpr auto mark_phrases = std::to_array<MarkPhrase>({
    {Mark::producer_sends_offsets, Fact::Scope::transaction, "sent offsets into its transaction"},
    {Mark::producer_ends, Fact::Scope::transaction, "asked to end its transaction"},
    {Mark::transaction_timed_out, Fact::Scope::transaction, "found that a transaction had taken too long"},
    {Mark::open_transaction_fenced, Fact::Scope::transaction, "fenced a producer that had a transaction open"},
    {Mark::decision_resumed, Fact::Scope::transaction, "took up a decision whose markers might be missing"},
    {Mark::static_return_amid_sync, Fact::Scope::coordinator,
     "heard from a restarted static member while its group waited for the leader's assignment"},
});

}  // namespace

void tell_mark(const std::string& node, Mark mark, const TellFact& tell) {
  const auto phrase = std::ranges::find(mark_phrases, mark, &MarkPhrase::mark);
  if (phrase == mark_phrases.end()) return;
  const bool of_client = mark_cards[static_cast<std::size_t>(mark)].is_of_client();
  tell({of_client ? Fact::Kind::routine : Fact::Kind::notable, phrase->scope, node, of_client ? node : "",
        std::string(phrase->text)});
}

void tell_event(const std::string& node, const sim::News& news, const TellFact& tell) {
  std::optional<Fact> fact = typed_fact(news);
  if (!fact) fact = named_fact(news);
  if (!fact) return;
  fact->node = node;
  tell(*std::move(fact));
}

}  // namespace faultline::harness
