// What the workload writes into a record: a number that is unique in the run, and filler that can be computed from it.
//
// A consumer that gets a payload whose filler does not fit its number was served damaged bytes; it reports a number that no
// producer sent, which the checker knows as garbage-read.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/bytes.h"
#include "base/slice.h"
#include "base/time.h"
#include "broker/client/record.h"

namespace faultline::harness {

inline constexpr std::size_t payload_bytes_min = 8;

/// A payload of `bytes` bytes. Requires: bytes >= payload_bytes_min.
Slice make_payload(std::int64_t number, std::size_t bytes);

/// The number in a payload, its filler not looked at; nothing if there is none.
std::optional<std::int64_t> peek_payload(Bytes payload);

/// The number in a payload; nothing if it is none of ours.
std::optional<std::int64_t> read_payload(Bytes payload);

/// Gives a record a time of its own and a header that repeats its time and key, so that a reader sees whether any of it was
/// changed.
void label(client::ProducerRecord& record, WallTime now);

/// Makes a labelled record a tombstone. Its number goes into a second header, and so into the last bytes of the record.
void make_tombstone(client::ProducerRecord& record, std::int64_t number);
/// The value of a record, or what a tombstone has in its place.
Bytes payload_of(const client::ConsumerRecord& record);

/// Whether a record still is what its label says.
bool is_as_labelled(const client::ConsumerRecord& record);

/// The number that stands for damaged bytes: negative, and another for every content.
std::int64_t number_of_garbage(Bytes payload);

}  // namespace faultline::harness
