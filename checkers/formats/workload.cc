// A queue is checked as total-queue if its history has drain, publish, fetch or next-message, send
// with receive, only enqueue, a dequeue that fails for an empty queue or without an error, or
// batches on one side only. Any other history of enqueue and dequeue is checked for
// linearizability. A history with remove or contains is a linearizable set, because Jepsen's set
// checker lacks those operations.
#include "checkers/formats/workload.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "base/suggest.h"
#include "checkers/formats/check_text.h"
#include "checkers/formats/convert/to_messaging.h"
#include "checkers/formats/operation_syntax.h"

namespace faultline::formats {

namespace {

using Names = std::set<std::string, std::less<>>;

// A summary of the events in a sample of the history.
struct Seen {
  Names functions;  // The function names of the operations.
  Names micro;      // The function names of the micro-operations in transactions.
  bool list_read = false;
  std::set<Kind> read_kinds;  // The kinds of values that successful :read operations returned.
  Names arguments;            // The arguments of :add invocations and of :write micro-operations.
  bool argument_repeated = false;
  bool keyed_reads = false;  // Whether the values of :read are [key value] pairs.
  // The number of :read invocations, excluding reads that failed in the sample.
  std::int64_t read_count = 0;
  bool final_read = false;
  bool negative_add = false;
  bool inc_without_amount = false;
  bool inc_returns_number = false;
  bool empty_is_failure = false;  // Whether a dequeue failed because the queue was empty.
  bool enqueues_collections = false;
  std::optional<bool> dequeues_collections;  // This field is unset until a dequeue returns a value.
  bool writes_pairs = false;        // Whether the value of a :write looks like a [key value] pair.
  bool writes_collections = false;  // Whether a :write has a collection that is not such a pair.
  bool reads_other_maps = false;    // Whether a read returned a map whose values are not balances.
  std::string stated;               // The model that the header names.

  void note_argument(const Value& key, const Value& argument) {
    if (!arguments.insert(to_edn(key) + " " + to_edn(argument)).second) argument_repeated = true;
  }
  bool reads(Kind kind) const { return read_kinds.contains(kind); }
  bool reads_collections() const {
    return reads(Kind::set) || reads(Kind::vector) || reads(Kind::list);
  }
  bool has(std::string_view f) const { return functions.contains(f); }
  bool any(std::initializer_list<std::string_view> names) const {
    return std::ranges::any_of(names, [&](std::string_view name) { return has(name); });
  }
};

void note_object_event(const Event& event, Seen& seen) {
  const bool invoked = event.type == EventType::invoke;
  const Target target = target_of(event, false);
  if (event.f == "add" && invoked && target.value.is_integer())
    seen.note_argument(target.key, target.value);
  if (event.f == "add" && target.value.is_integer() && target.value.integer() < 0)
    seen.negative_add = true;
  if (event.f == "inc" && invoked) seen.inc_without_amount |= target.value.is_nil();
  if (event.f == "inc" && event.type == EventType::ok)
    seen.inc_returns_number |= target.value.is_integer();
  if ((event.f == "write" || event.f == "w") && invoked) {
    seen.writes_pairs |= target.keyed;
    seen.writes_collections |= target.value.kind() >= Kind::vector;
  }

  if (event.f != "read" && event.f != "r" && event.f != "get" && event.f != "final-read") return;
  seen.final_read |= is_marked_final(event);
  if (event.type != EventType::ok) seen.read_count += invoked ? 1 : -1;
  if (invoked) seen.keyed_reads = target.keyed;
  if (event.type != EventType::ok) return;

  const Value result = seen.keyed_reads ? target.value : event.value;
  seen.read_kinds.insert(result.kind());
  for (std::size_t i = 1; result.is_map() && i < result.items().size(); i += 2)
    seen.reads_other_maps |= !result.items()[i].is_integer();
}

void note_queue_event(const Event& event, Seen& seen) {
  const bool is_collection = event.value.is_collection();
  if (event.f == "enqueue" && event.type == EventType::invoke)
    seen.enqueues_collections |= is_collection;
  if (event.f != "dequeue") return;
  seen.empty_is_failure |= failed_as_empty(event);
  if (event.type == EventType::ok && !event.value.is_nil())
    seen.dequeues_collections = is_collection;
}

void look_at(const Event& event, Seen& seen) {
  if (states_initial_values(event)) return;
  note_object_event(event, seen);
  note_queue_event(event, seen);
  if (!event.f.empty()) seen.functions.emplace(event.f);

  if (!event.value.is_sequence()) return;
  for (const Value& item : event.value.items()) {
    const std::span<const Value> parts = item.items();
    if (!item.is_sequence() || parts.empty() || !parts[0].is_name()) continue;
    const std::string_view name = parts[0].text();
    constexpr std::array<std::string_view, 7> micro{"append", "r",    "w",   "read",
                                                    "write",  "send", "poll"};
    if (std::ranges::find(micro, name) == micro.end()) continue;

    seen.micro.emplace(name);
    if (name == "write" && parts.size() == 3 && event.type == EventType::invoke)
      seen.note_argument(parts[1], parts[2]);
    const bool is_read = name == "r" || name == "read";
    if (is_read && parts.size() == 3 && parts[2].is_sequence()) seen.list_read = true;
  }
}

Seen summarize_sample(Format format, std::string_view sample) {
  Seen seen;
  TextInput input(sample, "sample");
  const std::unique_ptr<EventReader> reader = make_reader(format, input);
  Event event;
  // The sample may end in the middle of an event, so errors are ignored here. A real error is
  // reported later, when the whole file is read.
  for (Result<bool> more = reader->next(event); more && *more; more = reader->next(event)) {
    if (event.client) look_at(event, seen);
  }
  seen.stated = reader->header().find("model").text();
  return seen;
}

std::optional<Workload> guess_transactions(const Seen& seen) {
  const auto has = [&](std::string_view name) { return seen.micro.contains(name); };
  if (has("send") || has("poll")) return Workload{WorkloadKind::log};
  if (has("append") || seen.list_read) return Workload{WorkloadKind::list_append};
  // Knossos histories use full names for micro-operations and write the same value more than once.
  // Elle's method cannot check repeated writes.
  if (has("write") && seen.argument_repeated)
    return Workload{WorkloadKind::model, Model::multi_register};
  if (has("w") || has("write")) return Workload{WorkloadKind::rw_register};
  return std::nullopt;
}

std::optional<Workload> object_of(const Seen& seen) {
  const auto model = [](Model which) { return Workload{WorkloadKind::model, which}; };
  if (seen.any({"send", "poll", "assign", "subscribe", "seek", "rebalance", "commit"}))
    return Workload{WorkloadKind::log};
  if (seen.any({"cas", "compare-and-set", "compare-and-swap"})) return model(Model::register_);
  if (seen.any({"acquire", "release", "lock", "unlock"})) return model(Model::mutex);
  if (seen.any({"enqueue", "dequeue"})) return model(Model::queue);
  if (seen.any({"push", "pop"})) return model(Model::stack);
  if (seen.any({"create", "children"})) return model(Model::znodes);
  if (seen.any({"add", "contains"})) return model(Model::set);
  if (seen.any({"get", "put"})) return model(Model::kv);
  if (seen.has("append") && seen.has("read")) return model(Model::log);
  if (seen.any({"write", "w"})) return model(Model::register_);
  return std::nullopt;
}

std::optional<Workload> guess_read_only(const Seen& seen) {
  if (!seen.micro.empty()) return Workload{WorkloadKind::rw_register};
  if (seen.functions.size() != 1 || seen.read_kinds.empty()) return std::nullopt;
  return Workload{WorkloadKind::model, seen.reads_collections() ? Model::set : Model::register_};
}

// Returns the workload's name if the history belongs to a Jepsen or Maelstrom workload that
// Faultline cannot check. Otherwise returns an empty string.
std::string_view foreign_workload_of(const Seen& seen) {
  if (seen.has("echo")) return "echo";
  return seen.has("read-init") ? "causal" : "";
}

// Returns whether single values are written but collections are read. Such a history cannot come
// from a register.
bool collects_writes(const Seen& seen) {
  const bool writes_scalars = !seen.writes_collections && seen.writes_pairs == seen.keyed_reads;
  return seen.functions == Names{"read", "write"} && writes_scalars && seen.reads_collections();
}

// A counter and a set both have :add and :read. But a read of a set returns a collection, and a set
// test adds each element only once.
std::optional<Guess> guess_counter_or_set(const Seen& seen, const std::string& operations) {
  using enum messaging::Checker;
  const bool decrements = seen.negative_add || seen.any({"dec", "decr", "decrement"});
  const messaging::Checker final_counter = decrements ? pn_counter : g_counter;
  const Workload some_counter = messaging_workload(!seen.final_read ? counter : final_counter);
  const std::string finals = seen.final_read ? ", some marked as final" : "";

  if (seen.any({"inc", "incr", "increment", "dec", "decr", "decrement"}))
    return Guess{some_counter, operations + finals};
  if (!seen.has("add") || seen.any({"contains", "contains?", "remove", "delete"}))
    return std::nullopt;
  if (!seen.reads_collections() && (seen.reads(Kind::integer) || seen.reads(Kind::number)))
    return Guess{some_counter, "adds, and reads that return a number" + finals};
  if (!seen.reads_collections() && seen.argument_repeated)
    return Guess{.workload = some_counter,
                 .reason = "the same number is added more than once",
                 .tentative = true};
  return Guess{messaging_workload(seen.read_count == 1 ? set : set_full), operations};
}

std::optional<Guess> guess_messaging(const Seen& seen, const std::string& operations) {
  using enum messaging::Checker;
  if (seen.has("transfer")) return Guess{messaging_workload(bank), operations};
  if (seen.has("generate")) return Guess{messaging_workload(unique_ids), operations};
  if (seen.has("broadcast")) return Guess{messaging_workload(broadcast), operations};
  if (seen.any({"drain", "publish", "fetch", "next-message"}))
    return Guess{messaging_workload(total_queue), operations};
  if (seen.functions == Names{"receive", "send"})
    return Guess{messaging_workload(total_queue), operations};

  if (seen.functions == Names{"enqueue"})
    return Guess{
        .workload = messaging_workload(total_queue), .reason = "only enqueues", .tentative = true};
  if (seen.empty_is_failure)
    return Guess{messaging_workload(total_queue), "dequeues that fail when the queue is empty"};
  // Exactly one side uses collections, so they are batches rather than messages.
  if (seen.has("enqueue") && seen.dequeues_collections == !seen.enqueues_collections)
    return Guess{messaging_workload(total_queue), "enqueues or dequeues of batches"};
  if (seen.functions == Names{"read"} && seen.reads(Kind::map) && !seen.reads_other_maps)
    return Guess{.workload = messaging_workload(bank),
                 .reason = "reads that return a map of accounts",
                 .tentative = true};
  return guess_counter_or_set(seen, operations);
}

}  // namespace

std::string_view to_string(const Workload& workload) {
  switch (workload.kind) {
    case WorkloadKind::log: return "log";
    case WorkloadKind::model: return to_string(workload.model);
    case WorkloadKind::list_append: return "elle-list-append";
    case WorkloadKind::rw_register: return "elle-register";
    case WorkloadKind::messaging: return to_string(workload.checker);
  }
  return "";
}

std::optional<Workload> parse_workload(std::string_view name) {
  for (const WorkloadKind kind :
       {WorkloadKind::log, WorkloadKind::list_append, WorkloadKind::rw_register}) {
    if (name == to_string(Workload{kind})) return Workload{kind};
  }
  if (const auto checker = messaging::parse_checker(name)) return messaging_workload(*checker);
  // "log" selects the checker for logs with offsets. The model of the same name is selected with
  // --model.
  const std::optional<Model> model =
      parse_model(name.starts_with("model:") ? name.substr(6) : name);
  return model ? std::optional(Workload{WorkloadKind::model, *model}) : std::nullopt;
}

Result<Workload> workload_of_model(std::string_view name) {
  if (const auto checker = messaging::parse_checker(name)) return messaging_workload(*checker);
  if (const auto model = parse_model(name)) return Workload{WorkloadKind::model, *model};
  const std::vector<std::string_view> names = checker_names();
  const std::string_view near = closest_word(name, names);
  return Error(Errc::invalid_argument,
               fmt::format("{}: there is no checker for this workload; {}", name,
                           near.empty() ? fmt::format("there are {}", fmt::join(names, ", "))
                                        : fmt::format("did you mean {}?", near)));
}

// If the history is one long line, an event ends where the next map begins.
std::string_view without_last_event(std::string_view sample) {
  std::size_t end = sample.rfind('\n') + 1;
  if (end > sample.size() / 2) return sample.substr(0, end);
  for (const std::string_view boundary : {"},{", "}, {", "} {", "}{"})
    end = std::max(end, sample.rfind(boundary) + 1);
  return sample.substr(0, end);
}

Guess guess_workload(Format format, std::string_view sample, bool whole) {
  if (!whole) sample = without_last_event(sample);
  const Seen seen = summarize_sample(format, sample);
  if (!seen.stated.empty()) {
    if (const auto stated = parse_workload(seen.stated)) return {stated, "the header says so"};
    return {std::nullopt, fmt::format("the header's model \"{}\" is not known", seen.stated)};
  }

  const std::string what = fmt::format("operations {}", fmt::join(seen.functions, ", "));
  if (const auto workload = guess_transactions(seen))
    return {workload, fmt::format("transactions of {}", fmt::join(seen.micro, ", "))};
  if (const std::string_view foreign = foreign_workload_of(seen); !foreign.empty())
    return {std::nullopt, what, foreign};
  if (collects_writes(seen))
    return {std::nullopt, "writes of single values, and reads of collections", "causal-reverse",
            true};
  if (seen.inc_without_amount && seen.inc_returns_number)
    return {std::nullopt, "increments that return the new count", "monotonic", true};

  // Porcupine checks only linearizability, so a set history in its format uses the linearizable
  // model.
  const std::optional<Guess> counted = guess_messaging(seen, what);
  if (counted) {
    const bool is_model = format == Format::porcupine && object_of(seen) == linearizable_set &&
                          seen.reads_collections();
    if (!is_model) return *counted;
  }

  if (const auto workload = object_of(seen)) return {workload, what};
  if (const auto workload = guess_read_only(seen))
    return {.workload = workload, .reason = "only reads", .tentative = true};
  if (format == Format::jsonl) return {Workload{WorkloadKind::log}, "the format says so"};
  return {std::nullopt,
          seen.functions.empty() ? std::string("no operation of a client was found") : what};
}

}  // namespace faultline::formats
