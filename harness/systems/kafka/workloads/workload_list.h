// The list of all workloads (workload.h). Each NAME stands for a function make_NAME_workload().
//
// The order is that of their nodes, and a node's id is a part of each trace. So a workload with
// nodes changes no seed's run only if it adds none to a scenario that does not use it.
#pragma once

#include <memory>

namespace faultline::harness {

// clang-format off
#define FAULTLINE_WORKLOADS(WORKLOAD) \
  WORKLOAD(producers) \
  WORKLOAD(consumers) \
  WORKLOAD(admins) \
  WORKLOAD(groups) \
  WORKLOAD(timed_actions) \
  WORKLOAD(share_groups) \
  WORKLOAD(access_attempts) \
  WORKLOAD(topics) \
  WORKLOAD(failed_calls) \
  WORKLOAD(client_steps) \
  WORKLOAD(final_reads) \
  WORKLOAD(end_reads)
// clang-format on

class ScenarioClients;
class Workload;

#define FAULTLINE_DECLARE_WORKLOAD(name) \
  std::unique_ptr<Workload> make_##name##_workload(ScenarioClients& clients);
FAULTLINE_WORKLOADS(FAULTLINE_DECLARE_WORKLOAD)
#undef FAULTLINE_DECLARE_WORKLOAD

}  // namespace faultline::harness
