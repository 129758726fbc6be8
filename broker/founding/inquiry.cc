#include "broker/founding/inquiry.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/text.h"
#include "broker/config/listeners.h"
#include "broker/node/format.h"
#include "quorum/wire/convert.h"
#include "runtime/frame_reader.h"

namespace faultline::founding {
namespace {

// API key 9998 and version 0, which neither Kafka nor the quorum uses.
constexpr std::string_view inquiry_mark("\x27\x0e\0\0", 4);
constexpr std::size_t inquiry_bytes_max = 16 << 10;
constexpr std::size_t inquiries_max = 64;
constexpr Duration inquiry_timeout = 2s;
constexpr Duration failed_accept_pause = 100ms;

std::string directory_text(const raft::ReplicaKey& key) {
  return to_string(quorum::wire::uuid_of(key.directory));
}

}  // namespace

Slice encode_standing(const Standing& standing) {
  std::vector<std::string> voters;
  for (const raft::Voter& voter : standing.first_voters)
    voters.push_back(
        fmt::format("{}@{}:{}", voter.key.node.value(), voter.endpoint, directory_text(voter.key)));
  return Slice::copy_of(fmt::format("{}{}\n{}\n{}\n{}\n{}\n", inquiry_mark,
                                    static_cast<int>(standing.phase), standing.key.node.value(),
                                    directory_text(standing.key), standing.cluster_id,
                                    fmt::join(voters, ",")));
}

bool is_inquiry(const Slice& frame) { return as_text(frame).starts_with(inquiry_mark); }

Result<Standing> decode_standing(const Slice& frame) {
  const auto wrong = [] { return Error(Errc::malformed, "expected the standing of a node"); };
  if (!is_inquiry(frame) || frame.size() > inquiry_bytes_max) return wrong();
  std::string_view rest = as_text(frame).substr(inquiry_mark.size());
  std::array<std::string_view, 5> lines;
  for (std::string_view& line : lines) {
    const std::size_t end = rest.find('\n');
    if (end == std::string_view::npos) return wrong();
    line = rest.substr(0, end);
    rest.remove_prefix(end + 1);
  }

  const std::int32_t phase = integer_value<std::int32_t>(lines[0]).value_or(-1);
  const std::int32_t node = integer_value<std::int32_t>(lines[1]).value_or(-1);
  const Result<Uuid> directory = parse_uuid(lines[2]);
  const Result<raft::VoterSet> voters =
      lines[4].empty() ? raft::VoterSet() : parse_voters(lines[4]);
  if (phase < 0 || phase > static_cast<int>(Standing::Phase::has_leader)) return wrong();
  if (node < 0 || !directory || directory->is_zero() || !voters) return wrong();
  return Standing{static_cast<Standing::Phase>(phase), replica_key(node, *directory),
                  std::string(lines[3]), *voters};
}

Standing standing_of(const quorum::Node& node) {
  const raft::Core& core = node.core();
  const bool has_leader = core.leader() && !node.is_left_out();
  Standing standing{has_leader ? Standing::Phase::has_leader : Standing::Phase::formatted,
                    core.self(), node.config().cluster_id};

  const raft::Index first(1);
  if (core.log().base().index >= first || core.log().last().index < first) return standing;
  // A sole founder may have no address, and nobody founds with it.
  const auto* const entry = std::get_if<raft::VotersChanged>(&core.log().at(first).body);
  if (entry != nullptr && entry->voters.size() > 1) standing.first_voters = entry->voters;
  return standing;
}

Result<> send_standing(Stream& stream, const Standing& standing, const Clock& clock) {
  const Slice frame = encode_standing(standing);
  std::array<std::uint8_t, sizeof(std::int32_t)> length{};
  store_be(length.data(), static_cast<std::int32_t>(frame.size()));
  const std::array pieces{Slice::copy_of(Bytes(length)), frame};
  return write_all(stream, std::span<const Slice>(pieces), after(clock.now(), inquiry_timeout));
}

Result<> InquiryPort::open(Respond respond) {
  TRY(tls_.open());
  if (!config_.has_controller_role()) return {};
  respond_ = std::move(respond);
  listener_ = TRY(env_.network.listen(TRY(config_.controller_listen_endpoint())));
  tasks_.spawn("inquiries", [this] { static_cast<void>(accept_all()); });
  return {};
}

Result<Standing> InquiryPort::ask(std::int32_t node, const Endpoint& address, const Standing& own) {
  const Time deadline = after(env_.clock.now(), inquiry_timeout);
  const std::unique_ptr<Stream> stream = TRY(authenticator_.connect(
      node, address, deadline, tls_.dial_to(controller_listener_name(config_))));
  TRY(send_standing(*stream, own, env_.clock));
  Standing other =
      TRY(decode_standing(TRY(FrameReader(*stream, inquiry_bytes_max).next(deadline))));
  if (other.key.node.value() != node) return Error(Errc::malformed, "another node has responded");
  return other;
}

Result<> InquiryPort::accept_all() {
  TaskGroup serving(env_.tasks);
  for (;;) {
    Result<std::unique_ptr<Stream>> stream = listener_->accept(no_deadline);
    if (!stream) TRY(sleep_until(after(env_.clock.now(), failed_accept_pause)));
    if (!stream || connections_ >= inquiries_max) continue;
    ++connections_;
    serving.spawn("inquiry",
                  [this, held = std::make_shared<std::unique_ptr<Stream>>(*std::move(stream))] {
                    static_cast<void>(serve(std::move(*held)));  // The peer asks again.
                    --connections_;
                  });
  }
}

Result<> InquiryPort::serve(std::unique_ptr<Stream> stream) {
  const Time deadline = after(env_.clock.now(), inquiry_timeout);
  if (const tls::Context* const context = tls_.context_of(controller_listener_name(config_)))
    TRY(context->accept(stream)->handshake(deadline));

  FrameReader frames(*stream, inquiry_bytes_max);
  const quorum::NextFrame next = [&] { return frames.next(deadline); };
  const Slice hello = TRY(next());
  if (!quorum::is_hello(hello.bytes())) return {};
  const quorum::Authenticator::Admitted admitted =
      TRY(authenticator_.accept(*stream, hello.bytes(), next, deadline));
  const std::optional<Standing> response = respond_(TRY(next()));
  return response ? send_standing(*stream, *response, env_.clock) : Result<>();
}

}  // namespace faultline::founding
