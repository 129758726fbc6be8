// The procedures that copy whole directories: back up, restore, rehearse a restore, and move all
// nodes. They follow docs/guides/servers/production.md and docs/guides/servers/zookeeper.md.
#include <algorithm>

#include "harness/systems/operations/operator.h"

namespace faultline::harness::operations {
namespace {

// A ZooKeeper follower may lack the writes that the others have acknowledged within this time.
constexpr Duration follower_lag_max = 1s;
// A rehearsal with wrong settings may never become healthy. The operator gives up after this time.
constexpr Duration failed_rehearsal_time = 15s;

}  // namespace

// A backup of brokers needs a stop of all nodes. A backup of ZooKeeper copies one stopped server.
Result<> Operator::back_up() {
  TRY(wait_until_healthy(site_));
  std::vector<Member> copied = site_.members;
  Ledger::Mark writes = ledger_.mark(follower_lag_max);
  if (is_broker()) {
    ledger_.allow_outage();
  } else {
    const std::vector<std::int32_t> voters = ids_of(&Member::is_voter);
    copied = {member(voters[static_cast<std::size_t>(step_.node) % voters.size()])};
  }

  TRY(stop(copied));
  if (is_broker()) writes = ledger_.mark();
  writes.next_value = ledger_.mark().next_value;
  backup_ = Backup{site_, {}, writes};
  for (const Member& member : copied) {
    backup_->directories[member.id] = run_.world.back_up(member.machine->node());
    start(site_, member);
  }
  note("operator.backup", "took a backup");

  TRY(wait_until_healthy(site_));
  expect_service();
  return pause(1s);
}

Result<> Operator::restore() {
  if (!backup_) TRY(back_up());
  ledger_.allow_outage();
  are_clients_stopped_ = true;
  TRY(stop(site_.members));
  // The machines of the backup may have been retired since, and may run by mistake.
  TRY(stop(backup_->site.members));
  retired_.clear();
  TRY(pause(write_pause));

  site_ = backup_->site;
  for (const Member& member : site_.members) {
    if (spec_.cluster.host_names.low)
      run_.world.set_dns_record(member.host, member.machine->address());
  }
  for (Member& member : site_.members) member.listed = site_.nodes();
  note("operator.restore", "restored the backup on all nodes");
  ledger_.restore_to(backup_->writes);
  service_.note_restore();
  TRY(start_from(*backup_, site_));

  TRY(wait_until_healthy(site_));
  are_clients_stopped_ = false;
  return {};
}

Result<> Operator::rehearse_restore() {
  if (!backup_) TRY(back_up());
  Site rehearsal = backup_->site;
  rehearsal.name = "rehearsal";
  move_to_new_machines(rehearsal);

  Member& careless =
      rehearsal.members[static_cast<std::size_t>(step_.node) % rehearsal.members.size()];
  if (makes(Mistake::stale_settings)) {
    // The list is left as it was in one settings file, or in all of them.
    for (Member& copy : rehearsal.members) {
      if (&copy == &careless || step_.variant % 2 == 1) copy.listed = backup_->site.nodes();
    }
  }
  mistype_settings(careless);
  note("operator.rehearsal", "restored the backup on spare machines");
  TRY(start_from(*backup_, rehearsal));

  if (makes(Mistake::stale_settings) || makes(Mistake::mistyped_address)) {
    TRY(pause(failed_rehearsal_time));
    has_had_intruders_ = true;
  } else {
    TRY(wait_until_healthy(rehearsal));
    TRY(pause(2s));
    TRY(check_writes(rehearsal, backup_->writes));
  }
  for (const Member& copy : rehearsal.members) copy.machine->kill();
  return {};
}

Result<> Operator::move_cluster() {
  TRY(wait_until_healthy(site_));
  ledger_.allow_outage();
  are_clients_stopped_ = true;
  TRY(stop(site_.members));

  const std::vector<Member> old = site_.members;
  move_to_new_machines(site_);
  Member& careless = site_.members[static_cast<std::size_t>(step_.node) % old.size()];
  mistype_settings(careless);
  note("operator.move", "moved all nodes to new addresses");
  for (std::size_t i = 0; i < old.size(); ++i) {
    run_.world.restore(site_.members[i].machine->node(),
                       run_.world.back_up(old[i].machine->node()));
    start(site_, site_.members[i]);
    retired_.push_back(old[i]);
  }
  are_clients_stopped_ = false;
  if (!has_mistyped_) return {};

  TRY(becomes_healthy());
  expect_service();
  return correct_typo(careless.id, site_.nodes());
}

/// Gives each member its directory of the backup, or else an empty one, and starts it.
Result<> Operator::start_from(const Backup& backup, const Site& site) {
  for (const Member& member : site.members) {
    if (!backup.directories.contains(member.id)) continue;
    run_.world.restore(member.machine->node(), backup.directories.at(member.id));
    start(site, member, is_broker() ? Preparation::none : Preparation::recover);
    // A recovered server with stale settings may find that its ensemble still runs.
    const bool may_stay_out = makes(Mistake::stale_settings) || makes(Mistake::mistyped_address);
    if (!is_broker()) TRY(may_stay_out ? pause(1s) : wait_until_ready(member));
  }

  for (const Member& member : site.members) {
    if (backup.directories.contains(member.id)) continue;
    run_.world.wipe(member.machine->node());
    start(site, member);
  }
  return {};
}

void Operator::move_to_new_machines(Site& site) {
  for (Member& member : site.members) place(site, member);
  for (Member& member : site.members) member.listed = site.nodes();
}

}  // namespace faultline::harness::operations
