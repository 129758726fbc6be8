// OutputReader copies the output of one application into its trace. It owns the nodes that follow
// the streams and repeat the queries.
#pragma once

#include "app/io/message_broker.h"
#include "app/run/instances.h"
#include "app/trace/expectation.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {

class OutputReader {
 public:
  /// Adds the nodes, whose names end with `suffix`. `on_record` receives each record of a stream.
  /// Requires: the other arguments outlive the world's run.
  OutputReader(ApplicationContext& context, const Program& program,
               TraceView<OutputTrace, const AppTrace> trace,
               const std::vector<std::unique_ptr<BrokerClient>>& brokers,
               const Instances& instances, const std::string& suffix,
               OutputStream::OnRecord on_record);
  OutputReader(const OutputReader&) = delete;
  OutputReader& operator=(const OutputReader&) = delete;

  void follow_streams();
  /// Brings OutputTrace::output_read_until up to date.
  void note_stream_ends();

  // These functions advance the simulation.

  /// Runs each query once. Returns whether the rows have changed.
  bool run_queries();
  /// Runs the queries if their rows may have become complete or wrong. Each costs a process, or a
  /// round trip for each record.
  void poll_queries(bool has_consumed);
  /// Runs the queries before a decision, unless they have just run. Returns as run_queries().
  bool refresh();
  /// Fills in OutputTrace::generated. The sequences of `advanced` began at other values than usual.
  void find_generated_columns(const std::set<SequenceColumn>& advanced);
  /// Waits until the streams have been read to their ends, so that the check sees every record that
  /// the program has confirmed. Requires: the program was removed just now. Errors: timed_out.
  Result<> read_to_end();

 private:
  Time now() const { return context_.run.world.now(); }
  void run_on_query_node(std::function<void(Env&)> work);
  bool read_rows(Env& env);
  Time last_of(const std::map<std::string, Time>& by_server) const;

  ApplicationContext& context_;
  const AppTrace& trace_;
  OutputTrace& own_;
  std::vector<std::pair<sim::NodeId, std::unique_ptr<OutputStream>>> streams_;
  std::vector<std::pair<IoChannel, std::unique_ptr<OutputQuery>>> queries_;
  sim::NodeId query_node_ = sim::no_node;
  std::set<std::string> queried_servers_;
  bool has_command_ = false;  // No request shows when the output of a command changes.

  std::function<void(Env&)> query_work_;  // Empty unless the query node has work.
  Time queried_at_{};
  Time answered_at_{};
  std::size_t consumed_at_query_ = 0;  // The size of the input when it was last found consumed.
  std::size_t unchanged_queries_ = 0;  // In a row.
};

}  // namespace faultline::harness
