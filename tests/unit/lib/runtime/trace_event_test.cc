#include "runtime/trace_event.h"

#include <vector>

#include "catch2.h"

namespace faultline {
namespace {

/// An event with a member of each kind.
struct Rolled {
  std::string_view directory;
  std::int16_t epoch = 0;
  bool forced = false;

  static constexpr TracePoint point{"test.rolled", TraceLevel::info};
  static constexpr std::tuple fields{EventField("log", &Rolled::directory),
                                     EventField("epoch", &Rolled::epoch),
                                     EventField("forced", &Rolled::forced)};
};

struct LastEvent : Trace {
  void record(const TracePoint& emitted, std::initializer_list<TraceField> its_fields) override {
    point = &emitted;
    fields = its_fields;
  }

  const TracePoint* point = nullptr;
  std::vector<TraceField> fields;
};

TEST_CASE("trace: a typed event is written under its keys, and read back as it was emitted") {
  LastEvent trace;
  emit_event(trace, Rolled{"orders-0", -1, true});
  CHECK(trace.fields.at(0).key == "log");
  const Rolled read = read_event<Rolled>(trace.point, trace.fields).value_or(Rolled{});
  CHECK(read.directory == "orders-0");
  CHECK(read.epoch == -1);
  CHECK(read.forced);
}

TEST_CASE("trace: read_event() ignores an event from another trace point") {
  static constexpr TracePoint other{"test.other"};
  CHECK(!read_event<Rolled>(&other, {}));
  CHECK(!read_event<Rolled>(nullptr, {}));
}

}  // namespace
}  // namespace faultline
