#include "harness/campaign/shared_queue.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstring>
#include <utility>

namespace faultline::harness {
namespace {

struct MessageHead {
  std::uint64_t tag;
  std::uint64_t bytes;
};

}  // namespace

SharedQueue::SharedQueue()
    : fd_(::memfd_create("queue", MFD_CLOEXEC)),
      usable_(fd_ >= 0 && ::fcntl(fd_, F_SETFL, O_APPEND) == 0) {}

SharedQueue::~SharedQueue() {
  if (fd_ >= 0) ::close(fd_);
}

void SharedQueue::push(const Message& message) const {
  const MessageHead head{message.tag, message.text.size()};
  std::string bytes(sizeof(head), '\0');
  std::memcpy(bytes.data(), &head, sizeof(head));
  bytes += message.text;
  if (std::cmp_not_equal(::write(fd_, bytes.data(), bytes.size()), bytes.size())) ::_exit(1);
}

std::optional<SharedQueue::Message> SharedQueue::pop() {
  MessageHead head{};
  if (!read_at(taken_bytes_, &head, sizeof(head))) return std::nullopt;
  Message message{head.tag, std::string(head.bytes, '\0')};
  if (!read_at(taken_bytes_ + sizeof(head), message.text.data(), message.text.size()))
    return std::nullopt;
  taken_bytes_ += sizeof(head) + message.text.size();
  return message;
}

bool SharedQueue::read_at(std::size_t position, void* into, std::size_t bytes) const {
  return std::cmp_equal(::pread(fd_, into, bytes, static_cast<off_t>(position)), bytes);
}

}  // namespace faultline::harness
