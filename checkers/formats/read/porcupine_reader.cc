// Reads Porcupine's operations as JSON, one object per operation:
// {"ClientId":0,"Input":{...},"Call":12,"Output":{...},"Return":34}.
//
// Each object holds two events, and the file may be in any order, so it is read whole and then
// sorted by time. At equal times calls come before returns, as in Porcupine: such operations
// overlap. The content of Input and Output depends on the program that wrote the file. This reader
// understands the fields of Porcupine's own models and similar ones:
// - Input has "op" (or "Op", "type", "kind", "f"), "key", and "value" or "arg1" and "arg2".
// - "op" is a name, a boolean (true reads a register, false writes it) or a number. With a "key", 0
//   to 2 mean get, put and append. With "arg1", they mean read, write and cas.
// - Output is the value itself, or an object with "value". In the object, "exists":false means nil,
//   "ok":false means that a cas found another value, and "unknown":true means an unknown outcome.
// If Return is absent, null or the largest integer, the operation never returned.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <limits>
#include <tuple>

#include "base/sort.h"
#include "checkers/formats/read/form_parser.h"
#include "checkers/formats/read/readers.h"

namespace faultline::formats {

namespace {

constexpr std::int64_t never = std::numeric_limits<std::int64_t>::max();

struct TimedOperation {
  std::int32_t client = 0;
  std::int64_t call = 0;
  std::int64_t returned = never;
  Event invocation;
  Event completion;
  TextPosition position;
};

struct TimedEvent {
  std::int64_t time = 0;
  bool returned = false;
  std::uint32_t operation = 0;
};

bool equal_ignoring_case(std::string_view a, std::string_view b) {
  return std::ranges::equal(
      a, b, [](unsigned char x, unsigned char y) { return std::tolower(x) == std::tolower(y); });
}

// Returns the first field that matches one of `names`, ignoring case.
const Value* find_any(const Value& map, std::initializer_list<std::string_view> names) {
  const std::span<const Value> entries = map.is_map() ? map.items() : std::span<const Value>();
  for (const std::string_view name : names) {
    for (std::size_t i = 0; i + 1 < entries.size(); i += 2) {
      if (equal_ignoring_case(entries[i].text(), name)) return &entries[i + 1];
    }
  }
  return nullptr;
}

class PorcupineReader final : public EventReader {
 public:
  explicit PorcupineReader(TextInput& input) : input_(input), parser_(Notation::json, arena_) {}

  Result<bool> next(Event& event) override {
    if (!loaded_) TRY(load());
    if (next_ == events_.size()) return false;
    const TimedEvent& at = events_[next_++];
    const TimedOperation& operation = operations_[at.operation];
    event = at.returned ? operation.completion : operation.invocation;
    event.time = at.time;
    position_ = operation.position;
    // One client may have several operations in progress, so the operation's number links its two
    // events.
    event.fields = numbers_[at.operation];
    return true;
  }

  Error error(const Value& /*where*/, std::string_view message) const override {
    return input_.error(position_, message);
  }

 private:
  Result<> load() {
    loaded_ = true;
    while (TRY(next_form())) TRY(add());
    sort();
    return {};
  }

  // Parses the next object into `form_`, or returns false at the end. The objects either follow
  // each other directly or are elements of one array.
  Result<bool> next_form() {
    for (;;) {
      parser_.start(input_.window(), input_.complete());
      FormParser::Status status = parser_.skip();
      if (status == FormParser::Status::done && !parser_.at_end()) {
        if (parser_.peek() == '[' || parser_.peek() == ']') {
          input_.consume(parser_.position() + 1);
          continue;
        }
        const std::size_t at = parser_.position();
        position_ = input_.position(at);
        parser_.start(input_.window(), input_.complete(), at);
        status = parser_.parse(form_);
        if (status == FormParser::Status::done) return true;
      }

      if (status == FormParser::Status::malformed)
        return input_.error(parser_.position(), parser_.message());
      if (input_.complete()) return false;
      TRY(input_.grow());
    }
  }

  Result<> add() {
    if (!form_.is_map())
      return bad("expected an operation: an object with ClientId, Input, Call, Output and Return");
    TRY(refuse_misspelt_keys());
    TimedOperation operation;
    operation.position = position_;
    operation.call = TRY(time(form_, "Call", std::nullopt));
    operation.returned = TRY(time(form_, "Return", never));
    operation.client = static_cast<std::int32_t>(TRY(client()));
    if (operation.returned < operation.call) return bad("an operation returns before it is called");

    const Value* input = find_any(form_, {"Input"});
    if (input == nullptr) return bad("\"Input\" is missing");
    TRY(read_input(*input, operation.invocation));

    const Value* output = find_any(form_, {"Output"});
    operation.completion = operation.invocation;
    operation.completion.type = EventType::ok;
    if (output != nullptr) TRY(refuse_unknown_result(*output, operation.completion.f));
    read_output(output == nullptr ? Value() : *output, operation.completion);
    if (is_filler(operation.completion)) operation.completion.value = {};

    for (Event* event : {&operation.invocation, &operation.completion}) {
      event->process = operation.client;
      event->f = kept_.copy(event->f);
      event->key = kept_.deep_copy(event->key);
      event->value = kept_.deep_copy(event->value);
    }

    if (operations_.size() == std::numeric_limits<std::uint32_t>::max())
      return bad("too many operations");
    operations_.push_back(operation);
    input_.consume(parser_.position());
    arena_.clear();
    return {};
  }

  // Without its "Return" or its "Output", an operation would have no result to be checked.
  Result<> refuse_misspelt_keys() const {
    if (find_any(form_, {"Return"}) != nullptr && find_any(form_, {"Output"}) != nullptr) return {};
    constexpr std::array<std::string_view, 6> known{"ClientId", "Input",  "Call",
                                                    "Output",   "Return", "Metadata"};
    for (std::size_t i = 0; i < form_.items().size(); i += 2) {
      const std::string_view key = form_.items()[i].text();
      const auto is_key = [&](std::string_view name) { return equal_ignoring_case(key, name); };
      if (std::ranges::none_of(known, is_key))
        return bad(fmt::format(
            R"(unknown key "{}" in an operation that lacks its "Output" or its "Return")", key));
    }
    return {};
  }

  Result<> refuse_unknown_result(const Value& output, std::string_view f) const {
    if (!output.is_map() || output.items().empty() || is_write(f) ||
        find_any(output, {"value", "val", "exists", "ok", "unknown"}) != nullptr)
      return {};
    return bad(R"(the result is not known: expected "value", "exists" or "ok" in "Output")");
  }

  Error bad(std::string_view message) const { return input_.error(position_, message); }

  // Returns the integer field `name`. `absent` is its default; without a default the field is
  // required.
  Result<std::int64_t> time(const Value& map, std::string_view name,
                            std::optional<std::int64_t> absent) const {
    const Value* value = find_any(map, {name});
    if (value != nullptr && value->is_integer()) return value->integer();
    if ((value == nullptr || value->is_nil()) && absent) return *absent;
    return bad(fmt::format("\"{}\" must be an integer", name));
  }

  Result<std::int64_t> client() const {
    const std::int64_t id = TRY(time(form_, "ClientId", 0));
    if (id < std::numeric_limits<std::int32_t>::min() ||
        id > std::numeric_limits<std::int32_t>::max()) {
      return bad("\"ClientId\" must be an integer of 32 bits");
    }
    return id;
  }

  Result<> read_input(const Value& input, Event& event) {
    event.type = EventType::invoke;
    if (input.contains("Type") && (input.contains("Txn") || input.contains("Range"))) {
      return bad(
          "this is a request of etcd's robustness tests; they ask for revisions and leases over "
          "all keys at once, and there is no model of that here");
    }

    const Value* key = find_any(input, {"key"});
    const Value* op = find_any(input, {"op", "f", "type", "kind", "operation"});
    const Value* value = find_any(input, {"value", "val", "arg1", "arg", "element"});
    const Value* second = find_any(input, {"arg2"});
    if (key != nullptr) event.key = *key;
    if (value != nullptr) event.value = *value;

    if (op == nullptr) return bad("\"Input\" has no \"op\" that says what was called");
    event.f = TRY(function(*op, key != nullptr, find_any(input, {"arg1"}) != nullptr));
    if (event.f == "cas") {
      const Value* from = find_any(input, {"from", "expected", "old", "arg1"});
      const Value* to = find_any(input, {"to", "new", "value", "arg2"});
      if (from != nullptr && to != nullptr) {
        pair_ = {*from, *to};
        event.value = Value::items(pair_);
      }
    } else if (second == nullptr && (event.f == "read" || event.f == "get")) {
      event.value = {};
    }
    return {};
  }

  // Returns the operation name for `op`. The meaning of a number depends on whether the input has a
  // "key" (`keyed`) or an "arg1" (`numbered`).
  Result<std::string_view> function(const Value& op, bool keyed, bool numbered) const {
    constexpr std::array<std::string_view, 3> kv{"get", "put", "append"};
    constexpr std::array<std::string_view, 3> etcd{"read", "write", "cas"};
    if (op.kind() == Kind::boolean) return op.is_true() ? "read" : "write";
    const bool is_index = op.is_integer() && op.integer() >= 0 && op.integer() < 3;
    if (is_index && (keyed || numbered)) {
      return (keyed ? kv : etcd)[static_cast<std::size_t>(op.integer())];
    }
    if (op.kind() == Kind::text) return op.text();
    return bad(
        "the \"op\" of an \"Input\" must be a name (\"get\", \"put\", ...), a boolean, or 0 to 2 "
        "beside a \"key\" or an \"arg1\"");
  }

  // Returns whether the output is only a placeholder. All operations of a Go program share one
  // output type, so even a write returns a number or a string.
  static bool is_filler(const Event& completion) {
    return (completion.value.is_integer() || completion.value.is_name()) && is_write(completion.f);
  }

  static bool is_write(std::string_view f) {
    constexpr std::array<std::string_view, 14> writes{
        "write", "w",     "put", "set",    "append", "send",   "enqueue",
        "push",  "offer", "add", "insert", "remove", "delete", "init"};
    return std::ranges::contains(writes, f);
  }

  static void read_output(const Value& output, Event& event) {
    if (!output.is_map()) {
      if (event.f != "cas" || output.kind() == Kind::boolean) event.value = output;
      return;
    }

    const Value* unknown = find_any(output, {"unknown"});
    const Value* exists = find_any(output, {"exists"});
    const Value* ok = find_any(output, {"ok"});
    const Value* value = find_any(output, {"value", "val"});

    if (unknown != nullptr && unknown->is_true()) event.type = EventType::info;
    if (event.f == "cas") {
      if (ok != nullptr) event.value = *ok;
      return;
    }
    event.value = value == nullptr || (exists != nullptr && !exists->is_true()) ? Value() : *value;
  }

  void sort() {
    for (std::uint32_t i = 0; i < operations_.size(); ++i) {
      events_.push_back({operations_[i].call, false, i});
      if (operations_[i].returned != never) events_.push_back({operations_[i].returned, true, i});
      const Value entries[] = {Value::text("op"), Value::integer(i)};
      numbers_.push_back(Value::items(kept_.copy(std::span<const Value>(entries)), Kind::map));
    }
    sort_range(events_, [](const TimedEvent& a, const TimedEvent& b) {
      return std::tie(a.time, a.returned, a.operation) < std::tie(b.time, b.returned, b.operation);
    });
  }

  TextInput& input_;
  Arena arena_;  // The memory for the operation that is being read.
  Arena kept_;   // The memory for the values that are kept from all operations.
  FormParser parser_;
  Value form_;
  TextPosition position_;
  std::array<Value, 2> pair_;
  std::vector<TimedOperation> operations_;
  std::vector<Value> numbers_;
  std::vector<TimedEvent> events_;
  std::size_t next_ = 0;
  bool loaded_ = false;
};

}  // namespace

std::unique_ptr<EventReader> make_porcupine_reader(TextInput& input) {
  return std::make_unique<PorcupineReader>(input);
}

}  // namespace faultline::formats
