#include "harness/systems/operations/machine.h"

namespace faultline::harness::operations {
namespace {

constexpr Duration restart_pause = 1s;
constexpr Duration stop_timeout = 30s;

}  // namespace

Machine::Machine(Run& run, std::size_t number)
    : run_(run),
      address_("10.0.0." + std::to_string(number)),
      node_(run.world.add_node(name_of(number), {address_}, [this](Env& env) { run_unit(env); },
                               {.disk = run.world.options().disk, .clock = {}, .start = false})) {}

void Machine::start(Unit unit) {
  unit_ = std::make_shared<Unit>(std::move(unit));
  is_ready_ = has_opened_ = false;
  run_.world.restart(node_, Duration{});
}

void Machine::stop() {
  unit_ = nullptr;
  if (stop_ == nullptr) return;
  stop_->set();
  run_.world.schedule(after(run_.world.now(), stop_timeout), [this, stopped = starts_] {
    if (starts_ == stopped) run_.world.kill(node_);
  });
}

void Machine::kill() {
  unit_ = nullptr;
  run_.world.kill(node_);
}

void Machine::lose_power() {
  unit_ = nullptr;
  run_.world.crash(node_);
}

void Machine::run_unit(Env& env) {
  const std::shared_ptr<Unit> unit = unit_;
  if (unit == nullptr) return;

  Event stop;
  struct Leave {
    Machine& machine;
    ~Leave() {
      machine.stop_ = nullptr;
      machine.is_ready_ = false;
    }
  };
  const Leave leave{*this};
  stop_ = &stop;
  ++starts_;

  durability_.started();
  const auto opened = [this](quorum::Node& node) {
    has_opened_ = true;
    durability_.watch(node);
  };
  const Result<> ended = (*unit)({env, stop, node_, opened, [this] { is_ready_ = true; }});
  if (!ended && ended.error() == Errc::cancelled) return;
  if (!ended) run_.events.add("server.gave_up", "exited: " + to_string(ended.error()));
  if (unit_ != nullptr) run_.world.restart(node_, restart_pause);
}

Machine& Machines::add() {
  Machine& machine = machines_.emplace_back(run_, machines_.size() + 1);
  run_.world.set_dns(machine.node(), dns_);
  erasures_.watch(machine.node());
  return machine;
}

void Machines::set_dns(const sim::DnsOptions& options) {
  dns_ = options;
  for (const Machine& machine : machines_) run_.world.set_dns(machine.node(), dns_);
}

}  // namespace faultline::harness::operations
