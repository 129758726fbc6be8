// The procedure `run_command`: one administrative command, possibly in the moment after a crash.
//
// The cluster has not noticed the crash yet, and the operator has not either. The command may be
// refused, but the nodes that run must keep serving. Afterwards the operator restarts the crashed
// node, and undoes what the command has done to the members.
#include <fmt/format.h>

#include "harness/faults/words.h"
#include "harness/systems/operations/operator.h"

namespace faultline::harness::operations {
namespace {

// The crashed node stays down for longer than the longest allowed outage.
constexpr Duration time_after_command = outage_max + 2s;
constexpr std::int64_t command_delays = 4;
constexpr Duration command_delay_unit = 150ms;

}  // namespace

Result<> Operator::run_command() {
  if (has_static_voters()) return {};
  std::int32_t id = ids_in_turn().front();
  if (step_.command == Command::add_voter) {
    if (ids_of(&Member::is_voter).size() >= voters_max) return {};
    id = TRY(start_new_node(true));
  }
  const Member& subject = member(id);
  if (needs_spare_topic(step_.command))
    static_cast<void>(service_.run(*env_, site_, Command::create_topic, subject));

  const std::int64_t nodes = std::ssize(site_.members);
  const Member& crashed = site_.members[static_cast<std::size_t>(step_.variant % nodes)];
  if (makes(Mistake::after_crash)) {
    TRY(crash(crashed));
    TRY(pause(step_.variant / nodes % command_delays * command_delay_unit));
  }
  const Result<> done = service_.run(*env_, site_, step_.command, subject);
  note("operator.command",
       fmt::format("ran the command '{}' for node {}: {}", spoken(name_of(step_.command)), id,
                   done ? "it succeeded" : done.error().detail));

  TRY(pause(time_after_command));
  if (makes(Mistake::after_crash)) start(site_, crashed);
  if (step_.command == Command::cordon && subject.serves_clients) {
    TRY(repeat(fmt::format("uncordon node {}", id),
               [&] { return service_.run(*env_, site_, Command::uncordon, subject); }));
  }
  if (subject.is_voter || !is_broker()) {
    TRY(repeat(fmt::format("give node {} its role back", id), [&] {
      return service_.run(*env_, site_,
                          subject.is_voter ? Command::add_voter : Command::make_observer, subject);
    }));
  }
  update_settings();
  return {};
}

}  // namespace faultline::harness::operations
