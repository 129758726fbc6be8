#include "tls/wire.h"

#include <openssl/bio.h>

#include <algorithm>
#include <cstring>
#include <utility>

namespace faultline::tls {

std::size_t Wire::Run::take(MutableBytes into) {
  const std::size_t count = std::min(into.size(), rest().size());
  if (count == 0) return 0;
  std::memcpy(into.data(), rest().data(), count);
  begin += count;
  if (rest().empty()) *this = {};
  return count;
}

void Wire::Run::reserve(std::size_t bytes) {
  if (end + bytes <= buffer.size()) return;
  Buffer larger(2 * end + bytes);
  if (end > 0) std::memcpy(larger.data(), buffer.data(), end);
  buffer = std::move(larger);
}

void Wire::Run::append(Bytes bytes) {
  if (bytes.empty()) return;
  reserve(bytes.size());
  std::memcpy(buffer.data() + end, bytes.data(), bytes.size());
  end += bytes.size();
}

BIO* Wire::make_bio() {
  static const BIO_METHOD* const method = [] {
    BIO_METHOD* const made = BIO_meth_new(BIO_TYPE_SOURCE_SINK, "wire");
    BIO_meth_set_read_ex(made, [](BIO* bio, char* data, std::size_t size, std::size_t* count) {
      *count = static_cast<Wire*>(BIO_get_data(bio))
                   ->bio_input_->take({reinterpret_cast<std::uint8_t*>(data), size});
      BIO_clear_retry_flags(bio);
      if (*count == 0) BIO_set_retry_read(bio);
      return *count > 0 ? 1 : 0;
    });

    BIO_meth_set_write_ex(
        made, [](BIO* bio, const char* data, std::size_t size, std::size_t* count) {
          static_cast<Wire*>(BIO_get_data(bio))
              ->bio_output_->append({reinterpret_cast<const std::uint8_t*>(data), size});
          *count = size;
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

bool Wire::discard_input(Time deadline) {
  input_ = {};
  const Result<bool> received = receive(4096, deadline);
  return received && *received;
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

Result<> Wire::lend(Direction direction, const std::function<void(SocketCalls&)>& transfer) {
  ENSURE(direction == Direction::input || !is_sending_);
  Run substitute;
  (direction == Direction::input ? bio_output_ : bio_input_) = &substitute;
  Result<> ran = inner_->transfers()->run(transfer);
  bio_input_ = &input_;
  bio_output_ = &output_;
  output_.append(substitute.rest());
  if (output_.end == 0) output_ = {};
  return ran;
}

bool Wire::receive_now(SocketCalls& socket, std::size_t bytes_max) {
  ENSURE(input().empty());
  Buffer buffer(bytes_max);
  const std::size_t count = socket.receive(buffer.bytes());
  if (count > 0) input_ = {std::move(buffer), 0, count};
  return count > 0;
}

bool Wire::send_now(SocketCalls& socket) {
  output_.begin += socket.send(output_.rest());
  if (!output_.rest().empty()) return false;
  output_.begin = output_.end = 0;  // The transfer fills the buffer again.
  return true;
}

}  // namespace faultline::tls
