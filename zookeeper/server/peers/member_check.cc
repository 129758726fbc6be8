// A server of the first release closes the connection at a claim or a question. The connector then
// dials again without a claim, and a peer without a claim is admitted only while such a server
// answers at its address.
#include "zookeeper/server/peers/member_check.h"

#include <fmt/format.h>

#include <array>

#include "base/endian.h"
#include "runtime/frame_reader.h"
#include "zookeeper/protocol/path.h"
#include "zookeeper/server/peers/send_frame.h"

namespace faultline::zookeeper {
namespace {

// These frames begin like a Kafka request, with an API key that nothing else uses and version 0.
constexpr std::int32_t claim_mark = 9997 << 16;
constexpr std::int32_t question_mark = 9996 << 16;
constexpr std::size_t verdict_bytes_max = 16;

/// A claim or a question.
struct TokenFrame {
  std::int32_t mark = 0;
  std::int32_t id = 0;
  ProcessToken token;

  static bool fields(auto& io, auto& self) {
    return io(self.mark, self.id, self.token.high, self.token.low);
  }
};

std::optional<TokenFrame> token_frame_in(const Slice& frame, std::int32_t mark) {
  const Result<TokenFrame> decoded = from_jute<TokenFrame>(frame);
  return decoded && decoded->mark == mark ? std::optional(*decoded) : std::nullopt;
}

/// Errors: closed (the peer does not know the frame); as Stream.
Result<bool> exchange_token(Stream& stream, const TokenFrame& frame, Time deadline) {
  TRY(send_frame(stream, frame, deadline));
  return from_jute<bool>(TRY(FrameReader(stream, verdict_bytes_max).next(deadline)));
}

/// Returns all addresses that the configuration has for a server, or nothing if it lacks the
/// server. `logged` is from /zookeeper/config. A voter counts until its removal is committed.
std::optional<std::set<Endpoint>> addresses_of_member(std::int32_t id, const ServerConfig& config,
                                                      const Replica& replica,
                                                      const Members& logged) {
  const raft::Core& core = replica.core();
  std::set<Endpoint> addresses;
  bool is_member = logged.contains(id);
  if (is_member) addresses.insert(logged.at(id).address);

  for (const raft::VoterSet* const voters : {&core.voters(), &core.voters_at_commit()}) {
    const raft::Voter* const voter = voters->find(raft::NodeId(id));
    if (voter == nullptr) continue;
    is_member = true;
    if (const Result<Endpoint> address = parse_endpoint(voter->endpoint))
      addresses.insert(*address);
  }

  if (config.members.contains(id)) {
    // `reconfig` rewrites no file, so the file may still list a server that was removed. Only a
    // leader is sure to know that, and only a leader sends the tree.
    const bool file_is_outdated =
        config.is_reconfig_enabled && !logged.empty() && replica.is_active_leader();
    is_member = is_member || !file_is_outdated;
    addresses.insert(config.members.at(id).address);
  }

  std::erase_if(addresses, is_wildcard);
  return is_member ? std::optional(addresses) : std::nullopt;
}

}  // namespace

MemberCheck::MemberCheck(Env& env, const ServerConfig& config, const Replica& replica)
    : env_(env), config_(config), replica_(replica) {
  if (config.members.empty() || !admits_without_key(config)) return;
  std::array<std::uint8_t, sizeof own_> random{};
  env.secrets.fill(random);
  own_ = {load_be<std::int64_t>(random.data()),
          load_be<std::int64_t>(random.data() + sizeof own_.high)};
}

void MemberCheck::prepare(quorum::NodeConfig& node) const {
  if (!admits_without_key(config_)) return;
  // The node outlives this object, so the functions do not refer to it.
  node.dial = [&network = env_.network, claim = TokenFrame{claim_mark, config_.id, own_}](
                  const Endpoint& address, Time deadline) -> Result<std::unique_ptr<Stream>> {
    std::unique_ptr<Stream> stream = TRY(network.connect(address, deadline));
    const Result<bool> acknowledged = exchange_token(*stream, claim, deadline);
    if (acknowledged) return stream;
    // During a rolling upgrade, a server of the earlier release closes the connection.
    if (acknowledged.error() == Errc::closed) return network.connect(address, deadline);
    return acknowledged.error();
  };
  // This runs for each message, so the znode is parsed only when it has changed.
  node.is_member = [&config = config_, &replica = replica_, logged = Members(),
                    parsed_at = Zxid{-1}](raft::NodeId peer) mutable {
    if (replica.core().voters().find(peer) != nullptr) return true;
    const Zxid changed_at = replica.state().tree.find(config_path)->mzxid;
    if (std::exchange(parsed_at, changed_at) != changed_at)
      logged = replica.state().configuration().members;
    return logged.contains(peer.value()) ||
           addresses_of_member(peer.value(), config, replica, logged).has_value();
  };
}

Result<std::optional<ProcessToken>> MemberCheck::take_claim(Stream& stream, const Slice& frame,
                                                            Time deadline) {
  const std::optional<TokenFrame> claim = token_frame_in(frame, claim_mark);
  if (!claim) return std::optional<ProcessToken>();
  TRY(send_frame(stream, true, deadline));
  return std::optional(claim->token);
}

Result<bool> MemberCheck::take_question(Stream& stream, const Slice& frame, Time deadline) const {
  const std::optional<TokenFrame> question = token_frame_in(frame, question_mark);
  if (!question) return false;
  const bool has_token = own_ != ProcessToken();
  TRY(send_frame(stream, has_token && question->id == config_.id && question->token == own_,
                 deadline));
  return true;
}

Result<bool> MemberCheck::ask(const Endpoint& address, std::int32_t id,
                              const ProcessToken& token) const {
  const Time deadline = after(env_.clock.now(), config_.tick());
  const std::unique_ptr<Stream> stream = TRY(env_.network.connect(address, deadline));
  return exchange_token(*stream, {question_mark, id, token}, deadline);
}

Result<> MemberCheck::check(std::int32_t id, const std::optional<ProcessToken>& token,
                            const Responds& responds) {
  if (id == config_.id && token == own_) return {};  // This server looks for its own address.
  const std::optional<std::set<Endpoint>> addresses =
      addresses_of_member(id, config_, replica_, replica_.state().configuration().members);
  if (!addresses) {
    return Error(Errc::invalid_argument,
                 fmt::format("server {} is not in the configuration of server {}, and has not "
                             "proved a cluster key",
                             id, config_.id));
  }
  if (confirmed_.contains(id) && token == confirmed_.at(id)) return {};

  for (const Endpoint& address : *addresses) {
    const Result<bool> is_there = ask(address, id, token.value_or(ProcessToken()));
    if (token && is_there && *is_there) {
      confirmed_[id] = *token;
      return {};
    }
    // A server of the earlier release has no token, and closes the connection at a question. Only
    // while such a server runs at the address is a peer without a token taken for it.
    if (!token && is_there.error() == Errc::closed && responds(id, address)) return {};
  }
  return Error(Errc::invalid_argument,
               fmt::format("the peer does not listen at the address that server {} has for server "
                           "{}, and has not proved a cluster key",
                           config_.id, id));
}

}  // namespace faultline::zookeeper
