#include "cli/cluster/cluster_security.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <chrono>
#include <filesystem>

#include "base/properties.h"
#include "harness/campaign/private_files.h"
#include "runtime/asio/real_secrets.h"
#include "tls/authority.h"

namespace faultline::cli {
namespace {

constexpr std::string_view administrator = "admin";

std::string absolute_path(const std::string& directory, std::string_view file) {
  return (std::filesystem::absolute(directory) / file).lexically_normal().string();
}

tls::CertificateRequest request_for(const std::string& name, std::vector<std::string> hosts) {
  const WallTime now(std::chrono::system_clock::now().time_since_epoch());
  return {name, std::move(hosts), now - std::chrono::days(1), now + std::chrono::years(10)};
}

}  // namespace

Result<> create_cluster_security(const std::string& directory, const std::string& bootstrap) {
  RealSecrets secrets;
  const tls::Identity authority =
      TRY(tls::make_authority(secrets, request_for("Faultline local cluster", {})));
  const std::string trusted = absolute_path(directory, "ca.pem");
  TRY(harness::write_private_file(directory + "/ca.key", authority.key));
  TRY(harness::write_private_file(trusted, authority.certificate));

  std::array<std::uint8_t, 16> random{};
  secrets.fill(random);
  const std::string password = fmt::format("{:02x}", fmt::join(random, ""));

  const std::string common = fmt::format(
      "bootstrap.servers={}\nsecurity.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-256\n",
      bootstrap);
  TRY(harness::write_private_file(
      directory + "/java.properties",
      fmt::format(
          "{}sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required "
          "username=\"{}\" password=\"{}\";\nssl.truststore.type=PEM\nssl.truststore.location={}\n",
          common, administrator, password, ascii_property_text(trusted))));
  return harness::write_private_file(
      directory + "/client.properties",
      fmt::format("{}sasl.username={}\nsasl.password={}\nssl.ca.location={}\n", common,
                  administrator, password, property_text(trusted)));
}

Result<> issue_node_certificate(const std::string& directory, const std::string& node_directory,
                                const std::string& name) {
  const std::string store = node_directory + "/keystore.pem";
  if (std::filesystem::exists(store)) return {};
  RealSecrets secrets;
  const tls::Identity authority{TRY(secrets.read_file(directory + "/ca.key")),
                                TRY(secrets.read_file(directory + "/ca.pem"))};
  const tls::Identity node = TRY(
      tls::issue_certificate(secrets, authority, request_for(name, {"localhost", "127.0.0.1"})));
  return harness::write_private_file(store, node.key + node.certificate);
}

std::string security_properties(const std::string& directory, const std::string& node_directory) {
  return fmt::format(
      "listener.security.protocol.map=SASL_SSL:SASL_SSL,CONTROLLER:SSL\n"
      "ssl.keystore.location={}\n"
      "ssl.truststore.location={}\n"
      "listener.name.controller.ssl.client.auth=required\n"
      "sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512\n"
      "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n"
      "super.users=User:{}\n",
      property_text(absolute_path(node_directory, "keystore.pem")),
      property_text(absolute_path(directory, "ca.pem")), administrator);
}

Result<Secret> administrator_of(const std::string& directory) {
  const std::string path = directory + "/client.properties";
  std::string password;
  TRY(parse_properties(path, TRY(RealSecrets().read_file(path)),
                       [&](std::string_view key, std::string_view value) {
                         if (key == "sasl.password") password = value;
                         return Result<>();
                       }));
  return Secret(fmt::format("SCRAM-SHA-256=[name={},password={}]", administrator, password));
}

std::string client_file_of(const std::string& directory) {
  const std::string path = absolute_path(directory, "client.properties");
  return std::filesystem::exists(path) ? path : "";
}

}  // namespace faultline::cli
