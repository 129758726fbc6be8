// Converts keyed batches to and from text. "a=1 b" is a value for key a and a tombstone for key b.
// "=1" is a record without a key.
#pragma once

#include <sstream>
#include <string>

#include "broker/protocol/batch_builder.h"

namespace faultline::testing {

inline protocol::BatchView keyed_batch(const std::string& records,
                                       protocol::BatchOptions options = {},
                                       std::int64_t timestamp = 1000) {
  protocol::BatchBuilder builder(options);
  std::istringstream words(records);
  for (std::string word; words >> word;) {
    const std::string_view text = word;
    const std::size_t sign = text.find('=');
    const std::vector<protocol::RecordHeader> headers{{"h", Slice::copy_of(text)}};
    builder.append(
        timestamp++, sign == 0 ? std::nullopt : std::optional(as_bytes(text.substr(0, sign))),
        sign == text.npos ? std::nullopt : std::optional(as_bytes(text.substr(sign + 1))), headers);
  }
  return protocol::BatchView::parse(std::move(builder).build().value()).value();
}

/// Formats batches, for example as "0:a=1 3:b 4:marker".
inline std::string shown(const std::vector<protocol::BatchView>& batches) {
  std::string text;
  for (const protocol::BatchView& batch : batches) {
    const std::vector<protocol::Record> records = protocol::read_records(batch).value();
    for (const protocol::Record& record : records) {
      text += (text.empty() ? "" : " ") + std::to_string(record.offset) + ":";
      text += batch.is_control() ? "marker" : as_text(record.key.value_or(Slice()).bytes());
      if (record.value && !batch.is_control())
        text += "=" + std::string(as_text(record.value->bytes()));
    }
  }
  return text;
}

}  // namespace faultline::testing
