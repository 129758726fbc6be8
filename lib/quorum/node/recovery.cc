#include "quorum/node/recovery.h"

#include <utility>

#include "quorum/node/node.h"

namespace faultline::quorum {

Result<Recovery> Recovery::open(Env& env, const raft::ReplicaKey& self) {
  Store::Opened opened = TRY(Store::open(env, {.self = self}));
  raft::Config config;
  config.incarnation = new_incarnation(env);
  auto core = std::make_unique<raft::Core>(config, self, std::move(opened.recovered),
                                           env.random.stream("recovery"), env.clock.now());
  if (core->log().last().index == raft::Index())
    return Error(Errc::invalid_argument,
                 "this server has never joined a quorum, and has nothing to recover");
  return Recovery(std::move(opened.store), std::move(core));
}

Result<> Recovery::force() {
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
