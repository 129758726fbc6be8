#include "harness/campaign/mailbox.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstring>
#include <utility>

namespace faultline::harness {
namespace {

struct Envelope {
  std::uint64_t tag;
  std::uint64_t bytes;
};

}  // namespace

Mailbox::Mailbox() : fd_(::memfd_create("mailbox", MFD_CLOEXEC)), usable_(fd_ >= 0 && ::fcntl(fd_, F_SETFL, O_APPEND) == 0) {}

Mailbox::~Mailbox() {
  if (fd_ >= 0) ::close(fd_);
}

void Mailbox::post(const Letter& letter) const {
  const Envelope envelope{letter.tag, letter.text.size()};
  std::string bytes(sizeof(envelope), '\0');
  std::memcpy(bytes.data(), &envelope, sizeof(envelope));
  bytes += letter.text;
  if (std::cmp_not_equal(::write(fd_, bytes.data(), bytes.size()), bytes.size())) ::_exit(1);
}

std::optional<Mailbox::Letter> Mailbox::take() {
  Envelope envelope{};
  if (!read_at(taken_bytes_, &envelope, sizeof(envelope))) return std::nullopt;
  Letter letter{envelope.tag, std::string(envelope.bytes, '\0')};
  if (!read_at(taken_bytes_ + sizeof(envelope), letter.text.data(), letter.text.size())) return std::nullopt;
  taken_bytes_ += sizeof(envelope) + letter.text.size();
  return letter;
}

bool Mailbox::read_at(std::size_t position, void* into, std::size_t bytes) const {
  return std::cmp_equal(::pread(fd_, into, bytes, static_cast<off_t>(position)), bytes);
}

}  // namespace faultline::harness
