// The procedures that change one node at a time, while the cluster serves. They follow
// docs/guides/servers/production.md, docs/guides/servers/operate.md and
// docs/guides/servers/zookeeper.md.
#include <fmt/format.h>

#include <algorithm>

#include "harness/systems/operations/operator.h"

namespace faultline::harness::operations {

Result<> Operator::restart(std::int32_t id) {
  TRY(lose_rights());
  TRY(wait_until_healthy(site_));
  TRY(stop({member(id)}));
  TRY(pause(step_.down_for));
  start(site_, member(id));
  return {};
}

Result<> Operator::rolling_restart() {
  const std::vector<std::int32_t> ids = ids_in_turn();
  const std::int32_t first = ids.front();
  const NodeList correct = member(first).listed;
  mistype_settings(member(first));

  for (const std::int32_t id : ids) {
    TRY(restart(id));
    if (id == first && has_mistyped_ && !TRY(becomes_healthy())) TRY(correct_typo(first, correct));
  }
  TRY(wait_until_healthy(site_));
  return correct_typo(first, correct);
}

// Dedicated controllers go first.
Result<> Operator::upgrade() {
  for (const bool serves : {false, true}) {
    for (const std::int32_t id :
         ids_of([&](const Member& member) { return member.serves_clients == serves; })) {
      member(id).is_upgraded = true;
      TRY(restart(id));
    }
  }
  return {};
}

Result<> Operator::replace_disk(std::int32_t id) {
  TRY(stop({member(id)}));
  run_.world.wipe(member(id).machine->node());
  note("operator.wipe", "got an empty disk", member(id).machine);
  return rejoin(id);
}

// The new machine gets the old one's name, or else has another address.
Result<> Operator::replace_machine(std::int32_t id) {
  Member& lost = member(id);
  note("operator.machine_lost", "lost its power and its disk", lost.machine);
  lost.machine->lose_power();
  ledger_.allow_failover();
  TRY(pause(10ms));

  if (spec_.cluster.host_names.low) {
    lost.machine = &machines_.add();
    run_.world.set_dns_record(lost.host, lost.machine->address());
  } else {
    run_.world.wipe(lost.machine->node());
  }
  return rejoin(id);
}

/// Starts a node on an empty disk, and gives it the vote of its lost directory.
Result<> Operator::rejoin(std::int32_t id) {
  TRY(pause(step_.down_for));
  member(id).listed = site_.nodes();
  start(site_, member(id));
  // A ZooKeeper server becomes a voter by itself.
  if (!is_broker() || !member(id).is_voter) return {};

  TRY(wait_until_ready(member(id)));
  TRY(repeat(fmt::format("remove voter {}", id),
             [&] { return service_.remove_voter(*env_, site_, id); }));
  return announce(member(id), &Service::add_voter);
}

/// Returns the id of the node, once it is ready. A command still has to make it a voter, unless the
/// settings files decide that.
Result<std::int32_t> Operator::start_new_node(bool is_voter) {
  TRY(wait_until_healthy(site_));
  Member added{.id = ++last_id_,
               .is_voter = is_voter,
               .serves_clients = !is_voter || !spec_.cluster.dedicated_controllers.low,
               .is_upgraded = site_.members.front().is_upgraded};
  place(site_, added);
  // A stale file is copied from the oldest node.
  added.listed = makes(Mistake::stale_settings) ? site_.members.front().listed : site_.nodes();
  added.listed[added.id] = {added.quorum_address(), is_voter};

  if (has_static_voters()) {
    NodeList grown = site_.nodes();
    grown[added.id] = added.listed.at(added.id);
    TRY(roll_out(grown));
  }
  start(site_, added);
  site_.members.push_back(added);

  const auto is_ready = [&] { return added.machine->is_ready(); };
  TRY(correct_stale_files(is_ready));
  TRY(wait_until_ready(added));
  return added.id;
}

Result<> Operator::add_node(bool is_voter) {
  const std::int32_t id = TRY(start_new_node(is_voter));
  if (is_voter && !has_static_voters()) TRY(announce(member(id), &Service::add_voter));
  update_settings();
  return {};
}

/// Restarts the nodes of the list that run already, with that list in their files.
Result<> Operator::roll_out(const NodeList& list) {
  planned_nodes_ = list;
  for (const std::int32_t id : ids_of([&](const Member& node) { return list.contains(node.id); })) {
    if (!forgets_file_of(id)) member(id).listed = list;
    TRY(restart(id));
  }
  return {};
}

Result<> Operator::remove_node(std::int32_t id) {
  const Member leaving = member(id);
  if (has_static_voters()) {
    NodeList shrunk = site_.nodes();
    shrunk.erase(id);
    TRY(roll_out(shrunk));

    const auto has_left = [&] {
      const Result<std::set<std::int32_t>> voters = service_.voters(*env_, site_);
      return voters && !voters->contains(id);
    };
    TRY(correct_stale_files(has_left));
    TRY(repeat(fmt::format("remove voter {}", id), [&] {
      return has_left() ? Result<>() : Error(Errc::closed, "/zookeeper/config still has it");
    }));
    TRY(wait_until_healthy(site_));
  } else {
    TRY(repeat(fmt::format("remove voter {}", id),
               [&] { return service_.remove_voter(*env_, site_, id); }));
  }
  // To the cluster, retired brokers that run again are new brokers. A drain would give them
  // replicas, and the operator would then kill several replicas of a partition at once.
  if (is_broker() && makes(Mistake::retired_node_starts) && retired_.size() > 1) {
    TRY(end_mistake());
    TRY(wait_until_healthy(site_));
  }
  TRY(lose_rights());
  TRY(repeat(fmt::format("drain node {}", id), [&] { return service_.drain(*env_, site_, id); }));

  std::erase_if(site_.members, [id](const Member& member) { return member.id == id; });
  TRY(stop({leaving}));
  retired_.push_back(leaving);
  note("operator.retired", fmt::format("was retired as node {}", id), leaving.machine);
  update_settings();
  TRY(lose_rights());
  return repeat(fmt::format("unregister node {}", id),
                [&] { return service_.unregister(*env_, site_, id); });
}

Result<> Operator::replace_voter(std::int32_t id) {
  TRY(add_node(true));
  TRY(wait_until_healthy(site_));
  return remove_node(id);
}

// The directory is copied to a machine with another address. The old machine keeps its copy.
Result<> Operator::move_voter(std::int32_t id) {
  Member& moved = member(id);
  TRY(stop({moved}));
  retired_.push_back(moved);
  const sim::DiskImage directory = run_.world.back_up(moved.machine->node());
  TRY(pause(step_.down_for));

  place(site_, moved);
  run_.world.restore(moved.machine->node(), directory);
  note("operator.moved", fmt::format("got the directory of node {}", id), moved.machine);
  moved.listed = site_.nodes();
  start(site_, moved);
  update_settings();
  if (!has_static_voters()) return announce(moved, &Service::move_voter);

  // `health` cannot succeed before all servers know the new address.
  for (const std::int32_t other : ids_of([id](const Member& member) { return member.id != id; })) {
    TRY(stop({member(other)}));
    start(site_, member(other));
    TRY(correct_stale_files([&] { return member(other).machine->is_ready(); }));
    TRY(wait_until_ready(member(other)));
  }
  return {};
}

// Each machine gets a second name, a rolling restart brings the new names into use, and the old
// ones leave DNS. A node may still have the old name's last address, until its next restart.
Result<> Operator::rename_hosts() {
  const Site old = site_;
  NodeList renamed = site_.nodes();
  for (auto& [id, node] : renamed) node.address.host = publish_name(site_, *member(id).machine);

  planned_nodes_ = renamed;
  for (const std::int32_t id : ids_in_turn()) {
    TRY(stop({member(id)}));
    member(id).host = renamed.at(id).address.host;
    member(id).listed = renamed;
    start(site_, member(id));
    TRY(confirm_addresses({id}));
    TRY(repeat("get `health` to succeed", [&] { return service_.check_health(*env_, site_); }));
  }
  update_settings();

  for (const Member& node : old.members) run_.world.set_dns_record(node.host, "");
  note("operator.renamed", "removed the old names from DNS");
  TRY(pause(2s * step_.variant));
  for (const std::int32_t id : ids_in_turn()) {
    TRY(confirm_addresses(ids_in_turn()));
    TRY(restart(id));
  }

  // Stale DNS hides the removal of the names, and slow DNS delays the servers' checks.
  constexpr Duration time_to_notice = 15s;
  TRY(pause(std::max(mistake_ends_ - run_.world.now(), Duration{}) + time_to_notice));
  return confirm_addresses(ids_in_turn());
}

/// Tells the quorum the present addresses of these nodes, but only while `health` fails.
Result<> Operator::confirm_addresses(const std::vector<std::int32_t>& ids) {
  for (const std::int32_t id : ids) {
    if (has_static_voters() || TRY(becomes_healthy())) break;
    if (member(id).is_voter) TRY(announce(member(id), &Service::move_voter));
  }
  return {};
}

/// Runs a command that tells the quorum a voter's address. An operator who has mistyped the address
/// notices it only if the command or `health` says so.
Result<> Operator::announce(const Member& voter,
                            Result<> (Service::*command)(Env&, const Site&, std::int32_t,
                                                         const Endpoint&)) {
  if (makes(Mistake::mistyped_address) && !std::exchange(has_mistyped_, true)) {
    const Endpoint typo = mistyped(voter.quorum_address(), voter.id);
    note("operator.typo",
         fmt::format("gave {} as the address of voter {}, which is at {}", to_string(typo),
                     voter.id, to_string(voter.quorum_address())));
    if ((service_.*command)(*env_, site_, voter.id, typo)) {
      if (TRY(becomes_healthy())) return {};
      command = &Service::move_voter;
    }
  }
  return repeat(fmt::format("make node {} a voter at {}", voter.id, voter.host), [&] {
    return (service_.*command)(*env_, site_, voter.id, voter.quorum_address());
  });
}

/// Rewrites all settings files. A node reads its file at its next start.
void Operator::update_settings() {
  planned_nodes_.reset();
  for (Member& member : site_.members) {
    if (!forgets_file_of(member.id)) member.listed = site_.nodes();
  }
}

}  // namespace faultline::harness::operations
