#include "zookeeper/server/peers/peer_port.h"

#include <fmt/format.h>

#include "runtime/frame_reader.h"
#include "zookeeper/server/accept_loop.h"
#include "zookeeper/server/peers/send_frame.h"

namespace faultline::zookeeper {
namespace {

constexpr TracePoint waits_for_servers{"zookeeper.waits_for_servers", TraceLevel::warning};
constexpr TracePoint peer_refused{"zookeeper.peer_refused", TraceLevel::warning};
constexpr TracePoint directory_formatted{"zookeeper.formatted", TraceLevel::info};

// An inquiry consists of API key 9998 and version 0. The authentication handshake uses key 9999.
constexpr std::int32_t inquiry_mark = 9998 << 16;
constexpr std::size_t unproven_max = 256;
constexpr std::size_t unproven_frame_bytes_max = 1024;
constexpr std::size_t peer_frame_bytes_max = std::size_t{128} << 20;

/// Increments a counter for the lifetime of this object.
class Counted {
 public:
  explicit Counted(std::size_t& count) : count_(count) { ++count_; }
  ~Counted() { --count_; }
  Counted(const Counted&) = delete;
  Counted& operator=(const Counted&) = delete;

 private:
  std::size_t& count_;
};

}  // namespace

PeerPort::PeerPort(Env& env, const ServerConfig& config, const Replica& replica)
    : env_(env),
      config_(config),
      handshake_env_{env.clock, env.network, env.disk,    env.random.child("peer port"),
                     env.tasks, env.trace,   env.buggify, env.secrets,
                     env.jobs},
      authenticator_(handshake_env_, config.id, config.cluster_key),
      members_(env, config, replica),
      tasks_(env.tasks) {}

quorum::NodeConfig PeerPort::node_config_for(const Identity& identity) const {
  quorum::NodeConfig node = node_config(config_, identity.key);
  members_.prepare(node);
  return node;
}

Result<> PeerPort::listen() {
  if (config_.members.empty()) return {};
  listener_ = TRY(env_.network.listen(config_.peer_address()));
  tasks_.spawn("peer port", [this] { accept_all(); });
  return {};
}

void PeerPort::attach(quorum::Node& node, const Identity& identity) {
  node_ = &node;
  identity_ = identity;
}

void PeerPort::close() {
  tasks_.cancel();
  tasks_.join();
  listener_.reset();
  node_ = nullptr;
}

void PeerPort::accept_all() {
  accept_until_cancelled(*listener_, env_.clock, [this](std::unique_ptr<Stream> stream) {
    if (unproven_ < unproven_max)
      tasks_.spawn("peer",
                   [this, stream = std::move(stream)] { static_cast<void>(serve(*stream)); });
  });
}

Result<> PeerPort::serve(Stream& stream) {
  FrameReader frames(stream, unproven_frame_bytes_max);
  const Time deadline = after(env_.clock.now(), config_.tick());
  std::optional<Counted> unproven(std::in_place, unproven_);
  const bool needs_key = !admits_without_key(config_);
  if (!needs_key) frames.set_limit(peer_frame_bytes_max);

  Slice first = TRY(frames.next(deadline));
  if (TRY(members_.take_question(stream, first, deadline))) return {};
  const std::optional<ProcessToken> token = TRY(MemberCheck::take_claim(stream, first, deadline));
  if (token) first = TRY(frames.next(deadline));

  quorum::Authenticator::Admitted admitted;
  if (quorum::is_hello(first)) {
    admitted =
        TRY(authenticator_.accept(stream, first, [&] { return frames.next(deadline); }, deadline));
    frames.set_limit(peer_frame_bytes_max);
    first = TRY(frames.next(after(env_.clock.now(), config_.tick())));
  } else if (needs_key) {
    return {};
  }

  if (first.size() == sizeof inquiry_mark && load_be<std::int32_t>(first.data()) == inquiry_mark)
    return send_frame(stream, standing(), deadline);
  if (node_ == nullptr || !quorum::is_message_frame(first)) return {};
  if (!admitted) TRY(admit_member(stream, first, token));
  unproven.reset();
  node_->serve(stream, first, [&] { return frames.next(); });
  return {};
}

/// Checks the sender of a stream's first message, and tells it why if it is refused. The quorum
/// accepts only that sender's messages on the stream. Suspends.
Result<> PeerPort::admit_member(Stream& stream, const Slice& first,
                                const std::optional<ProcessToken>& token) {
  const raft::ReplicaKey sender = TRY(quorum::decode_message(first)).message.from;
  Result<> checked = members_.check(
      sender.node.value(), token,
      [this](std::int32_t id, const Endpoint& address) { return ask(id, address).has_value(); });
  if (checked) return {};

  const std::string& why = checked.error().detail;
  const quorum::ClusterMessage refusal{
      .cluster_id = node_->config().cluster_id,
      .message = {identity_.key, sender, raft::Term(), raft::Introduction{.refusal = why}},
      .history = node_->core().history()};
  TRY(write_all(stream, quorum::message_frame(refusal), after(env_.clock.now(), config_.tick())));
  if (std::exchange(last_refusal_, why) != why) {
    env_.trace.emit(peer_refused,
                    {{"peer", stream.peer().host},
                     {"why", why},
                     {"fix", "if it is your server, add it to the configuration at its address"}});
  }
  // Closing a stream with unread messages resets it, which could overtake the refusal.
  TRY(sleep_until(after(env_.clock.now(), config_.tick() / 20)));
  return checked;
}

Standing PeerPort::standing() const {
  if (node_ == nullptr) return before_attach_;
  const bool has_only_founded = identity_.is_founder() && node_->core().term() == raft::Term();
  return Standing{has_only_founded ? Standing::Phase::founded : Standing::Phase::running,
                  identity_.imported, identity_.is_founder()};
}

Result<Standing> PeerPort::ask(std::int32_t id, const Endpoint& address) {
  const Time deadline = after(env_.clock.now(), config_.tick());
  const std::unique_ptr<Stream> stream = TRY(authenticator_.connect(id, address, deadline));
  TRY(send_frame(*stream, inquiry_mark, deadline));
  return from_jute<Standing>(TRY(FrameReader(*stream, unproven_frame_bytes_max).next(deadline)));
}

std::map<std::int32_t, Standing> PeerPort::ask_participants() {
  std::map<std::int32_t, Standing> responses;
  TaskGroup asking(env_.tasks);
  for (const auto& entry : config_.members) {
    if (entry.first == config_.id || entry.second.is_observer) continue;
    asking.spawn("inquiry", [&] {
      const Result<Standing> response = ask(entry.first, entry.second.address);
      if (response) responses[entry.first] = *response;
      if (response && response->phase == Standing::Phase::running) asking.cancel();
    });
  }
  asking.join();
  return responses;
}

Result<> PeerPort::check_for_other_ensemble() {
  for (const auto& [id, response] : ask_participants()) {
    if (!response.is_founder) continue;
    return Error(
        Errc::invalid_argument,
        fmt::format("server {} has founded another ensemble, without the data of this server. Stop "
                    "the other servers, give them new data directories, and start this one first",
                    id));
  }
  return {};
}

Result<Identity> PeerPort::found_or_join() {
  Import import = TRY(read_import(env_));
  before_attach_ = {.imported = import.zxid};

  Time warn_at = after(env_.clock.now(), 2 * config_.tick());
  // The time at which to found the ensemble without the silent participants.
  Time found_at = no_deadline;
  bool has_heard_of_import = false;
  for (;;) {
    const std::map<std::int32_t, Standing> responses = ask_participants();
    Founding how = decide_founding(config_.members, config_.id, import.zxid, responses);
    for (const auto& [id, response] : responses)
      has_heard_of_import = has_heard_of_import || response.imported >= 0;
    const bool may_found_with_majority = how == Founding::found_soon && !has_heard_of_import;
    found_at = may_found_with_majority ? std::min(found_at, after(env_.clock.now(), config_.tick()))
                                       : no_deadline;
    if (how == Founding::found_soon)
      how = env_.clock.now() >= found_at ? Founding::found : Founding::wait;

    if (how == Founding::refuse_import) {
      return Error(Errc::invalid_argument,
                   "the ensemble has begun without the data that were imported here. Stop all "
                   "servers, give the others new data directories, and start this one first");
    }

    if (how != Founding::wait) {
      before_attach_.phase = Standing::Phase::starting;
      for (const auto& [id, response] : responses) {
        if (response.phase == Standing::Phase::running) import.zxid = response.imported;
      }
      env_.trace.emit(directory_formatted,
                      {{"as", how == Founding::join ? "a server that joins" : "a first voter"}});
      return format_directory(env_, config_, how, import);
    }

    if (env_.clock.now() >= warn_at) {
      warn_at = after(env_.clock.now(), 30 * config_.tick());
      env_.trace.emit(
          waits_for_servers,
          {{"answered", responses.size()},
           {"participants", count_participants(config_.members)},
           {"effect", "a new ensemble needs a majority of its servers, and all after an import"}});
    }
    TRY(sleep_until(after(env_.clock.now(), config_.round_interval() / 2)));
  }
}

}  // namespace faultline::zookeeper
