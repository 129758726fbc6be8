#include "broker/protocol/outcome.h"

#include "base/check.h"

namespace faultline {

void missing_value(const ApiError& rejection, const char* file, int line) {
  missing_value(Error(Errc::internal,
                      std::string(protocol::to_string(rejection.code)) + " " + rejection.message),
                file, line);
}

}  // namespace faultline
