// The state of the workloads that are recipes (recipes.cc). It says what
// the running clients believe, so a client is forgotten when its session or its process ends.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checkers/coordination/history.h"

namespace faultline::harness::zk {

/// A resource outside ZooKeeper, and the clients that believe that they hold its lock.
class LockedResource {
 public:
  void note_holder(const std::string& client) { holders_.insert(client); }
  void forget(const std::string& client) { holders_.erase(client); }
  const std::set<std::string>& holders() const { return holders_; }

  /// Returns whether the resource accepts a write with this token.
  bool accepts(coordination::Zxid token, bool is_fenced) const {
    return !is_fenced || token >= highest_token_;
  }
  void note_write(coordination::Zxid token) { highest_token_ = std::max(highest_token_, token); }
  void note_refusal() { ++refused_writes_; }
  std::uint64_t refused_writes() const { return refused_writes_; }

 private:
  std::set<std::string> holders_;
  coordination::Zxid highest_token_ = 0;
  std::uint64_t refused_writes_ = 0;
};

class Election {
 public:
  void note_leader(const std::string& client) { leaders_.insert(client); }
  void forget(const std::string& client) { leaders_.erase(client); }
  /// Returns how many clients believe that they lead.
  std::size_t leaders() const { return leaders_.size(); }

 private:
  std::set<std::string> leaders_;
};

class ServiceRegistry {
 public:
  void note_registration(const std::string& client, std::string service) {
    services_[client] = std::move(service);
  }
  void note_list(const std::string& client, std::vector<std::string> services) {
    lists_[client] = std::move(services);
  }
  void forget(const std::string& client) {
    services_.erase(client);
    lists_.erase(client);
  }
  /// Returns whether the client lists exactly the registered services.
  bool is_known_to(const std::string& client) const {
    std::vector<std::string> registered;
    registered.reserve(services_.size());
    for (const auto& [owner, service] : services_) registered.push_back(service);
    const auto list = lists_.find(client);
    return list != lists_.end() && std::ranges::is_permutation(list->second, registered);
  }

 private:
  std::map<std::string, std::string> services_;  // By client, as are the lists.
  std::map<std::string, std::vector<std::string>> lists_;
};

}  // namespace faultline::harness::zk
