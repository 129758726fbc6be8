// Which new stores a context refuses, and what it says about its next start.
#include "rig.h"

using namespace faultline;
using namespace faultline::tls;
using Catch::Matchers::ContainsSubstring;

namespace {

struct Renewal : Rig {
  std::string store(const std::string& usage, const std::string& name = "server",
                    const std::string& address = "server.example") {
    const Identity made = *issue_certificate(env.secrets, authority,
                                             {name, {address}, start - 1h, start + 9h, usage});
    return made.key + made.certificate;
  }
  void open(const std::string& keys, Role role = Role::server) {
    files["keys"] = keys;
    files["trust"] = authority.certificate;
    context = *Context::open(env, role, settings);
  }
  std::string refusal_of(const std::string& keys) {
    files["keys"] = keys;
    return context->check(settings).error().detail;
  }

  const std::string both = "serverAuth,clientAuth";
  std::map<std::string, std::string>& files = world.secret_files(operator_node);
  Settings settings{.key = {"keys"},
                    .chain = {"keys"},
                    .trust = {"trust"},
                    .client_auth = ClientAuth::required,
                    .is_between_nodes = true,
                    .own_hosts = {"server.example"}};
  std::unique_ptr<Context> context;
};

}  // namespace

TEST_CASE("tls: a certificate between nodes must serve as a server and as a client") {
  Renewal rig;
  rig.open(rig.store(rig.both));
  CHECK_FALSE(rig.context->next_start(rig.settings));
  CHECK_THAT(rig.refusal_of(rig.store("serverAuth")), ContainsSubstring("clientAuth"));
  CHECK(rig.context->next_start(rig.settings)->is_unusable);
  CHECK_THAT(rig.refusal_of(rig.store("clientAuth")), ContainsSubstring("serverAuth"));
  CHECK(rig.refusal_of(rig.store(rig.both)).empty());

  rig.files["trust"] = rig.another_authority().certificate;
  CHECK_THAT(rig.refusal_of(rig.store(rig.both)), ContainsSubstring("trust store does not accept"));
}

TEST_CASE("tls: a listener for clients needs no clientAuth") {
  Renewal rig;
  rig.settings.is_between_nodes = false;
  rig.open(rig.store(rig.both));
  CHECK(rig.refusal_of(rig.store("serverAuth")).empty());
}

TEST_CASE("tls: nodes that ask for no certificate can give up clientAuth by a restart") {
  Renewal rig;
  rig.settings.client_auth = ClientAuth::none;
  rig.open(rig.store(rig.both));
  CHECK_THAT(rig.refusal_of(rig.store("serverAuth")), ContainsSubstring("clientAuth"));
  CHECK_FALSE(rig.context->next_start(rig.settings)->is_unusable);

  rig.open(rig.store("serverAuth"));
  CHECK(rig.context->own_defect().empty());
  CHECK(rig.refusal_of(rig.store("serverAuth")).empty());
}

TEST_CASE("tls: a node that only connects needs no serverAuth") {
  Renewal rig;
  rig.settings.own_hosts.clear();
  rig.open(rig.store(rig.both), Role::client);
  CHECK(rig.refusal_of(rig.store("clientAuth")).empty());
  CHECK_THAT(rig.refusal_of(rig.store("serverAuth")), ContainsSubstring("clientAuth"));
}

TEST_CASE("tls: a new subject is refused, but works at the next start") {
  Renewal rig;
  rig.open(rig.store(rig.both));
  CHECK_THAT(rig.refusal_of(rig.store(rig.both, "other")), ContainsSubstring("dn.changes"));
  CHECK_FALSE(rig.context->next_start(rig.settings)->is_unusable);
}

TEST_CASE("tls: a node may change its names, but not lose the one at which it is reached") {
  Renewal rig;
  rig.settings.allows_host_change = true;
  rig.open(rig.store(rig.both));
  CHECK_THAT(rig.refusal_of(rig.store(rig.both, "server", "neighbour.example")),
             ContainsSubstring("lacks this node's name server.example"));
}

TEST_CASE("tls: a node that was started with its neighbour's store accepts its own") {
  Renewal rig;
  rig.open(rig.store(rig.both, "neighbour", "neighbour.example"));
  CHECK_THAT(rig.context->own_defect(), ContainsSubstring("server.example"));
  CHECK(rig.refusal_of(rig.store(rig.both)).empty());
}

TEST_CASE("tls: a chain that a peer has sent is checked as in a handshake") {
  Renewal rig;
  rig.open(rig.store(rig.both));
  const std::string chain = rig.context->chain_as_pem();
  CHECK(rig.context->check_server(chain, "server.example"));
  CHECK_FALSE(rig.context->check_server(chain, "other.example"));
  CHECK_FALSE(rig.context->check_server(rig.another_authority().certificate, ""));
  CHECK_FALSE(rig.context->check_server(chain.substr(0, 100), ""));
}
