// The built-in models: sequential objects, as functions from a state and an operation to the next
// state.
//
// checkers/linearizability/model.h defines what a model is, for programs that supply their own.
// Every object has a `key`, which the history reader derives from the object's name in the history
// (0 if there is only one object). Each object is checked separately.
//
// Values are numbers. A history reader assigns numbers to other values (nil, keywords, text), and
// reserves `nil` for "no value".
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/linearizability/model.h"
#include "checkers/linearizability/operation.h"
#include "checkers/linearizability/result.h"

namespace faultline::linearizability {

using checkers::say;
using checkers::Sentence;
using Key = std::uint32_t;
using Value = std::int64_t;
/// The content of a register that was never written, and the result of a dequeue from an empty
/// queue.
inline constexpr Value nil = std::numeric_limits<Value>::min();

/// The contents of objects before the first write.
template <class Content>
struct Start {
  Content of_all{};
  std::map<Key, Content> by_key{};  // The objects that start with different contents.

  const Content& of(Key key) const {
    const auto found = by_key.find(key);
    return found == by_key.end() ? of_all : found->second;
  }
};

// --- register, with or without compare-and-set ---------------------------------------------------

struct RegisterInput {
  enum class Kind : std::uint8_t { read, write, cas };
  Kind kind = Kind::read;
  Key key = 0;
  Value value = nil;     // The value to write.
  Value expected = nil;  // The value that a cas expects.
  bool operator==(const RegisterInput&) const = default;
};
struct RegisterOutput {
  Value value = nil;      // The result of a read.
  bool succeeded = true;  // This is false if a cas did not find the expected value.
  bool operator==(const RegisterOutput&) const = default;
};
struct Register {
  using Input = RegisterInput;
  using Output = RegisterOutput;
  using State = Value;

  Start<Value> start{nil};

  State initial() const;
  State initial_of(const Input& input) const { return start.of(input.key); }
  std::optional<State> apply(const State& state, const Input& input, const Output* output) const;
  std::uint64_t hash(const State& state) const;
  Sentence describe(const Input& input, const Output* output) const;
  bool observes(const Input& input, const Output* output) const;
  std::uint64_t partition(const Input& input) const { return input.key; }
  bool blind(const Input& input) const;
  std::uint64_t hash_input(const Input& input) const;
  std::uint64_t hash_output(const Output& output) const;
  std::optional<Decision> decide(std::span<const Operation<Input, Output>> operations,
                                 std::span<const Item> items) const;
  bool touched(const Operation<Input, Output>& operation, std::vector<std::int64_t>& values) const;
  void refine(std::span<const Operation<Input, Output>> operations, std::vector<Item>& items) const;
  std::optional<State> only_in(const Input& input) const;
  bool idempotent(const Input&) const { return true; }
  Sentence stale_value(const State& state, const Operation<Input, Output>& read) const;
};

// --- several registers, read and written together ------------------------------------------------

struct MultiRegisterInput {
  struct Access {
    bool write = false;
    Key key = 0;
    Value value = nil;  // The value to write.
    bool operator==(const Access&) const = default;
  };
  std::vector<Access> accesses;  // The accesses run in order, so a read sees the earlier writes.
  bool operator==(const MultiRegisterInput&) const = default;
};
struct MultiRegisterOutput {
  std::vector<Value> values;  // One value for each access. The values for writes are ignored.
  bool operator==(const MultiRegisterOutput&) const = default;
};
struct MultiRegister {
  using Input = MultiRegisterInput;
  using Output = MultiRegisterOutput;
  /// The registers, sorted by key. Registers that hold their initial value are omitted.
  using State = std::vector<std::pair<Key, Value>>;

  Start<Value> start{nil};

  State initial() const;
  std::optional<State> apply(const State& state, const Input& input, const Output* output) const;
  std::uint64_t hash(const State& state) const;
  Sentence describe(const Input& input, const Output* output) const;
  bool observes(const Input& input, const Output* output) const;
  /// Returns the object of each operation. Two keys belong to the same object if an operation
  /// accesses both.
  std::vector<std::uint64_t> groups(std::span<const Operation<Input, Output>> operations) const;
  std::size_t bytes(const State& state) const;
  std::uint64_t hash_input(const Input& input) const;
  std::uint64_t hash_output(const Output& output) const;
  void refine(std::span<const Operation<Input, Output>> operations, std::vector<Item>& items) const;
  bool idempotent(const Input&) const { return true; }
  Sentence stale_value(const State& state, const Operation<Input, Output>& read) const;
};

// --- key-value store of texts --------------------------------------------------------------------

struct KvInput {
  enum class Kind : std::uint8_t { get, put, append };
  Kind kind = Kind::get;
  Key key = 0;
  std::string value{};  // The value to put or append.
  bool operator==(const KvInput&) const = default;
};
struct KvOutput {
  std::string value{};  // The result of a get. A missing key reads as "".
  bool operator==(const KvOutput&) const = default;
};
struct Kv {
  using Input = KvInput;
  using Output = KvOutput;
  using State = std::string;

  Start<std::string> start{};

  State initial() const;
  State initial_of(const Input& input) const { return start.of(input.key); }
  std::optional<State> apply(const State& state, const Input& input, const Output* output) const;
  std::uint64_t hash(const State& state) const;
  Sentence describe(const Input& input, const Output* output) const;
  bool observes(const Input& input, const Output* output) const;
  std::uint64_t partition(const Input& input) const { return input.key; }
  bool blind(const Input& input) const;
  std::size_t bytes(const State& state) const;
  std::uint64_t hash_input(const Input& input) const;
  std::uint64_t hash_output(const Output& output) const;
  bool resets(const Input& input) const;
  bool out_of_reach(const State& state, const Input& input, const Output& output) const;
  bool settles(const Operation<Input, Output>& operation) const;
  bool always_possible(const Operation<Input, Output>& operation) const;
  void refine(std::span<const Operation<Input, Output>> operations, std::vector<Item>& items) const;
  bool idempotent(const Input& input) const { return resets(input); }
  Sentence stale_value(const State& state, const Operation<Input, Output>& read) const;
};

// --- mutex ---------------------------------------------------------------------------------------

struct MutexInput {
  enum class Kind : std::uint8_t { acquire, release };
  Kind kind = Kind::acquire;
  Key key = 0;
  /// The caller, usually its process. It matters only if the model checks owners.
  std::int32_t owner = 0;
  bool operator==(const MutexInput&) const = default;
};
struct MutexOutput {
  /// False if an acquire found the mutex held, or a release found that the caller did not hold it.
  bool granted = true;
  bool operator==(const MutexOutput&) const = default;
};
struct Mutex {
  using Input = MutexInput;
  using Output = MutexOutput;
  /// The owner, if the mutex is held. The owner is always 0 if owners are not checked.
  using State = std::optional<std::int32_t>;

  bool check_owner = false;  // Whether only the current owner may release the mutex.

  State initial() const;
  std::optional<State> apply(const State& state, const Input& input, const Output* output) const;
  std::uint64_t hash(const State& state) const;
  Sentence describe(const Input& input, const Output* output) const;
  bool observes(const Input& input, const Output* output) const;
  std::uint64_t partition(const Input& input) const { return input.key; }
  std::uint64_t hash_input(const Input& input) const;
  std::uint64_t hash_output(const Output& output) const;
  void refine(std::span<const Operation<Input, Output>> operations, std::vector<Item>& items) const;
  std::optional<State> only_in(const Input& input) const;
  bool idempotent(const Input&) const { return true; }
};

// --- set -----------------------------------------------------------------------------------------

struct SetInput {
  enum class Kind : std::uint8_t { add, remove, contains, read };
  Kind kind = Kind::add;
  Key key = 0;
  Value element = nil;  // `read` ignores this field and returns all elements.
  bool operator==(const SetInput&) const = default;
};
struct SetOutput {
  enum class Reply : std::uint8_t { not_told, no, yes };
  /// Whether an add or remove changed the set, or whether `contains` found the element.
  Reply result = Reply::not_told;
  std::vector<Value> elements{};  // The result of a read, in any order.
  bool operator==(const SetOutput&) const = default;
};
struct Set {
  using Input = SetInput;
  using Output = SetOutput;
  using State = std::vector<Value>;  // The elements, in ascending order.

  State initial() const;
  std::optional<State> apply(const State& state, const Input& input, const Output* output) const;
  std::uint64_t hash(const State& state) const;
  Sentence describe(const Input& input, const Output* output) const;
  bool observes(const Input& input, const Output* output) const;
  /// Returns the object of each operation. Objects are split by key, and also by element if the
  /// whole set is never read.
  std::vector<std::uint64_t> groups(std::span<const Operation<Input, Output>> operations) const;
  std::size_t bytes(const State& state) const;
  std::uint64_t hash_input(const Input& input) const;
  std::uint64_t hash_output(const Output& output) const;
  std::optional<Decision> decide(std::span<const Operation<Input, Output>> operations,
                                 std::span<const Item> items) const;
  bool touched(const Operation<Input, Output>& operation, std::vector<std::int64_t>& values) const;
  bool settles(const Operation<Input, Output>& operation) const;
  bool always_possible(const Operation<Input, Output>& operation) const;
  void refine(std::span<const Operation<Input, Output>> operations, std::vector<Item>& items) const;
  bool idempotent(const Input&) const { return true; }
};

// --- queue and stack -----------------------------------------------------------------------------

struct QueueInput {
  /// `put` is an enqueue or a push, and `take` is a dequeue or a pop.
  enum class Kind : std::uint8_t { put, take };
  Kind kind = Kind::put;
  Key key = 0;
  Value value = nil;  // The value to put.
  bool operator==(const QueueInput&) const = default;
};
struct QueueOutput {
  Value value = nil;  // The result of a take, or nil if there was nothing to take.
  bool operator==(const QueueOutput&) const = default;
};
/// A first-in, first-out queue.
struct Queue {
  using Input = QueueInput;
  using Output = QueueOutput;
  using State = std::vector<Value>;

  State initial() const;
  std::optional<State> apply(const State& state, const Input& input, const Output* output) const;
  std::uint64_t hash(const State& state) const;
  Sentence describe(const Input& input, const Output* output) const;
  bool observes(const Input& input, const Output* output) const;
  std::uint64_t partition(const Input& input) const { return input.key; }
  bool blind(const Input& input) const;
  std::size_t bytes(const State& state) const;
  void refine(std::span<const Operation<Input, Output>> operations, std::vector<Item>& items) const;
  std::uint64_t hash_input(const Input& input) const;
  std::uint64_t hash_output(const Output& output) const;
  std::optional<Decision> decide(std::span<const Operation<Input, Output>> operations,
                                 std::span<const Item> items) const;
  bool touched(const Operation<Input, Output>& operation, std::vector<std::int64_t>& values) const;
};
/// A last-in, first-out stack.
struct Stack {
  using Input = QueueInput;
  using Output = QueueOutput;
  using State = std::vector<Value>;

  State initial() const;
  std::optional<State> apply(const State& state, const Input& input, const Output* output) const;
  std::uint64_t hash(const State& state) const;
  Sentence describe(const Input& input, const Output* output) const;
  bool observes(const Input& input, const Output* output) const;
  std::uint64_t partition(const Input& input) const { return input.key; }
  bool blind(const Input& input) const;
  std::size_t bytes(const State& state) const;
  void refine(std::span<const Operation<Input, Output>> operations, std::vector<Item>& items) const;
  std::uint64_t hash_input(const Input& input) const;
  std::uint64_t hash_output(const Output& output) const;
  std::optional<Decision> decide(std::span<const Operation<Input, Output>> operations,
                                 std::span<const Item> items) const;
  bool touched(const Operation<Input, Output>& operation, std::vector<std::int64_t>& values) const;
};

// --- append-only log -----------------------------------------------------------------------------

struct LogInput {
  enum class Kind : std::uint8_t { append, read };
  Kind kind = Kind::append;
  Key key = 0;
  Value value = nil;      // The value to append.
  std::int64_t from = 0;  // The first offset that a read asks for.
  bool operator==(const LogInput&) const = default;
};
struct LogOutput {
  /// The result of an append, or no_offset if it was not reported.
  std::int64_t offset = checkers::no_offset;
  std::vector<Value> values{};  // The result of a read.
  /// True if a read's `values` reach the end of the log. If false, the log may be longer.
  bool to_end = true;
  bool operator==(const LogOutput&) const = default;
};
struct Log {
  using Input = LogInput;
  using Output = LogOutput;
  using State = std::vector<Value>;

  State initial() const;
  std::optional<State> apply(const State& state, const Input& input, const Output* output) const;
  std::uint64_t hash(const State& state) const;
  Sentence describe(const Input& input, const Output* output) const;
  bool observes(const Input& input, const Output* output) const;
  std::uint64_t partition(const Input& input) const { return input.key; }
  std::size_t bytes(const State& state) const;
  void refine(std::span<const Operation<Input, Output>> operations, std::vector<Item>& items) const;
  std::uint64_t hash_input(const Input& input) const;
  std::uint64_t hash_output(const Output& output) const;
  bool resets(const Input& input) const;
  bool out_of_reach(const State& state, const Input& input, const Output& output) const;
};

// --- tree of znodes (ZooKeeper) ------------------------------------------------------------------

struct ZnodeInput {
  enum class Kind : std::uint8_t { create, remove, set, get, exists, children };
  static constexpr std::int32_t any_version = -1;
  Kind kind = Kind::get;
  std::string path{};                  // A path such as "/a/b". The root "/" always exists.
  Value data = nil;                    // The data that a create or a set writes.
  std::int32_t version = any_version;  // The version that a set or a remove expects.
  bool sequential = false;  // Whether a create appends the parent's ten-digit counter to the path.
  bool operator==(const ZnodeInput&) const = default;
};
struct ZnodeOutput {
  enum class Error : std::uint8_t { none, no_node, node_exists, not_empty, bad_version };
  Error error = Error::none;
  std::string path{};  // The name that a sequential create got, or "" if it was not reported.
  Value data = nil;    // The result of a get.
  /// The version that set, get or exists returned, or -1 if it was not reported.
  std::int32_t version = -1;
  std::vector<std::string> names{};  // The names of the children, in any order.
  bool operator==(const ZnodeOutput&) const = default;
};
struct Znode {
  std::string path{};
  Value data = nil;
  std::int32_t version = 0;        // The number of times that the znode's data was set.
  std::int32_t next_sequence = 0;  // The number of children ever created under the znode.
  bool operator==(const Znode&) const = default;
};
struct Znodes {
  using Input = ZnodeInput;
  using Output = ZnodeOutput;
  using State = std::vector<Znode>;  // The znodes, sorted by path.

  State initial() const;
  std::optional<State> apply(const State& state, const Input& input, const Output* output) const;
  std::uint64_t hash(const State& state) const;
  Sentence describe(const Input& input, const Output* output) const;
  bool observes(const Input& input, const Output* output) const;
  std::size_t bytes(const State& state) const;
  std::uint64_t hash_input(const Input& input) const;
  std::uint64_t hash_output(const Output& output) const;
  /// The subtree under each child of the root is independent of all others, as long as the root
  /// does not count its children for sequential names.
  bool touched(const Operation<Input, Output>& operation, std::vector<std::int64_t>& values) const;
  bool settles(const Operation<Input, Output>& operation) const;
  bool always_possible(const Operation<Input, Output>& operation) const;
  void refine(std::span<const Operation<Input, Output>> operations, std::vector<Item>& items) const;
};

using RegisterOperation = Operation<RegisterInput, RegisterOutput>;
using MultiRegisterOperation = Operation<MultiRegisterInput, MultiRegisterOutput>;
using KvOperation = Operation<KvInput, KvOutput>;
using MutexOperation = Operation<MutexInput, MutexOutput>;
using SetOperation = Operation<SetInput, SetOutput>;
using QueueOperation = Operation<QueueInput, QueueOutput>;  // Stacks use this type too.
using LogOperation = Operation<LogInput, LogOutput>;
using ZnodeOperation = Operation<ZnodeInput, ZnodeOutput>;

// Checks whether `operations` are linearizable, with the fastest exact algorithm that applies.
Result check(const Register& model, std::span<const RegisterOperation> operations,
             const Options& options = {});
Result check(const MultiRegister& model, std::span<const MultiRegisterOperation> operations,
             const Options& options = {});
Result check(const Kv& model, std::span<const KvOperation> operations, const Options& options = {});
Result check(const Mutex& model, std::span<const MutexOperation> operations,
             const Options& options = {});
Result check(const Set& model, std::span<const SetOperation> operations,
             const Options& options = {});
Result check(const Queue& model, std::span<const QueueOperation> operations,
             const Options& options = {});
Result check(const Stack& model, std::span<const QueueOperation> operations,
             const Options& options = {});
Result check(const Log& model, std::span<const LogOperation> operations,
             const Options& options = {});
Result check(const Znodes& model, std::span<const ZnodeOperation> operations,
             const Options& options = {});

}  // namespace faultline::linearizability
