#include "quorum/node/recovery.h"

#include <utility>

#include "quorum/node/node.h"

namespace faultline::quorum {

Result<Recovery> Recovery::open(Env& env, const raft::ReplicaKey& self) {
  raft::Recovered recovered = TRY(Store::inspect(env, {.self = self}));
  raft::Config config;
  config.incarnation = new_incarnation(env);
  auto core = std::make_unique<raft::Core>(config, self, std::move(recovered),
                                           env.random.stream("recovery"), env.clock.now());
  if (core->log().last().index == raft::Index())
    return Error(Errc::invalid_argument,
                 "this server has never joined a quorum, and has nothing to recover");
  return Recovery(env, std::move(core));
}

Result<> Recovery::force() {
  store_ = TRY(Store::open(*env_, {.self = core_->self()})).store;
  raft::Writes repairs = core_->start().writes;
  raft::Writes forced = core_->force_sole_voter().writes;

  // The store's fiber may outlive this call, if the caller is cancelled.
  struct Outcome {
    Event known;
    Result<> written;
  };
  const auto outcome = std::make_shared<Outcome>();
  store_->on_durable([outcome, last = forced.sequence](std::uint64_t sequence) {
    if (sequence >= last) outcome->known.set();
  });
  store_->on_failed([outcome](const Error& error) {
    outcome->written = error;
    outcome->known.set();
  });

  store_->begin(std::move(repairs));
  store_->begin(std::move(forced));
  TRY(outcome->known.wait());
  return outcome->written;
}

}  // namespace faultline::quorum
