#include "checkers/isolation/visibility_reads.h"

#include <map>
#include <queue>
#include <utility>

namespace faultline::transactions {

using checkers::Outcome;

VisibilityReads::VisibilityReads(const TransactionHistory& history, const WriteIndex& writes,
                                 const RegisterReads& reads,
                                 const std::function<bool()>& out_of_budget)
    : history_(history), out_of_budget_(out_of_budget) {
  collect_reads(writes, reads);
  collect_writes(reads);
  collect_sessions(reads);
}

void VisibilityReads::collect_reads(const WriteIndex& writes, const RegisterReads& reads) {
  for (std::uint32_t t = 0; t < history_.transactions.size(); ++t) {
    read_rows_.push_back(static_cast<std::uint32_t>(reads_.size()));
    if (history_.transactions[t].outcome != Outcome::ok) continue;
    for (const MicroOperation& operation : history_.operations_of(t)) {
      if (!writes.usable(operation.key())) continue;
      bool nothing = false;
      const Write* write = write_seen(t, operation, writes, nothing);
      if (nothing) reads_.push_back({.key = operation.key(), .writer = initial()});
      if (write == nullptr || write->transaction() == t || !reads.effective[write->transaction()])
        continue;
      reads_.push_back({operation.key(), write->transaction(), Value(write->value)});
    }
  }
  read_rows_.push_back(static_cast<std::uint32_t>(reads_.size()));
}

// Returns the write observed by `operation`, a read in transaction `t`. Sets `nothing` if it
// observed the initial state. For a list, the observed write is the last append by another
// transaction.
const Write* VisibilityReads::write_seen(std::uint32_t t, const MicroOperation& operation,
                                         const WriteIndex& writes, bool& nothing) const {
  if (operation.function() == Function::read_register) {
    nothing = operation.value() == nil;
    return nothing ? nullptr : writes.find(operation.key(), operation.value());
  }

  if (operation.function() != Function::read_list) return nullptr;
  const auto list = history_.list_of(operation);
  for (auto element = list.rbegin(); element != list.rend(); ++element) {
    const Write* write = writes.find(operation.key(), Value(*element));
    if (write == nullptr || write->transaction() != t) return write;
  }
  nothing = true;
  return nullptr;
}

void VisibilityReads::collect_writes(const RegisterReads& reads) {
  auto touch = reads.touches.begin();
  for (std::uint32_t t = 0; t < history_.transactions.size(); ++t) {
    written_rows_.push_back(static_cast<std::uint32_t>(written_.size()));
    for (; touch != reads.touches.end() && touch->transaction == t; ++touch) {
      if (touch->has_write && reads.effective[t]) written_.push_back(touch->key);
    }
    std::sort(written_.begin() + written_rows_.back(), written_.end());
  }
  written_rows_.push_back(static_cast<std::uint32_t>(written_.size()));
}

// Each process whose transactions do not overlap is a session. Any other transaction that took
// effect forms a session of its own.
void VisibilityReads::collect_sessions(const RegisterReads& reads) {
  const auto transactions = static_cast<std::uint32_t>(history_.transactions.size());
  session_before_.assign(transactions, no_transaction);
  session_.assign(transactions, no_transaction);
  position_.assign(transactions, 1);

  std::map<std::int32_t, Session> sessions;
  for (std::uint32_t t = 0; t < transactions; ++t) {
    const Transaction& transaction = history_.transactions[t];
    if (!reads.effective[t]) continue;
    Session& session = sessions[transaction.process];
    session.final = t;
    session.overlaps = session.overlaps || overlaps(session.last, t);
    if (transaction.outcome == Outcome::ok) session.last = t;
  }

  for (auto& [process, session] : sessions) {
    session.last = no_transaction;
    if (!session.overlaps) session.number = sessions_++;
  }

  for (std::uint32_t t = 0; t < transactions; ++t) {
    if (!reads.effective[t]) continue;
    place_in_session(t, sessions.find(history_.transactions[t].process)->second);
    for (const Key key : written_by(t))
      session_writes_.push_back({key, session_[t], position_[t], t});
  }
  std::sort(session_writes_.begin(), session_writes_.end());
}

void VisibilityReads::place_in_session(std::uint32_t t, Session& session) {
  const bool ok = history_.transactions[t].outcome == Outcome::ok;
  if (!session.overlaps) session_before_[t] = session.last;
  // An indefinite transaction may take effect late. So it follows its session's earlier
  // transactions, but no transaction follows it.
  const bool member = !session.overlaps && (ok || session.final == t);
  session_[t] = member ? session.number : sessions_++;
  if (member) position_[t] = ++session.length;
  if (ok) session.last = t;
}

bool VisibilityReads::overlaps(std::uint32_t before, std::uint32_t t) const {
  return before != no_transaction &&
         history_.transactions[before].completion_index > history_.transactions[t].invoke_index;
}

template <class Visit>
void VisibilityReads::visit_predecessors(std::uint32_t t, Visit visit) const {
  if (session_before_[t] != no_transaction) visit(session_before_[t]);
  for (const OutsideRead& read : reads_of(t)) {
    if (read.writer != initial()) visit(read.writer);
  }
}

// Sorts the transactions topologically by session order and write-read dependencies, and otherwise
// as in the history. The result is incomplete if these form a cycle.
std::vector<std::uint32_t> VisibilityReads::causal_order() const {
  const auto transactions = static_cast<std::uint32_t>(history_.transactions.size());
  EdgeList edges(transactions);
  std::vector<std::uint32_t> incoming(transactions, 0);
  std::priority_queue<std::uint32_t, std::vector<std::uint32_t>, std::greater<>> ready;
  for (std::uint32_t t = 0; t < transactions; ++t) {
    visit_predecessors(t, [&](std::uint32_t before) {
      edges.add(before, t, EdgeKind::wr);
      ++incoming[t];
    });
    if (incoming[t] == 0) ready.push(t);
  }
  DependencyGraph graph;
  edges.build(graph);

  std::vector<std::uint32_t> order;
  while (!ready.empty()) {
    order.push_back(ready.top());
    ready.pop();
    for (const Edge edge : graph.edges_of(order.back())) {
      if (--incoming[edge.target()] == 0) ready.push(edge.target());
    }
  }
  return order;
}

void VisibilityReads::lay_out_clocks() {
  static_assert(no_transaction == no_node);
  if (std::exchange(has_layout_, true)) return;
  order_ = causal_order();
  if (order_.size() != initial()) return;

  if (sessions_ > unshared_sessions_max) {
    EdgeList edges(initial());
    for (std::uint32_t t = 0; t < initial(); ++t)
      visit_predecessors(t, [&](std::uint32_t before) { edges.add(t, before, EdgeKind::wr); });
    DependencyGraph past;
    edges.build(past);
    chains_ = causal_chains(past, order_, session_before_);
    shares_entries_ = chains_.entries < sessions_;
  }
  if (!shares_entries_) {
    const std::vector<std::uint32_t> never_expires(initial(), 0);
    chains_ = {sessions_, session_, position_, never_expires, never_expires};
  }

  for (std::uint32_t t = 0; t < initial(); ++t) {
    if (chains_.entry[t] == no_node) continue;
    for (const Key key : written_by(t))
      chain_writes_.push_back({key, chains_.entry[t], chains_.position[t], t});
  }
  std::sort(chain_writes_.begin(), chain_writes_.end());
  for (std::uint32_t end = 1; end <= chain_writes_.size(); ++end) {
    const SessionWrite& write = chain_writes_[end - 1];
    if (end == chain_writes_.size() || chain_writes_[end].key != write.key ||
        chain_writes_[end].session != write.session)
      entry_ends_.resize(end, end);
  }
}

/// Returns a late read by a predecessor of `t`, from the list that begins at `latest`. The read has
/// no reader if there is none. Requires: the readers' entries are in the current block.
VisibilityReads::PastRead VisibilityReads::visible_read(std::uint32_t t,
                                                        std::span<const PastRead> reads,
                                                        std::uint32_t latest,
                                                        std::uint32_t first_entry) const {
  const Seen& seen = seen_[t];
  // A longer search would cost more than the orders that it can save.
  for (std::uint32_t tried = 0; latest != no_transaction && tried < seen.entries_max; ++tried) {
    const PastRead& read = reads[latest];
    const std::uint32_t entry = chains_.entry[read.reader] - first_entry;
    // A reader with a small past, such as one at the start of a session, would imply few orders.
    if (seen_[read.reader].entries_max >= seen.entries_max / 2 &&
        clocks_.position(seen.clock, entry) >= chains_.position[read.reader] &&
        chains_.rank[t] <= chains_.expiry[read.reader])
      return read;
    latest = read.earlier;
  }
  return {};
}

/// Computes each transaction's vector clock for the `width` entries starting at `first_entry`.
/// Returns false if the budget runs out, or if the clocks exceed `nodes_max` and a narrower block
/// would help.
bool VisibilityReads::advance_clocks(std::uint32_t first_entry, std::uint32_t width,
                                     std::size_t nodes_max) {
  clocks_.reset(width);
  seen_.assign(order_.size(), {});
  for (const std::uint32_t t : order_) {
    if (!go_on(t) || (clocks_.node_count() > nodes_max && width > ClockTrees::fanout)) return false;
    Seen& seen = seen_[t];
    visit_predecessors(t, [&](std::uint32_t before) {
      seen.clock = clocks_.merge(seen.clock, seen_[before].with_itself);
      seen.entries_max = std::min(seen.entries_max + seen_[before].entries_max + 1, width);
    });
    clocks_.freeze();

    seen.with_itself = seen.clock;
    if (!is_in_block(t, first_entry, width)) continue;
    seen.with_itself =
        clocks_.raise(seen.clock, chains_.entry[t] - first_entry, chains_.position[t]);
    clocks_.freeze();
  }
  return true;
}

}  // namespace faultline::transactions
