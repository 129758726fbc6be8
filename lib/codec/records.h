// Records: the value of a `records` field, as shared bytes that are never copied.
//
// A decoded request holds one part, a piece of the frame it arrived in. A fetch response may
// combine several batches from different buffers, so there can be any number of parts. On the wire
// they are one run of bytes. Null and empty mean the same: null is read as empty, and empty is
// written as empty, since clients do not accept null in a response. Only null() is written as null.
#pragma once

#include <utility>
#include <vector>

#include "base/slice.h"

namespace faultline::codec {

class Records {
 public:
  Records() = default;
  Records(Slice bytes) {  // NOLINT(google-explicit-constructor): records are bytes
    append(std::move(bytes));
  }

  /// Returns empty records that are written as null, for tests of a server.
  static Records null() {
    Records records;
    records.parts_.emplace_back();
    return records;
  }
  bool is_null() const { return size_ == 0 && !parts_.empty(); }

  /// Appends `bytes`. An empty Slice adds no part.
  void append(Slice bytes) {
    if (bytes.empty()) return;
    size_ += bytes.size();
    parts_.push_back(std::move(bytes));
  }

  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  const std::vector<Slice>& parts() const { return parts_; }

  /// Returns all bytes in one slice. They are copied only if there are several parts.
  Slice joined() const { return parts_.size() == 1 ? parts_.front() : concatenate(parts_); }

  /// Compares the bytes, regardless of how they are split into parts.
  friend bool operator==(const Records& a, const Records& b);

 private:
  std::vector<Slice> parts_;
  std::size_t size_ = 0;
};

}  // namespace faultline::codec
