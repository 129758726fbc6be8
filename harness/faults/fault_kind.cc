#include "harness/faults/fault_kind.h"

#include <array>

#include "base/check.h"

namespace faultline::harness {
namespace {

constexpr Range<Duration> span(Duration low, Duration high) { return {low, high}; }

// In the order of FaultKind.
constexpr std::array<FaultInfo, 43> table{{
    {.kind = FaultKind::power_loss,
     .name = "power_loss",
     .what = "the machine loses power: what was not synced is kept, lost or torn, page by page",
     .restart_after = span(50ms, 1s)},
    {.kind = FaultKind::kill,
     .name = "kill",
     .what = "the process dies; the page cache survives, writes under way may land in part",
     .restart_after = span(50ms, 1s)},
    {.kind = FaultKind::stop,
     .name = "stop",
     .what = "the server is asked to stop in good order (a program gets SIGTERM), and is started again",
     .restart_after = span(50ms, 1s)},
    {.kind = FaultKind::wipe,
     .name = "wipe",
     .what = "the machine loses power, and the server comes back on an empty disk",
     .restart_after = span(50ms, 1s)},
    {.kind = FaultKind::rename_host,
     .name = "rename_host",
     .what = "the process dies, and comes back under another address; the one it had told its clients is gone",
     .restart_after = span(50ms, 1s)},
    {.kind = FaultKind::pause,
     .name = "pause",
     .what = "the process stands still, its connections stay",
     .lasts = span(100ms, 3s)},
    {.kind = FaultKind::slow_node,
     .name = "slow_node",
     .what = "processor and disk take several times as long",
     .lasts = span(500ms, 5s),
     .factor = Range<std::int64_t>{2, 50}},
    {.kind = FaultKind::sync_error,
     .name = "sync_error",
     .what = "syncs fail, and what they covered is still read until the next start, then gone; the first failed sync of a "
             "directory makes the disk read-only until the end of the fault",
     .lasts = span(10ms, 500ms),
     .share = Ratio{1, 2}},
    {.kind = FaultKind::write_error,
     .name = "write_error",
     .what = "writes fail",
     .lasts = span(10ms, 500ms),
     .share = Ratio{1, 2}},
    {.kind = FaultKind::read_error, .name = "read_error", .what = "reads fail", .lasts = span(10ms, 500ms), .share = Ratio{1, 2}},
    {.kind = FaultKind::metadata_error,
     .name = "metadata_error",
     .what = "creating, renaming and removing files fails; the first failure makes the disk read-only until the end of the fault",
     .lasts = span(10ms, 500ms),
     .share = Ratio{1, 2}},
    {.kind = FaultKind::disk_full, .name = "disk_full", .what = "nothing more fits on the disk", .lasts = span(500ms, 5s)},
    {.kind = FaultKind::read_only, .name = "read_only", .what = "the disk refuses all changes", .lasts = span(500ms, 5s)},
    {.kind = FaultKind::slow_disk,
     .name = "slow_disk",
     .what = "every disk operation takes longer",
     .lasts = span(500ms, 5s),
     .latency = span(5ms, 100ms)},
    {.kind = FaultKind::disk_stall, .name = "disk_stall", .what = "no disk operation completes", .lasts = span(100ms, 3s)},
    {.kind = FaultKind::directory_failure,
     .name = "directory_failure",
     .what = "the second data directory of a server fails; afterwards it has what it had, and the server is restarted",
     .lasts = span(500ms, 5s)},
    {.kind = FaultKind::directory_loss,
     .name = "directory_loss",
     .what = "the same, but an empty disk takes its place if other servers have all that was on it",
     .lasts = span(500ms, 5s)},
    {.kind = FaultKind::bit_rot,
     .name = "bit_rot",
     .what = "durable bits flip",
     .count = Range<std::int64_t>{1, 1},
     .takes_path = true},
    {.kind = FaultKind::latent_sector_error,
     .name = "latent_sector_error",
     .what = "pages that are synced meanwhile cannot be read back",
     .lasts = span(100ms, 2s),
     .share = Ratio{1, 2}},
    {.kind = FaultKind::misdirected_write,
     .name = "misdirected_write",
     .what = "synced pages land elsewhere in the file",
     .lasts = span(100ms, 2s),
     .share = Ratio{1, 2}},
    {.kind = FaultKind::lost_write,
     .name = "lost_write",
     .what = "synced pages never reach the medium",
     .lasts = span(100ms, 2s),
     .share = Ratio{1, 2}},
    {.kind = FaultKind::lying_flush,
     .name = "lying_flush",
     .what = "syncs succeed and make nothing durable",
     .lasts = span(500ms, 5s),
     .share = Ratio{1, 1}},
    {.kind = FaultKind::partition,
     .name = "partition",
     .what = "no packet passes, either way",
     .lasts = span(500ms, 5s),
     .takes_peer = true},
    {.kind = FaultKind::one_way_partition,
     .name = "one_way_partition",
     .what = "no packet passes from the node to its peer",
     .lasts = span(500ms, 5s),
     .takes_peer = true},
    {.kind = FaultKind::split,
     .name = "split",
     .what = "all nodes, clients too, fall into two halves between which no packet passes",
     .lasts = span(500ms, 5s),
     .takes_node = false},
    {.kind = FaultKind::bridge, .name = "bridge", .what = "the same, but the node is in both halves", .lasts = span(500ms, 5s)},
    {.kind = FaultKind::clog,
     .name = "clog",
     .what = "packets are held back, and delivered when it ends",
     .lasts = span(100ms, 3s),
     .takes_peer = true},
    {.kind = FaultKind::swizzle,
     .name = "swizzle",
     .what = "all nodes are cut off one after the other, and let back in another order",
     .lasts = span(200ms, 3s),
     .takes_node = false},
    {.kind = FaultKind::hold_request,
     .name = "hold_request",
     .what = "the next such request of the node is held back, and so is what follows it on its connection",
     .lasts = span(100ms, 3s),
     .takes_peer = true},
    {.kind = FaultKind::hold_response,
     .name = "hold_response",
     .what = "the same for the response to that request",
     .lasts = span(100ms, 3s),
     .takes_peer = true},
    {.kind = FaultKind::packet_loss,
     .name = "packet_loss",
     .what = "packets are lost and sent again, which takes as long as it does in TCP",
     .lasts = span(500ms, 5s),
     .share = Ratio{1, 20},
     .takes_peer = true},
    {.kind = FaultKind::short_reads,
     .name = "short_reads",
     .what = "reads and writes of sockets take a part of what they could",
     .lasts = span(1s, 10s),
     .share = Ratio{1, 2},
     .takes_peer = true},
    {.kind = FaultKind::slow_reader,
     .name = "slow_reader",
     .what = "new connections have a window of 512 bytes",
     .lasts = span(1s, 10s),
     .share = Ratio{1, 2},
     .takes_peer = true},
    {.kind = FaultKind::reset, .name = "reset", .what = "all present connections break", .takes_peer = true},
    {.kind = FaultKind::half_open,
     .name = "half_open",
     .what = "all present connections go silent, and neither end is told",
     .takes_peer = true},
    {.kind = FaultKind::refuse,
     .name = "refuse",
     .what = "new connections are refused",
     .lasts = span(100ms, 3s),
     .takes_peer = true},
    {.kind = FaultKind::slow_network,
     .name = "slow_network",
     .what = "every packet takes longer",
     .lasts = span(500ms, 5s),
     .latency = span(5ms, 200ms),
     .takes_peer = true},
    {.kind = FaultKind::clock_step, .name = "clock_step", .what = "the wall clock jumps", .by = span(-1h, 1h)},
    {.kind = FaultKind::clock_drift,
     .name = "clock_drift",
     .what = "both clocks run at another rate",
     .lasts = span(1s, 20s),
     .ppm = Range<std::int64_t>{-100'000, 100'000}},
    {.kind = FaultKind::clock_freeze, .name = "clock_freeze", .what = "the node's clocks stand still", .lasts = span(100ms, 5s)},
    {.kind = FaultKind::lost_response, .name = "lost_response", .what = "a program's connection breaks in place of one response"},
    {.kind = FaultKind::late_response,
     .name = "late_response",
     .what = "one response to a program is late, and so are those behind it",
     .latency = span(1s, 65s)},
    {.kind = FaultKind::error_response,
     .name = "error_response",
     .what = "a program gets a retriable error for a request that was carried out"},
}};

}  // namespace

std::span<const FaultInfo> fault_infos() { return table; }

const FaultInfo& info_of(FaultKind kind) {
  const FaultInfo& info = table[static_cast<std::size_t>(kind)];
  ENSURE(info.kind == kind);
  return info;
}

EnumNames<FaultKind> names_of(FaultKind) {
  static constexpr auto names = [] {
    std::array<std::pair<FaultKind, std::string_view>, table.size()> all{};
    for (std::size_t i = 0; i < table.size(); ++i) all[i] = {table[i].kind, table[i].name};
    return all;
  }();
  return names;
}

bool needs_system(FaultKind kind) {
  return kind == FaultKind::stop || kind == FaultKind::rename_host || strikes_response(kind) || strikes_directory(kind);
}

bool destroys_data(FaultKind kind) {
  return kind == FaultKind::wipe || (kind >= FaultKind::bit_rot && kind <= FaultKind::lying_flush);
}

}  // namespace faultline::harness
