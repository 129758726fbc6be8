#include "harness/systems/broker/explain/trace_events.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "broker/catalog/probes.h"
#include "broker/coordinator/trace_points.h"
#include "broker/log/trace_points.h"
#include "broker/replica/trace_points.h"
#include "harness/faults/words.h"
#include "harness/systems/broker/explain/server_log.h"
#include "harness/why/violation.h"

namespace faultline::harness {
namespace {

RunEvent of_partition(std::string_view partition, bool is_notable, std::string text) {
  return {.text = std::move(text),
          .subjects = about::log_of(partition),
          .weight = is_notable ? Weight::notable : Weight::routine};
}

RunEvent removal_of(const RecordCompacted& record) {
  return {.text = record.newest == record.offset
                      ? fmt::format("purged the tombstone at offset {} of {}", record.offset,
                                    record.directory)
                      : fmt::format(
                            "compacted offset {} of {} away, because offset {} has the same key",
                            record.offset, record.directory, record.newest),
          .subjects = about::log_of(record.directory),
          .role = RunEvent::Role::step,
          .offsets = {record.offset},
          .because_of = record.newest};
}

std::optional<RunEvent> typed_event(const sim::TraceEvent& traced) {
  if (const auto record = event_in<RecordCompacted>(traced)) return removal_of(*record);
  if (const auto batch = event_in<BatchRepeated>(traced)) {
    const bool open = batch->last_offset >= batch->watermark;
    return of_partition(
        batch->partition, false,
        fmt::format("treated a batch as a duplicate of offset {} of {}{}", batch->last_offset,
                    batch->partition, open ? ", which was not committed yet" : ""));
  }

  if (const auto batch = event_in<BatchOutOfOrder>(traced)) {
    return of_partition(batch->partition, true,
                        fmt::format("refused a batch for {} as out of order (sequence {})",
                                    batch->partition, batch->first_sequence));
  }

  if (const auto isr = event_in<IsrResponded>(traced)) {
    const bool accepted = isr->response == "NONE";
    return of_partition(isr->partition, !accepted || isr->repeated,
                        fmt::format("had asked{} to change the ISR of {}, and got the response {}",
                                    isr->repeated ? " more than once" : "", isr->partition,
                                    accepted ? "that it was done" : isr->response));
  }

  if (const auto fetch = event_in<FetchRefused>(traced)) {
    const bool late = fetch->asked_epoch < fetch->epoch;
    return of_partition(
        fetch->partition, late && fetch->error != "NOT_LEADER_OR_FOLLOWER",
        fmt::format("got {} for a fetch of {}{}", fetch->error, fetch->partition,
                    late ? fmt::format(" from leader epoch {}, when it followed in epoch {}",
                                       fetch->asked_epoch, fetch->epoch)
                         : ""));
  }

  // A chain has this event only if its record was among those (KafkaExplainer::focus_chain).
  if (const auto decided = event_in<RetentionDecided>(traced)) {
    return RunEvent{.text = fmt::format(
                        "let the records of {} below offset {} expire, by the topic's retention",
                        decided->directory, decided->log_start),
                    .subjects = about::log_of(decided->directory),
                    .weight = Weight::detail,
                    .offsets = {decided->log_start}};
  }
  if (const auto raised = event_in<LogStartRaised>(traced)) {
    return of_partition(
        raised->directory, false,
        fmt::format("deleted {} below offset {}", raised->directory, raised->log_start));
  }
  return std::nullopt;
}

// The event text for each trace point. "{key}" is replaced by the field with that name. An empty
// text suppresses a trace point that only repeats another event.
constexpr auto phrases = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"log.fenced", "gave up its log of {log} ({cause}), synced up to offset {durable_end}"},
    {"log.no_space",
     "rolled back what it had appended to {log} from offset {kept} on, for lack of space"},
    {"disk.full", "began to refuse records, with {free_bytes} bytes free on its disk"},
    {"disk.has_room", "had room for records again"},
    {"disk.exhausted", "waited for space on its disk"},
    {"disk.wait_over", "got the space that it had waited for"},
    {"log.refused", "could not recover its log of {log}: {detail}"},
    {"log.corrupt_read", "found its log of {log} damaged at offset {offset}"},
    {"replicas.damaged", "reported that its copy of {partition} may lack records"},
    {"repair.began", ""},
    {"log.repaired", ""},
    {"repair.done", "repaired its log of {partition} from offset {begin} on"},
    {"repair.failed", "could not repair its log of {partition} at offset {offset}"},
    {"replicas.log_closed",
     "closed its log of {partition}, which it could not repair at offset {offset}"},
    {"replicas.log_repaired", "repaired its log of {partition} with batches of another replica"},
    {"replicas.log_cut", "cut its damaged log of {partition} at offset {offset}"},
    {"replicas.log_dropped", "dropped its damaged log of {partition}"},
    {"replicas.log_waits",
     "waited for an operator, since no replica had what its log of {partition} lacks"},
    {"quorum.damaged", "found its metadata damaged: {detail}"},
    {"partition.not_stored", "could not store what it had fetched of {partition}: {why}"},
    {"quorum.failed", "left the quorum: {error}"},
    {"quorum.refused", "refused a message of the quorum: {why}"},
    {"broker.gave_up", "refused to run on damaged data: {why}"},
    {"broker.disk_failed", "stopped, since its disk had failed"},
    {"consumer.log_truncated",
     "had read {partition} up to offset {position}, and found it cut back to {end}"},
    {"coordinator.loaded",
     "became the coordinator of {partition}, having read it up to offset {read} of {end}"},
    {"coordinator.unloaded", "stopped being the coordinator of {partition}"},
    {"group.rebalanced", "began generation {generation} of group {group}"},
    {"group.member_expelled", "expelled {member} from group {group}"},
    {"group.offsets_expired",
     "let the offsets of group {group} expire (offsets.retention.minutes)"},
    {"group.expired", "removed group {group}, which had neither members nor offsets"},
    {"log.producers_expired",
     "let the producer ids of {log} expire that were idle for {age_ms} ms "
     "(producer.id.expiration.ms)"},
    {"txn.decided", "decided the transaction of {id}: {state} in producer epoch {epoch}"},
    {"txn.completed", ""},
    {"txn.id_expired", "let the transactional id {id} expire after {idle_ms} idle ms ({limit})"},
    {"broker.registration_refused", ""},
    {"node.log_refused", ""},
    {"node.setting_not_in_force", ""},
    {"node.setting_without_effect", ""},
    {"server.connection_dropped", ""},
    {"server.request_refused", ""},
    {"replicas.offline", ""},
    {"replicas.step_failed", ""},
});

std::string filled(std::string text, const sim::TraceEvent& traced) {
  for (const TraceField& field : traced.fields) {
    const std::string location = "{" + std::string(field.key) + "}";
    const std::size_t at = text.find(location);
    if (at != std::string::npos)
      text.replace(at, location.size(),
                   field.text.empty() ? std::to_string(field.number) : std::string(field.text));
  }
  return text;
}

std::string text_field(const sim::TraceEvent& traced,
                       std::initializer_list<std::string_view> keys) {
  const auto found = std::ranges::find_first_of(traced.fields, keys, {}, &TraceField::key);
  return found == traced.fields.end() ? std::string() : std::string(found->text);
}

// The text names the client, unless the member's id begins with it, as most classic ones do.
void add_member(RunEvent& event, const sim::TraceEvent& traced) {
  const std::string member = text_field(traced, {"member"});
  const std::string client = text_field(traced, {"client"});
  event.subjects.push_back(client_subject(member));
  if (!client.empty()) event.subjects.push_back(client_subject(client));
  if (!member.starts_with(client)) event.text += " (client " + client + ")";
}

/// Converts a trace event by using `phrases`. Unlisted trace points get a generic text if they are
/// warnings, errors or coordinator events, and are otherwise dropped.
std::optional<RunEvent> named_event(const sim::TraceEvent& traced) {
  const std::string_view name = traced.point->name;
  const std::string_view component = name.substr(0, name.find('.'));
  const bool of_coordinator =
      component == "group" || component == "txn" || component == "coordinator";
  const auto phrase =
      std::ranges::find_if(phrases, [&](const auto& one) { return one.first == name; });
  const bool known = phrase != phrases.end();
  if (known ? phrase->second.empty() : !of_coordinator && traced.point->level < TraceLevel::warning)
    return std::nullopt;
  // The first coordinator has no predecessor.
  if (name == "coordinator.loaded" && filled("{epoch}", traced) == "0") return std::nullopt;

  const bool is_alarming = traced.point->level == TraceLevel::error ||
                           traced.point == &coordinator::trace_offsets_expired;
  RunEvent event{.weight = is_alarming ? Weight::alarming : Weight::notable};
  event.text = known ? filled(std::string(phrase->second), traced)
                     : fmt::format("reported {} ({})", name, sim::format_fields(traced.fields));

  const std::string subject = of_coordinator ? text_field(traced, {"group", "id"})
                                             : text_field(traced, {"partition", "log"});
  if (component == "quorum") {
    event.subjects = {about::quorum()};
  } else if (component == "txn") {
    event.subjects = {about::transaction(subject)};
  } else if (of_coordinator) {
    event.subjects = {subject.empty() ? about::coordinator(text_field(traced, {"partition"}))
                                      : about::group(subject)};
  } else if (!subject.empty()) {
    event.subjects = about::log_of(subject);
  }
  if (traced.point == &coordinator::trace_member_expelled) add_member(event, traced);
  return event;
}

struct ProbePhrase {
  const Probe* probe;
  bool of_transaction;  // Whether the probe concerns a transaction. Otherwise it concerns a group.
  std::string_view text;
};

// The phrases for probes that no other event covers.
constexpr auto probe_phrases = std::to_array<ProbePhrase>({
    {&probes::producer_sends_offsets, true, "sent offsets into its transaction"},
    {&probes::producer_ends, true, "asked to end its transaction"},
    {&probes::transaction_timed_out, true, "found that a transaction had taken too long"},
    {&probes::open_transaction_fenced, true, "fenced a producer that had a transaction open"},
    {&probes::decision_resumed, true, "resumed a decision whose markers might be missing"},
    {&probes::static_return_amid_sync, false,
     "heard from a restarted static member while its group waited for the leader's assignment"},
});

}  // namespace

void tell_probe(const std::string& node, const Probe& probe, const EventListener& tell) {
  const auto phrase = std::ranges::find(probe_phrases, &probe, &ProbePhrase::probe);
  if (phrase == probe_phrases.end()) return;
  const std::string client_node = probe.on_client ? node : "";
  tell({std::string(probe.name),
        node,
        std::string(phrase->text),
        {phrase->of_transaction ? about::transaction(client_node) : about::coordinator()},
        probe.on_client ? Weight::routine : Weight::notable});
}

void tell_event(const std::string& node, const sim::TraceEvent& traced, const EventListener& tell) {
  std::optional<RunEvent> event = typed_event(traced);
  if (!event) event = named_event(traced);
  if (!event) return;
  event->kind = traced.point->name;
  if (const std::string state = text_field(traced, {"state"}); !state.empty())
    event->kind += "." + state;
  event->node = node;
  tell(*std::move(event));
}

}  // namespace faultline::harness
