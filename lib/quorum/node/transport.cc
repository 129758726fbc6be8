#include "quorum/node/transport.h"

#include <algorithm>
#include <utility>

#include "quorum/wire/frame.h"
#include "runtime/frame_reader.h"

namespace faultline::quorum {
namespace {

constexpr TracePoint link_up{"quorum.link_up", TraceLevel::debug};
constexpr TracePoint link_down{"quorum.link_down", TraceLevel::debug};
constexpr TracePoint connect_failed{"quorum.connect_failed", TraceLevel::debug};
constexpr TracePoint message_dropped{"quorum.message_dropped", TraceLevel::debug};
constexpr TracePoint frame_refused{"quorum.frame_refused", TraceLevel::warning};
constexpr TracePoint wrong_cluster{"quorum.wrong_cluster", TraceLevel::warning};
constexpr TracePoint wrong_node{"quorum.wrong_node", TraceLevel::warning};

// The maximum number of queued messages per peer, which allows several windows of appends. The
// messages are small, because they share their entries with the core's log.
constexpr std::size_t queued_max = 128;
// No quorum message is larger than this. Appends and chunks have much lower limits, but an append
// always holds at least one whole entry.
constexpr std::size_t frame_bytes_max = std::size_t{128} << 20;
// The answer to an inquiry holds little more than a lineage.
constexpr std::size_t answer_bytes_max = std::size_t{1} << 20;

}  // namespace

std::optional<raft::ReplicaKey> leader_named_in(const raft::Message& message) {
  if (const auto* hint = std::get_if<raft::LeaderHint>(&message.body)) return hint->leader;
  if (const auto* vote = std::get_if<raft::VoteReply>(&message.body)) return vote->leader;
  return std::nullopt;
}

/// One stream to one peer, with its reader fiber and its writer fiber.
struct Transport::Link {
  Stream& stream;
  Peer& peer;
  Origin origin;
  Time heard;              // The time when the last message arrived or the link was opened.
  bool responded = false;  // Whether any message has arrived.
  bool over = false;
  Condition news{};
  // A lineage is long and rarely changes, so it crosses a stream only once.
  std::shared_ptr<const raft::Lineage> sent_lineage{};
  std::shared_ptr<const raft::Lineage> received_lineage{};
  std::optional<raft::Process> sent_process{};
  /// The admitted process at the other end. It is unknown until the first message has come.
  std::optional<raft::Incarnation> admitted{};
  std::string refusal{};  // The reason why the process was not admitted.
};

/// A guard that registers a link with its peer and later removes the link, even when fibers are
/// dropped.
class Transport::Attached {
 public:
  Attached(Transport& transport, Link*& position, Link& link)
      : transport_(transport), position_(position), link_(link) {
    if (position_ != nullptr) position_->stream.reset();
    position_ = &link;
  }
  ~Attached() {
    if (position_ == &link_) position_ = nullptr;
    transport_.detached(link_.peer);
  }
  Attached(const Attached&) = delete;
  Attached& operator=(const Attached&) = delete;

 private:
  Transport& transport_;
  Link*& position_;
  Link& link_;
};

Transport::Transport(Env& env, TransportOptions options, Authenticator& authenticator,
                     TransportCallbacks owner)
    : env_(env),
      options_(std::move(options)),
      authenticator_(authenticator),
      owner_(std::move(owner)),
      backoff_(options_.backoff, env.random.stream("quorum reconnect")),
      opening_(env.tasks) {}

Transport::Peer& Transport::peer_of(raft::NodeId node) {
  Peer& peer = peers_[node];
  peer.node = node;
  return peer;
}

/// Returns the link to send on. If there are two, both nodes prefer the one opened by the node with
/// the lower id.
Transport::Link* Transport::preferred(const Peer& peer) const {
  Link* const first = options_.self.node < peer.node ? peer.opened : peer.accepted;
  Link* const second = options_.self.node < peer.node ? peer.accepted : peer.opened;
  return first != nullptr ? first : second;
}

// Only buggify calls this function. It sends the message of its last call again, as if that had
// been delayed on a link which was replaced.
void Transport::queue_late_copy(Peer& peer, const raft::Message& message) {
  const ClusterMessage copy{
      .cluster_id = options_.cluster_id, .message = message, .history = owner_.history()};
  if (std::optional<ClusterMessage> late = std::exchange(peer.late_copy, copy))
    peer.queue.push_back(*std::move(late));
}

void Transport::send(raft::Message message) {
  if (closed_) return;
  Peer& peer = peer_of(message.to.node);
  if (env_.buggify.fires("quorum.lose_message")) return;

  Link* const link = preferred(peer);
  if (link == nullptr && !peer.opening) {
    if (env_.clock.now() < peer.open_after) return;
    const std::optional<Endpoint> endpoint = owner_.locate(peer.node);
    if (!endpoint) return;
    peer.opening = true;
    opening_.spawn("quorum link",
                   [this, &peer, endpoint = *endpoint] { open_stream(peer, endpoint); });
  }

  if (peer.queue.size() >= queued_max) {
    env_.trace.emit(message_dropped, {{"node", peer.node.value()}, {"queued", peer.queue.size()}});
    return;
  }
  if (env_.buggify.fires("quorum.late_copy")) queue_late_copy(peer, message);
  peer.queue.push_back({.cluster_id = options_.cluster_id,
                        .message = std::move(message),
                        .history = owner_.history()});
  if (link != nullptr) link->news.notify_one();
}

void Transport::open_stream(Peer& peer, const Endpoint& endpoint) {
  bool responded = false;
  const Result<std::unique_ptr<Stream>> stream = authenticator_.connect(
      peer.node.value(), endpoint, after(env_.clock.now(), options_.connect_timeout));
  if (stream) {
    FrameReader frames(**stream, frame_bytes_max);
    Link link{.stream = **stream,
              .peer = peer,
              .origin = {(*stream)->peer().host, endpoint},
              .heard = env_.clock.now()};
    const Attached attached(*this, peer.opened, link);
    run(link, [&frames] { return frames.next(); });
    responded = link.responded;
  } else {
    trace(connect_failed, peer, stream.error());
  }

  peer.opening = false;
  peer.failures = responded ? 0 : peer.failures + 1;
  peer.missed += responded ? 0 : 1;
  if (!responded) peer.open_after = after(env_.clock.now(), backoff_.delay(peer.failures));
  detached(peer);
  report_if_lost(peer);
}

void Transport::serve(Stream& stream, const Slice& first_frame, const NextFrame& next) {
  Result<ClusterMessage> first = decode_peer_message(first_frame);
  if (!first) {
    env_.trace.emit(frame_refused, {{"error", to_string(first.error())}});
    return;
  }

  if (closed_) return;
  const raft::ReplicaKey sender = first->message.from;
  const Origin origin{stream.peer().host, std::nullopt};
  const auto* const inquiry = std::get_if<raft::Inquiry>(&first->message.body);
  if (!is_from(*first, sender.node)) {
    if (first->cluster_id == options_.cluster_id) return;
    // The reply lets the sender report the mistake too. The stream does not become a link, because
    // it would replace the link to the node with the same id in this cluster.
    if (!has_link(sender.node)) owner_.met_other_cluster(*first, origin);
    return static_cast<void>(write_alone(stream, sender, raft::Introduction{}));
  }
  if (inquiry != nullptr && !inquiry->address.empty()) {
    owner_.reached_at(inquiry->address);
    return static_cast<void>(write_alone(stream, sender, raft::Introduction{}));
  }

  Peer& peer = peer_of(sender.node);
  Link link{.stream = stream, .peer = peer, .origin = origin, .heard = env_.clock.now()};
  if (!admit(link, *first)) {
    if (link.refusal.empty() ||
        !write_alone(stream, sender, raft::Introduction{.refusal = link.refusal}))
      return;
    // Closing a stream with unread messages resets it, which could overtake the refusal.
    return static_cast<void>(sleep_until(after(env_.clock.now(), options_.backoff.min)));
  }

  link.received_lineage = first->history->lineage;
  {
    const Attached attached(*this, peer.accepted, link);
    peer.was_heard = true;
    owner_.deliver(std::move(*first));
    run(link, next);
  }
  report_if_lost(peer);
}

/// Returns whether the link may carry the messages of the process that has sent `first`. Suspends.
bool Transport::admit(Link& link, const ClusterMessage& first) {
  if (!first.process) {
    trace(frame_refused, link.peer, Error(Errc::malformed, "the peer does not name its process"));
    return false;
  }
  const Result<> admitted = owner_.admit(first, link.origin);
  if (!admitted && admitted.error() == Errc::invalid_argument)
    link.refusal = admitted.error().detail;
  if (!admitted || closed_) return false;
  link.admitted = first.process->incarnation;
  link.heard = env_.clock.now();
  return true;
}

/// Writes one message to a stream that is not a link.
Result<> Transport::write_alone(Stream& stream, const raft::ReplicaKey& to,
                                raft::MessageBody body) {
  const ClusterMessage message{.cluster_id = options_.cluster_id,
                               .message = {options_.self, to, raft::Term(), std::move(body)},
                               .history = owner_.history(),
                               .process = owner_.process()};
  return write_all(stream, message_frame(message),
                   after(env_.clock.now(), options_.connect_timeout));
}

Result<ClusterMessage> Transport::inquire(raft::NodeId node, const std::string& address) {
  const Endpoint endpoint = TRY(parse_endpoint(address));
  const Time deadline = after(env_.clock.now(), options_.connect_timeout);
  const std::unique_ptr<Stream> stream =
      TRY(authenticator_.connect(node.value(), endpoint, deadline));
  TRY(write_alone(*stream, {node, {}}, raft::Inquiry{address}));

  FrameReader frames(*stream, answer_bytes_max);
  ClusterMessage answer = TRY(decode_peer_message(TRY(frames.next(deadline))));
  if (answer.cluster_id != options_.cluster_id)
    return Error(Errc::invalid_argument, "a node of another cluster answers");
  if (answer.message.from.node != node || !answer.process)
    return Error(Errc::invalid_argument, "another node answers");
  return answer;
}

void Transport::run(Link& link, const NextFrame& next) {
  if (closed_) return;
  env_.trace.emit(link_up, {{"node", link.peer.node.value()}});
  TaskGroup writer(env_.tasks);
  writer.spawn("quorum writer", [this, &link] { write(link); });
  read(link, next);
  link.over = true;
  writer.cancel();
  writer.join();
}

void Transport::read(Link& link, const NextFrame& next) {
  for (;;) {
    const Result<Slice> frame = next();
    if (!frame) {
      trace(link_down, link.peer, frame.error());
      return;
    }
    if (!take(link, *frame)) {
      link.stream.reset();
      return;
    }
  }
}

/// Decodes a frame and delivers its message. Returns false if the frame is invalid or does not come
/// from the expected node.
bool Transport::take(Link& link, const Slice& frame) {
  Result<ClusterMessage> decoded = decode_peer_message(frame, link.received_lineage);
  if (!decoded) {
    trace(frame_refused, link.peer, decoded.error());
    // An unsupported message may come from a newer build. Message loss is allowed, so the stream
    // continues after such a message.
    return decoded.error() == Errc::unsupported;
  }

  if (decoded->cluster_id != options_.cluster_id && decoded->message.from.node == link.peer.node)
    owner_.met_other_cluster(*decoded, link.origin);
  if (!is_from(*decoded, link.peer.node)) return false;
  const auto* const introduction = std::get_if<raft::Introduction>(&decoded->message.body);
  if (introduction != nullptr && !introduction->refusal.empty()) {
    owner_.refused_by(link.peer.node, introduction->refusal);
    return false;
  }
  // A process that this node has dialled and then refuses is told when it dials this node.
  if (!link.admitted && !admit(link, *decoded)) return false;
  if (link.over) return false;

  link.heard = env_.clock.now();
  link.responded = link.peer.was_heard = true;
  link.received_lineage = decoded->history->lineage;
  owner_.deliver(std::move(*decoded));
  return true;
}

/// Returns whether `node` has sent the message to this node in this cluster.
bool Transport::is_from(const ClusterMessage& received, raft::NodeId node) {
  const raft::Message& message = received.message;
  if (received.cluster_id != options_.cluster_id) {
    env_.trace.emit(wrong_cluster,
                    {{"node", message.from.node.value()}, {"cluster", received.cluster_id}});
    return false;
  }
  if (message.from.node != node || message.to.node != options_.self.node) {
    env_.trace.emit(wrong_node,
                    {{"from", message.from.node.value()}, {"to", message.to.node.value()}});
    return false;
  }
  return true;
}

void Transport::write(Link& link) {
  while (!link.over) {
    if (silent(link)) {
      link.stream.reset();
      return;
    }
    const bool idle = link.peer.queue.empty() || preferred(link.peer) != &link;
    if (!idle) {
      if (!write_queued(link)) {
        link.stream.reset();
        return;
      }
    } else if (const Result<> woken = link.news.wait(after(link.heard, options_.silence));
               !woken && !(woken.error() == Errc::timed_out)) {
      return;
    }
  }
}

/// Writes all queued messages in one call.
Result<> Transport::write_queued(Link& link) {
  std::vector<Slice> pieces;
  for (ClusterMessage& queued : std::exchange(link.peer.queue, {})) {
    if (const std::optional<raft::ReplicaKey> leader = leader_named_in(queued.message)) {
      if (const std::optional<Endpoint> endpoint = owner_.locate(leader->node))
        queued.leader_endpoint = to_string(*endpoint);
    }
    if (link.sent_process != owner_.process())
      queued.process = link.sent_process = owner_.process();
    for (Slice& piece : message_frame(queued, link.sent_lineage.get()))
      pieces.push_back(std::move(piece));
    link.sent_lineage = queued.history->lineage;
  }

  PendingWrite rest(pieces);
  for (;;) {
    const Result<> written = rest.write_all(link.stream, after(link.heard, options_.silence));
    if (written || !(written.error() == Errc::timed_out) || silent(link)) return written;
  }
}

bool Transport::silent(const Link& link) const {
  return env_.clock.now() >= after(link.heard, options_.silence);
}

/// Messages that were queued for a closed link are sent over another link, or are dropped.
void Transport::detached(Peer& peer) {
  if (Link* const link = preferred(peer)) {
    link->news.notify_one();
  } else if (!peer.opening) {
    peer.queue.clear();
  }
}

// A peer sends on only one of two links, so the last link to end may never have carried a message.
void Transport::report_if_lost(Peer& peer) {
  if (closed_ || opening_.cancelled() || preferred(peer) != nullptr) return;
  if (std::exchange(peer.was_heard, false)) owner_.link_lost(peer.node);
}

bool Transport::has_link(raft::NodeId node) const {
  const auto peer = peers_.find(node);
  return peer != peers_.end() && preferred(peer->second) != nullptr;
}

std::optional<Time> Transport::last_heard(raft::NodeId node,
                                          const raft::Incarnation& process) const {
  std::optional<Time> heard;
  const auto peer = peers_.find(node);
  if (peer == peers_.end()) return heard;
  for (const Link* const link : {peer->second.opened, peer->second.accepted}) {
    if (link != nullptr && link->admitted == process) heard = std::max(heard, {link->heard});
  }
  return heard;
}

void Transport::close_other_links(raft::NodeId node, const raft::Incarnation& process) {
  const Peer& peer = peer_of(node);
  for (Link* const link : {peer.opened, peer.accepted}) {
    if (link == nullptr || !link->admitted || link->admitted == process) continue;
    link->over = true;  // The reader must not deliver the frames that it has already received.
    link->stream.reset();
  }
}

std::uint32_t Transport::missed(raft::NodeId node) const {
  const auto peer = peers_.find(node);
  return peer == peers_.end() ? 0 : peer->second.missed;
}

void Transport::close() {
  closed_ = true;
  for (const auto& [node, peer] : peers_) {
    if (peer.opened != nullptr) peer.opened->stream.reset();
    if (peer.accepted != nullptr) peer.accepted->stream.reset();
  }
  opening_.cancel();
}

void Transport::trace(const TracePoint& point, const Peer& peer, const Error& error) {
  if (!env_.trace.enabled(point.level)) return;
  env_.trace.emit(point, {{"node", peer.node.value()}, {"error", to_string(error)}});
}

}  // namespace faultline::quorum
