#include "checkers/formats/convert/to_operations.h"

#include <algorithm>
#include <array>
#include <limits>
#include <utility>

#include "checkers/formats/convert/log_history_builder.h"
#include "checkers/formats/operation_syntax.h"

namespace faultline::formats {

namespace {

constexpr std::array models{
    Model::register_, Model::multi_register, Model::kv,    Model::mutex, Model::owned_mutex,
    Model::set,       Model::queue,          Model::stack, Model::log,   Model::znodes};

OperationVector empty_vector(Model model) {
  switch (model) {
    case Model::register_: return std::vector<linearizability::RegisterOperation>();
    case Model::multi_register: return std::vector<linearizability::MultiRegisterOperation>();
    case Model::kv: return std::vector<linearizability::KvOperation>();
    case Model::mutex:
    case Model::owned_mutex: return std::vector<linearizability::MutexOperation>();
    case Model::set: return std::vector<linearizability::SetOperation>();
    case Model::queue:
    case Model::stack: return std::vector<linearizability::QueueOperation>();
    case Model::log: return std::vector<linearizability::LogOperation>();
    case Model::znodes: return std::vector<linearizability::ZnodeOperation>();
  }
  return {};
}

Target target_in(const Event& event, Model model, bool keyed) {
  if (keyed) return target_of(event, false);
  return {model == Model::znodes && event.key.is_nil() ? event.value.find("path") : event.key,
          event.value};
}

// Some responses do not repeat the request's value: a lock may return a token, and a znode may
// return its state. The responses of a multi-register are compared during parsing.
Request request_of(const Target& target, Model model, bool writes) {
  const bool repeats = model != Model::mutex && model != Model::owned_mutex &&
                       model != Model::znodes && model != Model::multi_register;
  return {target.key, writes && repeats ? &target.value : nullptr};
}

Result<> check_result(const Request& request, Target result, const Event& event, Model model,
                      const EventReader& reader) {
  const bool with_offset =
      model == Model::log && result.value.is_sequence() && result.value.items().size() == 2;
  if (with_offset) result.value = result.value.items()[1];
  // The path of a sequential znode is longer than the requested path.
  if (model == Model::znodes && event.f == "create") result.key = event.key;
  return request.check_result(result.key, result.value, reader);
}

// An operation that writes some registers may read others.
std::uint64_t completed_reads(std::span<const linearizability::MultiRegisterOperation> operations) {
  std::uint64_t reads = 0;
  for (const auto& operation : operations) {
    for (const auto& access : operation.input.accesses)
      reads += operation.ok() && !access.write ? 1 : 0;
  }
  return reads;
}

}  // namespace

bool has_initial_values(Model model) {
  return model == Model::register_ || model == Model::multi_register || model == Model::kv;
}

std::span<const Model> all_models() { return models; }

std::string_view to_string(Model model) {
  switch (model) {
    case Model::register_: return "register";
    case Model::multi_register: return "multi-register";
    case Model::kv: return "kv";
    case Model::mutex: return "mutex";
    case Model::owned_mutex: return "owned-mutex";
    case Model::set: return "set";
    case Model::queue: return "queue";
    case Model::stack: return "stack";
    case Model::log: return "log";
    case Model::znodes: return "znodes";
  }
  return "";
}

std::optional<Model> parse_model(std::string_view name) {
  if (name == "cas-register") return Model::register_;
  if (name == "lock") return Model::mutex;
  if (name == "linearizable-set") return Model::set;
  if (name == "linearizable-queue") return Model::queue;
  const auto found =
      std::ranges::find_if(models, [&](Model model) { return to_string(model) == name; });
  return found == models.end() ? std::nullopt : std::optional(*found);
}

OperationConverter::OperationConverter(Model model, InitialValues initial) {
  read_.initial = std::move(initial);
  read_.model = model;
  read_.operations = empty_vector(model);
}

Result<> OperationConverter::add(const Event& event, const EventReader& reader) {
  if (!event.client) {
    tally_.add_fault(event);
    return {};
  }
  const bool statement = TRY(read_.initial.read(event, reader));
  if (!read_.initial.empty() && !has_initial_values(read_.model))
    return reader.error("an initial value is stated, but a " + std::string(to_string(read_.model)) +
                        " starts empty");
  if (statement) return {};
  if (events_ == linearizability::no_event - 1)
    return reader.error("the history is too long: more than 4 billion events");
  return event.type == EventType::invoke ? begin(event, reader) : end(event, reader);
}

Result<> OperationConverter::begin(const Event& event, const EventReader& reader) {
  const auto number = static_cast<std::uint32_t>(notes_.size());
  TRY(pairing_.open(event, number, reader));

  Note note;
  const SyntaxContext context{reader, keys_, read_.values};
  TRY(std::visit(
      [&](auto& operations) -> Result<> {
        typename std::decay_t<decltype(operations)>::value_type operation;
        TRY(read_input(event, context, operation.input, note.keyed, note.writes));
        operation.process = pairing_.process_of(event, number);
        operation.invoke_index = events_;
        operation.source = number;
        operations.push_back(std::move(operation));
        return {};
      },
      read_.operations));

  requests_.emplace(
      number, request_of(target_in(event, read_.model, note.keyed), read_.model, note.writes));
  ++events_;
  note.begun = tally_.time_of(event);
  tally_.begun(note.begun);
  notes_.push_back(note);
  return {};
}

Result<> OperationConverter::end(const Event& event, const EventReader& reader) {
  const std::optional<std::uint32_t> number = TRY(pairing_.close(event, reader));
  if (!number)
    return reader.error(
        "this completes an operation that was not invoked; without invocations the real-time order "
        "is unknown");

  Note& note = notes_[*number];
  const checkers::Outcome outcome = outcome_of(event.type);
  note.ended = true;
  note.failed = outcome == checkers::Outcome::fail;
  tally_.ended(note.begun, tally_.time_of(event), outcome, note.writes);
  const std::uint32_t index = events_++;
  const auto request = requests_.extract(*number);
  if (outcome != checkers::Outcome::ok) return {};

  const SyntaxContext context{reader, keys_, read_.values};
  const Target result = target_in(event, read_.model, note.keyed);
  TRY(check_result(request.mapped(), result, event, read_.model, reader));
  return std::visit(
      [&](auto& operations) -> Result<> {
        auto& operation = operations[*number];
        operation.completion_index = index;
        operation.outcome = linearizability::Outcome::ok;
        return read_output(result.value, event, context, operation.input, operation.output);
      },
      read_.operations);
}

ReadOperations OperationConverter::take() && {
  for (const Note& note : notes_) {
    if (!note.ended) tally_.left_open(note.writes);
  }
  std::visit(
      [&](auto& operations) {
        std::erase_if(operations,
                      [&](const auto& operation) { return notes_[operation.source].failed; });
      },
      read_.operations);

  read_.keys = keys_.names();
  for (std::uint32_t key = 0; key < read_.keys.size(); ++key) {
    const Value initial = read_.initial.of(read_.keys[key]);
    if (!initial.is_nil()) read_.start.by_key[key] = read_.values.number(initial);
  }
  read_.vacuity = tally_.vacuity();
  if (const auto* together =
          std::get_if<std::vector<linearizability::MultiRegisterOperation>>(&read_.operations))
    read_.vacuity.ok_polls = read_.vacuity.records_read = completed_reads(*together);
  read_.vacuity.partitions = read_.keys.size();
  return std::move(read_);
}

}  // namespace faultline::formats
