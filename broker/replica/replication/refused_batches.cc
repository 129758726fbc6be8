#include "broker/replica/replication/refused_batches.h"

#include "base/sequence.h"

namespace faultline::replication {

void RefusedBatches::refused(const ProducerStream& stream, SequenceRange batch) {
  const auto found = streams_.try_emplace(stream, Entry{batch}).first;
  Entry& entry = found->second;
  if (!wrapping_precedes(entry.missing.first, batch.first)) {
    entry.missing.first = batch.first;
    entry.is_presumed = false;
  }
  if (wrapping_precedes(entry.missing.last, batch.last)) entry.missing.last = batch.last;

  // The client is still sending an earlier batch, so it has not abandoned the deferred batch.
  if (entry.oldest_deferred && wrapping_precedes(batch.first, entry.oldest_deferred->sequence))
    entry.oldest_deferred.reset();

  by_turn_.erase(entry.turn);
  entry.turn = ++last_turn_;
  by_turn_.emplace(entry.turn, found);
  if (streams_.size() > streams_max) forget(by_turn_.begin()->second);
}

void RefusedBatches::presume_refused(const ProducerStream& stream, std::int32_t first_sequence) {
  if (first_sequence <= 0 || contains(stream)) return;
  refused(stream, {0, first_sequence - 1});
  streams_.at(stream).is_presumed = true;
}

void RefusedBatches::stored(const ProducerStream& stream, std::int32_t last_sequence) {
  const auto found = streams_.find(stream);
  if (found == streams_.end()) return;
  Entry& entry = found->second;
  if (!wrapping_precedes(last_sequence, entry.missing.last)) return forget(found);
  if (wrapping_precedes(last_sequence, entry.missing.first)) return;

  entry.missing.first = sequence_after(last_sequence, 1);
  entry.oldest_deferred.reset();
  entry.is_presumed = false;
}

void RefusedBatches::rename(const ProducerStream& from, const ProducerStream& to) {
  const auto found = streams_.find(from);
  if (found == streams_.end()) return;
  const SequenceRange missing = found->second.missing;
  forget(found);
  refused(to, missing);
}

bool RefusedBatches::defers(const ProducerStream& stream, std::int32_t first_sequence, Time now) {
  const auto found = streams_.find(stream);
  if (found == streams_.end()) return false;
  if (!wrapping_precedes(found->second.missing.first, first_sequence)) return false;

  // The client may have abandoned the refused batch. So deferring ends when the client has retried
  // the oldest deferred batch for long enough.
  std::optional<Deferred>& oldest = found->second.oldest_deferred;
  if (oldest && oldest->sequence == first_sequence) {
    oldest->last_seen = now;
    if (now - oldest->first_seen < (found->second.is_presumed ? presumed_for : abandoned_after))
      return true;
    forget(found);
    return false;
  }

  // The client may have given up the oldest deferred batch too.
  const bool is_oldest = !oldest || wrapping_precedes(first_sequence, oldest->sequence);
  if (is_oldest || now - oldest->last_seen >= abandoned_after)
    oldest = Deferred{first_sequence, now, now};
  return true;
}

void RefusedBatches::forget(Streams::iterator stream) {
  by_turn_.erase(stream->second.turn);
  streams_.erase(stream);
}

}  // namespace faultline::replication
