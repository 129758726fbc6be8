#include "broker/protocol/outcome.h"

#include "base/check.h"

namespace faultline {

void throw_exception_from_error(const ApiError& rejection, const boost::source_location& where) {
  throw_exception_from_error(Error(Errc::internal, std::string(protocol::to_string(rejection.code)) + " " + rejection.message),
                             where);
}

}  // namespace faultline
