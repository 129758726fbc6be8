// The rule callback-order: calls end once and in their order, nothing follows close(), and a
// group's member is told the truth about its partitions.
#include <algorithm>
#include <map>

#include "checkers/library/findings.h"

namespace faultline::checkers::library {
namespace {

class CallbackChecker {
 public:
  CallbackChecker(const History& history, LibraryFindings& findings)
      : history_(history), findings_(findings), clients_(history.clients.size()) {}

  void take(const Event& event) {
    using enum Event::Kind;
    switch (event.kind) {
      case invoke: return take_invoke(event);
      case end: return take_end(event);
      case close: return take_close(event);
      case assigned: return take_partitions(event, "assigned");
      case revoked: return take_partitions(event, "revoked");
      case lost: return take_partitions(event, "lost");
      case records: return take_partitions(event, "records");
      case broken: return;
    }
  }

 private:
  struct ClientState {
    bool is_closed = false;
    std::set<std::size_t> open_calls;
    std::set<std::string> owned;
  };

  void report(const Event& event, const std::string& variant, const Sentence& what,
              const std::vector<std::size_t>& calls = {}) {
    const Time from = calls.empty() ? event.at : history_.calls[calls.front()].began;
    findings_.add(anomaly::callback_order, variant, event.client, what, {from, event.at}, calls);
  }

  std::set<std::size_t>& queue_of(const Call& call) {
    return queues_[{history_.clients[call.client].process, call.order}];
  }

  void take_invoke(const Event& event) {
    const Call& call = history_.calls[event.call];
    if (clients_[event.client].is_closed)
      report(
          event, call.function + " after close",
          say("{} came at {}, after close() had returned", call.function, part::Instant{event.at}),
          {event.call});
    clients_[event.client].open_calls.insert(event.call);
    if (!call.order.empty()) queue_of(call).insert(event.call);
  }

  void take_end(const Event& event) {
    const Call& call = history_.calls[event.call];
    if (clients_[event.client].open_calls.erase(event.call) == 0)
      return report(event, call.function + " ends twice",
                    say("{} and ended at {}, ended again at {}", call_in_words(call),
                        part::Instant{*call.ended}, part::Instant{event.at}),
                    {event.call});
    if (call.order.empty()) return;

    std::set<std::size_t>& queue = queue_of(call);
    const std::size_t first = *queue.begin();
    queue.erase(event.call);
    if (first == event.call) return;
    report(event, call.function + " out of order",
           say("in the order '{}', {}, ended at {}, before {}", call.order, call_in_words(call),
               part::Instant{event.at}, call_in_words(history_.calls[first])),
           {first, event.call});
  }

  void take_close(const Event& event) {
    ClientState& client = clients_[event.client];
    client.is_closed = true;
    for (const std::size_t index : client.open_calls) {
      const Call& call = history_.calls[index];
      report(event, call.function + " outlives close",
             say("{}, had not ended when close() returned at {}", call_in_words(call),
                 part::Instant{event.at}),
             {index});
    }
  }

  // A member may lose a partition whose revocation has begun, so `lost` needs no ownership.
  void take_partitions(const Event& event, const std::string& word) {
    using enum Event::Kind;
    ClientState& client = clients_[event.client];
    const part::Instant at{event.at};
    if (client.is_closed)
      return report(event, word + " after close",
                    say("'{}' came at {}, after close() had returned", word, at));

    for (const std::string& partition : event.partitions) {
      const bool is_owned = client.owned.contains(partition);
      if (event.kind == assigned && is_owned)
        report(event, "assigned twice",
               say("it was assigned {} at {}, which it owned already", partition, at));
      if (event.kind == revoked && !is_owned)
        report(event, "revoked unowned",
               say("{} was revoked at {}, which it did not own", partition, at));
      if (event.kind == records && !is_owned)
        report(event, "records unowned",
               say("it returned records of {} at {}, which it did not own", partition, at));

      if (event.kind == assigned) client.owned.insert(partition);
      if (event.kind == revoked || event.kind == lost) client.owned.erase(partition);
    }
  }

  const History& history_;
  LibraryFindings& findings_;
  std::vector<ClientState> clients_;
  /// The open calls, by their process and their `order`.
  std::map<std::pair<std::size_t, std::string>, std::set<std::size_t>> queues_;
};

}  // namespace

void check_callbacks(const History& history, LibraryFindings& findings) {
  CallbackChecker checker(history, findings);
  for (const Event& event : history.events) checker.take(event);
}

}  // namespace faultline::checkers::library
