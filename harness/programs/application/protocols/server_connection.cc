#include "harness/programs/application/protocols/server_connection.h"

#include <algorithm>
#include <cstring>
#include "base/text.h"
#include "harness/programs/application/protocols/http_reader.h"
#include "harness/programs/application/protocols/wire_protocol.h"
#include "harness/programs/application/records/applications.h"
#include "harness/programs/application/trace/statement.h"

namespace faultline::harness {
namespace {

class ServerConnection final : public InterceptedStream {
 public:
  ServerConnection(Interceptor& interceptor, const ServerEnd& server, std::unique_ptr<Stream> inner)
      : InterceptedStream(interceptor, std::move(inner)),
        seen_(interceptor.seen),
        server_(server),
        server_starts_(server.node.starts()),
        protocol_(make_wire_protocol(server.protocol)) {}

  Result<std::size_t> write_some(std::span<const Bytes> pieces, Time) override {
    std::string bytes;
    for (const Bytes piece : pieces) bytes += as_text(piece);

    last_write_ = now();
    std::vector<ServerCall*> calls;
    const std::size_t taken = bytes.size();
    for (const WireRequest& request : protocol_->read_requests(bytes)) {
      ServerCall* call = calls.emplace_back(TRY(hold_request(request)));
      if (call != nullptr && is_http(*call->kind)) refuse_http(*call);
      if (call != nullptr && is_sql(*call->kind)) refuse_sql(*call, request, bytes);
    }
    set_awaits_response(!awaited_.empty() && !injected_ && server_.protocol != Protocol::tcp);
    if (injected_) return taken;

    for (ServerCall* call : calls) {
      if (call != nullptr) call->has_left = true;
    }
    TRY(write_all(inner(), as_bytes(bytes), no_deadline));
    return taken;
  }

  Result<std::size_t> read_some(MutableBytes buffer, Time) override {
    Result<std::size_t> count = injected_ ? std::size_t{0} : read_from_server(buffer);
    has_ended_ = !count || *count == 0;
    if (!injected_) return count;
    if (!std::exchange(is_injecting_, true)) TRY(interceptor().slow_down_retry());

    const std::size_t length = std::min(buffer.size(), injected_->size());
    std::memcpy(buffer.data(), injected_->data(), length);
    injected_->erase(0, length);
    return length;
  }

  bool has_request_in_flight(Duration unknown_for) const override {
    if (awaited_.empty() || injected_ || has_ended_) return false;
    return now() - last_write_ < (server_.protocol == Protocol::tcp ? unknown_for : blocked_after);
  }

 private:
  static constexpr Duration keep_alive_interval = 10s;
  // A request that has waited this long without a timeout blocks on purpose, as BRPOP does.
  static constexpr Duration blocked_after = 2min;
  static constexpr std::size_t text_bytes_max = 120;
  // The first calls of a run are kept in full, up to this size.
  static constexpr std::size_t whole_calls_max = 20'000;
  static constexpr std::size_t whole_call_bytes_max = 4096;

  struct Awaited {
    ServerCall* call = nullptr;  // This is null if faults cannot target the request.
    Reached before{};
  };

  const FaultSpec* take_fault(FaultKind kind, const ServerCall& call) {
    return interceptor().take_fault([&](const FaultSpec& fault) {
      return fault.kind == kind && interceptor().targets_request(fault, *call.kind) &&
             (fault.form != one_record_form || has_held_input(fault, call));
    });
  }

  /// The first call that names an input decides which one the fault holds up.
  bool has_held_input(const FaultSpec& fault, const ServerCall& call) {
    if (call.inputs.empty() || call.responded) return false;
    const auto held = interceptor().shared.held_inputs.try_emplace(fault.id, call.inputs.front());
    return std::ranges::count(call.inputs, held.first->second) > 0;
  }

  const FaultSpec* take_error(const ServerCall& call) {
    const FaultSpec* once = take_fault(FaultKind::error_response, call);
    const FaultSpec* fault = once != nullptr ? once : take_fault(FaultKind::lasting_error, call);
    if (fault != nullptr) seen_.idle_faults.erase(fault->id);
    return fault;
  }

  /// Returns whether the call writes the input that this server refuses.
  bool has_refused_input(const ServerCall& call) {
    Interception& shared = interceptor().shared;
    if (call.inputs.empty() || call.kind->purpose != Purpose::write ||
        call.kind == &request_kinds::sql_commit)
      return false;

    if (const FaultSpec* fault =
            shared.disturbance.bad_input ? nullptr : take_fault(FaultKind::refuse_record, call)) {
      seen_.idle_faults.erase(fault->id);
      shared.refused = {statement_of(call), call.inputs.front()};
      shared.disturbance.bad_input = call.inputs.front();
      shared.disturbance.bad_text = seen_.identity.input_ids().id_of(call.inputs.front()) +
                                    ", which " + call.server + " refuses";
      shared.disturbance.affects_key = true;
    }
    return shared.refused && shared.refused->statement == statement_of(call) &&
           std::ranges::count(call.inputs, shared.refused->input) > 0;
  }

  void refuse_http(ServerCall& call) {
    constexpr unsigned unprocessable_content = 422;
    if (has_refused_input(call)) return respond_with_error(call, unprocessable_content);
    if (const FaultSpec* fault = take_error(call)) respond_with_error(call, status_of(*fault));
  }

  /// Changes `bytes`, which the server has not got yet, so that the request fails.
  void refuse_sql(const ServerCall& call, const WireRequest& request, std::string& bytes) {
    const std::size_t from_end = request.executing_bytes + request.bytes_after;
    const auto may_fail_first = [&](const Awaited& one) {
      return one.call != nullptr && one.call != &call;
    };
    if (request.executing_bytes == 0 || from_end > bytes.size() ||
        std::ranges::any_of(awaited_, may_fail_first))
      return;

    const SqlError* error = has_refused_input(call) ? &sql_errors::check_violation : nullptr;
    if (const FaultSpec* fault = error == nullptr ? take_error(call) : nullptr)
      error = sql_errors::named(fault->error);
    if (error == nullptr) return;
    bytes.replace(bytes.size() - from_end, request.executing_bytes,
                  protocol_->failing_request(*error, call.kind == &request_kinds::sql_commit));
  }

  static unsigned status_of(const FaultSpec& fault) {
    return integer_value<unsigned>(fault.error).value_or(503);
  }

  // Records the request and pauses it at its "before" probe. Returns nullptr if the request is not
  // recorded.
  Result<ServerCall*> hold_request(const WireRequest& request) {
    if (request.kind == nullptr || seen_.calls.size() >= output_records_max)
      return awaited_.emplace_back().call;

    const auto kept = [this](const std::string& text) {
      return one_line(secrets_.masked(text),
                      seen_.calls.size() < whole_calls_max ? whole_call_bytes_max : text_bytes_max);
    };
    if (!transaction_) transaction_ = seen_.calls.size();
    ServerCall& call = seen_.calls.emplace_back(ServerCall{
        .start = interceptor().start,
        .server = server_.node.name(),
        .kind = request.kind,
        .text = kept(request.text),
        .data = kept(request.data),
        .inputs = seen_.identity.input_ids().distinct_in(request.text + " " + request.data),
        .transaction = *transaction_,
        .occurrence = interceptor().next_occurrence(request.kind->before),
        .sent = now()});
    if (call.kind == &request_kinds::sql_commit)
      call.inputs.insert(call.inputs.end(), uncommitted_.begin(), uncommitted_.end());

    set_last_request(*call.kind);
    const Reached before = TRY(interceptor().reach(
        call.kind->before, server_.id, interceptor().context_of(*call.kind, statement_of(call))));
    awaited_.push_back({&call, before});
    return &call;
  }

  // A server that has lost power sends nothing. The supervisor has no TCP keep-alive to detect the
  // dead connection, so this function detects it.
  Result<std::size_t> read_from_server(MutableBytes buffer) {
    Result<std::size_t> count = Error(Errc::timed_out);
    while (!count && count.error() == Errc::timed_out) {
      if (server_.node.starts() != server_starts_) TRY(break_connection());
      count = inner().read_some(buffer, interceptor().env.clock.now() + keep_alive_interval);
    }
    if (!count || *count == 0) return count;

    if (ServerCall* call = awaited_.empty() ? nullptr : awaited_.front().call)
      std::ranges::copy(seen_.identity.input_ids().distinct_in(as_text(buffer.first(*count))),
                        std::back_inserter(call->returned));
    for (const WireResponse& response : protocol_->read_responses(as_text(buffer.first(*count)))) {
      if (response.is_error) note_error(response);
      if (awaited_.empty()) continue;

      const Awaited awaited = awaited_.front();
      awaited_.pop_front();
      if (awaited_.empty()) set_awaits_response(false);
      if (awaited.call != nullptr) TRY(hold_response(*awaited.call, awaited.before, response));
      if (!response.is_in_transaction) end_transaction();
    }
    return count;
  }

  // An HTTP status means little without its request.
  void note_error(const WireResponse& response) {
    const ServerCall* call = awaited_.empty() ? nullptr : awaited_.front().call;
    seen_.last_server_error = server_.node.name() + " said: " + shown(response);
    if (call != nullptr && is_http(*call->kind))
      seen_.last_server_error += " for " + one_line(call->text, text_bytes_max);
  }

  std::string shown(const WireResponse& response) const {
    return one_line(secrets_.masked(response.text), text_bytes_max);
  }

  // Records the call's outcome, pauses at its "after" probe, and applies any pending response
  // fault.
  Result<> hold_response(ServerCall& call, const Reached& before, const WireResponse& response) {
    // PostgreSQL responds with ROLLBACK to the commit of a failed transaction.
    const bool is_commit = call.kind == &request_kinds::sql_commit;
    const bool has_failed = response.is_error || (is_commit && response.text == "ROLLBACK");
    call.has_taken_effect = !has_failed && !response.is_in_transaction;
    call.has_changed_data = response.has_changed_data;
    call.is_idle =
        call.inputs.empty() && !response.has_changed_data && !(is_commit && has_uncommitted_work_);
    if (!call.is_idle && response.is_in_transaction) {
      has_uncommitted_work_ = true;
      uncommitted_.insert(call.inputs.begin(), call.inputs.end());
    }

    const Reached after = TRY(interceptor().reach(call.kind->after, server_.id, before.context));
    if (!call.is_idle) interceptor().note_transfer(*call.kind, statement_of(call));
    // Startup requests and empty polls are not worth targeting with a fault.
    const bool is_at_work = !seen_.input.empty() || seen_.input_ended || !call.inputs.empty();
    if (is_at_work && (!call.is_idle || call.kind->purpose == Purpose::lookup)) {
      seen_.add_moment(call.kind->before, call.server, before);
      seen_.add_moment(call.kind->after, call.server, after);
    }

    const bool is_lost = take_fault(FaultKind::lost_response, call) != nullptr;
    if (is_lost || has_failed) interceptor().note_failure(*call.kind, !is_lost);
    if (is_lost) return break_connection();
    if (const FaultSpec* fault = take_fault(FaultKind::late_response, call))
      TRY(interceptor().delay(fault->latency->low));
    if (has_failed && awaited_.empty()) TRY(interceptor().slow_down_retry());
    call.responded = now();
    if (has_failed) call.error = shown(response);
    if (const FaultSpec* fault = is_http(*call.kind) ? take_error(call) : nullptr)
      respond_with_error(call, status_of(*fault));
    return {};
  }

  void end_transaction() {
    has_uncommitted_work_ = false;
    uncommitted_.clear();
    transaction_.reset();
  }

  // Responds with an error and closes the connection, as a load balancer would.
  void respond_with_error(ServerCall& call, unsigned status) {
    set_awaits_response(false);
    interceptor().note_failure(*call.kind, true);
    injected_ = http_bytes(
        {.status = status, .body = R"({"error": "injected by Faultline"})", .keeps_alive = false});
    call.responded = now();
    call.error = "status " + std::to_string(status);
    reset();
  }

  // These members never change.
  AppTrace& seen_;
  const PassedEnvironment secrets_ = secrets_of(interceptor().run.scenario);
  const ServerEnd server_;
  const std::uint64_t server_starts_;
  const std::unique_ptr<WireProtocol> protocol_;

  // These members change, and exist only in memory.
  std::deque<Awaited> awaited_;
  Time last_write_{};
  bool has_ended_ = false;             // No further response can arrive.
  std::set<std::size_t> uncommitted_;  // The inputs whose ids appear in the open transaction.
  bool has_uncommitted_work_ = false;
  std::optional<std::size_t> transaction_;  // See ServerCall::transaction.
  // If this is set, the program reads only these bytes and then the end of the stream.
  std::optional<std::string> injected_;
  bool is_injecting_ = false;
};

}  // namespace

std::unique_ptr<Stream> intercept_calls(Interceptor& interceptor, const ServerEnd& server,
                                        std::unique_ptr<Stream> inner) {
  return std::make_unique<ServerConnection>(interceptor, server, std::move(inner));
}

}  // namespace faultline::harness
