#include "broker/controller/service/metadata_log.h"

#include <variant>

#include "base/endpoint.h"
#include "broker/metadata/well_formed.h"

namespace faultline::control {
namespace {

// Advances the next producer id after a quorum recovery. The surviving node may have replicated a
// producer's batches but missed the allocation of its id. If that id were allocated again, the new
// producer's first batch would be acknowledged as a duplicate.
Result<> skip_producer_ids(metadata::ClusterImage& image) {
  constexpr std::int64_t skipped = 1'000'000'000;
  metadata::ProducerIdsRecord ids = image.producer_ids();
  ids.next_producer_id += skipped;
  return image.apply(metadata::Record(ids));
}

}  // namespace

Result<> MetadataLog::wait_applied(std::int64_t applied, Time deadline) {
  return changed_.wait_until([&] { return image_.applied() >= applied; }, deadline);
}

Result<> MetadataLog::check_command(const Slice& command) const {
  const std::vector<metadata::Record> records = TRY(metadata::decode(command));
  return metadata::check_well_formed(records);
}

Result<> MetadataLog::check_snapshot(const Slice& snapshot) const {
  const std::vector<metadata::Record> records = TRY(metadata::decode(snapshot));
  TRY(metadata::ClusterImage::from_snapshot(records));
  return metadata::check_well_formed(records);
}

Result<> MetadataLog::reset(const raft::Position& last, const Slice& snapshot) {
  const std::vector<metadata::Record> records = TRY(metadata::decode(snapshot));
  metadata::ClusterImage later = TRY(metadata::ClusterImage::from_snapshot(records));
  later.note_deletions_since(image_);
  image_ = std::move(later);
  position_ = last;
  return {};
}

// A record can be checked against the image only after all earlier entries are committed. All nodes
// have the same image at this point, so they all skip the same records.
Result<> MetadataLog::apply(const raft::Entry& entry) {
  Result<> outcome;
  if (const auto* command = std::get_if<raft::Command>(&entry.body)) {
    const std::vector<metadata::Record> records = TRY(metadata::decode(command->data));
    maybe_yield_briefly();
    for (const auto& listener : records_listeners_) listener(records);
    for (const metadata::Record& record : records) {
      if (const Result<> fits = image_.apply(record); !fits)
        outcome = Error(Errc::invalid_argument, fits.error().detail);
    }
  }

  const auto* const elected = std::get_if<raft::NewLeader>(&entry.body);
  if (elected != nullptr && elected->incarnation.is_of_recovery()) TRY(skip_producer_ids(image_));
  position_ = entry.at;
  return outcome;
}

quorum::SnapshotPieces MetadataLog::snapshot() {
  // Only the copy has to be made in one step.
  return [pieces = metadata::PieceEncoder(image_.snapshot())](std::size_t bytes) mutable {
    return pieces.next(bytes);
  };
}

void MetadataLog::stepped() {
  for (const std::function<void()>& listener : listeners_) listener();
  changed_.notify_all();
}

std::string MetadataLog::registered_address(raft::NodeId node) const {
  const metadata::BrokerRecord* const broker = image_.broker(node.value());
  if (broker == nullptr || broker->endpoints.empty()) return {};
  const metadata::Endpoint& first = broker->endpoints.front();
  return to_string(Endpoint{first.host, first.port});
}

}  // namespace faultline::control
