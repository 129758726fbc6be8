// HttpEndpoint: a server's port for monitoring.
//
//   /health    200 as long as the process runs its fibers, also while it recovers its logs
//   /ready     200 if it serves clients; otherwise 503 and the reason
//   /metrics   a page that was begun after the request came; 503 while the server starts or stops
//
// The port has no authentication, so every resource that a peer can use is bounded. There are at
// most 16 connections, and a new connection replaces the oldest, so idle peers cannot lock a
// scraper out. A single fiber builds one page at a time for all waiting requests, and then sleeps
// four times as long as it has worked. Slow readers are disconnected when their pages together take
// too much memory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "monitor/http.h"
#include "monitor/metrics_page.h"
#include "runtime/env.h"
#include "runtime/sync.h"

namespace faultline::monitor {

struct CertificateExpiry {
  /// The listener that presents the certificate. Each listener appears at most once.
  std::string listener;
  WallTime not_after;
};

/// The conflicts that a quorum node has seen between its own history and those of other nodes.
struct Histories {
  std::size_t other_nodes = 0;
  bool is_left_out = false;
};

/// The callbacks through which an endpoint queries its server.
struct MonitoredServer {
  /// Returns an empty string if the server is ready. Must not suspend.
  std::function<std::string()> why_not_ready;
  /// May suspend, and has to yield if the page is long.
  std::function<void(MetricsPage&)> write_metrics;
  /// This callback is empty for a server without TLS. It must not suspend.
  std::function<std::vector<CertificateExpiry>()> certificates = {};
  /// This callback must not suspend.
  std::function<Histories()> histories = [] { return Histories(); };
};

class HttpEndpoint {
 public:
  static constexpr std::size_t connections_max = 16;
  /// The time limit for a request to arrive, and again for its response to be produced and read. It
  /// equals the default timeout of Prometheus.
  static constexpr Duration timeout = 10s;
  /// The limit on the total size of the pages being sent. A single page may be larger.
  static constexpr std::size_t sending_bytes_max = 64 << 20;

  /// `env` must outlive this object.
  explicit HttpEndpoint(Env& env) : env_(env), tasks_(env.tasks) {}

  /// Binds the port, and responds until this object is destroyed. Call it once. Errors: as
  /// Network::listen.
  Result<> listen(const Endpoint& address);
  /// Serves the status and metrics of `server` until cancelled. The server counts as starting
  /// before this call, and as stopping after it. Call it once.
  /// Errors: cancelled.
  Result<> serve(const MonitoredServer& server);

 private:
  struct Response {
    HttpStatus status = HttpStatus::ok;
    std::vector<Slice> body;
  };
  struct Client {
    std::unique_ptr<Stream> stream;
    Time since;
    bool has_asked = false;
    bool is_evicted = false;
    bool wants_page = false;
    // Whether the page in progress was begun after this client's request arrived.
    bool gets_next_page = false;
    std::optional<Response> page = {};
    std::size_t sending_bytes = 0;
  };

  Result<> accept_all();
  Result<> make_space();
  void evict(Client& client);
  Result<> converse(Client& client);
  Response respond(Client& client, const HttpRequest& request, Time deadline);
  Response wait_for_page(Client& client, Time deadline);
  void limit_sending(const Client& newest);
  Result<> make_pages(const MonitoredServer& server);
  static Response in_words(HttpStatus status, std::string_view line);

  // These members never change after listen().
  Env& env_;
  std::unique_ptr<Listener> listener_;
  // These members change, and exist only in memory.
  const MonitoredServer* server_ = nullptr;
  std::string_view without_server_ = "the server is starting";
  std::list<Client> clients_;  // The oldest client is first.
  Condition changed_;          // This condition is notified when any member above changes.
  TaskGroup tasks_;
};

}  // namespace faultline::monitor
