#include "quorum/auth/authenticator.h"

#include <nettle/hmac.h>
#include <nettle/memops.h>

#include <algorithm>
#include <string_view>
#include <vector>

#include "base/endian.h"
#include "runtime/sync.h"

namespace faultline::quorum {
namespace {

constexpr TracePoint wrong_key{"auth.wrong_key", TraceLevel::error};
constexpr TracePoint key_changed{"auth.key_changed", TraceLevel::notice};

constexpr Duration key_read_interval = 1s;

// A hello begins with API key 9999 and version 0, which neither Kafka nor the quorum uses.
constexpr std::int32_t hello_mark = 9999 << 16;
constexpr std::size_t word_bytes = sizeof(std::int32_t);
constexpr std::size_t digest_bytes = SHA256_DIGEST_SIZE;
// The byte offsets of the fields in a hello.
constexpr std::size_t connector_at = word_bytes;
constexpr std::size_t acceptor_at = 2 * word_bytes;
constexpr std::size_t nonce_at = 3 * word_bytes;
constexpr std::size_t hello_bytes = nonce_at + digest_bytes;

constexpr std::string_view connector_role = "connector";
constexpr std::string_view acceptor_role = "acceptor";

// Limits the size of `reported_`, because an unauthenticated peer can claim any node id.
constexpr std::size_t reported_max = 1024;

Result<> write_frame(Stream& stream, std::initializer_list<Bytes> parts, Time deadline) {
  std::vector<std::uint8_t> frame(word_bytes);
  for (const Bytes part : parts) frame.insert(frame.end(), part.begin(), part.end());
  store_be(frame.data(), static_cast<std::int32_t>(frame.size() - word_bytes));
  return write_all(stream, Bytes(frame), deadline);
}

std::array<std::uint8_t, digest_bytes> sign(const ClusterKey::Secret& secret,
                                            std::initializer_list<Bytes> parts) {
  hmac_sha256_ctx hmac{};
  hmac_sha256_set_key(&hmac, secret.size(), secret.data());
  for (const Bytes part : parts) hmac_sha256_update(&hmac, part.size(), part.data());
  std::array<std::uint8_t, digest_bytes> digest{};
  hmac_sha256_digest(&hmac, digest.size(), digest.data());
  return digest;
}

bool is_equal(Bytes proof, Bytes expected) {
  return proof.size() == expected.size() &&
         memeql_sec(proof.data(), expected.data(), expected.size()) != 0;
}

}  // namespace

bool is_hello(Bytes frame) {
  return frame.size() == hello_bytes && load_be<std::int32_t>(frame.data()) == hello_mark;
}

Authenticator::Authenticator(Env& env, std::int32_t self, const std::optional<ClusterKey>& key,
                             Dial dial)
    : env_(env),
      self_(self),
      dial_(std::move(dial)),
      key_(key),
      random_(env.random.stream("nonces")) {}

Result<std::unique_ptr<Stream>> Authenticator::connect(std::int32_t node, const Endpoint& endpoint,
                                                       Time deadline, const Dial& dial) {
  const auto open = [&] {
    return dial ? dial(endpoint, deadline) : env_.network.connect(endpoint, deadline);
  };
  std::unique_ptr<Stream> stream = TRY(open());
  if (!key_) return stream;
  const Result<> proven = prove(*stream, node, deadline);
  if (proven) return stream;
  // A node without a key closes the connection at the hello.
  if (!key_->required && proven.error() == Errc::truncated) return open();
  return proven.error();
}

/// Runs the connector's side of the handshake.
Result<> Authenticator::prove(Stream& stream, std::int32_t node, Time deadline) {
  std::array<std::uint8_t, hello_bytes> hello{};
  store_be(hello.data(), hello_mark);
  store_be(hello.data() + connector_at, self_);
  store_be(hello.data() + acceptor_at, node);
  std::ranges::copy(sample_nonce(), hello.begin() + nonce_at);
  TRY(write_frame(stream, {hello}, deadline));

  std::array<std::uint8_t, word_bytes + 2 * digest_bytes> challenge{};
  TRY(read_exactly(stream, challenge, deadline));
  if (load_be<std::uint32_t>(challenge.data()) != 2 * digest_bytes)
    return Error(Errc::malformed, "expected a challenge");
  const Bytes nonce = Bytes(challenge).subspan(word_bytes, digest_bytes);
  const Bytes peers_proof = Bytes(challenge).last(digest_bytes);

  const auto expected = [&](const ClusterKey::Secret& secret) {
    return sign(secret, {as_bytes(acceptor_role), hello, nonce});
  };
  const bool uses_other =
      key_->also_accepted && is_equal(peers_proof, expected(*key_->also_accepted));
  const ClusterKey::Secret secret = uses_other ? *key_->also_accepted : key_->secret;
  Result<> verified = verify(peers_proof, expected(secret), node, stream.peer());

  // An acceptor with a different key gets zeros instead of a proof, so that its log also reports
  // the mismatch.
  const Digest proof = verified ? sign(secret, {as_bytes(connector_role), hello, nonce}) : Digest{};
  TRY(write_frame(stream, {proof}, deadline));
  return verified;
}

Result<Authenticator::Admitted> Authenticator::accept(Stream& stream, Bytes hello,
                                                      const NextFrame& next, Time deadline) {
  ENSURE(is_hello(hello));
  if (!key_) return Error(Errc::unsupported, "this node has no cluster key");
  if (load_be<std::int32_t>(hello.data() + acceptor_at) != self_)
    return Error(Errc::invalid_argument, "a hello to another node");

  const Digest nonce = sample_nonce();
  const ClusterKey::Secret secret = key_->secret;
  const Digest own_proof = sign(secret, {as_bytes(acceptor_role), hello, nonce});
  TRY(write_frame(stream, {nonce, own_proof}, deadline));

  const Slice proof = TRY(next());
  const auto connector = load_be<std::int32_t>(hello.data() + connector_at);
  TRY(verify(proof, sign(secret, {as_bytes(connector_role), hello, nonce}), connector,
             stream.peer()));
  if (!key_->accepts(secret))
    return Error(Errc::invalid_argument, "the key was replaced during the handshake");

  const auto entry = admitted_.emplace(admitted_.end(), &stream, secret);
  return Admitted(&stream, [this, entry](void*) { admitted_.erase(entry); });
}

Result<> Authenticator::follow_key(const ReadKey& read) {
  for (;;) {
    TRY(sleep_until(key_ ? after(env_.clock.now(), key_read_interval) : no_deadline));
    Result<ClusterKey> key = read();
    if (!key) continue;  // A damaged file is repaired at the next start.
    key->required = key_->required;
    if (*key == *key_) continue;
    key_ = *key;

    // A short digest lets an operator identify a node's key without revealing the key.
    const auto name_of = [](const ClusterKey::Secret& secret) {
      return load_be<std::uint16_t>(sign(secret, {}).data());
    };
    env_.trace.emit(
        key_changed,
        {{"uses", name_of(key_->secret)},
         {"also_accepts",
          key_->also_accepted ? std::to_string(name_of(*key_->also_accepted)) : "none"}});

    for (const auto& [stream, secret] : admitted_) {
      if (!key_->accepts(secret)) stream->reset();
    }
  }
}

/// The seam's random numbers differ from start to start, but they are not secret. The key makes the
/// nonce unpredictable.
Authenticator::Digest Authenticator::sample_nonce() {
  std::array<std::uint8_t, 2 * sizeof(std::uint64_t)> unique{};
  store_be(unique.data(), random_.next());
  store_be(unique.data() + sizeof(std::uint64_t), random_.samples());
  return sign(key_->secret, {as_bytes("nonce"), unique});
}

Result<> Authenticator::verify(Bytes proof, const Digest& expected, std::int32_t node,
                               const Endpoint& address) {
  if (is_equal(proof, expected)) {
    reported_.erase(node);
    return {};
  }

  if (reported_.size() >= reported_max) reported_.clear();
  if (reported_.insert(node).second) {
    env_.trace.emit(
        wrong_key,
        {{"node", node},
         {"host", address.host},
         {"fix",
          "that node and this one have different cluster keys: see `faultline key --help`"}});
  }
  return Error(Errc::invalid_argument, "the peer has another cluster key");
}

}  // namespace faultline::quorum
