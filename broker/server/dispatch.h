// Dispatcher: passes a request frame to its handler, and encodes the response as a frame.
#pragma once

#include "broker/server/connection.h"
#include "broker/server/handlers/handler.h"
#include "broker/server/handlers/quotas/broker_quotas.h"
#include "broker/server/handlers/sessions/fetch_sessions.h"

namespace faultline {

class Dispatcher : public RequestStarter {
 public:
  Dispatcher(Env& env, Broker& broker);
  ~Dispatcher() override;

  quorum::Authenticator& authenticator() override { return broker_.quorum().authenticator(); }
  Meters* meters() override { return broker_.meters(); }
  bool trusts_all_peers() const override { return broker_.config().trusts_all_peers(); }
  Result<const metadata::ClusterImage*> current_metadata() override;
  Result<> admit(Caller& caller) override { return quotas_.admit(caller); }
  /// Errors: unsupported (an API or version that is not served), malformed, truncated, timed_out
  /// (the broker has not caught up with the metadata since its start, or has no broker to list).
  /// After any error, the caller must close the connection.
  Result<FinishRequest> start(const Slice& frame, Caller& caller) override;

 private:
  Env& env_;
  Broker& broker_;
  BrokerQuotas quotas_;
  Semaphore forwarding_{8};
  FetchSessions fetch_sessions_;
  bool caught_up_ = false;
  bool was_active_ = false;
};

}  // namespace faultline
