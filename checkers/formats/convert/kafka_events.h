// KafkaEvents: presents a log history as events of Jepsen's workload `kafka`. It is the inverse of
// kafka_converter.cc.
//
// That workload has sends, polls, transactions of both, :assign and :subscribe. It cannot express
// group commits, record attributes other than offset and value, or the exact end of a poll. A
// history that has these is refused, unless the conversion may be lossy.
#pragma once

#include <memory>
#include <set>

#include "checkers/formats/read/event_reader.h"
#include "checkers/formats/write/event_writer.h"
#include "checkers/history.h"

namespace faultline::formats {

class KafkaEvents final : public EventReader {
 public:
  /// `history` must outlive this object.
  KafkaEvents(const checkers::LogHistory& history, bool lossy);
  ~KafkaEvents() override;

  /// Errors: unsupported, if the next event cannot be expressed and may not be left out.
  Result<bool> next(Event& event) override;
  Error error(const Value& where, std::string_view message) const override;

  const LeftOut& left_out() const { return left_out_; }

 private:
  bool next_fault(Event& event);
  Result<> check(const checkers::LogOperation& operation);
  Result<> check_records(const checkers::LogOperation& operation);
  Result<> lose(std::string_view what);
  void write(const checkers::LogOperation& operation, bool completion, Event& event);
  void add_consumer_fields(const checkers::LogOperation& operation, bool completion,
                           std::vector<Value>& fields);
  void add_sends(const checkers::LogOperation& operation, bool offsets, std::vector<Value>& mops);
  void add_polls(const checkers::LogOperation& operation, bool completion,
                 std::vector<Value>& mops);
  Value partition(checkers::PartitionIndex id) const;
  Value sequence(std::initializer_list<Value> items, Kind kind = Kind::vector);

  const checkers::LogHistory& history_;
  const bool lossy_;
  const std::vector<checkers::EventRef> events_;
  const std::uint32_t last_send_;
  bool numbered_ = false;  // Whether any process has several operations in progress at once.
  std::vector<std::size_t> faults_;  // The indexes of the faults, ordered by start time.
  std::size_t next_fault_ = 0;
  std::size_t next_event_ = 0;
  std::uint32_t operation_ = 0;     // The operation of the last event that was read.
  std::set<std::int32_t> members_;  // The processes that have subscribed.
  Arena arena_;
  LeftOut left_out_;
};

}  // namespace faultline::formats
