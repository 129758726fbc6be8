// Checks write availability: a partition that clients write to must accept a write within a time
// bound.
//
// The clock runs while sends to a partition are in progress or have ended without success. It
// starts at the invocation of the first such send, or at the last acknowledgement if a send was in
// progress then. An acknowledgement stops the clock. Nothing is required of a partition without
// sends, and a send with no known end says nothing about how long it would have taken.
//
// Sends with acks=1 are timed separately, because a leader without followers still acknowledges
// them while it refuses acks=all. Sends with acks=0 are ignored, because they get no response.
#include <vector>

#include "checkers/log/log_rules.h"
#include "checkers/service.h"

namespace faultline::checkers {

namespace {

class Availability {
 public:
  explicit Availability(const LogCheck& check)
      : check_(check),
        bound_(*check.promises.write_bound),
        waits_(check.history.partitions.size()),
        acks_1_waits_(waits_) {}

  void run() {
    for (const EventRef& event : events_in_order(check_.history)) {
      const LogOperation& operation = check_.history.operations[event.operation];
      if (operation.kind != OperationKind::send || operation.acks == Acks::none) continue;
      for (const LogRecord& record : check_.history.records_of(operation)) {
        check_.step();
        Wait& acks_1_wait = acks_1_waits_[record.partition.value()];
        Wait& wait = operation.acks == Acks::all ? waits_[record.partition.value()] : acks_1_wait;
        if (!event.completion) {
          begin(wait, event.operation);
        } else {
          end(wait, event.operation, record.partition.value());
          if (operation.outcome == Outcome::ok) acks_1_wait.timer.forget_failures();
        }
      }
    }
  }

 private:
  struct Wait {
    OutageTimer timer;
    // The send that started the timer, or that had just been acknowledged when the timer started.
    std::uint32_t first = no_row;
    bool reported = false;
  };

  void begin(Wait& wait, std::uint32_t index) const {
    if (!wait.timer.since()) start(wait, index);
    wait.timer.request(check_.history.operations[index].invoked);
  }

  void end(Wait& wait, std::uint32_t index, std::uint32_t partition) const {
    const LogOperation& send = check_.history.operations[index];
    if (!wait.reported && send.completed - *wait.timer.since() > bound_) {
      wait.reported = true;
      report(wait, index, partition);
    }
    wait.timer.response(send.completed, send.told() == Outcome::ok);
    if (send.told() == Outcome::ok) start(wait, index);
  }

  static void start(Wait& wait, std::uint32_t index) {
    wait.first = index;
    wait.reported = false;
  }

  void report(const Wait& wait, std::uint32_t index, std::uint32_t partition) const {
    check_.found.add(anomaly::write_stall, [&] {
      return Finding{
          .subject = check_.history.subject(partition),
          .witness = {wait.first, index},
          .sentence = say("{} took no write from {}, {}, to {}, {}, although clients sent writes",
                          check_.history.partitions[partition], part::Instant{*wait.timer.since()},
                          part::Operation{wait.first},
                          part::Instant{check_.history.operations[index].completed},
                          part::Operation{index})};
    });
  }

  const LogCheck& check_;
  const Duration bound_;
  std::vector<Wait> waits_;  // One entry for each partition.
  std::vector<Wait> acks_1_waits_;
};

}  // namespace

void find_write_stalls(const LogCheck& check) {
  if (check.promises.write_bound) Availability(check).run();
}

}  // namespace faultline::checkers
