#include "broker/health/tls_stores.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <tuple>

#include "broker/client/security.h"
#include "broker/protocol/messages/describe_log_dirs.h"

namespace faultline::health {
namespace {

using protocol::TlsFinding;

// A node that is frozen delays the check on each broker by this time.
constexpr Duration tls_check_timeout = 2s;

void note_unchecked(Observation& seen, std::int32_t node, const std::string& why) {
  seen.not_checked.try_emplace(fmt::format("TLS of node {}", node), why);
}

void add_tls_finding(Observation& seen, const TlsFinding& finding) {
  if (static_cast<TlsFinding::Kind>(finding.kind) != TlsFinding::Kind::not_checked) {
    seen.tls_findings.push_back(finding);
  } else if (finding.peer_id < 0) {
    note_unchecked(seen, finding.node_id, finding.why);
  } else {
    seen.not_checked.try_emplace(fmt::format("TLS connections to node {}", finding.peer_id),
                                 fmt::format("from node {}: {}", finding.node_id, finding.why));
  }
}

/// The findings of one node that differ only in their listener and their peer.
struct TlsFindings {
  TlsFinding first;
  std::set<std::string> listeners;
  std::set<std::int32_t> peers;
};

/// Returns either the findings that are mere differences, or all others.
std::vector<TlsFindings> grouped_findings(const Observation& seen, bool differences) {
  std::map<std::tuple<std::int32_t, std::int8_t, std::string>, TlsFindings> groups;
  for (const TlsFinding& finding : seen.tls_findings) {
    const auto kind = static_cast<TlsFinding::Kind>(finding.kind);
    if ((kind == TlsFinding::Kind::different_store) != differences) continue;
    TlsFindings& group = groups[{finding.node_id, finding.kind, finding.files}];
    if (group.listeners.empty()) group.first = finding;
    group.listeners.insert(finding.listener);
    group.peers.insert(finding.peer_id);
  }

  std::vector<TlsFindings> all;
  all.reserve(groups.size());
  for (const auto& [key, group] : groups) all.push_back(group);
  return all;
}

Problem tls_problem(const TlsFindings& found) {
  const TlsFinding& first = found.first;
  const auto kind = static_cast<TlsFinding::Kind>(first.kind);
  const std::string node = fmt::format("node {}", first.node_id);
  const std::string peers =
      fmt::format("node{} {}", found.peers.size() == 1 ? "" : "s", fmt::join(found.peers, ", "));

  Problem problem{"unusable_store", Severity::warning, "", "", {first.node_id}, {}};
  problem.fix = fmt::format(
      "correct {} on {}, or the stores of {}, and stop no node until then; during a change of "
      "authority, every trust store needs the old and the new one",
      first.files, node, peers);
  if (kind == TlsFinding::Kind::refused_now) {
    problem.id = "refused_certificate";
    problem.what = fmt::format("new connections between {} and {} are refused", node, peers);
  } else if (kind == TlsFinding::Kind::refused_after_start) {
    problem.what =
        fmt::format("after a restart of {}, its connections with {} would be refused", node, peers);
  } else {
    problem.what = node + " would not work after a restart";
    problem.fix = fmt::format("repair {} on {} before you stop any node; it needs no restart",
                              first.files, node);
  }
  problem.what += fmt::format(" (TLS of {}): {}", fmt::join(found.listeners, ", "), first.why);
  return problem;
}

Advice tls_advice(const TlsFindings& found) {
  const TlsFinding& first = found.first;
  if (first.why.empty()) {
    return {"different_store",
            fmt::format("node {} would start with other TLS for {} than it uses now, from {}",
                        first.node_id, fmt::join(found.listeners, ", "), first.files),
            "restart the node to apply its properties, or make them name what it uses",
            {}};
  }
  return {"different_store",
          fmt::format("node {} has refused to load {} for {}: {}", first.node_id, first.files,
                      fmt::join(found.listeners, ", "), first.why),
          "correct the files; if they are right, name them in the node's properties and restart it",
          {}};
}

}  // namespace

void ask_for_tls(client::Cluster& cluster, const std::function<Time()>& deadline,
                 Observation& seen) {
  std::set<std::int32_t> checked;
  std::set<std::int32_t> expected;
  for (const auto& [broker, directories] : seen.directories) {
    const Time until = deadline();
    const Duration timeout = std::min(tls_check_timeout, (until - cluster.clock().now()) / 2);
    protocol::DescribeLogDirsRequest request;
    request.topics.emplace();
    request.tls_check = {static_cast<std::int32_t>(timeout / 1ms), checked.empty()};

    const auto response = cluster.call(broker, request, {.deadline = until});
    if (!response) {
      note_unchecked(seen, broker, to_string(response.error()));
      if (!is_unserved(response.error())) seen.failed.insert("the key stores and trust stores");
      continue;
    }
    expected.insert(broker);
    checked.insert(response->tls_report.nodes.begin(), response->tls_report.nodes.end());
    for (const TlsFinding& finding : response->tls_report.findings) add_tls_finding(seen, finding);
  }

  const auto& security = cluster.config().connection.security;
  const bool client_has_tls = security != nullptr && uses_tls(security->protocol);
  if (checked.empty() && !client_has_tls) return;
  if (seen.quorum) {
    for (const client::QuorumReplica& voter : seen.quorum->voters) expected.insert(voter.id);
  }
  for (const std::int32_t node : expected) {
    if (!checked.contains(node))
      note_unchecked(seen, node, "it has sent no report: it is down, older, or has no TLS");
  }
}

void check_tls(const Observation& seen, std::vector<Problem>& problems) {
  for (const TlsFindings& found : grouped_findings(seen, false))
    problems.push_back(tls_problem(found));
}

void add_different_stores(const Observation& seen, std::vector<Advice>& advice) {
  for (const TlsFindings& found : grouped_findings(seen, true)) advice.push_back(tls_advice(found));
}

}  // namespace faultline::health
