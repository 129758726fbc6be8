// Each part counts as a request of its own, so a name that is in two parts is served twice. Error
// messages of such a request are cut at 200 bytes.
#include "broker/server/request_parts.h"

#include <algorithm>
#include <utility>

#include "broker/server/handlers/long_work.h"
#include "broker/server/handlers/quotas/broker_quotas.h"
#include "broker/server/metering.h"

namespace faultline {
namespace {

// The controller makes at most twice as many changes for one request.
constexpr std::size_t part_changes_max = 5000;
// An error message may quote the request. The results of all parts are in memory together.
constexpr std::size_t part_message_bytes_max = 200;
// Besides its name, a result has a message and a few numbers.
constexpr std::size_t part_result_bytes = part_message_bytes_max + 56;

/// Returns nothing for a null or truncated count.
std::optional<std::size_t> read_list_count(codec::Reader& reader, protocol::Format format) {
  if (format.flexible) {
    std::uint32_t compact = 0;
    if (!reader.uvarint(compact) || compact == 0) return std::nullopt;
    return compact - 1;
  }
  std::int32_t count = 0;
  if (!reader.integer(count) || count < 0) return std::nullopt;
  return static_cast<std::size_t>(count);
}

void write_list_count(codec::Encoder& encoder, std::size_t count, protocol::Format format) {
  if (format.flexible) return encoder.uvarint(static_cast<std::uint32_t>(count + 1));
  encoder.integer(static_cast<std::int32_t>(count));
}

/// Returns the size of the strings directly in `entry`. They name it, so its result repeats them.
std::size_t entry_name_bytes(const protocol::WireType& type, const void* entry) {
  std::size_t bytes = 0;
  for (const codec::Field& field : type.fields) {
    const void* const member = static_cast<const char*>(entry) + field.offset;
    if (field.kind == codec::WireKind::string)
      bytes += static_cast<const std::string*>(member)->size();
  }
  return bytes;
}

bool makes_partitions(protocol::ApiKey key) {
  return key == protocol::ApiKey::create_topics || key == protocol::ApiKey::create_partitions;
}

/// Returns at most how many changes the controller counts for `entry`, of a request for `key`.
std::size_t changes_of_entry(protocol::ApiKey key, const void* entry, const BrokerConfig& config) {
  std::int64_t count = 1;
  if (key == protocol::ApiKey::create_topics) {
    const auto& topic = *static_cast<const protocol::CreateTopicsRequest::Topic*>(entry);
    count = topic.num_partitions == -1 ? config.num_partitions : topic.num_partitions;
    if (!topic.assignments.empty()) count = std::ssize(topic.assignments);
  } else if (key == protocol::ApiKey::create_partitions) {
    count = static_cast<const protocol::CreatePartitionsRequest::Topic*>(entry)->count;
  }
  return static_cast<std::size_t>(std::max<std::int64_t>(count, 1));
}

}  // namespace

RequestParts::RequestParts(HandlerContext context, const protocol::RequestHeader& header,
                           const RequestSlot& slot)
    : context_(context),
      header_(header),
      slot_(slot),
      format_(protocol::api_info(header.api_key).format(header.api_version)) {}

std::optional<RequestParts> RequestParts::divide(HandlerContext context,
                                                 const protocol::RequestHeader& header,
                                                 const Slice& body, const RequestSlot& slot) {
  // Each element takes at least one byte.
  const bool is_short = body.size() <= std::min(context.caller.elements_max, part_changes_max);
  if (is_short && !makes_partitions(header.api_key)) return std::nullopt;
  RequestParts parts(context, header, slot);
  const bool is_divided = parts.find_parts(body) && parts.estimate_memory();
  return is_divided ? std::optional(std::move(parts)) : std::nullopt;
}

// Decodes one entry at a time, and keeps none while it suspends, because no memory is charged yet.
bool RequestParts::find_parts(const Slice& body) {
  const BrokerConfig& config = context_.broker.config();
  const RequestSize most = size_for_elements(context_.caller.elements_max);
  codec::Reader list(body);
  list.be_lenient();
  const std::optional<std::size_t> count = read_list_count(list, format_);
  const auto held_max = static_cast<std::size_t>(std::max(config.max_partitions, config.max_acls));
  if (!count || *count < 2 || *count > most.elements + held_max) return false;

  const codec::Field& field = slot_.type.fields.front();
  ENSURE(field.kind == codec::WireKind::array);
  void* const entries = static_cast<char*>(slot_.object) + field.offset;
  Slice rest = list.rest();
  Slice part_begin = rest;
  RequestSize part;
  RequestSize all;
  std::size_t part_count = 0;
  std::size_t part_changes = 0;
  std::size_t all_changes = 0;
  const auto end_part = [&] {
    parts_.push_back({part_begin.part(0, part_begin.size() - rest.size()), part_count});
    part_begin = rest;
    part = {};
    part_count = 0;
    part_changes = 0;
  };

  for (std::size_t i = 0; i < *count; ++i) {
    maybe_yield();
    codec::Reader reader(rest, most.elements - 1, most.text_bytes);
    reader.be_lenient();
    void* const decoded = field.type->assign(entries, 1);
    const bool is_read = codec::read(reader, *field.type->element, decoded, format_);
    results_bytes_ += entry_name_bytes(*field.type->element, decoded);
    std::size_t changes = changes_of_entry(header_.api_key, decoded, config);
    slot_.clear(slot_.object);
    if (!is_read) return false;

    // Partitions that no cluster may hold get no further parts, because each part costs the
    // controller a step.
    all_changes += changes;
    if (std::cmp_greater(all_changes, config.max_partitions)) changes = 1;

    const RequestSize entry = size_read(reader, most);
    const bool is_full = part_changes + changes > part_changes_max || (part + entry).exceeds(most);
    if (is_full && part_count > 0) end_part();
    part_changes += changes;
    part = part + entry;
    all = all + entry;
    ++part_count;
    rest = reader.rest();
  }
  end_part();
  tail_ = rest;
  exceeds_limits_ = all.exceeds(most);
  // The fields after the list are a few numbers.
  constexpr std::size_t tail_bytes_max = 1024;
  return parts_.size() > 1 && tail_.size() <= tail_bytes_max;
}

bool RequestParts::estimate_memory() {
  // A description is estimated with its decoded form, and its frame is less than a quarter of that.
  constexpr std::size_t decoded_per_encoded = 4;
  for (const Part& part : parts_) {
    maybe_yield();
    const Result<std::size_t> bytes = decode(part);
    const std::size_t described = slot_.described_bytes(slot_.object, context_.broker.image());
    slot_.clear(slot_.object);
    if (!bytes) return false;
    part_bytes_ = std::max(part_bytes_, *bytes + described);
    results_bytes_ += part.count * part_result_bytes + described / decoded_per_encoded;
    // The description of a new topic repeats the values of its settings.
    if (header_.api_key == protocol::ApiKey::create_topics) results_bytes_ += part.entries.size();
  }
  // Only what the ordinary limits admit may take the whole pool for itself.
  return !exceeds_limits_ ||
         std::cmp_less(results_bytes_, context_.caller.memory.responses.pool().capacity());
}

/// Decodes `part` into the slot. Returns: the memory to charge for it, without descriptions.
Result<std::size_t> RequestParts::decode(const Part& part) {
  codec::Encoder encoder;
  write_list_count(encoder, part.count, format_);
  encoder.splice(part.entries);
  encoder.splice(tail_);
  const Slice body = concatenate(std::move(encoder).finish());
  return decode_within(size_for_elements(context_.caller.elements_max), header_, body, slot_);
}

Result<Reply> RequestParts::serve(const std::function<void()>& respond) {
  // One charge covers everything, because two requests that each held some memory and waited for
  // more could deadlock.
  Reply reply{.frame = {}, .memory = MemoryCharge(context_.caller.memory.responses)};
  TRY(reply.memory.grow(part_bytes_ + results_bytes_));
  LongWork work(context_.env.clock, context_.caller);
  for (const Part& part : parts_) {
    TRY(yield());
    if (!work.check_wanted()) return Error(Errc::closed, "the client has disconnected");
    TRY(decode(part));
    respond();
    slot_.clear(slot_.object);
  }

  codec::Encoder encoder;
  encoder.integer(std::int32_t{0});
  protocol::encode_response_header(encoder, header_.api_key, header_.api_version,
                                   header_.correlation_id);
  encoder.integer(throttle_time_ms(context_.caller, header_));
  write_list_count(encoder, result_count_, format_);
  for (const Slice& results : results_) encoder.splice(results);
  if (format_.flexible) encoder.uvarint(0);  // no tagged fields
  reply.frame = codec::finish_frame(std::move(encoder));
  reply.memory.correct_to(total_size(reply.frame));
  reply.first_error = first_error_;
  return reply;
}

void RequestParts::shorten(std::optional<std::string>& message) {
  if (!message || message->size() <= part_message_bytes_max) return;
  std::size_t end = part_message_bytes_max;
  while (end > 0 && (static_cast<std::uint8_t>((*message)[end]) & 0xC0) == 0x80) --end;
  message->resize(end);
}

void RequestParts::add_results(const protocol::WireType& type, const void* response,
                               const void* results) {
  if (first_error_ == protocol::ErrorCode::none) first_error_ = first_error(type, response);
  const codec::Field& field = type.fields[1];
  ENSURE(static_cast<const char*>(response) + field.offset == results);
  const auto [first, count] = field.type->elements(results);
  const protocol::WireType& entry = *field.type->element;

  codec::Encoder encoder;
  for (std::size_t i = 0; i < count; ++i) {
    maybe_yield();
    codec::write(encoder, entry, static_cast<const char*>(first) + i * entry.size, format_);
  }
  // The copy leaves the unused end of the encoder's buffer behind.
  results_.push_back(concatenate(std::move(encoder).finish()));
  result_count_ += count;
}

}  // namespace faultline
