#include "app/protocols/server_link.h"

#include <cstring>

#include "app/trace/trace_view.h"
#include "base/text.h"

namespace faultline::harness {

ServerLink::ServerLink(Interceptor& interceptor, const ServerEnd& server, Stream& stream)
    : interceptor_(interceptor),
      server_(server.node.name()),
      stream_(stream),
      injector_(server.kind.make_injector != nullptr ? server.kind.make_injector(*this) : nullptr) {
}

void ServerLink::prepare(std::string bytes, std::span<WireRequest> requests,
                         std::vector<std::string> rows, bool is_foreign) {
  if (injector_ == nullptr) {
    unsent_ = std::move(bytes);
    return;
  }
  requests_ = requests.data();
  rows_ = std::move(rows);
  if (is_foreign) injector_->give_up();
  injector_->from_program(bytes, requests);
}

Result<> ServerLink::send() {
  if (injector_ == nullptr) return write_all(stream_, as_bytes(unsent_), no_deadline);

  TRY(flush());
  while (injector_->is_blocked()) {
    TRY(interceptor_.delay(1s));
    injector_->from_program({});
    TRY(flush());
  }
  return {};
}

// The reading fiber adds requests too, and a stream takes one writer at a time.
Result<> ServerLink::flush() {
  if (std::exchange(is_writing_, true)) return {};
  Result<> written;
  while (written && !injector_->to_server.empty()) {
    const std::string bytes = std::exchange(injector_->to_server, {});
    written = write_all(stream_, as_bytes(bytes), no_deadline);
  }
  is_writing_ = false;
  return written;
}

Result<std::size_t> ServerLink::read_some(MutableBytes buffer, Time deadline) {
  if (injector_ == nullptr) return stream_.read_some(buffer, deadline);

  std::string& ready = injector_->to_program;
  while (ready.empty()) {
    const std::size_t count = TRY(stream_.read_some(buffer, deadline));
    if (count == 0) return count;
    injector_->from_server(as_text(buffer.first(count)));
  }

  const std::size_t count = std::min(buffer.size(), ready.size());
  std::memcpy(buffer.data(), ready.data(), count);
  ready.erase(0, count);
  return count;
}

Result<> ServerLink::after_response(const WireResponse& response, const ServerCall* call) {
  const bool is_other_delivery =
      call != nullptr && call->kind == &request_kinds::delivery && !call->handles_input;
  if (injector_ == nullptr || is_other_delivery) return {};
  // The connection slows down only the retries of the requests that it records.
  if (response.is_error && call == nullptr && !taken_.empty()) TRY(interceptor_.slow_down_retry());
  for (const QueueEvent& event : response.events) injector_->on_event(event);

  // The program still gets this response if the connection has broken since.
  Result<> written = flush();
  return !written && written.error() == Errc::cancelled ? written : Result<>();
}

bool ServerLink::take(std::string_view error, const RequestKind* kind) {
  return take_at(error, kind, "");
}

bool ServerLink::take_for(std::string_view error, const WireRequest& request) {
  return take_at(error, request.kind, rows_.at(static_cast<std::size_t>(&request - requests_)));
}

// A lasting error is a state of the server, so it hits all kinds of request that can get it.
bool ServerLink::take_at(std::string_view error, const RequestKind* kind, const std::string& row) {
  ConnectionView seen = interceptor_.seen;
  PossibleError& possible =
      seen.wire().possible_errors[{server_, error, kind != nullptr ? kind->before.name : ""}];
  if (possible.rows.empty() || !seen.inputs().first_part_ended)
    possible.last = interceptor_.run.world.now();
  possible.rows.insert(row);

  const FaultSpec* fault = interceptor_.take_fault(row, [&](const FaultSpec& one) {
    const bool is_target = kind == nullptr || interceptor_.targets_request(one, *kind);
    return gives_error(one.kind) && one.error == error && (one.lasts || is_target);
  });
  if (fault != nullptr) taken_[error] = fault;
  return fault != nullptr;
}

void ServerLink::note_given(std::string_view error) {
  ENSURE(taken_.contains(error));
  interceptor_.seen.problems().idle_faults.erase(taken_.at(error)->id);
}

}  // namespace faultline::harness
