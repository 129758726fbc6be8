// ServerKind is all that the test knows of one kind of server. Each folder of servers/ defines one,
// and the rest of the code names no server. A member that is left out means that the server lacks
// that feature.
//
// docs/internals/architecture.md shows how to add a server.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>
#include "app/model/fix.h"
#include "app/model/request_kind.h"
#include "harness/programs/program.h"

namespace faultline::harness {

class BuiltInServer;     // dependencies/built_in.h
class SimulatedCluster;  // cluster.h
class DueErrors;         // protocols/error_injector.h
class ErrorInjector;     // protocols/error_injector.h
class InputIds;          // records/input_ids.h
class WireProtocol;      // protocols/wire_protocol.h
struct QueueRules;       // queues/queue_rules.h
struct ServerCall;       // trace/wire_trace.h

/// The errors that a fault gives to one kind of request, by their names in a scenario.
struct RequestErrors {
  const RequestKind* request;
  std::vector<std::string_view> once;
  std::vector<std::string_view> after{};  // The server has carried the request out.
  std::vector<std::string_view> lasting{};
  /// This holds one record up. Without it, the server cannot refuse a single record either.
  std::string_view of_one_record{};
};

/// What an error of the server says that a test lacks.
struct Need {
  const char* error;  // A pattern, whose group is the name of the missing thing.
  std::string_view advice;
  std::string_view setup{};  // `init` adds this statement, with that name for \1.
};

/// The images of a Compose file for which this server runs.
struct ServerImage {
  const char* names;              // A pattern.
  std::string_view substitute{};  // What runs in its place, if that is another product.
  int port = 0;                   // If it differs from the server's.
  int versions_ahead = 0;         // The major version in its tag exceeds the server's by this.
};

struct ComposeFacts {
  std::vector<ServerImage> images{};
  // The variables with which the official images and those of Bitnami create a login.
  std::string_view user{};
  std::string_view password{};  // Empty if our server takes any password.
  std::string_view database{};
  bool has_other_ports = false;  // The only port of a service may not be that of its clients.
  bool has_version_in_tag = true;
  bool may_serve_only_brokers = false;  // A test leaves it out unless the program uses it.
};

/// A client library that a fix may name, and bytes that it sends early on a connection.
struct LibrarySign {
  std::string_view name;
  std::string_view bytes;
};

struct ServerKind {
  std::string_view name;           // Of its folder, and for --with.
  std::string_view protocol{};     // The key `protocol` of a server that has this wire reader.
  const char* usual_address = "";  // A pattern for HOST:PORT.

  /// With `has_queues`, an application reads or writes a queue of the server.
  std::unique_ptr<WireProtocol> (*make_wire)(bool has_queues) = nullptr;
  std::vector<const RequestKind*> requests{};  // In order of importance, and without a queue's.
  std::vector<RequestErrors> errors{};
  /// Without this, the wire reader gives the errors.
  std::unique_ptr<ErrorInjector> (*make_injector)(DueErrors& due) = nullptr;
  bool requires_each_error = false;  // See plan/server_errors.h.
  bool is_over_http = false;
  bool buffers_writes = false;  // Its client libraries send a write after its call has returned.

  const QueueRules* queues = nullptr;
  /// A channel of one word is a queue, and any other is a statement. If `queues` is set without
  /// this, each channel is a queue.
  bool has_statements = false;
  /// While it has queues, this parameter of its server file gets this value.
  std::pair<std::string_view, std::string_view> queue_parameter{};

  /// Carries out `faultline NAME-client URL STATEMENT`. Returns: the exit status.
  int (*run_client)(const std::string& url, const std::string& statement) = nullptr;
  /// `from_setup` is the server as the set-up has left it, or nullptr.
  std::shared_ptr<BuiltInServer> (*make_built_in)(const Program& program,
                                                  const BuiltInServer* from_setup) = nullptr;
  const char* setup_files = "";  // A pattern for the files that a built-in server loads.
  const SimulatedCluster* cluster = nullptr;

  std::vector<Fix> fixes{};
  std::vector<ClientSetting> settings{};
  std::vector<LibrarySign> libraries{};
  std::vector<Need> needs{};
  ComposeFacts compose{};
  /// Returns the text after "SERVER:" that reads what the call writes, or an empty one. `verb` and
  /// `subject` are the first two words of the call.
  std::string (*query_for)(const ServerCall& call, const std::string& verb,
                           const std::string& subject, const InputIds& ids) = nullptr;
};

/// servers/CMakeLists.txt has this list.
std::span<const ServerKind* const> server_kinds();

/// These return nullptr if there is no such kind.
const ServerKind* kind_named(std::string_view name);
const ServerKind* kind_speaking(std::string_view protocol);

/// Returns the kind of the test's own brokers.
const ServerKind& cluster_kind();

/// Requires: the program's scenario has no problems.
const ServerKind& kind_of(const Program& server);

/// Returns the requests that a fault can target, in order of importance.
RequestKinds all_request_kinds();

/// Returns the request kind that has a probe with this name, or nullptr if there is none.
const RequestKind* kind_with_probe(std::string_view name);

/// Returns nullptr if the server gives no error to this request.
const RequestErrors* errors_of(const ServerKind& kind, const RequestKind& request);

/// Guesses from HOST or HOST:PORT which server a program expects there. Returns nullptr if none.
const ServerKind* usual_server_at(const std::string& address);

/// Returns the scheme of its URLs.
inline std::string_view scheme_of(const ServerKind& kind) {
  return kind.queues != nullptr ? kind.protocol : kind.name;
}

/// Returns text such as "It could not reach db:5432 (--with postgres://db:5432 provides that)", or
/// an empty string if `addresses` is empty. Each address is HOST or HOST:PORT.
std::string missing_addresses_text(const std::set<std::string>& addresses);

}  // namespace faultline::harness
