// RequestBatcher: sends small items to other brokers in batches, without a timer. It sends an item
// at once if a lane to the broker is free. Otherwise it queues the item, and sends the whole queue
// when a lane becomes free. Each lane has its own connection, because a broker responds to the
// requests of one connection in order, and a slow batch must not delay other batches.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "broker/client/error.h"
#include "runtime/sync.h"
#include "runtime/tasks.h"

namespace faultline::client {
class Connection;
}

namespace faultline::coordinator {

struct Route {
  std::int32_t broker = -1;
  int lane = 0;
};

/// Returns the connection of a route, authenticated as a node of the cluster. Suspends, unless the
/// connection is already open.
using Connect =
    std::function<client::ClientResult<std::shared_ptr<client::Connection>>(Route, Time deadline)>;

struct Lanes {
  int first;
  int count;
};
inline constexpr Lanes add_partitions_lanes{/*first=*/0, /*count=*/3};
inline constexpr Lanes marker_lanes{/*first=*/3, /*count=*/3};
inline constexpr Lanes marker_retry_lanes{/*first=*/6, /*count=*/1};
inline constexpr Lanes share_state_lanes{/*first=*/7, /*count=*/5};
inline constexpr int dead_letter_lane = 12;
inline constexpr int metadata_progress_lane = 13;

template <class Item>
class RequestBatcher {
 public:
  using SendBatch = std::function<void(Route, const std::vector<Item>&)>;

  /// `send_batch` runs on fibers of `tasks`. These fibers must end before the batcher is destroyed.
  RequestBatcher(TaskGroup& tasks, Lanes lanes, SendBatch send_batch)
      : tasks_(tasks), lanes_(lanes), send_batch_(std::move(send_batch)) {}

  /// Does not suspend.
  void post(std::int32_t broker, Item item) {
    Destination& to = destinations_[broker];
    to.queue.push_back(std::move(item));
    // If earlier items are queued or all lanes are busy, an existing fiber will send this item.
    if (to.queue.size() > 1 || std::ssize(to.busy) == lanes_.count) return;
    int lane = lanes_.first;
    while (!to.busy.insert(lane).second) ++lane;
    tasks_.spawn("request batcher", [this, &to, route = Route{broker, lane}] { drive(to, route); });
  }

 private:
  static constexpr std::size_t batch_items_max = 500;

  struct Destination {
    std::deque<Item> queue;
    std::set<int> busy;
  };

  void drive(Destination& to, Route route) {
    while (!to.queue.empty()) {
      std::vector<Item> batch;
      for (; !to.queue.empty() && batch.size() < batch_items_max; to.queue.pop_front())
        batch.push_back(std::move(to.queue.front()));
      send_batch_(route, batch);
      if (batch.size() == batch_items_max) maybe_yield();
    }
    to.busy.erase(route.lane);
  }

  TaskGroup& tasks_;
  const Lanes lanes_;
  const SendBatch send_batch_;
  std::map<std::int32_t, Destination> destinations_;
};

}  // namespace faultline::coordinator
