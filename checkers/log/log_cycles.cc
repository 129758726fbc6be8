// Finds dependency cycles (Adya's phenomena) among the operations of a log. The version order is
// known, since the offsets give it.
//
// There are three kinds of edges from operation A to operation B:
// - wr: B polled a record that A sent.
// - ww: B sent the record that follows a record of A in a partition.
// - rw: A reported an exact end, and B sent the first record at or beyond that end. A poll without
//   an end creates no such edge, because more records may have existed.
//
// Only committed operations take part. The search and the names come from the transactions checker:
// G0, G1c, G-single, G-nonadjacent and G2-item, each with its -process and -realtime form. With
// Dependencies::reads, the only data edges are wr edges.
#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <optional>

#include "checkers/isolation/check_transactions.h"
#include "checkers/isolation/cycles.h"
#include "checkers/log/log_rules.h"

namespace faultline::checkers {

namespace {

using transactions::EdgeKind;

class Cycles {
 public:
  explicit Cycles(const LogCheck& check)
      : check_(check), history_(check.history), model_(check.model), edges_(operation_count()) {}

  /// Returns the reason why the search for cycles was incomplete, or an empty string if it was
  /// complete.
  std::string run() {
    if (edges_.overflows()) return "the history has too many operations for the search of cycles";

    const transactions::Effective effective = describe_operations();
    add_reads();
    if (check_.promises.dependencies == Dependencies::writes) {
      add_writes();
      add_anti_dependencies();
    }

    const std::uint32_t data_nodes = edges_.node_count();
    add_order_edges(operations_, effective, transactions::OrderKind::realtime, edges_);
    if (edges_.overflows()) return "the graph has too many nodes for the search of cycles";
    transactions::DependencyGraph graph;
    edges_.build(graph);

    std::vector<std::uint32_t> shown(32, 0);
    const std::function<bool()> never;
    const transactions::CyclesResult result = transactions::find_cycles(
        operations_, graph, data_nodes,
        {.order = transactions::OrderKind::realtime,
         .wants_cycle =
             [&](transactions::CycleKind kind, transactions::OrderKind order) {
               const int name = std::countr_zero(transactions::cycle_bit(kind, order));
               return shown[static_cast<std::size_t>(name)]++ <
                      check_.promises.findings_per_anomaly;
             },
         .out_of_budget = &never});

    for (const transactions::ComponentCycle& cycle : result.cycles) report(cycle);
    if (result.undecided == 0) return "";
    return fmt::format(
        "{} components of the graph were too large to be searched for every kind of cycle",
        result.undecided);
  }

 private:
  std::uint32_t operation_count() const {
    return static_cast<std::uint32_t>(history_.operations.size());
  }

  bool takes_part(std::uint32_t operation) const {
    return has_values(history_.operations[operation].kind) && model_.committed[operation];
  }

  // Converts each operation to a node with its invocation and completion events. Returns which
  // operations take part in the search.
  transactions::Effective describe_operations() {
    transactions::Effective effective(operation_count());
    for (std::uint32_t i = 0; i < operation_count(); ++i) {
      const LogOperation& operation = history_.operations[i];
      effective[i] = takes_part(i);
      operations_.transactions.push_back({.process = operation.process,
                                          .invoke_index = operation.invoke_index,
                                          .completion_index = operation.completion_index,
                                          .source = i,
                                          .outcome = operation.outcome});
    }
    operations_.event_count = history_.event_count;
    return effective;
  }

  std::uint32_t writer_of(std::uint32_t value_row) const {
    const std::uint32_t writer = model_.values[value_row].writer;
    return writer != no_row && takes_part(writer) ? writer : no_row;
  }

  void add(std::uint32_t from, std::uint32_t to, EdgeKind kind) {
    if (from != no_row && to != no_row && from != to) edges_.add(from, to, kind);
  }

  void add_reads() {
    for (std::uint32_t i = 0; i < operation_count(); ++i) {
      if (!takes_part(i)) continue;
      const RecordRange polled = history_.polled_range(history_.operations[i]);
      std::uint32_t last_writer = no_row;
      for (std::uint32_t r = polled.begin; r < polled.end; ++r) {
        const std::uint32_t writer = writer_of(model_.value_rows[r]);
        if (writer != last_writer) add(writer, i, EdgeKind::wr);
        last_writer = writer;
      }
    }
  }

  void add_writes() {
    for (std::uint32_t p = 0; p < history_.partitions.size(); ++p) {
      std::uint32_t before = no_row;
      for (std::uint32_t at = 0; at < model_.index_count(p); ++at) {
        const std::uint32_t writer = writer_of(model_.at_index(p, at).value_row);
        if (writer == no_row) continue;
        add(before, writer, EdgeKind::ww);
        before = writer;
      }
    }
  }

  void add_anti_dependencies() {
    for (std::uint32_t i = 0; i < operation_count(); ++i) {
      const LogOperation& read = history_.operations[i];
      if (read.outcome != Outcome::ok || read.end_offset == no_offset) continue;
      const std::uint32_t value_row = first_value_from(read.end_partition.value(), read.end_offset);
      if (value_row != no_row) add(i, writer_of(value_row), EdgeKind::rw);
    }
  }

  // Returns the row of the first value at or after `offset` whose writer takes part in the search,
  // or no_row.
  std::uint32_t first_value_from(std::uint32_t partition, std::int64_t offset) const {
    const auto begin = model_.by_index.begin() + model_.partition_base[partition];
    const auto end = begin + model_.index_count(partition);
    auto row = std::partition_point(
        begin, end, [&](std::uint32_t at) { return model_.offsets[at].offset < offset; });
    for (; row != end; ++row) {
      if (const std::uint32_t value_row = model_.offsets[*row].value_row;
          writer_of(value_row) != no_row)
        return value_row;
    }
    return no_row;
  }

  // The reason why one operation precedes another. `from` and `to` index the records that prove
  // this in the two operations. The index after a read's last record denotes the log end that the
  // read found.
  struct EdgeProof {
    Sentence sentence;
    std::optional<std::size_t> from{};
    std::optional<std::size_t> to{};
  };

  void report(const transactions::ComponentCycle& cycle) {
    check_.found.add(cycle_name(cycle.cycle_class.kind, cycle.cycle_class.order), [&] {
      Finding finding;
      const std::size_t length = cycle.edges.size();
      std::vector<EdgeProof> proofs;
      for (std::size_t i = 0; i < length; ++i) {
        const std::uint32_t from = cycle.edges[i].transaction;
        proofs.push_back(
            proof(cycle.edges[i].edge, from, cycle.edges[(i + 1) % length].transaction));
        finding.witness.push_back(from);
        finding.sentence +=
            say("{}{} {}", i == 0 ? "" : "; ", part::Operation{from}, proofs.back().sentence);
      }
      finding.sentence += ": a cycle";
      finding.cycle = list_cycle(length, [&](std::size_t i) {
        return node_of(cycle.edges[i], proofs[(i + length - 1) % length], proofs[i]);
      });
      return finding;
    });
  }

  CycleNode node_of(const transactions::CycleEdge& edge, const EdgeProof& entering,
                    const EdgeProof& leaving) const {
    const LogOperation& operation = history_.operations[edge.transaction];
    CycleNode node{
        .name = fmt::format("op {}", edge.transaction),
        .origin = history_.names.process(operation.process),
        .entered_at = entering.to,
        .left_at = leaving.from,
        .dependency = std::string(to_string(static_cast<transactions::Dependency>(edge.edge))),
        .because = to_text(say("{} {}", part::Operation{edge.transaction}, leaving.sentence),
                           history_.names)};

    const std::span<const LogRecord> records = history_.records_of(operation);
    list_operations(
        node, records.size() + (operation.end_offset == no_offset ? 0 : 1), [&](std::size_t index) {
          if (index == records.size())
            return fmt::format("end({}) -> {}", history_.partition_name(operation.end_partition),
                               operation.end_offset);
          const std::string_view partition = history_.partition_name(records[index].partition);
          const std::string value = history_.names.value(records[index].value);
          return index < history_.sent_by(operation).size()
                     ? fmt::format("send({}, {})", partition, value)
                     : fmt::format("poll({}) -> {}", partition, value);
        });
    return node;
  }

  // Returns the index of a value among the records that `operation` sent.
  std::optional<std::size_t> index_of_send(std::uint32_t operation, std::uint32_t value_row) const {
    const RecordRange sent = history_.sent_range(history_.operations[operation]);
    for (std::uint32_t r = sent.begin; r < sent.end; ++r) {
      if (model_.value_rows[r] == value_row) return r - sent.begin;
    }
    return std::nullopt;
  }

  EdgeProof proof(EdgeKind kind, std::uint32_t from, std::uint32_t to) const {
    switch (kind) {
      case EdgeKind::wr: return read_proof(from, to);
      case EdgeKind::ww: return write_proof(from, to);
      case EdgeKind::rw: {
        const LogOperation& read = history_.operations[from];
        return {say("found the end of {} at {}, before {} wrote there",
                    history_.partition_name(read.end_partition), part::Offset{read.end_offset},
                    part::Operation{to}),
                read.record_count,
                index_of_send(to, first_value_from(read.end_partition.value(), read.end_offset))};
      }
      case EdgeKind::process:
        return {say("had ended when its process began {}", part::Operation{to})};
      case EdgeKind::realtime:
      case EdgeKind::relay: break;
    }
    return {say("had ended before {} began", part::Operation{to})};
  }

  EdgeProof read_proof(std::uint32_t from, std::uint32_t to) const {
    const RecordRange polled = history_.polled_range(history_.operations[to]);
    for (std::uint32_t r = polled.begin; r < polled.end; ++r) {
      const LogModel::Value& value = model_.values[model_.value_rows[r]];
      if (value.writer != from) continue;
      return {say("sent value {} to {}, which {} read", part::Value{value.value},
                  history_.partitions[value.partition], part::Operation{to}),
              index_of_send(from, model_.value_rows[r]), r - history_.operations[to].first_record};
    }
    return {say("was read by {}", part::Operation{to})};
  }

  EdgeProof write_proof(std::uint32_t from, std::uint32_t to) const {
    const RecordRange sent = history_.sent_range(history_.operations[from]);
    for (std::uint32_t r = sent.begin; r < sent.end; ++r) {
      const LogModel::Value& value = model_.values[model_.value_rows[r]];
      if (value.offset_row == no_row) continue;
      for (std::uint32_t at = model_.offsets[value.offset_row].index + 1;
           at < model_.index_count(value.partition); ++at) {
        const LogModel::Offset& next = model_.at_index(value.partition, at);
        const std::uint32_t writer = writer_of(next.value_row);
        if (writer == no_row) continue;
        if (writer != to) break;
        return {say("sent value {} to {} at offset {}, before value {} of {} at offset {}",
                    part::Value{value.value}, history_.partitions[value.partition],
                    part::Offset{model_.offsets[value.offset_row].offset},
                    part::Value{model_.values[next.value_row].value}, part::Operation{to},
                    part::Offset{next.offset}),
                r - sent.begin, index_of_send(to, next.value_row)};
      }
    }
    return {say("wrote before {}", part::Operation{to})};
  }

  const LogCheck& check_;
  const LogHistory& history_;
  const LogModel& model_;
  transactions::EdgeList edges_;
  transactions::TransactionHistory operations_;
};

}  // namespace

void find_cycles(const LogCheck& check) {
  if (check.promises.dependencies == Dependencies::none) return;
  // Without transactions, wr and real-time edges form a cycle only if a poll completed before its
  // record was sent. The model lists such polls in `unexplained_reads`.
  const bool reads_can_cycle =
      check.model.overview.count(OperationKind::txn) != 0 || !check.model.unexplained_reads.empty();
  if (check.promises.dependencies == Dependencies::reads && !reads_can_cycle) return;
  if (std::string undecided = Cycles(check).run(); !undecided.empty())
    check.doubts.push_back(std::move(undecided));
}

std::vector<std::string> cycles_normal_with_writes() {
  std::vector<std::string> names;
  for (const transactions::CycleKind kind : transactions::cycle_kinds) {
    for (const transactions::OrderKind order : transactions::order_kinds)
      names.push_back(cycle_name(kind, order));
  }
  return names;
}

}  // namespace faultline::checkers
