#include "quorum/store/directory_owner.h"

#include <algorithm>
#include <initializer_list>

#include "runtime/small_files.h"

namespace faultline::quorum {
namespace {

using Entries = std::vector<DirectoryEntry>;

bool has_any(const Entries& entries, std::initializer_list<std::string_view> names) {
  return std::ranges::any_of(entries, [&](const DirectoryEntry& entry) {
    return std::ranges::find(names, entry.name) != names.end();
  });
}

// Both brokers have a meta.properties in the same format. Ours has a copy or a quorum beside it
// once it was used, and lines that Kafka does not write.
Result<bool> is_of_apache_kafka(Disk& disk, Clock& clock, const Entries& entries,
                                Duration timeout) {
  constexpr std::size_t meta_bytes_max = 64 << 10;
  if (has_any(entries, {"quorum"})) return false;
  const bool has_kafkas_files =
      has_any(entries, {"__cluster_metadata-0", "bootstrap.checkpoint", ".kafka_cleanshutdown",
                        "recovery-point-offset-checkpoint", "replication-offset-checkpoint",
                        "log-start-offset-checkpoint", "cleaner-offset-checkpoint"});
  if (!has_any(entries, {"meta.properties"})) return has_kafkas_files;
  if (!has_kafkas_files && has_any(entries, {"meta.copy"})) return false;

  const Result<Slice> meta =
      read_with_retries(disk, clock, "meta.properties", meta_bytes_max, timeout);
  if (!meta) return content_is_lost(meta.error()) ? Result<bool>(has_kafkas_files) : meta.error();
  const auto has = [&](std::string_view text) {
    return as_text(*meta).find(text) != std::string_view::npos;
  };
  if (has("# Written once") || has("needs.cluster.key") || has("holds.metadata")) return false;
  return has_kafkas_files || has("version=");
}

Error belongs_to(std::string_view owner, std::string_view fix) {
  return {Errc::invalid_argument, "the data directory belongs to " + std::string(owner) +
                                      ", and was not changed. " + std::string(fix)};
}

}  // namespace

Result<> check_is_not_of_kafka(Disk& disk, Clock& clock, Duration timeout) {
  const Entries entries = TRY(disk.list("", after(clock.now(), timeout)));
  if (!TRY(is_of_apache_kafka(disk, clock, entries, timeout))) return {};
  return belongs_to("Apache Kafka", "Name a directory of Faultline");
}

Result<> check_directory_owner(Disk& disk, Clock& clock, ServerKind self, Duration timeout) {
  const bool is_broker = self == ServerKind::broker;
  const Entries entries = TRY(disk.list("", after(clock.now(), timeout)));
  const bool has_zookeeper = has_any(entries, {"identity", "identity.copy", "imported"});
  if (!is_broker && has_zookeeper) return {};

  if (TRY(is_of_apache_kafka(disk, clock, entries, timeout))) {
    return belongs_to("Apache Kafka",
                      is_broker ? "Faultline does not read Kafka's files: give it a directory of "
                                  "its own, and copy the topics with MirrorMaker or a client"
                                : "Give this server a directory of its own");
  }
  if (has_any(entries, {"meta.properties", "meta.copy"})) {
    if (is_broker) return {};
    return belongs_to("a Faultline broker",
                      "Start it with `faultline broker`, or give this server another directory");
  }
  if (has_zookeeper) {
    return belongs_to("a Faultline ZooKeeper server",
                      "Start it with `faultline zookeeper`, or give the broker another directory");
  }

  if (!has_any(entries, {"version-2"})) return {};
  const Result<Entries> files = disk.list("version-2", after(clock.now(), timeout));
  if (files ? files->empty() : files.error() == Errc::not_a_directory) return {};
  TRY(files);
  return belongs_to("Apache ZooKeeper",
                    is_broker ? "Give the broker a directory of its own"
                              : "`faultline zookeeper import` imports its files; to begin with an "
                                "empty tree, move version-2 away");
}

}  // namespace faultline::quorum
