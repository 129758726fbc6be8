#include "tls/wire.h"

#include <openssl/bio.h>

#include <algorithm>
#include <cstring>
#include <utility>

namespace faultline::tls {

BIO* Wire::make_bio() {
  static const BIO_METHOD* const method = [] {
    BIO_METHOD* const made = BIO_meth_new(BIO_TYPE_SOURCE_SINK, "wire");
    BIO_meth_set_read_ex(made, [](BIO* bio, char* data, std::size_t size, std::size_t* count) {
      *count = static_cast<Wire*>(BIO_get_data(bio))
                   ->take_input({reinterpret_cast<std::uint8_t*>(data), size});
      BIO_clear_retry_flags(bio);
      if (*count == 0) BIO_set_retry_read(bio);
      return *count > 0 ? 1 : 0;
    });

    BIO_meth_set_write_ex(made,
                          [](BIO* bio, const char* data, std::size_t size, std::size_t* count) {
                            Wire& wire = *static_cast<Wire*>(BIO_get_data(bio));
                            wire.reserve_output(size);
                            std::memcpy(wire.output_.buffer.data() + wire.output_.end, data, size);
                            wire.output_.end += * count = size;
                            return 1;
                          });

    BIO_meth_set_ctrl(
        made, [](BIO*, int command, long, void*) { return command == BIO_CTRL_FLUSH ? 1L : 0L; });
    return made;
  }();

  BIO* const bio = BIO_new(method);
  ENSURE(bio != nullptr);
  BIO_set_data(bio, this);
  BIO_set_init(bio, 1);
  return bio;
}

Result<bool> Wire::receive(std::size_t bytes_max, Time deadline) {
  if (!input().empty()) return true;
  Buffer buffer(bytes_max);
  const std::size_t count = TRY(inner_->read_some(buffer.bytes(), deadline));
  if (count > 0) input_ = {std::move(buffer), 0, count};
  return count > 0;
}

Result<bool> Wire::receive_through(MutableBytes scratch, Time deadline) {
  if (!input().empty()) return true;
  const std::size_t count = TRY(inner_->read_some(scratch, deadline));
  if (count == 0) return false;
  input_ = {Buffer(count), 0, count};
  std::memcpy(input_.buffer.data(), scratch.data(), count);
  return true;
}

std::size_t Wire::take_input(MutableBytes buffer) {
  const std::size_t count = std::min(buffer.size(), input().size());
  if (count == 0) return 0;
  std::memcpy(buffer.data(), input().data(), count);
  input_.begin += count;
  if (input().empty()) input_ = {};
  return count;
}

bool Wire::discard_input(Time deadline) {
  input_ = {};
  const Result<bool> received = receive(4096, deadline);
  return received && *received;
}

void Wire::reserve_output(std::size_t bytes) {
  if (output_.end + bytes <= output_.buffer.size()) return;
  Buffer larger(2 * output_.end + bytes);
  if (output_.end > 0) std::memcpy(larger.data(), output_.buffer.data(), output_.end);
  output_.buffer = std::move(larger);
}

Result<> Wire::wait_until_sent(Time deadline) {
  TRY(sent_.wait_until([this] { return !is_sending_; }, deadline));
  if (failure_) return Error(*failure_, "an earlier write has failed");
  return {};
}

Result<> Wire::write_output(Time deadline) {
  while (!leaving_.rest().empty() || output_.end > 0) {
    if (leaving_.rest().empty()) leaving_ = std::exchange(output_, {});
    const Bytes rest = leaving_.rest();
    leaving_.begin += TRY(inner_->write_some({&rest, 1}, deadline));
  }
  leaving_ = {};
  return ends_after_output_ ? inner_->shutdown_write() : Result<>();
}

Result<> Wire::send(Time deadline, bool is_last) {
  ends_after_output_ |= is_last;
  if (is_sending_) return {};
  is_sending_ = true;
  const auto finish = [this](Result<> written) {
    if (!written) failure_ = written.error().code;
    is_sending_ = false;
    sent_.notify_all();
    return written;
  };

  Result<> written = write_output(deadline);
  if (written || (written.error() != Errc::timed_out && written.error() != Errc::cancelled))
    return finish(std::move(written));

  // The fiber has no TaskGroup, because a stream's destructor does not wait. The destructor resets
  // the inner stream, which ends the fiber.
  tasks_.spawn_root("tls sender", [self = shared_from_this(), finish] {
    static_cast<void>(finish(self->write_output(no_deadline)));
  });
  return {};
}

}  // namespace faultline::tls
