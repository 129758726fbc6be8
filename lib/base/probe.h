// Coverage probes. Code calls reachable(probes::...) in rare branches and at the start of
// fault-sensitive phases. The design follows FoundationDB's CODE_PROBE and the reachability
// assertions of Antithesis.
//
// A hunt (an automated search for failures) steers towards probes and lists those that it never
// reached. A fault can wait for a probe (`when` in docs/guides/testing/faults.md). The listener is
// thread-local, because pure state machines have no `Env`. A probe returns nothing to its caller.
// Outside a simulated run there is no listener.
//
// Each system lists its probes in a catalog of its own, such as broker/catalog/probes.h.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string_view>

namespace faultline {

/// Declared as `inline constexpr`, because a probe is identified by its address.
struct Probe {
  std::string_view name;
  std::string_view meaning;
  bool on_client = false;    // Whether the probe is in a client rather than a server.
  bool has_subject = false;  // Whether reachable() is told which other node is involved.
};

/// Reports that the code has reached `probe`. `subject` is the id of the other node involved, if
/// there is one.
void reachable(const Probe& probe, std::int32_t subject = -1);

/// Returns: nullptr if no probe in `catalog` has that name.
const Probe* find_probe(std::span<const Probe* const> catalog, std::string_view name);

/// The most recently created listener on a thread receives that thread's probes. `hear` is called
/// in the middle of the probed code, so it must not suspend.
class ProbeListener {
 public:
  using Hear = std::function<void(const Probe& probe, std::int32_t subject)>;

  explicit ProbeListener(Hear hear);
  ~ProbeListener();
  ProbeListener(const ProbeListener&) = delete;
  ProbeListener& operator=(const ProbeListener&) = delete;

 private:
  const Hear hear_;
  const Hear* const older_;
};

}  // namespace faultline
