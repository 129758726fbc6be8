#include "zookeeper/client/client.h"

#include <memory>

namespace faultline::zookeeper {
namespace {

constexpr std::size_t response_bytes_max = std::size_t{256} << 20;
// The size limit for the paths in one setWatches request. The Java client uses the same limit.
constexpr std::size_t restored_bytes_max = 128 << 10;

Response failure_of(const Request& request, ErrorCode error) {
  return {{.code = request.code(), .error = error}, -1};
}

}  // namespace

Client::Client(Env& env, ClientConfig config, RandomStream random)
    : env_(env),
      config_(std::move(config)),
      timeout_(config_.session_timeout),
      next_server_(random.below(config_.servers.size())),
      tasks_(env.tasks) {
  tasks_.spawn("zookeeper session", [this] { run(); });
}

void Client::submit(Request request, Callback done) {
  if (has_ended_) return done(failure_of(request, ErrorCode::session_expired));
  request.xid = last_xid_ = last_xid_ % INT32_MAX + 1;
  unsent_.push_back({std::move(request), std::move(done)});
  has_unsent_.notify_one();
}

Response Client::call(Request request, Time deadline) {
  // The response is shared with the callback, which may outlive a call that has timed out.
  const auto response = std::make_shared<std::optional<Response>>();
  const Response lost = failure_of(request, ErrorCode::connection_loss);
  submit(std::move(request), [this, response](const Response& came) {
    *response = came;
    changed_.notify_all();
  });
  return changed_.wait_until([&] { return response->has_value(); }, deadline) ? **response : lost;
}

Result<> Client::wait_until(const std::function<bool()>& condition, Time deadline) {
  TRY(changed_.wait_until([&] { return has_ended_ || condition(); }, deadline));
  return has_ended_ ? Error(Errc::closed, "the session has ended") : Result<>();
}

void Client::run() {
  while (!has_ended_) {
    last_error_ = converse(config_.servers[next_server_++ % config_.servers.size()]).error();
    if (tasks_.cancelled()) return;

    const bool was_connected = std::exchange(is_connected_, false);
    for (const Call& call : std::exchange(sent_, {}))
      finish(call, failure_of(call.request, ErrorCode::connection_loss));
    // Drop the client's own requests, which have no callback. The next connection creates them
    // again.
    std::erase_if(unsent_, [](const Call& call) { return !call.done; });
    changed_.notify_all();
    if (!has_ended_ && !was_connected && !sleep_until(after(env_.clock.now(), config_.backoff)))
      return;
  }

  for (const Call& call : std::exchange(unsent_, {}))
    call.done(failure_of(call.request, ErrorCode::session_expired));
}

/// Connects to `server`, and runs the session there until the connection or the session ends.
/// Always returns an error.
Result<> Client::converse(const Endpoint& server) {
  const Time deadline =
      after(env_.clock.now(), timeout_ / std::max<std::ptrdiff_t>(std::ssize(config_.servers), 2));
  const std::unique_ptr<Stream> stream = TRY(env_.network.connect(server, deadline));
  FrameReader frames(*stream, response_bytes_max);
  config_.on_connecting();
  TRY(shake_hands(*stream, frames, deadline));

  restore();
  is_connected_ = true;
  config_.on_connected(server);
  changed_.notify_all();

  TaskGroup writer(env_.tasks);
  writer.spawn("zookeeper requests", [&] {
    if (write_requests(*stream).error() != Errc::cancelled) stream->reset();
  });
  while (!has_ended_) TRY(take_frame(TRY(frames.next(after(env_.clock.now(), timeout_ * 2 / 3)))));
  return Error(Errc::closed, "the session has ended");
}

Result<> Client::shake_hands(Stream& stream, FrameReader& frames, Time deadline) {
  const auto timeout_ms = static_cast<std::int32_t>(
      std::chrono::ceil<std::chrono::milliseconds>(config_.session_timeout).count());
  codec::Encoder encoder;
  write_frame(encoder, ConnectRequest{0, last_zxid_, timeout_ms, session_, password_, false});
  TRY(write_all(stream, std::move(encoder).finish(), deadline));

  const ConnectResponse response = TRY(from_jute<ConnectResponse>(TRY(frames.next(deadline))));
  has_ended_ = response.timeout_ms <= 0;
  if (has_ended_) return Error(Errc::closed, "the session has expired");
  session_ = response.session;
  password_ = response.password;
  timeout_ = std::chrono::milliseconds(response.timeout_ms);
  return {};
}

/// Queues the requests that restore the credentials and the watches, ahead of all other requests.
void Client::restore() {
  std::vector<Call> first;
  for (const Id& credentials : config_.credentials)
    first.push_back(
        {{.xid = xid::auth, .operation = {.code = OpCode::auth}, .credentials = credentials}});

  const OpCode code = persistent_watches_.empty() && recursive_watches_.empty()
                          ? OpCode::set_watches
                          : OpCode::set_watches2;
  std::size_t bytes = restored_bytes_max;
  for (const auto& [paths, list] :
       {std::pair(&data_watches_, &WatchSet::data), std::pair(&exist_watches_, &WatchSet::exist),
        std::pair(&child_watches_, &WatchSet::children),
        std::pair(&persistent_watches_, &WatchSet::persistent),
        std::pair(&recursive_watches_, &WatchSet::recursive)}) {
    for (const std::string& path : *paths) {
      if (bytes >= restored_bytes_max) {
        first.push_back({{.xid = xid::set_watches,
                          .operation = {.code = code},
                          .watches = {.last_zxid_seen = last_zxid_}}});
        bytes = 0;
      }
      (first.back().request.watches.*list).push_back(path);
      bytes += path.size();
    }
  }

  unsent_.insert(unsent_.begin(), first.begin(), first.end());
}

Result<> Client::write_requests(Stream& stream) {
  for (;;) {
    Result<> woken = has_unsent_.wait_until([this] { return !unsent_.empty(); },
                                            after(env_.clock.now(), timeout_ / 3));
    if (!woken && woken.error() != Errc::timed_out) return woken;
    if (unsent_.empty()) unsent_.push_back({{.xid = xid::ping}});

    codec::Encoder encoder;
    for (; !unsent_.empty(); unsent_.pop_front()) {
      write_frame(encoder, unsent_.front().request);
      config_.on_sent(unsent_.front().request);
      sent_.push_back(std::move(unsent_.front()));
    }
    TRY(write_all(stream, std::move(encoder).finish(), no_deadline));
  }
}

Result<> Client::take_frame(const Slice& frame) {
  JuteReader reader(frame);
  ResponseHeader header;
  if (!reader(header)) return reader.error();

  if (header.xid == xid::event) {
    WatchEvent event;
    if (!reader(event)) return reader.error();
    take_event(event, header.zxid);
    return {};
  }

  // Apache ZooKeeper may respond to auth, ping and setWatches before it responds to earlier
  // requests.
  const auto found =
      std::ranges::find(sent_, header.xid, [](const Call& call) { return call.request.xid; });
  if (found == sent_.end() ||
      (header.xid > 0 &&
       std::any_of(sent_.begin(), found, [](const Call& call) { return call.request.xid > 0; })))
    return Error(Errc::malformed, "a response that is not the next one");

  Response response{{.code = found->request.code(), .error = header.error}, header.zxid};
  if (!reader(static_cast<Reply&>(response))) return reader.error();
  const Call call = std::move(*found);
  sent_.erase(found);

  last_zxid_ = std::max(last_zxid_, header.zxid);
  track_watch(call.request.operation, response.error);
  has_ended_ = response.code == OpCode::close || response.error == ErrorCode::auth_failed;
  finish(call, response);
  return {};
}

/// Remembers the watch that an operation has set, so that it can be restored after a reconnect.
void Client::track_watch(const Operation& operation, ErrorCode error) {
  if (operation.code == OpCode::exists && operation.watch && error == ErrorCode::no_node)
    exist_watches_.insert(operation.path);
  if (error != ErrorCode::ok) return;
  if (operation.code == OpCode::add_watch)
    (operation.recursive ? recursive_watches_ : persistent_watches_).insert(operation.path);
  const bool is_data_watch = operation.code == OpCode::exists || operation.code == OpCode::get_data;
  if (operation.watch) (is_data_watch ? data_watches_ : child_watches_).insert(operation.path);
}

void Client::take_event(const WatchEvent& event, Zxid zxid) {
  if (event.type != EventType::children_changed) {
    data_watches_.erase(event.path);
    exist_watches_.erase(event.path);
  }
  if (event.type == EventType::children_changed || event.type == EventType::deleted)
    child_watches_.erase(event.path);
  config_.on_event(event, zxid);
  changed_.notify_all();
}

void Client::finish(const Call& call, const Response& response) {
  config_.on_response(call.request, response);
  if (call.done) call.done(response);
}

}  // namespace faultline::zookeeper
