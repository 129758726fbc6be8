// Secrets in the real world: the kernel's random bytes, and files anywhere on the machine.
#pragma once

#include "runtime/env.h"

namespace faultline {

class RealSecrets final : public Secrets {
 public:
  void fill(MutableBytes bytes) override;
  Result<std::string> read_file(const std::string& path) override;
};

}  // namespace faultline
