// ServerLink carries the bytes between an intercepted connection and its server. If the server has
// an ErrorInjector, the bytes pass through that, and the link gives it the faults that are due.
#pragma once

#include "app/protocols/error_injector.h"
#include "app/protocols/server_connection.h"

namespace faultline::harness {

class ServerLink final : private DueErrors {
 public:
  /// Requires: `interceptor` and `stream` outlive the link.
  ServerLink(Interceptor& interceptor, const ServerEnd& server, Stream& stream);

  /// Takes the bytes for send(). See ErrorInjector::from_program(). With `is_foreign`, the program
  /// speaks another protocol. Each request has an entry of `rows`.
  void prepare(std::string bytes, std::span<WireRequest> requests, std::vector<std::string> rows,
               bool is_foreign);
  /// Suspends, also while the server blocks the connection. Errors: those of the stream.
  Result<> send();
  /// As Stream::read_some().
  Result<std::size_t> read_some(MutableBytes buffer, Time deadline);
  /// Call this after the probe of a response. `call` may be null. Suspends. Errors: cancelled.
  Result<> after_response(const WireResponse& response, const ServerCall* call);

 private:
  bool take(std::string_view error, const RequestKind* kind) override;
  bool take_for(std::string_view error, const WireRequest& request) override;
  /// `row` is empty if it is not known.
  bool take_at(std::string_view error, const RequestKind* kind, const std::string& row);
  void note_given(std::string_view error) override;
  Result<> flush();

  Interceptor& interceptor_;
  const std::string server_;
  Stream& stream_;
  const std::unique_ptr<ErrorInjector> injector_;  // It may be null.

  std::string unsent_;                                  // Only without an injector.
  std::map<std::string_view, const FaultSpec*> taken_;  // The last fault with each error.
  const WireRequest* requests_ = nullptr;               // These two are valid during prepare().
  std::vector<std::string> rows_;
  bool is_writing_ = false;
};

}  // namespace faultline::harness
