#include "app/protocols/server_connection.h"

#include <algorithm>
#include <cstring>
#include "app/model/applications.h"
#include "app/protocols/call_faults.h"
#include "app/protocols/server_link.h"
#include "app/protocols/sql.h"
#include "app/protocols/traffic_counter.h"
#include "app/protocols/wire_protocol.h"
#include "app/protocols/write_detector.h"
#include "app/trace/statement.h"
#include "app/trace/trace_view.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

class ServerConnection final : public InterceptedStream {
 public:
  ServerConnection(Interceptor& interceptor, const ServerEnd& server, std::unique_ptr<Stream> inner,
                   std::unique_ptr<QueueWatcher> watcher)
      : InterceptedStream(interceptor, std::move(inner)),
        seen_(interceptor.seen),
        server_(server),
        server_starts_(server.node.starts()),
        watcher_(std::move(watcher)),
        protocol_(server.kind.make_wire(/*has_queues=*/watcher_ != nullptr)),
        link_(interceptor, server, this->inner()) {
    if (seen_.wire().traffic.is_counted) protocol_->traffic = &traffic_;
    protocol_->learned = &interceptor.shared.learned[server.node.name()];
  }

  Result<std::size_t> write_some(std::span<const Bytes> pieces, Time) override {
    std::string bytes;
    for (const Bytes piece : pieces) bytes += as_text(piece);

    const std::size_t taken = bytes.size();
    const bool is_first_write = bytes_sent_ == 0;
    note_libraries(bytes);
    traffic_.set_time(now());
    const std::string question =
        seen_.wire().detects_writes && awaited_.empty() && !detector_.is_waiting()
            ? protocol_->row_count_request(bytes)
            : "";
    std::vector<WireRequest> requests = protocol_->read_requests(bytes);
    if (const std::string foreign = protocol_->foreign_protocol();
        !foreign.empty() && watcher_ != nullptr)
      seen_.wire().interference.unreadable.insert(server_.node.name() + " in " + foreign);
    bytes.insert(0, std::exchange(held_, {}));
    if (requests.empty() && protocol_->has_partial_request() && !protocol_->awaits_continue()) {
      held_ = std::move(bytes);
      return taken;
    }
    // Even a connection that no reader understands has this row.
    if (is_first_write && requests.empty() && !protocol_->has_partial_request())
      requests.push_back({.is_one_way = true, .shape = "handshake"});

    const bool was_split = std::exchange(is_split_, protocol_->has_partial_request());
    const bool is_alone = requests.size() == 1 && awaited_.empty() && !was_split && !is_split_;
    for (Awaited& earlier : awaited_) {
      if (earlier.key.empty()) earlier.since = now();
    }

    std::vector<Awaited> sent;
    for (const WireRequest& request : requests) {
      ServerCall* call = sent.emplace_back(TRY(hold_request(request))).call;
      current_key_ = request.key;
      const bool has_items = !request.items.empty();
      if (call != nullptr && (has_items || call->kind->family == RequestKind::Family::document)) {
        if (is_alone && !request.is_one_way) refuse_in_store(*call, sent.back(), bytes);
      } else if (call != nullptr && is_http(*call->kind)) {
        refuse_http(*call);
      }
      if (call != nullptr && is_sql(*call->kind)) refuse_sql(*call, request, bytes);
      const RequestKind& kind = call != nullptr ? *call->kind : request_kinds::other_request;
      if (interceptor().loses_request(kind, sent.back().before.context)) TRY(break_connection());
      if (!injected_) hold_if_late(kind, sent.back().before.context, call, request.key);
    }
    if (detector_.asks(!question.empty(), question.empty() ? "" : query_to_check(sent)))
      bytes.insert(0, question);
    set_awaits_response(awaits_response() && !injected_ && !is_opaque());
    if (injected_) return taken;

    std::vector<std::string> rows;
    for (const Awaited& one : sent) rows.push_back(one.before.context.row);
    link_.prepare(std::move(bytes), requests, std::move(rows),
                  !protocol_->foreign_protocol().empty());
    for (std::size_t index = 0; index < sent.size(); ++index) {
      if (sent[index].call != nullptr) sent[index].call->has_left = true;
      error_latency_ += interceptor().take_error_latency();
      watch(requests[index].events, sent[index]);
    }
    TRY(link_.send());
    TRY(finish_one_way(sent));
    return taken;
  }

  Result<std::size_t> read_some(MutableBytes buffer, Time) override {
    Result<std::size_t> count = injected_ ? std::size_t{0} : read_from_server(buffer);
    has_ended_ = !count || *count == 0;
    if (has_ended_ && watcher_ != nullptr) watcher_->on_end();
    if (!injected_) return count;
    TRY(delay_error());
    if (late_call_ != nullptr) std::exchange(late_call_, nullptr)->responded = now();
    if (!std::exchange(is_injecting_, true)) TRY(interceptor().slow_down_retry());
    return take_from(*injected_, buffer);
  }

  bool has_request_in_flight(Duration unknown_for) const override {
    const Duration age_max = is_opaque() ? unknown_for : blocked_after;
    return !injected_ && !has_ended_ && std::ranges::any_of(awaited_, [&](const Awaited& one) {
      return !one.blocks && now() - one.since < age_max;
    });
  }

  bool awaits_server() const override { return !has_ended_ && !awaited_.empty(); }

 private:
  static constexpr Duration keep_alive_interval = 10s;
  // A request that has waited this long without a timeout blocks on purpose, as BRPOP does.
  static constexpr Duration blocked_after = 2min;
  static constexpr std::size_t text_bytes_max = 120;
  // The first calls of a run are kept in full, up to this size.
  static constexpr std::size_t whole_calls_max = 20'000;
  static constexpr std::size_t whole_call_bytes_max = 4096;

  // A program that polls more often than this does not sleep between its polls.
  static constexpr Duration poll_interval_min = 2ms;

  struct Awaited {
    ServerCall* call = nullptr;  // This is null for request_kinds::other_request.
    std::size_t index = 0;       // Of the call in WireTrace::calls.
    Reached before{};
    std::string key{};  // This member and the next are those of WireRequest.
    bool blocks = false;
    Time since{};
    std::vector<CallFaults::Item> items{};
    bool names_transaction = false;
    bool is_one_way = false;
    std::vector<CountedRequest> counted{};
  };

  /// A response, and the call that it answers or that it is.
  struct Arrival {
    const WireResponse& response;
    std::optional<Awaited> awaited;
    bool is_repetition = false;  // See QueueWatcher::take().
  };

  bool is_opaque() const { return server_.kind.protocol == "tcp"; }

  void note_libraries(std::string_view sent) {
    constexpr std::size_t searched_bytes_max = 256 << 10;
    if (std::exchange(bytes_sent_, bytes_sent_ + sent.size()) > searched_bytes_max) return;
    for (const auto& [name, bytes] : server_.kind.libraries) {
      if (sent.find(bytes) != std::string_view::npos) seen_.wire().libraries.emplace(name);
    }
  }

  bool awaits_response() const { return !std::ranges::all_of(awaited_, &Awaited::blocks); }

  bool watch(std::span<const QueueEvent> events, const Awaited& awaited) {
    bool has_repetition = false;
    const auto call = awaited.call != nullptr ? std::optional(awaited.index) : std::nullopt;
    for (const QueueEvent& event : events)
      has_repetition = (watcher_ != nullptr && watcher_->take(event, call)) || has_repetition;
    return has_repetition;
  }

  /// Returns the row of the only request, if that may write although it looks like a read.
  std::string query_to_check(std::span<const Awaited> sent) {
    if (sent.size() != 1 || sent[0].call == nullptr ||
        sent[0].call->kind != &request_kinds::sql_read)
      return {};
    const std::string& row = sent[0].before.context.row;
    return interceptor().shared.write_checks[row]++ < write_checks_max ? row : "";
  }

  std::string shape_in(const WireRequest& request) const {
    if (!request.shape.empty()) return one_line(request.shape, text_bytes_max);
    const bool has_sql = errors_of(server_.kind, request_kinds::sql_write) != nullptr;
    return shape_of(one_line(request.text, has_sql ? whole_call_bytes_max : text_bytes_max),
                    has_sql);
  }

  Result<> delay_error() {
    if (error_latency_ == Duration{}) return {};
    return interceptor().delay(std::exchange(error_latency_, {}));
  }

  const FaultSpec* take_error(const ServerCall& call) {
    const FaultSpec* fault = faults_.take_error(call);
    error_latency_ += interceptor().take_error_latency();
    return fault;
  }

  void refuse_http(ServerCall& call) {
    constexpr unsigned unprocessable_content = 422;
    constexpr unsigned bad_request = 400;
    if (faults_.is_refused(call))
      return respond_with_error(
          call, server_.kind.protocol == "http" ? unprocessable_content : bad_request);
    if (const FaultSpec* fault = take_error(call)) respond_with_error(call, status_of(*fault));
  }

  /// A fault for one record hits only its items. `bytes` is the request, and is replaced.
  void refuse_in_store(ServerCall& call, const Awaited& awaited, std::string& bytes) {
    const bool is_refused = faults_.is_refused(call);
    const FaultSpec* fault = is_refused ? nullptr : take_error(call);
    if (!is_refused && fault == nullptr) return;

    const std::optional<std::set<std::size_t>> items = faults_.failing_items(awaited.items, fault);
    if (!items) return;

    std::string replaced = protocol_->refusing_request(*items, is_refused ? "" : fault->error);
    is_replaced_ = !replaced.empty();
    if (is_replaced_) bytes = std::move(replaced);
    if (!is_replaced_ && fault != nullptr && is_http(*call.kind))
      respond_with_error(call, status_of(*fault));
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

    std::string_view error = faults_.is_refused(call) ? sql_errors.back() : "";
    if (const FaultSpec* fault = error.empty() ? take_error(call) : nullptr)
      error = fault->error.empty() ? sql_errors.front() : fault->error;
    if (error.empty()) return;

    bytes.replace(bytes.size() - from_end, request.executing_bytes,
                  protocol_->failing_request(error, call.kind == &request_kinds::sql_commit));
  }

  /// A word may follow the status.
  static unsigned status_of(const FaultSpec& fault) {
    return integer_value<unsigned>(fault.error.substr(0, fault.error.find(' '))).value_or(503);
  }

  Awaited record(const RequestKind* kind, const std::string& text, const std::string& data) {
    if (kind == nullptr || seen_.wire().calls.size() >= output_records_max) return {};

    const auto kept = [this](const std::string& whole) {
      return one_line(whole, seen_.wire().calls.size() < whole_calls_max ? whole_call_bytes_max
                                                                         : text_bytes_max);
    };
    if (!transaction_) transaction_ = seen_.wire().calls.size();
    ServerCall& call = seen_.wire().calls.emplace_back(
        ServerCall{.start = interceptor().start,
                   .server = server_.node.name(),
                   .kind = kind,
                   .text = kept(text),
                   .data = kept(data),
                   .inputs = seen_.outputs().identity.input_ids().distinct_in(text + " " + data),
                   .transaction = *transaction_,
                   .occurrence = interceptor().next_occurrence(kind->before),
                   .sent = now(),
                   .server_kind = &server_.kind});
    if (is_http(*kind)) call.request_line = text.substr(0, whole_call_bytes_max);
    if (call.kind == &request_kinds::sql_commit)
      call.inputs.insert(call.inputs.end(), uncommitted_.begin(), uncommitted_.end());
    return {&call, seen_.wire().calls.size() - 1};
  }

  void join_transaction(Awaited& awaited, const std::string& name) {
    ServerCall& call = *awaited.call;
    auto& open = interceptor()
                     .shared.transactions.try_emplace(call.server + " " + name, awaited.index)
                     .first->second;
    open.inputs.insert(call.inputs.begin(), call.inputs.end());
    call.transaction = open.first_call;
    if (is_commit(call.kind)) call.inputs = {open.inputs.begin(), open.inputs.end()};
    awaited.names_transaction = true;
  }

  // Records the request and pauses it at its "before" probe.
  Result<Awaited> hold_request(const WireRequest& request) {
    for (const QueueEvent& event : request.events) {
      if (watcher_ != nullptr) TRY(watcher_->prepare(event));
    }

    std::string shape = shape_in(request);
    // The transactions of a service do different things, so each kind has a row for its commit.
    if (request.kind == &request_kinds::sql_write && first_write_.empty()) first_write_ = shape;
    if (request.kind == &request_kinds::sql_commit && !first_write_.empty() &&
        seen_.run().system->has_checks)
      shape += " of " + first_write_;
    const bool is_hidden_write =
        request.kind == &request_kinds::sql_read &&
        seen_.wire().writing_queries.contains(interceptor().row_name(shape, server_.node.name()));
    Awaited awaited = record(is_hidden_write ? &request_kinds::sql_write : request.kind,
                             request.text, request.data);
    awaited.is_one_way = request.is_one_way;
    awaited.key = request.key;
    awaited.blocks = request.blocks;
    awaited.since = now();
    if (seen_.wire().traffic.is_counted && !protocol_->counts_requests())
      awaited.counted = counted_parts_of(request, server_.kind);
    if (request.is_one_way) traffic_.add_response(awaited.counted, {.has_changed_data = true});
    if (ServerCall* call = awaited.call) {
      if (!request.transaction.empty()) join_transaction(awaited, request.transaction);
      for (const auto& [text, target] : request.items)
        awaited.items.push_back({seen_.outputs().identity.input_ids().distinct_in(text), target});
      call->is_one_way = request.is_one_way;
      call->is_idle = call->kind == &request_kinds::delivery;  // Until it has a message.
      set_last_request(*call->kind);
      if (!call->is_idle) interceptor().shared.last_requests[call->server] = now();
    }

    ServerCall* call = awaited.call;
    const RequestKind& kind = call != nullptr ? *call->kind : request_kinds::other_request;
    const std::string row = interceptor().add_row(
        shape, {&kind, server_.node.name(), request.blocks, request.is_one_way});
    if (call != nullptr) call->row = row;
    if (call == nullptr && !has_response_) seen_.wire().rows.at(row).opens_connections = true;
    awaited.before = TRY(interceptor().reach(
        kind.before, server_.id,
        call != nullptr ? interceptor().context_of(kind, statement_of(*call), row, call->inputs)
                        : interceptor().context_of(kind, "", row)));
    if (!request.is_one_way) awaited_.push_back(awaited);
    return awaited;
  }

  // All of them have left, even if a fault hits at the first one.
  Result<> finish_one_way(std::span<const Awaited> sent) {
    const auto is_one_way = [](const Awaited& one) {
      return one.call != nullptr && one.call->is_one_way;
    };
    for (const Awaited& one : sent) {
      if (!is_one_way(one)) continue;
      one.call->responded = now();
      one.call->has_taken_effect = one.call->has_changed_data = true;
    }
    for (const Awaited& one : sent) {
      if (one.call == nullptr && one.is_one_way) TRY(hold_other_response(one));
      if (!is_one_way(one)) continue;
      TRY(hold_response(*one.call, one.before, {.has_changed_data = true}));
      end_transaction();
    }
    return {};
  }

  Result<> hold_other_response(const Awaited& awaited) {
    const bool is_lost =
        TRY(interceptor().loses_other_response(server_.id, awaited.before.context));
    return is_lost ? break_connection() : Result<>();
  }

  // A server that has lost power sends nothing. TCP keep-alive is off by default, or takes hours,
  // so this function detects the dead connection.
  Result<std::size_t> await_bytes(MutableBytes buffer) {
    Result<std::size_t> count = Error(Errc::timed_out);
    while (!count && count.error() == Errc::timed_out) {
      if (server_.node.starts() != server_starts_) TRY(break_connection());
      count = link_.read_some(buffer, interceptor().env.clock.now() + keep_alive_interval);
    }
    return count;
  }

  /// Reads the server's bytes, or what the response to a replaced request has become.
  Result<std::size_t> await_response(MutableBytes buffer) {
    while (rewritten_.empty()) {
      const std::size_t count = TRY(await_bytes(buffer));
      if (count > 0 && detector_.is_waiting()) {
        rewritten_ = detector_.filter(as_text(buffer.first(count)));
        continue;
      }
      if (count == 0 || !is_replaced_) return count;
      rewritten_ = protocol_->refusing_response(as_text(buffer.first(count))).value_or("");
    }
    is_replaced_ = false;
    return take_from(rewritten_, buffer);
  }

  static std::size_t take_from(std::string& bytes, MutableBytes buffer) {
    const std::size_t length = std::min(buffer.size(), bytes.size());
    std::memcpy(buffer.data(), bytes.data(), length);
    bytes.erase(0, length);
    return length;
  }

  Result<std::size_t> read_from_server(MutableBytes buffer) {
    Result<std::size_t> count = await_response(buffer);
    if (!count || *count == 0) return count;
    has_response_ = bytes_sent_ > 0;

    TRY(delay_error());
    if (watcher_ != nullptr) TRY(watcher_->await_input());
    if (ServerCall* call =
            awaited_.empty() || !awaited_.front().key.empty() ? nullptr : awaited_.front().call) {
      if (seen_.run().system->has_checks && call->response.empty() &&
          seen_.wire().calls.size() < whole_calls_max)
        call->response = one_line(as_text(buffer.first(*count)), whole_call_bytes_max);
      std::ranges::copy(
          seen_.outputs().identity.input_ids().distinct_in(as_text(buffer.first(*count))),
          std::back_inserter(call->returned));
    }

    traffic_.set_time(now());
    // The server has sent all of them, even if a fault hits at the first one.
    const std::vector<WireResponse> responses =
        protocol_->read_responses(as_text(buffer.first(*count)));
    std::vector<Arrival> arrivals;
    for (const WireResponse& response : responses) {
      Arrival& arrival = arrivals.emplace_back(response, call_for(response));
      arrival.is_repetition = watch(response.events, arrival.awaited.value_or(Awaited()));
    }
    if (!arrivals.empty() && !awaits_response()) set_awaits_response(false);

    for (const Arrival& arrival : arrivals) {
      TRY(pass(arrival, &arrival == &arrivals.back()));
      TRY(link_.after_response(arrival.response,
                               arrival.awaited ? arrival.awaited->call : nullptr));
    }
    return count;
  }

  /// Removes the request that `response` answers, or records a pushed message as a call.
  std::optional<Awaited> call_for(const WireResponse& response) {
    if (response.is_pushed) {
      if (!response.data) return std::nullopt;
      Awaited pushed = record(&request_kinds::delivery, response.text, *response.data);
      if (pushed.call != nullptr) pushed.call->has_left = true;
      pushed.before.context.row = interceptor().add_row(
          shape_in({.text = response.text}), {&request_kinds::delivery, server_.node.name()});
      if (pushed.call != nullptr) pushed.call->row = pushed.before.context.row;
      return pushed;
    }

    const auto found = std::ranges::find(awaited_, response.key, &Awaited::key);
    if (found == awaited_.end()) return std::nullopt;
    Awaited awaited = std::move(*found);
    awaited_.erase(found);
    return awaited;
  }

  Result<> pass(const Arrival& arrival, bool is_last) {
    const WireResponse& response = arrival.response;
    ServerCall* call = arrival.awaited ? arrival.awaited->call : nullptr;
    if (response.is_error) note_error(response, call);
    if (!arrival.awaited) return {};
    traffic_.add_response(arrival.awaited->counted, response);

    const bool is_empty_poll = call != nullptr && call->kind == &request_kinds::delivery &&
                               response.events.empty() && !response.is_error;
    if (is_empty_poll) {
      const bool is_hasty = call->sent - last_empty_poll_ < poll_interval_min;
      if (is_hasty && !arrival.awaited->blocks) TRY(interceptor().slow_down_retry());
      call->responded = last_empty_poll_ = now();
    } else if (call != nullptr) {
      current_key_ = response.key;
      note_failed_items(*arrival.awaited, response);
      if (arrival.is_repetition || !response.failed_items.empty())
        TRY(interceptor().slow_down_retry());
      TRY(hold_response(*call, arrival.awaited->before, response, is_last && awaited_.empty()));
    } else {
      TRY(hold_other_response(*arrival.awaited));
    }
    if (!response.is_in_transaction || arrival.awaited->names_transaction) end_transaction();
    return {};
  }

  void note_failed_items(const Awaited& awaited, const WireResponse& response) {
    ServerCall& call = *awaited.call;
    for (const std::size_t index : response.failed_items) {
      if (index < awaited.items.size())
        std::ranges::copy(awaited.items[index].inputs, std::back_inserter(call.failed_inputs));
    }
    if (response.failed_items.empty()) return;
    call.item_error = shown(response);
    seen_.wire().last_server_error =
        server_.node.name() + " refused an item with " + call.item_error;
    seen_.wire().last_failed_request = {};
    interceptor().note_failure(*call.kind, true);
  }

  void note_error(const WireResponse& response, const ServerCall* call) {
    seen_.wire().last_server_error = server_.node.name() + " said: " + shown(response);
    const bool is_http_call = call != nullptr && is_http(*call->kind);
    seen_.wire().last_failed_request =
        Secret(is_http_call ? one_line(call->text, text_bytes_max) : "");
  }

  static std::string shown(const WireResponse& response) {
    return one_line(response.text, text_bytes_max);
  }

  // Records the call's outcome, pauses at its "after" probe, and applies any pending response
  // fault.
  Result<> hold_response(ServerCall& call, const Reached& before, const WireResponse& response,
                         bool is_last = true) {
    // PostgreSQL responds with ROLLBACK to the commit of a failed transaction.
    const bool is_commit = call.kind == &request_kinds::sql_commit;
    const bool has_failed = response.is_error || (is_commit && response.text == "ROLLBACK");
    call.has_taken_effect = !has_failed && !response.is_in_transaction;
    // The response to a query never says that it has written, and the same query may also poll.
    const bool is_working_query =
        !has_failed && seen_.wire().writing_queries.contains(before.context.row) &&
        (seen_.run().system->has_checks || !(call.inputs.empty() && call.returned.empty()));
    call.has_changed_data = response.has_changed_data || is_working_query;
    // A script need not say that it has written, and the records of a producer have no ids of ours.
    const bool is_of_producer = seen_.inputs().input.empty() && seen_.inputs().input_ended &&
                                watcher_ != nullptr && !seen_.processes().confirmed.empty() &&
                                call.is_write() && !has_failed;
    call.is_idle = call.inputs.empty() && !call.has_changed_data && !is_of_producer &&
                   !(is_commit && has_uncommitted_work_);
    if (!call.is_idle && response.is_in_transaction) {
      has_uncommitted_work_ = true;
      uncommitted_.insert(call.inputs.begin(), call.inputs.end());
    }

    if (call.has_taken_effect && !call.is_idle && call.kind->purpose == Purpose::write)
      interceptor().shared.last_writes[call.server] = now();

    const Reached after = TRY(interceptor().reach(call.kind->after, server_.id, before.context));
    if (!call.is_idle) interceptor().note_transfer(*call.kind, statement_of(call));
    // The requests of the start and the empty polls get their faults as rows of the matrix.
    const bool is_at_work =
        !seen_.inputs().input.empty() || seen_.inputs().input_ended || !call.inputs.empty();
    if ((is_at_work && (!call.is_idle || call.kind->purpose == Purpose::lookup)) ||
        call.kind == &request_kinds::subscribe) {
      if (!response.is_pushed) seen_.wire().add_moment(call.kind->before, call.server, before);
      seen_.wire().add_moment(call.kind->after, call.server, after);
    }

    const bool is_lost = faults_.take(FaultKind::lost_response, call) != nullptr;
    if (is_lost || has_failed) interceptor().note_failure(*call.kind, !is_lost);
    if (is_lost) return break_connection();
    if (const FaultSpec* fault = faults_.take(FaultKind::late_response, call))
      TRY(interceptor().delay_response(*fault, *call.kind, &call));
    if (has_failed && is_last) TRY(interceptor().slow_down_retry());
    if (!call.is_one_way) call.responded = now();
    if (has_failed) call.error = shown(response);
    if (const FaultSpec* fault = is_http(*call.kind) ? take_error(call) : nullptr)
      respond_with_error(call, status_of(*fault));
    if (call.error.empty() && response.failed_items.empty())
      interceptor().note_success(*call.kind, before.context);
    return {};
  }

  void end_transaction() {
    has_uncommitted_work_ = false;
    uncommitted_.clear();
    first_write_.clear();
    transaction_.reset();
  }

  // Responds with an error and closes the connection, as a load balancer would.
  void respond_with_error(ServerCall& call, unsigned status) {
    set_awaits_response(false);
    interceptor().note_failure(*call.kind, true);
    injected_ = protocol_->error_response(status, current_key_);
    if (error_latency_ > Duration{}) late_call_ = &call;
    if (late_call_ == nullptr) call.responded = now();
    call.error = "status " + std::to_string(status);
    reset();
  }

  // These members never change.
  ConnectionView seen_;
  const ServerEnd server_;
  const std::uint64_t server_starts_;
  const std::unique_ptr<QueueWatcher> watcher_;  // Null if the server has no queues.
  const std::unique_ptr<WireProtocol> protocol_;

  // These members change, and exist only in memory.
  ServerLink link_;
  CallFaults faults_{interceptor()};
  TrafficCounter traffic_{seen_.wire().traffic,
                          static_cast<const Program&>(server_.node.program()).name, seen_.inputs(),
                          seen_.outputs().identity.input_ids()};
  std::deque<Awaited> awaited_;
  WriteDetector detector_{*protocol_, seen_.wire().writing_queries};
  Time last_empty_poll_{};
  std::size_t bytes_sent_ = 0;
  bool has_response_ = false;
  bool has_ended_ = false;             // No further response can arrive.
  std::set<std::size_t> uncommitted_;  // The inputs whose ids appear in the open transaction.
  bool has_uncommitted_work_ = false;
  std::string first_write_;                 // Its shape.
  std::optional<std::size_t> transaction_;  // See ServerCall::transaction.
  // If this is set, the program reads only these bytes and then the end of the stream.
  std::optional<std::string> injected_;
  std::string current_key_;  // Of the request or the response that a fault may hit.
  bool is_injecting_ = false;
  Duration error_latency_{};         // The next bytes for the program are so late.
  ServerCall* late_call_ = nullptr;  // `injected_` is its response, and is still held back.
  std::string held_;                 // See WireProtocol::has_partial_request().
  bool is_split_ = false;            // The server has got the beginning of a request.
  bool is_replaced_ = false;
  std::string rewritten_;  // The program has yet to read this response to a replaced request.
};

}  // namespace

std::unique_ptr<Stream> intercept_calls(Interceptor& interceptor, const ServerEnd& server,
                                        std::unique_ptr<Stream> inner,
                                        std::unique_ptr<QueueWatcher> watcher) {
  return std::make_unique<ServerConnection>(interceptor, server, std::move(inner),
                                            std::move(watcher));
}

}  // namespace faultline::harness
