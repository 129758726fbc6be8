// Sends a connection's responses and watch events, in the order in which they happened.
//
// The events of a large transaction are not encoded when it is applied, because the work would be
// the number of changes times the number of watchers. The output holds only a reference to them.
// The connection's own fiber encodes them when the client has read all earlier output.
#include <array>

#include "zookeeper/catalog/bugs.h"
#include "zookeeper/server/connection.h"
#include "zookeeper/server/service.h"

namespace faultline::zookeeper {
namespace {

// The events of a batch up to this size are encoded at once. This covers a single create or delete
// with a typical path.
constexpr std::size_t small_batch_bytes = 512;
constexpr std::size_t event_piece_bytes = 64 << 10;

void count_response(Traffic& traffic, Duration latency) {
  ++traffic.sent;
  ++traffic.responded;
  traffic.latency_min = std::min(traffic.latency_min, latency);
  traffic.latency_max = std::max(traffic.latency_max, latency);
  traffic.latency_sum += latency;
}

/// Frees the names with pauses, because freeing millions of names takes a long time.
void free_names(Reply& reply) {
  constexpr std::size_t names_between_pauses = 4096;
  for (Reply& part : reply.multi) free_names(part);
  for (; !reply.names.empty(); reply.names.pop_back()) {
    if (reply.names.size() % names_between_pauses == 0) maybe_yield();
  }
}

}  // namespace

// --- responses ---

void Connection::respond(const Queued& queued, const Reply& reply) {
  check_time(service_.now());
  if (tasks_.cancelled()) return;
  const ResponseHeader header = header_for(queued, reply, service_.replica.state().zxid);
  reply.error == ErrorCode::ok ? write_frame(output_, header, reply) : write_frame(output_, header);
  if (reply.error == ErrorCode::auth_failed) is_ending_ = true;
  finish_response(queued);
}

/// This function yields. The response shows the tree at the time of the call, so the events of
/// later changes are sent after the response.
/// Requires: the queue is empty.
void Connection::respond_to_long_read(const Queued& queued, std::size_t reply_bytes) {
  check_time(service_.now());
  if (tasks_.cancelled()) return;
  const Zxid zxid = service_.replica.state().zxid;
  after_read_.emplace();
  Reply reply = read_and_watch(queued.request);

  constexpr std::size_t header_bytes = 256;
  codec::Encoder frame(header_bytes + reply_bytes / 2);
  const ResponseHeader header = header_for(queued, reply, zxid);
  reply.error == ErrorCode::ok ? write_long_frame(frame, maybe_yield, header, reply)
                               : write_frame(frame, header);
  for (const Slice& piece : std::move(frame).finish()) output_.splice(piece);
  for (DeferredEvents& events : *after_read_) defer(std::move(events));
  after_read_.reset();
  finish_response(queued);
  free_names(reply);
}

ResponseHeader Connection::header_for(const Queued& queued, const Reply& reply, Zxid zxid) {
  ResponseHeader header{queued.request.xid, zxid, reply.error};
  if (bug(bugs::zookeeper_1412) && reply.code == OpCode::get_data) header.zxid = last_zxid_sent_;
  last_zxid_sent_ = header.zxid;
  if (reply.code == OpCode::auth) header.zxid = 0;
  if (reply.error == ErrorCode::unimplemented && is_ending_) header.zxid = -1;
  return header;
}

void Connection::finish_response(const Queued& queued) {
  const Duration latency = service_.now() - queued.arrived;
  count_response(traffic_, latency);
  count_response(service_.traffic, latency);
  output_grew();
}

// --- events ---

void Connection::send_events(const std::shared_ptr<const EventBatch>& batch, Indexes lists) {
  if (tasks_.cancelled()) return;
  if (batch->bytes <= small_batch_bytes && !after_read_) {
    for (const std::uint32_t index : changes_in(batch->lists, lists))
      encode_event(output_, batch->changes[index], batch->zxid);
  } else {
    batch_bytes_ += batch->bytes;
    deferred_bytes_ += sizeof(DeferredEvents) + lists.size() * sizeof lists.front();
    DeferredEvents events{batch, std::move(lists)};
    after_read_ ? after_read_->push_back(std::move(events)) : defer(std::move(events));
  }
  check_unsent_events();
}

void Connection::encode_event(codec::Encoder& encoder, const Change& change, Zxid zxid) {
  bool may_read = change.acl == nullptr || access_.permits(*change.acl, permission::read);
  if (bug(bugs::zookeeper_4799)) may_read = true;
  if (!may_read) return;
  write_frame(encoder, ResponseHeader{xid::event, zxid}, WatchEvent{change.type, change.path});
  ++traffic_.sent;
  ++service_.traffic.sent;
}

void Connection::defer(DeferredEvents events) {
  deferred_bytes_ += output_.size();
  if (output_.size() > 0) events.before = std::exchange(output_, codec::Encoder()).finish();
  deferred_.push_back(std::move(events));
}

/// Closes the connection if its events pile up while memory is exhausted. Unlike requests, events
/// can neither wait for memory nor be dropped.
void Connection::check_unsent_events() {
  output_grew();
  if (service_.memory.used() > service_.memory.capacity() &&
      unsent_bytes() - writing_bytes_ > unsent_bytes_max / 16)
    close("the client does not read its watch events");
}

// --- writing ---

void Connection::output_grew() {
  output_memory_.correct_to(output_.size() + writing_bytes_ + deferred_bytes_);
  writer_news_.notify_one();
}

Result<> Connection::write_output() {
  const auto has_output = [this] { return output_.size() > 0 || !deferred_.empty(); };
  for (;;) {
    TRY(writer_news_.wait_until([&] {
      return (has_output() && !holds_output_) || (has_stopped_reading_ && queue_.empty());
    }));
    if (!has_output()) break;
    writing_since_ = service_.now();
    TRY(deferred_.empty() ? write_pieces(std::exchange(output_, codec::Encoder()).finish())
                          : write_deferred());
    writing_since_ = no_deadline;
    output_memory_.correct_to(output_.size() + deferred_bytes_);
    reader_news_.notify_one();
  }

  // Drain the input before closing. Closing with unread bytes would send a TCP reset, which can
  // overtake the last response.
  TRY(stream_->shutdown_write());
  const Time give_up_at = after(service_.now(), service_.config.tick() / 2);
  std::array<std::uint8_t, 1024> ignored{};
  while (service_.now() < give_up_at && TRY(stream_->read_some(ignored, give_up_at)) > 0)
    maybe_yield();
  return {};
}

Result<> Connection::write_pieces(const std::vector<Slice>& pieces) {
  writing_bytes_ = total_size(pieces);
  if (writing_bytes_ > 0) TRY(write_all(*stream_, pieces, no_deadline));
  writing_bytes_ = 0;
  return {};
}

Result<> Connection::write_deferred() {
  constexpr std::size_t events_between_pauses = 64;
  DeferredEvents events = std::move(deferred_.front());
  deferred_.pop_front();
  deferred_bytes_ -= total_size(events.before);
  TRY(write_pieces(std::exchange(events.before, {})));

  maybe_yield();
  const EventBatch& batch = *events.batch;
  codec::Encoder piece;
  std::size_t count = 0;
  for (const std::uint32_t index : changes_in(batch.lists, events.lists)) {
    encode_event(piece, batch.changes[index], batch.zxid);
    if (piece.size() >= event_piece_bytes)
      TRY(write_pieces(std::exchange(piece, codec::Encoder()).finish()));
    if (++count % events_between_pauses == 0) maybe_yield();
  }
  TRY(write_pieces(std::move(piece).finish()));

  batch_bytes_ -= batch.bytes;
  deferred_bytes_ -= sizeof(DeferredEvents) + events.lists.size() * sizeof events.lists.front();
  return {};
}

}  // namespace faultline::zookeeper
