#include "harness/systems/kafka/programs/request_proxy.h"

#include <algorithm>
#include <cstring>

#include "base/endian.h"
#include "broker/protocol/frame.h"
#include "harness/systems/kafka/cluster_plan.h"
#include "harness/systems/kafka/programs/programs.h"
#include "harness/systems/kafka/programs/request_probes.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

using protocol::ApiKey;

constexpr Duration time_at_probe = 5us;
constexpr std::size_t frame_length_bytes = 4;
constexpr std::size_t request_bytes_max = 100 << 20;  // socket.request.max.bytes
constexpr std::uint8_t tls_handshake = 0x16;
constexpr std::int16_t sasl_handshake_key = 17;

bool is_worth_keeping(const Exchange& exchange) {
  using enum ApiKey;
  const ApiKey api = exchange.api;
  return api == produce || api == offset_commit || api == txn_offset_commit || api == end_txn || api == list_offsets ||
         api == join_group || api == leave_group;
}

}  // namespace

class RequestProxy::Connection final : public Stream {
 public:
  Connection(RequestProxy& proxy, std::unique_ptr<Stream> inner, std::int32_t broker)
      : proxy_(proxy), seen_(proxy.seen_), inner_(std::move(inner)), broker_(broker) {}

  Result<std::size_t> write_some(std::span<const Bytes> pieces, Time) override {
    const std::size_t before = outgoing_.size();
    for (const Bytes piece : pieces) outgoing_.insert(outgoing_.end(), piece.begin(), piece.end());
    const std::size_t taken = outgoing_.size() - before;
    while (outgoing_.size() >= frame_length_bytes) {
      const std::size_t length = frame_length_bytes + load_be<std::uint32_t>(outgoing_.data());
      if (length > request_bytes_max) {
        seen_.uses_security = seen_.uses_security || outgoing_.front() == tls_handshake;
        return Error(Errc::connection_reset);
      }
      if (outgoing_.size() < length) break;
      const Slice frame = Slice::copy_of(Bytes(outgoing_).first(length));
      outgoing_.erase(outgoing_.begin(), outgoing_.begin() + static_cast<std::ptrdiff_t>(length));
      TRY(pass_request(frame));
    }
    return taken;
  }

  Result<std::size_t> read_some(MutableBytes buffer, Time) override {
    if (incoming_.empty()) {
      std::vector<std::uint8_t> frame(frame_length_bytes);
      if (const Result<> read = read_exactly(*inner_, frame, no_deadline); !read)
        return read.error() == Errc::truncated ? Result<std::size_t>(std::size_t{0}) : read.error();
      frame.resize(frame_length_bytes + load_be<std::uint32_t>(frame.data()));
      TRY(read_exactly(*inner_, MutableBytes(frame).subspan(frame_length_bytes), no_deadline));
      incoming_ = TRY(pass_response(Slice::copy_of(Bytes(frame))));
    }
    const std::size_t count = std::min(buffer.size(), incoming_.size());
    std::memcpy(buffer.data(), incoming_.data(), count);
    incoming_ = incoming_.from(count);
    return count;
  }

  Result<> shutdown_write() override { return inner_->shutdown_write(); }
  void reset() override { inner_->reset(); }
  bool peer_has_ended() override { return inner_->peer_has_ended(); }
  const Endpoint& local() const override { return inner_->local(); }
  const Endpoint& peer() const override { return inner_->peer(); }

 private:
  struct Asked {
    protocol::RequestHeader header;
    Exchange own;
    Exchange* kept = nullptr;  // in the log; it counts in place of `own`
  };

  Time now() const { return proxy_.run_.world.now(); }

  Result<> reach(const Probe& probe) {
    seen_.moments[&probe].push_back(now());
    reachable(probe, broker_);
    return sleep_until(proxy_.env_.clock.now() + time_at_probe);
  }

  // What cannot be read goes to the broker all the same, which answers as Kafka does.
  Result<> pass_request(const Slice& frame) {
    codec::Reader reader(frame.from(frame_length_bytes));
    if (frame.size() >= 6 && load_be<std::int16_t>(frame.data() + frame_length_bytes) == sasl_handshake_key)
      seen_.uses_security = true;
    const Result<protocol::RequestHeader> header = protocol::decode_request_header(reader);
    const RequestProbes* probes = header ? probes_of(header->api_key) : nullptr;
    if (probes == nullptr) return write_all(*inner_, frame.bytes(), no_deadline);
    const Result<WireLog::Message> request = protocol::request_of(header->api_key).decode(reader, header->api_version);
    Asked asked{*header, {.start = proxy_.start_, .api = header->api_key, .sent = now()}};
    if (request) seen_.wire.read_request(asked.own, *request);
    for (const ProducedBatch& batch : asked.own.batches) seen_.records_sent += batch.records.size();
    if (seen_.records_sent > output_records_max) {
      seen_.failure = too_much_output();
      return Error(Errc::connection_reset);
    }
    if (is_worth_keeping(asked.own)) asked.kept = &seen_.wire.exchanges.emplace_back(asked.own);
    if (asked.own.acks != 0) asked_[header->correlation_id] = std::move(asked);
    TRY(reach(probes->before));
    return write_all(*inner_, frame.bytes(), no_deadline);
  }

  // Returns: the frame that the program gets.
  Result<Slice> pass_response(Slice frame) {
    const auto entry = asked_.extract(load_be<std::int32_t>(frame.data() + frame_length_bytes));
    if (entry.empty()) return frame;
    Asked& asked = entry.mapped();
    const ApiKey api = asked.header.api_key;
    const protocol::Version version = asked.header.api_version;
    codec::Reader reader(frame.from(frame_length_bytes));
    TRY(protocol::decode_response_header(reader, api, version));
    const protocol::AnyMessage& kind = protocol::response_of(api);
    const WireLog::Message response = TRY(kind.decode(reader, version));
    seen_.wire.read_response(asked.kept != nullptr ? *asked.kept : asked.own, response);
    if (api == ApiKey::fetch && asked.own.offsets.empty()) return frame;  // no fault aims at a fetch without records
    if (api == ApiKey::fetch) asked.kept = &seen_.wire.exchanges.emplace_back(asked.own);
    Exchange& exchange = asked.kept != nullptr ? *asked.kept : asked.own;
    TRY(reach(probes_of(api)->after));
    if (const FaultSpec* fault = take_fault(api)) {
      if (fault->kind == FaultKind::late_response) TRY(delay(fault->latency->low));
      if (fault->kind == FaultKind::lost_response) {
        inner_->reset();
        return Error(Errc::connection_reset);
      }
      if (fault->kind == FaultKind::error_response) {
        exchange.error = give_retriable_error(api, response);
        frame =
            concatenate(protocol::response_frame(api, asked.header.correlation_id, version, kind.type, response.get(), no_pause));
      }
    }
    exchange.answered = now();
    return frame;
  }

  const FaultSpec* take_fault(ApiKey api) {
    const auto fits = [&](const FaultSpec* fault) {
      return fault->kind != FaultKind::error_response || has_retriable_error(api);
    };
    const auto found = std::ranges::find_if(proxy_.waiting_faults_, fits);
    if (found == proxy_.waiting_faults_.end()) return nullptr;
    const FaultSpec* fault = *found;
    proxy_.waiting_faults_.erase(found);
    return fault;
  }

  // It ends early if the program closes the connection.
  Result<> delay(Duration latency) {
    ++proxy_.delayed_;
    Result<> waited = sleep_until(after(proxy_.env_.clock.now(), latency));
    --proxy_.delayed_;
    return waited;
  }

  // Constant after construction.
  RequestProxy& proxy_;
  Observation& seen_;
  const std::unique_ptr<Stream> inner_;
  const std::int32_t broker_;
  // Volatile.
  std::vector<std::uint8_t> outgoing_;   // less than a whole request
  Slice incoming_;                       // the rest of a response
  std::map<std::int32_t, Asked> asked_;  // by correlation id
};

Result<std::unique_ptr<Stream>> RequestProxy::connect(const Endpoint& peer, Time deadline) {
  const std::vector<std::string> brokers = broker_names(run_.scenario);
  auto broker =
      std::ranges::find(brokers, peer.host, [&](const std::string& name) { return address_for_program(run_.scenario, name); });
  // Like a load balancer, localhost leads to one broker after the other.
  if (peer.host == "localhost")
    broker = brokers.begin() + static_cast<std::ptrdiff_t>((start_ + next_broker_++) % brokers.size());
  if (peer.port != broker_port || broker == brokers.end()) return env_.network.connect(peer, deadline);
  std::unique_ptr<Stream> inner = TRY(env_.network.connect({*broker, broker_port}, deadline));
  return std::unique_ptr<Stream>(std::make_unique<Connection>(*this, std::move(inner), server_id(*broker)));
}

}  // namespace faultline::harness
