# The commands of the harness are a library of their own, so that a program which tests a system of
# its own has them too.
faultline_component(commands SUBFOLDERS common testing testing/drive COLD
  DEPS campaign real asio reports html base
  PRIVATE_LIBS CLI11::CLI11)

faultline_component(cli COLD
  SUBFOLDERS . admin assess client cluster conformance doctor histories node reference verify
    zookeeper
  DEPS commands broker_system assess verify formats log_checker linearizability
    isolation messaging registry protocol sasl
    health admin client asio zookeeper_system zookeeper_health programs_system operations proxy
  PRIVATE_LIBS CLI11::CLI11 nlohmann_json::nlohmann_json fmt::fmt re2::re2)
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/generated/version.inc CONTENT [[
#define FAULTLINE_VERSION "@PROJECT_VERSION@"
#cmakedefine01 FAULTLINE_LIGHT
]] @ONLY)
