// FetchSessions: the fetch sessions of a broker (KIP-227). It finds, opens or closes the session of
// each request, as the SessionCache decides. Followers have their own cache, so consumers cannot
// make replication expensive.
#pragma once

#include <map>
#include <memory>

#include "broker/fetch_cache/session_cache.h"
#include "broker/server/handlers/handler.h"

namespace faultline {

class FetchSession;

class FetchSessions {
 public:
  FetchSessions(Env& env, const BrokerConfig& config);

  /// Serves any fetch, in a session or not. Requires: a request with a replica id comes from a
  /// node. Suspends.
  /// Errors: cancelled.
  Result<FetchResult> serve(HandlerContext context, const protocol::FetchRequest& request,
                            protocol::Version version);

 private:
  struct Table {
    /// Ends the sessions that the cache has closed or evicted.
    void drop_ended();

    fetch_cache::SessionCache cache;
    // Each session is shared with the request that it is serving.
    std::map<fetch_cache::SessionId, std::shared_ptr<FetchSession>> sessions{};
  };
  struct Call;

  Result<FetchResult> serve_full(const Call& call);
  static Result<FetchResult> serve_incremental(const Call& call);
  static Result<FetchResult> serve_in(const Call& call, fetch_cache::SessionId id);

  RandomStream ids_;
  Table consumers_;
  Table followers_;
};

}  // namespace faultline
