// OperationConverter: converts events on a sequential object to operations for the linearizability
// checker (checkers/linearizability).
//
// Function names follow Jepsen's and Porcupine's tests, including common synonyms (listed in
// docs/guides/histories/README.md). The object is identified by the event's key, or by the key in a
// :value [key value] pair, as in Jepsen's `independent`. Inputs come from the invocation and
// outputs from an ok completion. Failed operations are dropped, because `fail` means that they had
// no effect.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <variant>
#include <vector>

#include "base/result.h"
#include "checkers/formats/convert/initial_values.h"
#include "checkers/formats/convert/pairing.h"
#include "checkers/formats/names.h"
#include "checkers/formats/request.h"
#include "checkers/formats/tally.h"
#include "checkers/linearizability/models.h"

namespace faultline::formats {

enum class Model : std::uint8_t {
  register_,
  multi_register,
  kv,
  mutex,
  owned_mutex,
  set,
  queue,
  stack,
  log,
  znodes
};

std::span<const Model> all_models();
/// Returns the model's name, such as "register" or "multi-register".
std::string_view to_string(Model model);
/// Finds a model by name. Synonyms are "cas-register" for a register, "lock" for a mutex,
/// "linearizable-set" for a set and "linearizable-queue" for a queue.
std::optional<Model> parse_model(std::string_view name);

/// Returns whether the model's objects can have initial values.
bool has_initial_values(Model model);

using OperationVector = std::variant<
    std::vector<linearizability::RegisterOperation>,
    std::vector<linearizability::MultiRegisterOperation>, std::vector<linearizability::KvOperation>,
    std::vector<linearizability::MutexOperation>, std::vector<linearizability::SetOperation>,
    std::vector<linearizability::QueueOperation>, std::vector<linearizability::LogOperation>,
    std::vector<linearizability::ZnodeOperation>>;

struct ReadOperations {
  Model model = Model::register_;
  OperationVector operations;
  std::vector<std::string> keys;  // The names of the objects.
  ValueNumbers values;            // The values that the numbers in the operations represent.
  InitialValues initial;
  /// The values of `initial`, converted to register values.
  linearizability::Start<linearizability::Value> start{linearizability::nil};
  checkers::Vacuity vacuity;
};

/// Returns the names that the file uses for its objects and values.
checkers::Names names_of(const ReadOperations& read);

/// Checks whether the operations are linearizable under the model that they were read for. The
/// result uses the file's names for values and objects.
linearizability::Result check(const ReadOperations& read, linearizability::Options options);

/// Returns the names of the sets that were never read after an element was added. Such sets are
/// trivially linearizable, even if elements were lost.
std::vector<std::string> unread_sets(const ReadOperations& read);

/// Returns whether a successful operation has a result that the model could refuse. Writes alone
/// are linearizable in any order.
bool has_observation(const ReadOperations& read);

class OperationConverter {
 public:
  explicit OperationConverter(Model model, InitialValues initial = {});

  /// Takes the event that `reader` has just read. Errors: malformed, with the position.
  Result<> add(const Event& event, const EventReader& reader);
  ReadOperations take() &&;

 private:
  Result<> begin(const Event& event, const EventReader& reader);
  Result<> end(const Event& event, const EventReader& reader);

  // The extra state of an operation while its events are read. The rest is in read_.operations.
  struct Note {
    Time begun{};
    bool keyed = false;  // Whether the operation's value is a [key value] pair.
    bool writes = false;
    bool failed = false;
    bool ended = false;
  };

  ReadOperations read_;
  NameTable keys_;
  Pairing pairing_;
  Tally tally_;
  std::vector<Note> notes_;  // There is one note per operation.
  /// The requests of the operations in progress.
  std::unordered_map<std::uint32_t, Request> requests_;
  std::uint32_t events_ = 0;
};

}  // namespace faultline::formats
