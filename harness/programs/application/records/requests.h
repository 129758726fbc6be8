// `RequestSender` delivers the input that does not go to a topic: HTTP requests, database
// statements and commands.
//
// It sends one request at a time, and never repeats a request that may have arrived. It waits
// longer after each failure, so that some input is left when the application has recovered.
#pragma once

#include "harness/programs/application/dependencies/dependencies.h"
#include "harness/programs/application/records/input.h"

namespace faultline::harness {

class RequestSender {
 public:
  /// Requires: all arguments outlive this object.
  RequestSender(Env& env, const Run& run, Dependencies& dependencies,
                const std::deque<ProgramNode>& instances, Observation& seen)
      : env_(env), run_(run), dependencies_(dependencies), instances_(instances), seen_(seen) {}

  /// `may_be_refused` means that the program usually responds to this request with a status below
  /// 500.
  /// Suspends. Returns: whether the request succeeded. Errors: cancelled; those of Machine::exec().
  Result<bool> send(const InputRecord& input, bool may_be_refused, bool is_last);

 private:
  // These two functions return the failure reason, or an empty string on success.
  Result<std::string> send_http(const InputRecord& input, ServerCall& call);
  Result<std::string> run_command(const InputRecord& input, ServerCall& call);
  Result<std::unique_ptr<Stream>> connect(std::uint16_t port);

  Env& env_;
  const Run& run_;
  Dependencies& dependencies_;
  const std::deque<ProgramNode>& instances_;
  Observation& seen_;
  std::size_t turn_ = 0;
  Duration pause_{};
  /// Whether the program has sent any response other than a 503 during startup.
  bool has_served_ = false;
};

}  // namespace faultline::harness
