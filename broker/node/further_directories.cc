#include "broker/node/further_directories.h"

#include <algorithm>

#include "broker/node/format.h"
#include "quorum/store/directory_owner.h"
#include "reserve/disk_reserve.h"
#include "reserve/reserving_disk.h"

namespace faultline {
namespace {

constexpr TracePoint directory_formatted{"node.directory_formatted", TraceLevel::info};

constexpr Duration directory_watch_pause = 1s;

Env with_disk(const Env& env, Disk& disk) {
  return {env.clock, env.network, disk,        env.random, env.tasks,
          env.trace, env.buggify, env.secrets, env.jobs};
}

/// A directory's disk and its space reserve.
struct Volume {
  Volume(const Env& node, Disk& plain, std::int64_t reserve_bytes, Duration disk_timeout)
      : plain_env(with_disk(node, plain)),
        reserve(plain_env, reserve_bytes, disk_timeout),
        disk(plain, reserve),
        env(with_disk(node, disk)) {}

  Env plain_env;
  DiskReserve reserve;
  ReservingDisk disk;
  Env env;
};

}  // namespace

struct FurtherDirectories::Further {
  std::string path;
  std::unique_ptr<Volume> volume;
  std::unique_ptr<DataDirectory> identity;
  Error failure;  // The reason why `identity` is null.
  LogDirectory* attached = nullptr;

  bool is_empty() const {
    return volume != nullptr && identity == nullptr && failure == Errc::not_found;
  }
};

FurtherDirectories::FurtherDirectories(Env& env, const BrokerConfig& config)
    : env_(env),
      config_(config),
      disk_timeout_(std::chrono::milliseconds(config.disk_timeout_ms)) {}

FurtherDirectories::~FurtherDirectories() = default;

Result<> FurtherDirectories::open(const std::vector<FurtherDisk>& disks) {
  for (const FurtherDisk& given : disks) {
    Further& one = *all_.emplace_back(std::make_unique<Further>());
    one.path = given.path;
    if (!given.disk) {
      one.failure = given.disk.error();
      continue;
    }
    one.volume =
        std::make_unique<Volume>(env_, **given.disk, config_.disk_reserve_bytes, disk_timeout_);
    TRY(identify(one));
  }
  return {};
}

/// Locks the directory and reads its identity. Returns configuration errors and cancellation; other
/// failures are only recorded.
Result<> FurtherDirectories::identify(Further& one) {
  Env& env = one.volume->env;
  const Result<> is_ours =
      quorum::check_directory_owner(env.disk, env.clock, quorum::ServerKind::broker, disk_timeout_);
  Result<std::unique_ptr<DataDirectory>> opened =
      is_ours ? DataDirectory::open(env, config_.node_id, disk_timeout_) : is_ours.error();
  if (!opened) {
    one.failure = opened.error();
    const bool is_mistake = one.failure == Errc::locked || one.failure == Errc::invalid_argument;
    if (is_mistake || one.failure == Errc::cancelled)
      return Error(one.failure.code, one.path + ": " + one.failure.detail);
    return {};
  }
  one.identity = std::move(*opened);
  if (!one.identity->holds_metadata()) return {};
  return Error(Errc::invalid_argument,
               one.path + " holds the metadata: name it first, or in metadata.log.dir");
}

bool FurtherDirectories::any_is_formatted() const {
  return std::ranges::any_of(all_, [](const auto& one) { return one->identity != nullptr; });
}

Result<> FurtherDirectories::format(Further& one, const std::string& cluster_id) {
  RandomStream ids = env_.random.stream("storage id of " + one.path);
  const std::uint64_t high = ids.next();
  const std::uint64_t low = ids.next();
  const StorageFormat wanted{.node_id = config_.node_id,
                             .cluster_id = cluster_id,
                             .directory_id = Uuid::of(high, low),
                             .voters = {},
                             .holds_metadata = false};

  if (const Result<> done = format_storage(one.volume->env, wanted, disk_timeout_); !done) {
    one.failure = done.error();
    return one.failure == Errc::cancelled ? done : Result<>();
  }
  env_.trace.emit(directory_formatted,
                  {{"path", one.path}, {"directory", to_string(wanted.directory_id)}});
  return identify(one);
}

Result<> FurtherDirectories::attach_to(DataDirectory& first) {
  LogDirectories& directories = first.partitions().directories();
  for (const auto& one : all_) {
    const Uuid id = one->identity == nullptr ? Uuid() : one->identity->directory_id();
    if (one->identity != nullptr && one->identity->cluster_id() != first.cluster_id()) {
      return Error(Errc::invalid_argument, one->path + " belongs to cluster " +
                                               one->identity->cluster_id() + ", not to " +
                                               first.cluster_id());
    }
    const auto duplicate = std::ranges::find(directories.all(), id, &LogDirectory::id);
    if (!id.is_zero() && duplicate != directories.all().end())
      return Error(Errc::invalid_argument, one->path + " has the directory.id of " +
                                               duplicate->path + ": one is a copy of the other");

    directories.all().push_back({.path = one->path,
                                 .disk = one->volume == nullptr ? nullptr : &one->volume->disk,
                                 .id = id});
    one->attached = &directories.all().back();
  }

  if (std::ranges::any_of(all_, &Further::is_empty)) TRY(directories.load());
  for (const auto& one : all_) {
    if (one->is_empty() && !directories.lacks_directory()) TRY(format(*one, first.cluster_id()));
    if (one->is_empty())
      one->failure.detail = "the directory is not formatted, and logs of this broker are missing";
    if (one->identity == nullptr) {
      directories.fail(*one->attached, one->failure);
      continue;
    }

    one->attached->id = one->identity->directory_id();
    // Startup does not wait for free space in an additional directory.
    const Event never;
    TRY(one->volume->reserve.open(one->attached->budget, never));
    one->volume->reserve.node_started();
  }
  return {};
}

Result<> FurtherDirectories::run(LogDirectories& directories) {
  TaskGroup fibers(env_.tasks);
  for (const auto& one : all_) {
    if (!one->attached->failure)
      fibers.spawn("directory watch", [&, further = one.get()] { watch(*further, directories); });
  }
  return sleep_until(no_deadline);
}

// Probes the directory periodically, and takes it offline if it has failed. The probe opens the
// identity file for writing, which changes nothing. That fails if the directory was emptied, or if
// the file system has become read-only or has shut down. check_in_place() fails if the directory
// was moved or unmounted.
void FurtherDirectories::watch(Further& one, LogDirectories& directories) {
  TaskGroup keeper(env_.tasks);
  if (one.volume->reserve.is_kept())
    keeper.spawn("disk reserve", [&] { static_cast<void>(one.volume->reserve.run()); });
  while (!one.attached->failure && sleep_until(after(env_.clock.now(), directory_watch_pause))) {
    const Result<std::unique_ptr<File>> file = one.volume->plain_env.disk.open(
        meta_file, OpenMode::write, after(env_.clock.now(), disk_timeout_));
    const Result<> works = file ? (*file)->check_in_place() : file.error();
    if (works || works.error() == Errc::resource_exhausted || works.error() == Errc::no_space)
      continue;
    if (works.error() != Errc::cancelled) directories.fail(*one.attached, works.error());
  }
}

}  // namespace faultline
