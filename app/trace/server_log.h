// ServerLog is a broker's own record of a program's requests. The rest of the test reads it only
// in the neutral forms of this file. Each function is pure, and `trace` is the one that has the
// log.
#pragma once

#include "app/model/fix.h"
#include "app/trace/expectation.h"
#include "reports/explanation.h"
#include "reports/html/diagram.h"

namespace faultline::harness {

/// The cause of a finding.
struct Explanation {
  /// An optional text such as "it committed offset 20 of in-0, and was killed before ...".
  std::string text{};
  const Fix* fix = nullptr;          // It is set only if the run shows that mistake.
  std::vector<RequestId> witness{};  // The requests that support the explanation.
  std::optional<reports::RecordHistory> history{};
  RequestId decisive = nullptr;  // The request at which a stack trace shows the mistake.
  std::vector<reports::Sequence> sequences{};

  // If it follows a record: see TracedRequest. The usual write is a request of the baseline.
  std::optional<std::size_t> input{};
  std::optional<Step> last_write{};
  std::optional<Step> usual_write{};
  bool has_no_write =
      false;  // No request of this application writes the record, even in the baseline.
  std::string_view row{};  // The name of its row in the table of causes.
};

struct ExplainedWarning {
  std::string impact;  // "the program crashed 2 times"
  Explanation cause{};
};

struct LoggedRequest {
  RequestId id = nullptr;
  const RequestKind* kind = nullptr;  // Null if no fault can target it.
  std::uint64_t occurrence = 0;       // See Reached.
  std::string name{};                 // Without its outcome: "its commit of offset 20 of in-0".
  std::optional<Time> responded{};
  std::string error{};  // It is only compared.

  reports::Operation operation{};  // Its times use the world's clock.
};

/// Data that one request has moved between a process and a server.
struct Transfer {
  RequestId request = nullptr;
  std::string node;
  std::string server;
  std::string label;  // Without its values: "Produce orders".
  std::string content;
  Purpose purpose = Purpose::write;
  Time sent{};
  std::optional<Time> responded{};
  std::string error{};
  bool has_left = true;
  bool has_taken_effect = false;
};

/// The record whose history is wanted.
struct FollowedRecord {
  checkers::OutputRecord record;
  std::optional<std::size_t> input{};  // The input that it is made from, if that is known.
};

/// What a program reads and writes, as items of `reads` and `writes`.
struct ChannelUse {
  std::set<std::string> inputs;
  std::set<std::string> outputs;  // Their records have the ids of the input.
  std::set<std::string> other_outputs;
  std::set<std::string> read_back;  // The inputs to which it also writes records with those ids.
  std::string last_read_back;       // The last topic that has got such a record.
  std::set<std::string> missing_topics;
  std::set<std::string>
      missing_steps;                  // Items of `setup` for what a server has said that it lacks.
  std::set<std::string> script_keys;  // Only a framework can write to such a queue.
};

class ServerLog {
 public:
  virtual ~ServerLog() = default;

  /// The requests that WireTrace::calls does not have.
  virtual std::size_t request_count() const { return 0; }
  virtual LoggedRequest request(const AppTrace& /*trace*/, std::size_t /*index*/) const {
    return {};
  }

  /// Returns one for each record in those requests. Only a test with checks has them.
  virtual std::vector<Transfer> transfers(const AppTrace& /*trace*/) const { return {}; }

  /// Appends the record's steps at this broker. `source` is its input in this run, or nullptr.
  virtual void add_steps(const AppTrace& trace, const FollowedRecord& followed,
                         const FedRecord* source, Steps& steps) const = 0;

  /// Appends the steps of a program that has made no progress since that time.
  virtual void add_stall_steps(const AppTrace& trace, Time since, Steps& steps) const = 0;

  /// Returns the steps of the record's key in the baseline and in the run, up to its first wrong
  /// value. They are empty unless that key gets one new value for each input.
  virtual std::pair<Steps, Steps> steps_of_key(const AppTrace& /*trace*/,
                                               const AppTrace& /*baseline*/,
                                               const checkers::OutputRecord& /*record*/) const {
    return {};
  }

  /// Returns nothing if this broker has no part in the warning.
  virtual std::optional<ExplainedWarning> explain(Warning, const AppTrace&,
                                                  const Expectation&) const {
    return {};
  }

  /// For suspect = "broker": says only what was sent for the record and how the broker responded,
  /// or without a record what it responded last.
  virtual std::optional<Explanation> responses(const AppTrace&,
                                               const checkers::OutputRecord*) const {
    return {};
  }

  /// Returns a sentence if the requests show why a baseline has no output.
  struct Hint {
    std::string text{};
    bool is_certain = false;  // The test names another channel than the program.
  };
  virtual Hint hint(const Program& program, const AppTrace& trace) const = 0;

  virtual void add_use(const AppTrace& trace, ChannelUse& use) const = 0;
};

}  // namespace faultline::harness
