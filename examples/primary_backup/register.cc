#include "register.h"

#include <cstring>
#include <memory>
#include <tuple>

#include "runtime/sync.h"

using namespace faultline;

namespace primary_backup {
namespace {

using Kind = Message::Kind;

constexpr std::uint16_t port = 7000;
constexpr Duration peer_timeout = 150ms;

Bytes bytes_of(const Message& message) {
  return {reinterpret_cast<const std::uint8_t*>(&message), sizeof message};
}

Result<Message> receive(Stream& stream, Time deadline) {
  Message message;
  TRY(read_exactly(stream, MutableBytes(reinterpret_cast<std::uint8_t*>(&message), sizeof message),
                   deadline));
  return message;
}

/// A message on disk. It fits in one sector, so a power loss leaves either the old or the new
/// message.
struct Store {
  std::unique_ptr<File> file;
  Message saved;

  static Result<Store> open(Disk& disk) {
    Store store{TRY(disk.open("state", OpenMode::create, no_deadline)), {}};
    // After a kill, the page cache may hold data that is not on disk.
    TRY(store.file->sync(no_deadline));
    TRY(disk.sync_dir("", no_deadline));
    const Slice bytes = TRY(store.file->read_at(0, sizeof(Message), no_deadline));
    if (bytes.size() == sizeof(Message)) std::memcpy(&store.saved, bytes.data(), sizeof(Message));
    return store;
  }

  Result<> save(const Message& message) {
    const Slice bytes = Slice::copy_of(bytes_of(message));
    TRY(file->write_at(0, std::span<const Slice>(&bytes, 1), no_deadline));
    TRY(file->sync(no_deadline));
    saved = message;
    return {};
  }
};

/// Serves one request on each connection. After an error, the peer gets no response.
void serve(Env& env, const std::function<Result<Message>(const Message&)>& handle) {
  const Result<std::unique_ptr<Listener>> listener = env.network.listen({"0.0.0.0", port});
  if (!listener) return;
  const auto result = [&](Stream& stream) -> Result<> {
    const Message response = TRY(handle(TRY(receive(stream, env.clock.now() + 10s))));
    return write_all(stream, bytes_of(response), no_deadline);
  };
  TaskGroup connections(env.tasks);
  while (Result<std::unique_ptr<Stream>> stream = (*listener)->accept(no_deadline))
    connections.spawn("connection",
                      [&result, stream = std::move(*stream)] { (void)result(*stream); });
}

class Replica {
 public:
  Replica(Env& env, int self, const Settings& settings, const Observer& observer, Store store)
      : env_(env),
        self_(static_cast<std::uint16_t>(self)),
        settings_(settings),
        observer_(observer),
        store_(std::move(store)) {}

  Result<Message> handle(const Message& request) {
    if (request.kind == Kind::ping) return Message();
    const Mutex::Guard guard = TRY(mutex_.lock());
    if (request.kind == Kind::replicate) return accept(request);
    if (settings_.local_reads && request.kind == Kind::read)
      return Message{.value = store_.saved.value};
    if (!leads_) return Message{.kind = Kind::refused};
    const std::int64_t value = request.kind == Kind::write ? request.value : store_.saved.value;
    if (bug(stale_read) && request.kind == Kind::read) return Message{.value = value};
    if (Result<> stored = store(value, view_.has_backup != 0); !stored) {
      step_down();
      return stored.error();
    }
    return Message{.value = value};
  }

  /// Runs periodically to take over as primary or to look for a backup.
  Result<> maintain() {
    const Mutex::Guard guard = TRY(mutex_.lock());
    if (leads_ && view_.has_backup != 0) return {};
    if (leads_) {
      TRY(store(store_.saved.value, true));
      return install(view_, true);
    }

    const Message last = TRY(call(env_, "arbiter", {.kind = Kind::get_view}, peer_timeout));
    // The last primary may always lead again. Its backup may take over only if the primary does not
    // respond.
    if (last.primary != self_ &&
        (last.has_backup == 0 || call(env_, peer(), {.kind = Kind::ping}, peer_timeout)))
      return {};
    return install(last, false);
  }

 private:
  std::string peer() const { return replica_host(1 - self_); }

  Result<Message> accept(const Message& number) {
    const Message& saved = store_.saved;
    if (std::tie(number.view, number.sequence) <= std::tie(saved.view, saved.sequence))
      return Message{.kind = Kind::refused};
    step_down();
    TRY(store_.save(number));
    return Message();
  }

  Result<> store(std::int64_t value, bool on_both) {
    const Message number{
        .kind = Kind::replicate, .view = view_.view, .sequence = ++sequence_, .value = value};
    if (on_both && TRY(call(env_, peer(), number, peer_timeout)).kind != Kind::ok)
      return Error(Errc::closed, "deposed");
    return store_.save(number);
  }

  // The replica does not serve during a view change, because a lost response leaves the current
  // view unknown.
  Result<> install(const Message& last, bool with_backup) {
    const Message next{.kind = Kind::change_view,
                       .primary = self_,
                       .has_backup = with_backup,
                       .view = last.view + 1};
    const Result<Message> response = call(env_, "arbiter", next, peer_timeout);
    if (response && response->kind == Kind::ok) view_ = next;
    if (!response || response->kind != Kind::ok || !store(store_.saved.value, false)) {
      step_down();
      return Error(Errc::closed, "the view is not installed");
    }
    leads_ = true;
    observer_(true, view_);
    return {};
  }

  void step_down() {
    if (std::exchange(leads_, false)) observer_(false, view_);
  }

  Env& env_;
  const std::uint16_t self_;
  const Settings settings_;
  const Observer& observer_;
  Store store_;  // The stored number, with the view and sequence in which it was written.
  Mutex mutex_;
  bool leads_ = false;
  Message view_;  // The last view that this replica has installed.
  std::uint64_t sequence_ = 0;
};

}  // namespace

std::string replica_host(int replica) { return "replica-" + std::to_string(replica); }

Result<Message> call(Env& env, const std::string& host, const Message& request, Duration timeout) {
  const Time deadline = env.clock.now() + timeout;
  const std::unique_ptr<Stream> stream = TRY(env.network.connect({host, port}, deadline));
  TRY(write_all(*stream, bytes_of(request), deadline));
  return receive(*stream, deadline);
}

void run_arbiter(Env& env) {
  Result<Store> store = Store::open(env.disk);
  if (!store) return;
  Mutex mutex;
  serve(env, [&](const Message& request) -> Result<Message> {
    const Mutex::Guard guard = TRY(mutex.lock());
    if (request.kind == Kind::change_view && request.view != store->saved.view + 1)
      return Message{.kind = Kind::refused};
    if (request.kind == Kind::change_view) TRY(store->save(request));
    return Message{.primary = store->saved.primary,
                   .has_backup = store->saved.has_backup,
                   .view = store->saved.view};
  });
}

void run_replica(Env& env, int self, const Settings& settings, const Observer& observer) {
  Result<Store> store = Store::open(env.disk);
  if (!store) return;
  Replica replica(env, self, settings, observer, std::move(*store));
  TaskGroup tasks(env.tasks);
  tasks.spawn("maintain", [&] {
    do (void)replica.maintain();
    while (sleep_until(env.clock.now() + 200ms));
  });
  serve(env, [&](const Message& request) { return replica.handle(request); });
}

}  // namespace primary_backup
