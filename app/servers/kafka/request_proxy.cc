#include "app/servers/kafka/request_proxy.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstring>
#include <deque>

#include "app/model/applications.h"
#include "app/servers/kafka/kafka_3.h"
#include "app/servers/kafka/login.h"
#include "app/servers/kafka/request_probes.h"
#include "app/servers/kafka/shares/share_admin.h"
#include "app/trace/trace_view.h"
#include "base/endian.h"
#include "broker/protocol/frame.h"
#include "broker/protocol/messages/api_versions.h"
#include "broker/protocol/messages/fetch.h"
#include "harness/programs/passed_environment.h"
#include "harness/systems/broker/cluster/cluster_plan.h"

namespace faultline::harness {
namespace {

using protocol::ApiKey;

constexpr std::size_t frame_length_bytes = 4;
constexpr std::size_t request_bytes_max = 100 << 20;  // socket.request.max.bytes
constexpr std::uint8_t tls_handshake = 0x16;
constexpr std::int16_t sasl_handshake_key = 17;

/// Returns whether the wire log keeps every exchange of this kind.
bool is_worth_keeping(ApiKey api) {
  using enum ApiKey;
  return api == produce || api == offset_commit || api == txn_offset_commit || api == end_txn ||
         api == list_offsets || api == offset_fetch || api == init_producer_id ||
         api == join_group || api == leave_group || api == delete_records ||
         api == share_acknowledge;
}

/// Returns whether the proxy decodes this request: either a fault can target it, or it is
/// ApiVersions, which identifies the client library. Unsupported versions are skipped, because a
/// client may first try a version that is too new.
bool is_read_by_proxy(const protocol::RequestHeader& header) {
  const bool is_of_interest =
      header.api_key == ApiKey::api_versions || probes_of(header.api_key) != nullptr;
  return is_of_interest && protocol::api_info(header.api_key).has(header.api_version);
}

/// Returns an empty text if a broker responds to the request. ApiVersions always gets a response.
std::string unsupported_text(ApiKey api, std::int16_t version) {
  const protocol::ApiInfo* info = protocol::find_api(api);
  if (info == nullptr) return fmt::format("the request with the API key {}", static_cast<int>(api));
  if (info->has(version) || api == ApiKey::api_versions) return {};
  return fmt::format("{} version {} (they support {} to {})", info->name, version,
                     info->min_version, info->max_version);
}

/// Returns whether the fault applies to `api`. A fault that specifies no kind of request applies to
/// all kinds. Metadata has no injectable errors, so an error fault triggered by Metadata applies to
/// the next request.
bool targets_request(const Interceptor& interceptor, const FaultSpec& fault, ApiKey api) {
  const RequestProbes* target = probes_named(fault.when);
  if (interceptor.targets_request(fault, *probes_of(api))) return true;
  return target != nullptr && fault.kind == FaultKind::error_response &&
         find_injected_error(target->api, "") == nullptr;
}

/// Returns the error that an error_response fault injects into this request, or nullptr if no error
/// fits.
const InjectedError* error_for(const FaultSpec& fault, const Exchange& exchange,
                               bool is_carried_out) {
  if (!gives_error(fault.kind) || (fault.latency && is_carried_out)) return nullptr;
  const InjectedError* error = find_injected_error(exchange.role(), fault.error);
  return error != nullptr && error->fits(exchange.traits) && error->is_possible(is_carried_out)
             ? error
             : nullptr;
}

std::string topics_of(const Exchange& exchange) {
  std::set<std::string> topics;
  for (const ProducedBatch& batch : exchange.batches) topics.insert(topic_in(batch.partition));
  for (const OffsetSpan& span : exchange.offsets) topics.insert(topic_in(span.partition));
  for (const ShareAck& ack : exchange.share.acks) topics.insert(topic_in(ack.partition));
  return fmt::format("{}", fmt::join(topics, " "));
}

/// Returns the name of the request's row in the fault matrix.
std::string shape_of_exchange(const Exchange& exchange) {
  std::string shape(to_string(exchange.api));
  if (exchange.api == ApiKey::produce) shape += " " + topics_of(exchange);
  if (exchange.api != exchange.role()) shape += " with acks";
  return shape;
}

std::vector<std::size_t> inputs_sent_in(const Exchange& exchange) {
  std::vector<std::size_t> inputs;
  for (const ProducedBatch& batch : exchange.batches) {
    for (const checkers::OutputRecord& record : batch.records)
      inputs.insert(inputs.end(), record.inputs.begin(), record.inputs.end());
  }
  return inputs;
}

/// A partition takes any sequence number from a producer that it does not know. So idempotence
/// cannot keep later batches from overtaking the first one.
bool has_first_batch(const Exchange& exchange, const WireLog& wire) {
  std::set<std::pair<std::string_view, std::int64_t>> known;
  for (const Exchange& earlier : wire.exchanges) {
    for (const ProducedBatch& batch : earlier.batches) {
      if (earlier.was_carried_out) known.emplace(batch.partition, batch.producer_id);
    }
  }
  return std::ranges::any_of(exchange.batches, [&](const ProducedBatch& batch) {
    return batch.producer_id >= 0 && !known.contains({batch.partition, batch.producer_id});
  });
}

/// Returns how long the request allows a broker to wait for records.
Duration longest_wait(ApiKey api, const WireLog::Message& request) {
  if (api == ApiKey::fetch) return message_as<protocol::FetchRequest>(request).max_wait_ms * 1ms;
  if (api != ApiKey::share_fetch) return {};
  return message_as<protocol::ShareFetchRequest>(request).max_wait_ms * 1ms;
}

/// A refused request must not reach the broker. The proxy sends this substitute instead, so that
/// the responses keep their order.
Slice stand_in_for(const protocol::RequestHeader& header) {
  return concatenate(protocol::request_frame(header.correlation_id, header.client_id, 0,
                                             protocol::ApiVersionsRequest()));
}

}  // namespace

class RequestProxy::Connection final : public InterceptedStream {
 public:
  Connection(RequestProxy& proxy, std::unique_ptr<Stream> inner, std::int32_t broker)
      : InterceptedStream(proxy.interceptor_, std::move(inner)),
        proxy_(proxy),
        seen_(proxy.interceptor_.seen),
        wire_(proxy.wire_),
        broker_(broker) {
    wire_.keeps_contents = seen_.run().system->has_checks;
  }

  ~Connection() override { note_program_close(); }

  Result<> shutdown_write() override {
    note_program_close();
    return InterceptedStream::shutdown_write();
  }

  void reset() override {
    note_program_close();
    InterceptedStream::reset();
  }

  Result<std::size_t> write_some(std::span<const Bytes> pieces, Time) override {
    Result<std::size_t> written = write_requests(pieces);
    if (!written && written.error() != Errc::cancelled) has_ended_ = true;
    return written;
  }

  Result<std::size_t> read_some(MutableBytes buffer, Time) override {
    Result<std::size_t> read = read_responses(buffer);
    if (read ? *read == 0 : read.error() != Errc::cancelled) has_ended_ = true;
    return read;
  }

  bool has_request_in_flight(Duration) const override { return in_flight_ > 0; }

 private:
  // Only the side that ends the connection first is the cause of its end.
  void note_program_close() {
    if (!std::exchange(has_ended_, true) && seen_.run().ended == Time{})
      wire_.shares.close_connection(number_, now(), !due_.empty() && due_.front() < now());
  }

  const FaultSpec* take_fault(const std::string& row,
                              const std::function<bool(const FaultSpec&)>& fits) {
    const FaultSpec* fault = interceptor().take_fault(row, fits);
    if (fault != nullptr && gives_error(fault->kind)) wire_.shares.note_error(number_, now());
    return fault;
  }

  Result<std::size_t> write_requests(std::span<const Bytes> pieces) {
    const std::size_t before = outgoing_.size();
    for (const Bytes piece : pieces) outgoing_.insert(outgoing_.end(), piece.begin(), piece.end());
    const std::size_t taken = outgoing_.size() - before;

    while (outgoing_.size() >= frame_length_bytes) {
      const std::size_t length = frame_length_bytes + load_be<std::uint32_t>(outgoing_.data());
      if (length > request_bytes_max) {
        seen_.wire().client.uses_security =
            seen_.wire().client.uses_security || outgoing_.front() == tls_handshake;
        return Error(Errc::connection_reset);
      }
      if (outgoing_.size() < length) break;
      const Slice frame = Slice::copy_of(Bytes(outgoing_).first(length));
      outgoing_.erase(outgoing_.begin(), outgoing_.begin() + static_cast<std::ptrdiff_t>(length));
      TRY(pass_request(frame));
    }
    return taken;
  }

  Result<std::size_t> read_responses(MutableBytes buffer) {
    if (incoming_.empty()) {
      std::vector<std::uint8_t> frame(frame_length_bytes);
      if (const Result<> read = read_exactly(inner(), frame, no_deadline); !read) {
        in_flight_ = 0;
        return read.error() == Errc::truncated ? Result<std::size_t>(std::size_t{0}) : read.error();
      }
      frame.resize(frame_length_bytes + load_be<std::uint32_t>(frame.data()));
      TRY(read_exactly(inner(), MutableBytes(frame).subspan(frame_length_bytes), no_deadline));
      if (in_flight_ > 0) --in_flight_;
      incoming_ = TRY(pass_response(Slice::copy_of(Bytes(frame))));
      if (!due_.empty()) due_.pop_front();
      set_awaits_response(in_flight_ > 0);
    }

    const std::size_t count = std::min(buffer.size(), incoming_.size());
    std::memcpy(buffer.data(), incoming_.data(), count);
    incoming_ = incoming_.from(count);
    return count;
  }

  struct Asked {
    protocol::RequestHeader header;
    WireLog::Message request;
    Exchange own;
    Exchange* kept = nullptr;  // The exchange in the wire log. If set, it replaces `own`.
    std::optional<protocol::ErrorCode> refusal{};
    Duration refusal_latency{};
    Duration wait_taken_over{};  // The proxy waits for this time in place of the broker.
    RequestContext context{};

    Exchange& exchange() { return kept != nullptr ? *kept : own; }
  };

  Result<> reach(const Probe& probe, Asked& asked) {
    const Exchange& exchange = asked.exchange();
    if (!exchange.share.acks.empty())
      proxy_.last_partition_ = exchange.share.acks.front().partition;
    if (!exchange.offsets.empty()) proxy_.last_partition_ = exchange.offsets.front().partition;
    if (!exchange.batches.empty()) proxy_.last_partition_ = exchange.batches.front().partition;
    seen_.wire().add_moment(probe, "", TRY(interceptor().reach(probe, broker_, asked.context)));
    return {};
  }

  // A broker closes the connection at such a request, and the client may not log why.
  void note_unsupported(const Slice& request) {
    if (request.size() < 4) return;
    const auto key = load_be<std::int16_t>(request.data());
    const auto api = static_cast<ApiKey>(key);
    std::string text = unsupported_text(api, load_be<std::int16_t>(request.data() + 2));
    std::map<int, UnsupportedRequest>& known = seen_.wire().interference.unsupported;
    if (text.empty()) {
      known.erase(key);
      return;
    }
    const bool moves_data = probes_of(api) != nullptr && probes_of(api)->purpose != Purpose::other;
    known.try_emplace(key, UnsupportedRequest{std::move(text), moves_data, now()})
        .first->second.last = now();
  }

  /// Returns nullopt if this kind of request has no probes, or if the request cannot be parsed.
  /// Such a request is forwarded unchanged.
  std::optional<Asked> read_request(const Slice& frame) {
    if (frame.size() >= 6 &&
        load_be<std::int16_t>(frame.data() + frame_length_bytes) == sasl_handshake_key)
      seen_.wire().client.uses_security = true;

    codec::Reader reader(frame.from(frame_length_bytes));
    const Result<protocol::RequestHeader> header = protocol::decode_request_header(reader);
    note_unsupported(frame.from(frame_length_bytes));
    if (!header || !is_read_by_proxy(*header)) return std::nullopt;
    Result<WireLog::Message> request =
        protocol::request_of(header->api_key).decode(reader, header->api_version);
    if (!request) return std::nullopt;

    Exchange exchange{.start = interceptor().start,
                      .api = header->api_key,
                      .sent = now(),
                      .traits = {header->api_version},
                      .share = {.broker = broker_, .connection = number_}};
    wire_.read_request(exchange, *request);
    // That library names itself only in its default client id.
    if (header->client_id.value_or("").ends_with("segmentio/kafka-go)"))
      seen_.wire().libraries.insert("kafka-go");
    if (exchange.api == ApiKey::api_versions && spec_of(proxy_.run_.scenario).like == Like::kafka_3)
      asked_for_versions_ = *header;
    if (probes_of(exchange.api) == nullptr) return std::nullopt;
    return Asked{*header, *std::move(request), std::move(exchange)};
  }

  Result<> pass_other_request(const Slice& frame) {
    const RequestKind& kind = request_kinds::other_request;
    codec::Reader reader(frame.from(frame_length_bytes));
    const Result<protocol::RequestHeader> header = protocol::decode_request_header(reader);
    if (header) lister_.add(interceptor().start, *header, now(), true);
    const std::string shape(header ? to_string(header->api_key) : "request");
    const RequestContext context =
        interceptor().context_of(kind, "", interceptor().add_row(shape, {&kind}));

    TRY(interceptor().reach(kind.before, broker_, context));
    if (interceptor().loses_request(kind, context)) return break_connection();
    hold_if_late(kind, context, nullptr);
    if (header) others_[header->correlation_id] = context;
    return write_all(inner(), frame.bytes(), no_deadline);
  }

  Result<> pass_request(const Slice& frame) {
    std::optional<Asked> asked = read_request(frame);
    if (!asked || asked->own.acks != 0) {
      ++in_flight_;
      due_.push_back(now() + (asked ? longest_wait(asked->own.api, asked->request) : Duration{}));
      set_awaits_response(true);
    }
    if (!asked) return pass_other_request(frame);
    lister_.add(interceptor().start, asked->header, now(), asked->own.acks != 0);

    if (wire_.records_sent > output_records_max) {
      seen_.problems().failure = too_much_output();
      return Error(Errc::connection_reset);
    }

    const ApiKey api = asked->own.role();
    if (api == ApiKey::share_group_heartbeat &&
        !prepare_share_group(interceptor(), asked->own.share.group, wire_.shares))
      return break_connection();
    if (is_worth_keeping(api)) asked->kept = &wire_.exchanges.emplace_back(asked->own);
    wire_.shares.add_request(asked->exchange());
    if (asked->own.is_commit() || std::ranges::any_of(asked->own.share.acks, &ShareAck::is_final))
      proxy_.on_commit_(asked->own);
    asked->exchange().occurrence = interceptor().next_occurrence(probes_of(api)->before);
    const std::string topics = topics_of(asked->own);
    const std::string shape = shape_of_exchange(asked->own);
    asked->context = interceptor().context_of(
        *probes_of(api), topics,
        interceptor().add_row(shape, {.kind = probes_of(api), .is_one_way = asked->own.acks == 0}),
        inputs_sent_in(asked->own));
    set_last_request(*probes_of(api));
    TRY(reach(probes_of(api)->before, *asked));
    if (interceptor().loses_request(*probes_of(api), asked->context)) return break_connection();
    asked->exchange().has_left = true;
    hold_if_late(*probes_of(api), asked->context, asked->kept);

    asked->refusal = refusal_of(*asked);
    const bool wants_response = asked->own.acks != 0;
    // Kafka reports an error to a producer with acks=0 by closing the connection.
    if (asked->refusal && !wants_response) return break_connection();
    const Slice sent =
        asked->refusal ? stand_in_for(asked->header) : without_long_poll(frame, *asked);
    const std::int32_t correlation_id = asked->header.correlation_id;
    const std::string row = asked->context.row;
    if (wants_response) asked_.insert_or_assign(correlation_id, *std::move(asked));
    return send(sent, api, row);
  }

  // The broker's clock does not jump with the program's, so a Fetch that waits there would expire.
  // While time is skipped the broker responds at once, and the proxy holds an empty response back.
  // A ShareFetch with acknowledgements never waits, so that a fault can come right after them.
  // But a library may count on that wait to pace its retries.
  Slice without_long_poll(const Slice& frame, Asked& asked) const {
    const bool is_hurried = !asked.own.share.acks.empty() && !tests_library(proxy_.run_.scenario);
    if (!asked.own.is_fetch() || !(is_hurried || interceptor().shared.is_skipping)) return frame;

    const auto without_wait = [&](auto& fetch) {
      asked.wait_taken_over = std::exchange(fetch.max_wait_ms, 0) * 1ms;
      return concatenate(protocol::request_frame(
          asked.header.correlation_id, asked.header.client_id, asked.header.api_version, fetch));
    };
    return asked.own.api == ApiKey::fetch
               ? without_wait(message_as<protocol::FetchRequest>(asked.request))
               : without_wait(message_as<protocol::ShareFetchRequest>(asked.request));
  }

  // Returns the error with which the proxy itself refuses the request, or nullopt if the request
  // goes to the broker.
  std::optional<protocol::ErrorCode> refusal_of(Asked& asked) {
    const Exchange& exchange = asked.own;
    for (const LastingFault& lasting : proxy_.lasting_faults()) {
      const auto is_unavailable = [&](const ProducedBatch& batch) {
        return lasting.unavailable->covers(batch.partition);
      };
      if (!lasting.unavailable || std::ranges::none_of(exchange.batches, is_unavailable)) continue;
      interceptor().shared.note_hit(*lasting.fault);
      return protocol::ErrorCode::not_leader_or_follower;
    }

    const FaultSpec* fault = take_fault(asked.context.row, [&](const FaultSpec& one) {
      return targets_request(interceptor(), one, exchange.role()) &&
             error_for(one, exchange, false) != nullptr &&
             !(one.latency && (exchange.acks == 0 || has_first_batch(exchange, wire_)));
    });
    asked.refusal_latency = interceptor().take_error_latency();
    return fault == nullptr ? std::nullopt
                            : std::optional(error_for(*fault, exchange, false)->code);
  }

  Result<> send(const Slice& frame, ApiKey api, const std::string& row) {
    const FaultSpec* fault = take_fault(row, [&](const FaultSpec& one) {
      return one.kind == FaultKind::half_sent_request && targets_request(interceptor(), one, api);
    });
    if (fault == nullptr) return write_all(inner(), frame.bytes(), no_deadline);

    const std::size_t half = frame.size() / 2;
    TRY(write_all(inner(), frame.bytes().first(half), no_deadline));
    TRY(interceptor().delay(fault->latency->low));
    return write_all(inner(), frame.bytes().subspan(half), no_deadline);
  }

  static Result<WireLog::Message> read_response(const Slice& frame, const Asked& asked) {
    const ApiKey api = asked.header.api_key;
    const protocol::Version version = asked.header.api_version;
    if (asked.refusal) {
      WireLog::Message response = protocol::response_of(api).make();
      give_error(api, version, asked.request, response, *asked.refusal);
      return response;
    }

    codec::Reader reader(frame.from(frame_length_bytes));
    TRY(protocol::decode_response_header(reader, api, version));
    return protocol::response_of(api).decode(reader, version);
  }

  // Returns the frame that the program receives.
  Result<Slice> pass_response(const Slice& frame) {
    const auto correlation_id = load_be<std::int32_t>(frame.data() + frame_length_bytes);
    if (const auto other = others_.extract(correlation_id)) {
      if (TRY(interceptor().loses_other_response(broker_, other.mapped()))) TRY(break_connection());
      lister_.add_response(correlation_id, frame.from(frame_length_bytes));
    }
    if (asked_for_versions_ && asked_for_versions_->correlation_id == correlation_id)
      return with_versions_of_kafka_3(frame, *std::exchange(asked_for_versions_, std::nullopt));
    const auto entry = asked_.extract(correlation_id);
    if (entry.empty()) return frame;
    Asked& asked = entry.mapped();
    const ApiKey api = asked.header.api_key;
    const WireLog::Message response = TRY(read_response(frame, asked));
    if (asked.refusal_latency > Duration{}) TRY(interceptor().delay(asked.refusal_latency));

    const std::vector<LastingFault> lasting = proxy_.lasting_faults();
    for (const LastingFault& one : lasting) {
      if (!one.unavailable) give_throttle_time(api, response, one.fault->latency->low);
      if (!one.unavailable || hide_partition(api, response, *one.unavailable, wire_))
        interceptor().shared.note_hit(*one.fault);
    }
    wire_.read_response(asked.exchange(), response);

    // Faults do not target a Fetch that returned no records.
    const ApiKey role = asked.own.role();
    const bool only_fetches = asked.own.is_fetch() && role == api;
    const bool is_empty_fetch = only_fetches && asked.own.offsets.empty();
    if (only_fetches && !is_empty_fetch) asked.kept = &wire_.exchanges.emplace_back(asked.own);
    if (api == ApiKey::share_fetch) wire_.shares.add_delivery(asked.exchange());
    const bool was_hit = !is_empty_fetch && TRY(hold_response(asked, response));

    if (is_empty_fetch && asked.wait_taken_over > Duration{} && interceptor().shared.is_skipping) {
      const Time deadline = interceptor().env.clock.now() + asked.wait_taken_over;
      const Result<> woken = interceptor().shared.skipped.wait(deadline);
      if (!woken && woken.error() == Errc::cancelled) return woken.error();
    }

    while (is_empty_fetch && asked_.empty() && interceptor().shared.is_resting)
      TRY(interceptor().shared.skipped.wait());

    // Delay a response only if no other request is pending. Otherwise the delays would add up for a
    // client that pipelines its requests.
    const bool is_lookup = api == ApiKey::metadata || api == ApiKey::find_coordinator;
    const protocol::ErrorCode error = first_error(api, response);
    const bool is_idle = is_lookup || error != protocol::ErrorCode::none;
    lister_.add_outcome(correlation_id, error, only_fetches && !is_empty_fetch);
    if (asked_.empty() && is_idle) TRY(interceptor().slow_down_retry());

    wire_.read_delivery(asked.exchange(), response, now());
    if (asked.exchange().error != protocol::ErrorCode::none)
      interceptor().note_failure(*probes_of(role), true);
    if (asked.exchange().error == protocol::ErrorCode::none)
      interceptor().note_success(*probes_of(role), asked.context);
    const bool is_membership_request =
        api == ApiKey::heartbeat || api == ApiKey::consumer_group_heartbeat ||
        api == ApiKey::share_group_heartbeat || api == ApiKey::sync_group;
    if (is_membership_request && asked.own.error != protocol::ErrorCode::none)
      wire_.exchanges.push_back(asked.own);

    if (!was_hit && !asked.refusal && lasting.empty()) return frame;
    return concatenate(
        protocol::response_frame(api, asked.header.correlation_id, asked.header.api_version,
                                 protocol::response_of(api).type, response.get(), no_pause));
  }

  bool has_only_state(const Exchange& fetch) const {
    return std::ranges::none_of(fetch.offsets, [this](const OffsetSpan& span) {
      const std::string topic = topic_in(span.partition);
      const auto reads_it = [&](const Program& one) { return has_item(one.reads, topic); };
      const auto is_of_it = [&](const auto& commit) { return topic_in(commit.first) == topic; };
      return std::ranges::any_of(programs_of(proxy_.run_.scenario), reads_it) ||
             std::ranges::any_of(wire_.committed, is_of_it);
    });
  }

  /// Reaches the request's "after" probe, and applies any fault that loses, delays or changes the
  /// response. Returns whether a fault was applied.
  Result<bool> hold_response(Asked& asked, const WireLog::Message& response) {
    const Exchange& exchange = asked.exchange();
    if (exchange.api == ApiKey::fetch && has_only_state(exchange)) {
      seen_.wire().last_restore = now();
      TRY(interceptor().reach(restore_probe, broker_, {}));
    }
    const bool was_hit = TRY(hold_at(exchange.role(), asked, response));
    if (exchange.role() == exchange.api || exchange.offsets.empty()) return was_hit;

    // The response to acknowledgements also delivers records.
    const RequestProbes* fetch = probes_of(exchange.api);
    asked.context = interceptor().context_of(
        *fetch, "", interceptor().add_row(std::string(to_string(exchange.api)), {fetch}));
    return TRY(hold_at(exchange.api, asked, response)) || was_hit;
  }

  Result<bool> hold_at(ApiKey role, Asked& asked, const WireLog::Message& response) {
    const Exchange& exchange = asked.exchange();
    TRY(reach(probes_of(role)->after, asked));
    if (probes_of(role)->purpose != Purpose::other)
      interceptor().note_transfer(*probes_of(role), topics_of(exchange));
    const FaultSpec* fault = take_fault(asked.context.row, [&](const FaultSpec& one) {
      const bool fits_any =
          one.kind == FaultKind::lost_response || one.kind == FaultKind::late_response;
      return targets_request(interceptor(), one, role) &&
             (fits_any || error_for(one, exchange, true) != nullptr);
    });
    if (fault == nullptr) return false;

    if (fault->kind == FaultKind::lost_response) TRY(break_connection());
    if (fault->kind == FaultKind::late_response)
      TRY(interceptor().delay_response(*fault, *probes_of(role), asked.kept));
    if (const InjectedError* error = error_for(*fault, exchange, true))
      give_error(exchange.api, asked.header.api_version, asked.request, response, error->code);
    return true;
  }

  // These members never change.
  RequestProxy& proxy_;
  ConnectionView seen_;
  WireLog& wire_;
  const std::int32_t broker_;
  const std::size_t number_ = ++wire_.shares.connections;
  // These members change, and exist only in memory.
  std::vector<std::uint8_t> outgoing_;  // The bytes of an incomplete request.
  Slice incoming_;                      // The part of a response that the program has not read yet.
  std::map<std::int32_t, Asked> asked_;            // The pending requests, keyed by correlation id.
  std::map<std::int32_t, RequestContext> others_;  // Likewise, those without probes of their own.
  RequestLister lister_{proxy_.sent_};
  std::optional<protocol::RequestHeader> asked_for_versions_;
  std::size_t in_flight_ = 0;  // The requests of any kind to which the broker has not responded.
  std::deque<Time> due_;  // For each response that the program awaits, the end of longest_wait().
  bool has_ended_ = false;
};

void RequestProxy::inject(const FaultSpec& fault) {
  LastingFault& lasting =
      lasting_.emplace_back(LastingFault{&fault, after(run_.world.now(), fault.lasts->low)});
  if (fault.kind != FaultKind::throttle) lasting.unavailable = unavailable_by(fault);
}

/// Chooses the partition that `fault` makes unavailable. It is based on the partition that the
/// program used last.
UnavailablePartition RequestProxy::unavailable_by(const FaultSpec& fault) const {
  const std::vector<Topic>& topics = spec_of(run_.scenario).topics;
  UnavailablePartition unavailable{fault.kind, topics.empty() ? "" : topics.front().name};
  if (!last_partition_.empty()) {
    unavailable.topic = topic_in(last_partition_);
    unavailable.index = std::stoi(last_partition_.substr(unavailable.topic.size() + 1));
  }
  // Keep the partition index even if the fault specifies another topic. A key maps to the same
  // index in each topic, so the program is likely to use that partition soon.
  if (!fault.topic.empty()) unavailable.topic = fault.topic;

  const auto topic = std::ranges::find(topics, unavailable.topic, &Topic::name);
  if (topic == topics.end()) return unavailable;
  // A broker with old metadata lacks the most recently added partitions, and never a partition in
  // the middle.
  const auto last = static_cast<std::int32_t>(topic->partitions.low - 1);
  unavailable.index =
      fault.kind == FaultKind::missing_partition ? last : std::min(unavailable.index, last);
  return unavailable;
}

std::vector<LastingFault> RequestProxy::lasting_faults() const {
  std::vector<LastingFault> in_force = lasting_;
  std::erase_if(in_force, [&](const LastingFault& one) {
    return run_.is_over() || one.until <= run_.world.now();
  });
  return in_force;
}

bool RequestProxy::serves(const Endpoint& target) const {
  return std::ranges::count(broker_names(run_.scenario), target.host) > 0;
}

std::unique_ptr<Stream> RequestProxy::intercept(const Endpoint& target,
                                                std::unique_ptr<Stream> inner) {
  return std::make_unique<Connection>(*this, std::move(inner), server_id(target.host));
}

ServeLogin RequestProxy::login() const {
  const std::vector<Program>& programs = programs_of(run_.scenario);
  const auto program = std::ranges::find_if(programs, &Program::login);
  const Secret login = program != programs.end()
                           ? passed_value(*program, login_variable).value_or(Secret())
                           : Secret();
  return [login](Stream& to_program, Stream& to_broker) {
    return serve_login(to_program, to_broker, login.reveal());
  };
}

}  // namespace faultline::harness
