// Client: one session with any ZooKeeper service. The commands, the benchmark and the simulated
// workloads use it.
//
// The client behaves like the Java client. It pings after a third of the session timeout, and
// leaves a silent server after two thirds. It then resumes the session on the next server, and
// restores its credentials and watches there. A request that was in flight when the connection
// ended gets ConnectionLoss, and its outcome is unknown. An unsent request waits for the next
// connection.
#pragma once

#include <deque>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "runtime/env.h"
#include "runtime/frame_reader.h"
#include "runtime/sync.h"
#include "zookeeper/catalog/counters.h"
#include "zookeeper/protocol/messages.h"

namespace faultline::zookeeper {

struct Response : Reply {
  Zxid zxid = 0;  // The zxid from the response header.
};

struct ClientConfig {
  std::vector<Endpoint> servers;
  Duration session_timeout = 10s;
  std::vector<Id> credentials{};  // {"digest", "USER:PASSWORD"}
  Duration backoff = 20ms;        // The pause between two connection attempts.

  // The listeners are called in the order of the messages on the wire, and must not suspend.
  std::function<void()> on_connecting = [] {};
  std::function<void(const Endpoint& server)> on_connected = [](const Endpoint&) {};
  std::function<void(const WatchEvent& event, Zxid zxid)> on_event = [](const WatchEvent&, Zxid) {};
  /// Called for every request that was sent, including the client's own pings and setWatches.
  std::function<void(const Request& request, const Response& response)> on_response =
      [](const Request&, const Response&) {};
  std::function<void(const Request& request)> on_sent = [](const Request&) {};
};

class Client {
 public:
  using Callback = std::function<void(const Response&)>;

  /// Begins to connect. `random` picks the first server. Requires: there is a server.
  Client(Env& env, ClientConfig config, RandomStream random);

  /// Queues the request after all earlier requests, without suspending. `done` is called once, and
  /// must not suspend.
  void submit(Request request, Callback done);
  /// Suspends until the response has come. Its error is ConnectionLoss if the fiber is cancelled or
  /// `deadline` has passed, and SessionExpired if the session has ended before the request was
  /// sent.
  Response call(Request request, Time deadline = no_deadline);
  Response call(Operation operation, Time deadline = no_deadline) {
    return call(Request{.operation = std::move(operation)}, deadline);
  }

  /// Suspends until `condition()` holds. The condition is checked after each event and each change
  /// of the connection.
  /// Errors: closed (the session has ended), timed_out, cancelled.
  Result<> wait_until(const std::function<bool()>& condition, Time deadline = no_deadline);

  bool is_connected() const { return is_connected_; }
  /// Returns whether the session has expired, was closed, or had its credentials refused.
  bool has_ended() const { return has_ended_; }
  SessionId session() const { return session_; }
  /// Returns the session timeout that the server has granted.
  Duration timeout() const { return timeout_; }
  /// Why the last connection, or attempt to connect, has ended.
  const Error& last_error() const { return last_error_; }

 private:
  struct Call {
    Request request;
    Callback done{};
  };

  void run();
  Result<> converse(const Endpoint& server);
  Result<> shake_hands(Stream& stream, FrameReader& frames, Time deadline);
  void restore();
  Result<> write_requests(Stream& stream);
  Result<> take_frame(const Slice& frame);
  void track_watch(const Operation& operation, ErrorCode error);
  void take_event(const WatchEvent& event, Zxid zxid);
  void finish(const Call& call, const Response& response);

  // These members never change.
  Env& env_;
  const ClientConfig config_;

  // Session state.
  SessionId session_ = 0;
  std::string password_ = std::string(password_bytes, '\0');
  Duration timeout_;
  Zxid last_zxid_ = 0;
  std::int32_t last_xid_ = first_value(counters::xid, 0);
  std::set<std::string> data_watches_;
  std::set<std::string> exist_watches_;
  std::set<std::string> child_watches_;
  std::set<std::string> persistent_watches_;
  std::set<std::string> recursive_watches_;
  bool has_ended_ = false;

  // These members change, and exist only in memory.
  std::size_t next_server_;
  bool is_connected_ = false;
  Error last_error_;
  std::deque<Call> unsent_;
  std::deque<Call> sent_;
  Condition has_unsent_;
  Condition changed_;
  TaskGroup tasks_;  // This member is declared last, because its fibers use all other members.
};

}  // namespace faultline::zookeeper
