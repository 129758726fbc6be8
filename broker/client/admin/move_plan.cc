#include "broker/client/admin/move_plan.h"

#include <algorithm>
#include <deque>
#include <optional>
#include <string_view>
#include <tuple>
#include <utility>

#include "base/sort.h"

namespace faultline::client {
namespace {

class Planner {
 public:
  explicit Planner(const ClusterLayout& layout) : layout_(layout) {
    std::map<std::string_view, std::size_t> topics;
    for (const auto& [name, replicas] : layout.partitions) {
      const std::size_t topic = topics.try_emplace(name.topic, topics.size()).first->second;
      rows_.push_back({&name, topic, &replicas, replicas});
    }
    topic_count_ = topics.size();
    for (std::size_t index = 0; index < rows_.size(); ++index) {
      for (const Id id : rows_[index].replicas) count(index, id, true);
    }
  }

  Result<> drain(const std::set<std::int32_t>& leaving, bool may_shrink) {
    for (std::size_t index = 0; index < rows_.size(); ++index) {
      for (const Id id : *rows_[index].before) {
        if (!leaving.contains(id)) continue;
        const std::optional<Id> to = best_target(index, id, leaving);
        if (!to && !(may_shrink && rows_[index].replicas.size() > 1))
          return Error(Errc::invalid_argument, "no other serving broker can take a replica of " +
                                                   to_string(*rows_[index].name));
        move(index, id, to);
      }
    }
    return {};
  }

  void spread_over_racks() {
    for (std::size_t index = 0; index < rows_.size(); ++index) {
      Ids donors = rows_[index].replicas;
      sort_range(donors, std::greater(), [&](Id id) { return std::pair(load(id), id); });
      for (const Id from : donors) {
        if (!layout_.serving.contains(from) || rack_mates(index, from, from) == 0) continue;
        const std::optional<Id> to = best_target(index, from, {});
        if (to && rack_mates(index, from, *to) < rack_mates(index, from, from))
          move(index, from, to);
      }
    }
  }

  /// Moves a replica from the fullest broker to the emptiest broker that can take a replica.
  /// Returns false if no move helps.
  bool even_out_once() {
    Ids by_load(layout_.serving.begin(), layout_.serving.end());
    sort_range(by_load, {}, [&](Id id) { return std::pair(load(id), id); });
    for (auto from = by_load.rbegin(); from != by_load.rend(); ++from) {
      for (const Id to : by_load) {
        if (load(*from) < load(to) + 2) break;
        if (const std::optional<std::size_t> index = best_to_move(*from, to)) {
          move(*index, *from, to);
          return true;
        }
      }
    }
    return false;
  }

  /// If `all` is false, only partitions that change anyway get a new preferred leader.
  void even_out_leaders(bool all) {
    for (std::size_t index = 0; index < rows_.size(); ++index) {
      const Row& row = rows_[index];
      if (row.replicas.empty()) continue;
      ++brokers_[row.replicas.front()].leader_count;
      if (all || row.replicas != *row.before) brokers_[row.replicas.front()].may_give.insert(index);
    }

    for (bool passed = true; passed;) {
      Ids by_leaders(layout_.serving.begin(), layout_.serving.end());
      sort_range(by_leaders, std::greater(),
                 [&](Id id) { return std::pair(brokers_[id].leader_count, id); });
      passed = std::ranges::any_of(by_leaders, [&](Id from) { return pass_leadership(from); });
    }
  }

  Assignment changes() const {
    Assignment changed;
    for (const Row& row : rows_) {
      if (row.replicas != *row.before) changed.emplace(*row.name, row.replicas);
    }
    return changed;
  }

 private:
  using Id = std::int32_t;
  using Ids = std::vector<Id>;

  struct Row {
    const TopicPartition* name;
    std::size_t topic;
    const Ids* before;
    Ids replicas;
  };
  struct Holdings {
    std::set<std::size_t> rows;
    std::vector<std::int64_t> of_topic;
    std::int64_t leader_count = 0;
    // The rows that this broker leads and whose leader may be changed.
    std::set<std::size_t> may_give;
  };

  static bool has(const Ids& ids, Id id) { return std::ranges::find(ids, id) != ids.end(); }
  std::size_t load(Id id) { return brokers_[id].rows.size(); }

  // Returns the number of replicas that broker `id` holds for the topic of row `index`.
  std::int64_t& of_topic(Id id, std::size_t index) {
    std::vector<std::int64_t>& counts = brokers_[id].of_topic;
    counts.resize(topic_count_);
    return counts[rows_[index].topic];
  }

  std::string_view rack_of(Id id) const {
    const auto rack = layout_.racks.find(id);
    return rack == layout_.racks.end() ? std::string_view() : rack->second;
  }

  /// Counts the replicas in the rack of `to`, ignoring the replica on `from`.
  std::int64_t rack_mates(std::size_t index, Id from, Id to,
                          const std::set<Id>& leaving = {}) const {
    return std::ranges::count_if(rows_[index].replicas, [&](Id id) {
      return id != from && !leaving.contains(id) && rack_of(id) == rack_of(to);
    });
  }

  // Records that broker `id` has gained (`is_there`) or lost a replica of the partition in row
  // `index`.
  void count(std::size_t index, Id id, bool is_there) {
    of_topic(id, index) += is_there ? 1 : -1;
    if (is_there) {
      brokers_[id].rows.insert(index);
    } else {
      brokers_[id].rows.erase(index);
    }
  }

  void move(std::size_t index, Id from, std::optional<Id> to) {
    Ids& replicas = rows_[index].replicas;
    count(index, from, false);
    if (to) {
      *std::ranges::find(replicas, from) = *to;
      count(index, *to, true);
    } else {
      std::erase(replicas, from);
    }
  }

  std::optional<Id> best_target(std::size_t index, Id from, const std::set<Id>& leaving) {
    const auto cost = [&](Id id) {
      return std::tuple(rack_mates(index, from, id, leaving), load(id), of_topic(id, index));
    };
    std::optional<Id> best;
    for (const Id id : layout_.serving) {
      if (!has(rows_[index].replicas, id) && (!best || cost(id) < cost(*best))) best = id;
    }
    return best;
  }

  // Prefers a replica that the plan already copies, because moving it costs nothing extra.
  // Otherwise prefers a move that also balances the replica's topic.
  std::optional<std::size_t> best_to_move(Id from, Id to) {
    std::optional<std::size_t> best;
    std::pair<int, std::int64_t> least;
    for (const std::size_t index : brokers_[from].rows) {
      const Row& row = rows_[index];
      if (has(row.replicas, to)) continue;
      const std::pair cost(int{has(*row.before, from)} - int{has(*row.before, to)},
                           of_topic(to, index) - of_topic(from, index));
      if ((best && cost >= least) || rack_mates(index, from, to) > rack_mates(index, from, from))
        continue;
      best = index;
      least = cost;
    }
    return best;
  }

  // Moves one leadership from `from` to a broker that leads at least two fewer partitions. The
  // leadership may pass along a chain of brokers; a breadth-first search finds the shortest chain.
  // If there is none, reordering the replicas cannot improve the balance.
  bool pass_leadership(Id from) {
    std::map<Id, std::size_t> reached_by{{from, 0}};
    for (std::deque<Id> queue{from}; !queue.empty(); queue.pop_front()) {
      std::optional<Id> end;
      for (const std::size_t index : brokers_[queue.front()].may_give) {
        for (const Id id : rows_[index].replicas) {
          if (!layout_.serving.contains(id) || !reached_by.emplace(id, index).second) continue;
          queue.push_back(id);
          if (brokers_[id].leader_count <
              (end ? brokers_[*end].leader_count : brokers_[from].leader_count - 1))
            end = id;
        }
      }

      if (!end) continue;
      for (Id id = *end; id != from;) id = promote(reached_by.at(id), id);
      return true;
    }
    return false;
  }

  /// Makes `leader` the preferred leader of row `index`, and returns the former preferred leader.
  Id promote(std::size_t index, Id leader) {
    Ids& replicas = rows_[index].replicas;
    const Id former = replicas.front();
    std::iter_swap(replicas.begin(), std::ranges::find(replicas, leader));
    --brokers_[former].leader_count;
    brokers_[former].may_give.erase(index);
    ++brokers_[leader].leader_count;
    brokers_[leader].may_give.insert(index);
    return former;
  }

  const ClusterLayout& layout_;
  std::size_t topic_count_ = 0;
  std::vector<Row> rows_;
  std::map<Id, Holdings> brokers_;
};

}  // namespace

Assignment plan_balance(const ClusterLayout& layout) {
  Planner planner(layout);
  planner.spread_over_racks();
  while (planner.even_out_once()) {
  }
  planner.even_out_leaders(true);
  return planner.changes();
}

Result<Assignment> plan_drain(ClusterLayout layout, const std::set<std::int32_t>& leaving,
                              bool may_shrink) {
  for (const std::int32_t id : leaving) layout.serving.erase(id);
  Planner planner(layout);
  TRY(planner.drain(leaving, may_shrink));
  planner.even_out_leaders(false);
  return planner.changes();
}

}  // namespace faultline::client
