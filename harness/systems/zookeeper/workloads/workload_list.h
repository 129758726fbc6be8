// The list of all workloads (workload.h). Each line has a KIND, which stands for the WorkloadType
// KIND_type, and the word that a scenario uses. Workloads are checked and shown in this order.
#pragma once

// clang-format off
#define FAULTLINE_ZOOKEEPER_WORKLOADS(WORKLOAD) \
  WORKLOAD(registers, "register") \
  WORKLOAD(multi, "multi") \
  WORKLOAD(queue, "queue") \
  WORKLOAD(lock, "lock") \
  WORKLOAD(election, "election") \
  WORKLOAD(discovery, "discovery") \
  WORKLOAD(watch, "watch") \
  WORKLOAD(read, "read") \
  WORKLOAD(secrets, "secrets") \
  WORKLOAD(reconfig, "reconfig") \
  WORKLOAD(script, "script") \
  WORKLOAD(steps, "steps")
// clang-format on
