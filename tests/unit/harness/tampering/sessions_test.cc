#include <algorithm>

#include "harness/systems/zookeeper/system.h"
#include "tampering.h"

namespace faultline::tampering {
namespace {

using coordination::SessionHistory;
using coordination::Step;
using coordination::Zxid;

constexpr std::string_view ensemble_scenario = R"(
system = "zookeeper"
duration = "4s"
client = [
  { workload = "register", count = 2 }, { workload = "lock", count = 2 }, { workload = "queue" },
  { workload = "watch" }, { workload = "discovery", count = 2 }, { workload = "election" },
]
fault = [
  { at = ["200ms", "500ms"], kind = "pause", node = "lock holder", for = "3s" },
  { at = ["3s", "3500ms"], kind = "kill", node = "leader", restart_after = "300ms" },
]
)";

struct Sessions {
  checkers::HistoryFile whole;

  coordination::History& history() { return *whole.sessions; }
  const checkers::HistoryFile& file() const { return whole; }
  std::size_t places() const {
    std::size_t count = 0;
    for (const SessionHistory& session : whole.sessions->sessions) count += session.steps.size();
    return count;
  }

  Step* find(const std::function<bool(const Step&)>& is_wanted) {
    for (SessionHistory& session : history().sessions) {
      const auto found = std::ranges::find_if(session.steps, is_wanted);
      if (found != session.steps.end()) return &*found;
    }
    return nullptr;
  }
  Step* write_at(Zxid zxid) {
    return find([&](const Step& step) { return step.zxid == zxid && !step.changes.empty(); });
  }
};

/// A step that a response follows on the same connection.
struct Place {
  Sessions& all;
  SessionHistory& session;
  std::vector<Step>::iterator step;

  bool drop() const { return session.steps.erase(step), true; }
  bool repeat() const { return session.steps.insert(step, Step(*step)), true; }
  bool swap_with_next() const {
    step->at = step[1].at;
    std::swap(step[0], step[1]);
    return true;
  }
  /// Without the transactions, only a write with a response proves that an event was due.
  bool is_proven_event() const {
    return step->kind == Step::Kind::event && all.write_at(step->zxid) != nullptr;
  }
  /// The listing in which a client saw itself first in line is its right to write under the lock.
  bool acquires_lock() const {
    return std::ranges::any_of(all.history().guarded_writes, [&](const auto& write) {
      return write.client == session.client && write.acquired == step->zxid &&
             step->kind == Step::Kind::listed;
    });
  }
  bool only_reads() const {
    return (step->kind == Step::Kind::read || step->kind == Step::Kind::listed) &&
           step->watch == coordination::Watch::none && !acquires_lock();
  }
};

Tamper<Sessions> at_step(const char* name, Effect effect, bool (*apply)(const Place&)) {
  return {name, effect, [apply](Sessions& all, std::size_t place) {
            auto session = all.history().sessions.begin();
            for (; place >= session->steps.size(); ++session) place -= session->steps.size();
            const auto step = session->steps.begin() + static_cast<std::ptrdiff_t>(place);
            return step + 1 != session->steps.end() && step[1].is_response() &&
                   apply({all, *session, step});
          }};
}

bool swap_guarded_writes(Sessions& all, std::size_t place) {
  std::vector<coordination::GuardedWrite*> writes;
  for (coordination::GuardedWrite& write : all.history().guarded_writes) {
    if (write.zxid == 0) writes.push_back(&write);
  }
  const std::size_t i = place % (writes.size() - 1);
  return writes[i]->lock != writes[i + 1]->lock &&
         (std::swap(writes[i]->at, writes[i + 1]->at), true);
}

bool change_register_read(Sessions& all, std::size_t place) {
  std::vector<checkers::EventLine>& events = all.whole.objects.at(0).events;
  std::string& line = events[place % events.size()].json;
  const std::string_view data = R"("data":)";
  if (line.find(R"("ok","f":"get")") == std::string::npos || line.find(data) == std::string::npos)
    return false;
  line.insert(line.find(data) + data.size(), "9999");
  return true;
}

std::vector<Tamper<Sessions>> harmful_for_sessions() {
  std::vector<Tamper<Sessions>> tampers{
      {"swap the writes of two lock holders", Effect::harmful, swap_guarded_writes},
      {"change a register's value", Effect::harmful, change_register_read}};
  const auto add = [&](const char* name, bool (*apply)(const Place&)) {
    tampers.push_back(at_step(name, Effect::harmful, apply));
  };

  add("drop an event", [](const Place& at) { return at.is_proven_event() && at.drop(); });
  add("double an event", [](const Place& at) {
    return at.step->kind == Step::Kind::event && at.step->zxid >= 0 && at.repeat();
  });
  add("delay an event", [](const Place& at) {
    return at.step->kind == Step::Kind::event && at.step->zxid >= 0 && at.swap_with_next();
  });
  add("put an event before its write", [](const Place& at) {
    Step* write = at.is_proven_event() ? at.all.write_at(at.step->zxid) : nullptr;
    return write != nullptr && write->at > at.step->at && (write->sent = write->at, true);
  });
  add("drop a write that was read", [](const Place& at) {
    const auto has_read_it = [&](const Step& read) { return read.mzxid == at.step->zxid; };
    return at.step->request == "setData" && at.step->error.empty() &&
           at.all.find(has_read_it) != nullptr && at.drop();
  });
  add("double a write", [](const Place& at) { return !at.step->changes.empty() && at.repeat(); });
  add("swap two responses", [](const Place& at) {
    return at.step->is_response() && at.step->zxid < at.step[1].zxid && at.swap_with_next();
  });
  add("change the data of a read",
      [](const Place& at) { return at.step->data && (*at.step->data += "x", true); });
  add("read an older version", [](const Place& at) {
    if (!at.step->data || at.all.write_at(*at.step->mzxid) == nullptr) return false;
    const Step* older = at.all.find([&](const Step& read) {
      return read.data && read.path == at.step->path && read.mzxid < at.step->mzxid;
    });
    if (older != nullptr)
      std::tie(at.step->mzxid, at.step->data) = std::tie(older->mzxid, older->data);
    return older != nullptr;
  });
  add("drop a child that is listed later", [](const Place& at) {
    std::vector<std::string>& children = at.step->children;
    if (children.empty()) return false;
    const auto lists_it = [&](const Step& later) {
      return later.zxid > at.step->zxid && std::ranges::count(later.children, children.back()) > 0;
    };
    const auto creates_it = [&](const Step& one) {
      return one.kind == Step::Kind::numbered && one.path.ends_with("/" + children.back());
    };
    return at.all.find(lists_it) != nullptr && at.all.find(creates_it) != nullptr &&
           (children.pop_back(), true);
  });
  add("invent a child", [](const Place& at) {
    return at.step->kind == Step::Kind::listed && (at.step->children.emplace_back("x"), true);
  });
  add("change a sequence number", [](const Place& at) {
    return at.step->kind == Step::Kind::numbered && (at.step->path.end()[-5] = '9', true);
  });
  add("replace a session", [](const Place& at) {
    return at.step->kind == Step::Kind::connected && (++at.step->session, true);
  });
  add("expire a live session", [](const Place& at) {
    return at.step->kind == Step::Kind::connected && at.session.client.starts_with("register") &&
           (at.session.expired_at = at.step->at, true);
  });
  return tampers;
}

std::vector<Tamper<Sessions>> harmless_for_sessions() {
  std::vector<Tamper<Sessions>> tampers;
  const auto add = [&](const char* name, bool (*apply)(const Place&)) {
    tampers.push_back(at_step(name, Effect::harmless, apply));
  };

  add("drop a read", [](const Place& at) { return at.only_reads() && at.drop(); });
  add("double a read", [](const Place& at) { return at.only_reads() && at.repeat(); });
  add("delay a message up to the next",
      [](const Place& at) { return !at.acquires_lock() && (at.step->at = at.step[1].at, true); });
  add("swap two responses with one zxid", [](const Place& at) {
    return at.only_reads() && at.step->zxid == at.step[1].zxid && at.swap_with_next();
  });
  add("lose the response to a write", [](const Place& at) {
    return !at.step->changes.empty() && (at.session.unanswered.push_back(*at.step), at.drop());
  });
  return tampers;
}

// The second copy of each history has only what a real run knows.
void tamper_with_sessions(std::uint64_t seeds, int times) {
  std::vector<Sessions> valid;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    Sessions copy{valid_history(harness::zookeeper_system(), ensemble_scenario, seed)};
    valid.push_back(copy);
    copy.history().transactions.clear();
    copy.history().has_transactions = false;
    valid.push_back(copy);
  }
  check_tampers(valid, harmful_for_sessions(), times);
  check_tampers(valid, harmless_for_sessions(), times);
}

TEST_CASE("tampering: an ensemble's history is invalid after each harmful change, and no other") {
  tamper_with_sessions(1, 2);
}

TEST_CASE("tampering: the same for many histories of an ensemble", "[ci]") {
  tamper_with_sessions(4, 25);
}

}  // namespace
}  // namespace faultline::tampering
