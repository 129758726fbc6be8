#include "broker/config/startup/credentials.h"

#include <fmt/format.h>

#include "base/text.h"
#include "broker/config/kafka_keys.h"
#include "broker/config/startup/addresses.h"
#include "broker/config/startup/jaas_file.h"
#include "broker/config/value_text.h"

namespace faultline::startup {
namespace {

using Passwords = std::map<std::string, Secret>;

std::string prefix_of_listener(std::string_view name) {
  return "listener.name." + in_lower_case(name) + ".";
}

/// Returns the protocol of each listener that this node opens or connects to, by name.
std::map<std::string, std::string> listener_protocols(const SettingList& settings) {
  std::map<std::string, std::string> protocols;
  for (const ListenerText& one : listeners_in(settings.value("listeners")))
    protocols[one.name] = one.name;
  for (const std::string& name :
       words_in(in_capitals(settings.value("controller.listener.names")), ","))
    protocols[name] = name;
  for (const std::string& item :
       words_in(in_capitals(settings.value("listener.security.protocol.map")), ",")) {
    const std::vector<std::string> pair = words_in(item, ":");
    if (pair.size() == 2 && protocols.contains(pair[0])) protocols[pair[0]] = pair[1];
  }
  return protocols;
}

/// A variable's name turns the listener SASL_SSL into "sasl.ssl", and SCRAM-SHA-256 into
/// "scram.sha.256".
void restore_listener_name(SettingList& settings, const std::string& listener) {
  const std::string prefix = prefix_of_listener(listener);
  const std::string dotted = replaced(replaced(prefix, "_", "."), "-", ".");
  for (Setting& setting : settings.all()) {
    const std::string key =
        replaced(replaced(setting.key, dotted, prefix), ".scram.sha.", ".scram-sha-");
    if (key != setting.key && !is_known_key(setting.key) && is_known_key(key)) setting.key = key;
  }
}

/// Apache's and Confluent's images look at these variables only if a listener's name ends in SSL.
/// With other names, they merely fill in what is missing.
void add_secrets_folder(SettingList& settings, const Machine& machine,
                        std::vector<std::string>& warnings) {
  const bool overrides = settings.value("advertised.listeners").find("SSL://") != std::string::npos;
  for (const auto& [name, key] :
       {ConfigEntry{"KAFKA_SSL_KEYSTORE_FILENAME", "ssl.keystore.location"},
        ConfigEntry{"KAFKA_SSL_KEYSTORE_CREDENTIALS", "ssl.keystore.password"},
        ConfigEntry{"KAFKA_SSL_KEY_CREDENTIALS", "ssl.key.password"},
        ConfigEntry{"KAFKA_SSL_TRUSTSTORE_FILENAME", "ssl.truststore.location"},
        ConfigEntry{"KAFKA_SSL_TRUSTSTORE_CREDENTIALS", "ssl.truststore.password"}}) {
    if (machine.variable(name).empty() || (settings.has(key) && !overrides)) continue;
    const std::string path = "/etc/kafka/secrets/" + machine.variable(name);
    if (const Result<std::string> content = machine.read_file(path)) {
      settings.set({key, key.ends_with(".password") ? trimmed(*content) : path, name});
    } else {
      // TLS then refuses to start, unless it does not need the file.
      warnings.push_back(name + ": cannot read the file that it names in /etc/kafka/secrets");
    }
  }
}

struct MountedFile {
  std::string path;  // The path is empty if there is no such file.
  std::string text;
};

MountedFile bitnami_file(const Machine& machine, const std::string& name) {
  for (const char* folder :
       {"/bitnami/kafka/config/", "/opt/bitnami/kafka/config/", "/opt/bitnami/kafka/conf/"}) {
    if (const Result<std::string> text = machine.read_file(folder + name))
      return {folder + name, *text};
  }
  return {};
}

void add_bitnami_stores(SettingList& settings, const Machine& machine) {
  const bool is_pem = in_capitals(machine.variable("KAFKA_TLS_TYPE")) == "PEM";
  const std::string ending = is_pem ? ".pem" : ".jks";
  const MountedFile store = bitnami_file(machine, "certs/kafka.keystore" + ending);
  if (is_pem) {
    settings.set_default("ssl.keystore.certificate.chain", store.text);
    settings.set_default("ssl.keystore.key",
                         bitnami_file(machine, "certs/kafka.keystore.key").text);
  } else {
    settings.set_default("ssl.keystore.location", store.path);
  }
  if (!settings.has("ssl.truststore.certificates")) {
    settings.set_default("ssl.truststore.location", machine.variable("KAFKA_TLS_TRUSTSTORE_FILE"));
    settings.set_default("ssl.truststore.location",
                         bitnami_file(machine, "certs/kafka.truststore" + ending).path);
  }
  for (const char* key : {"ssl.key.password", "ssl.keystore.password", "ssl.truststore.password"})
    settings.set_default(key, machine.variable("KAFKA_CERTIFICATE_PASSWORD"));

  // Unlike Kafka, Bitnami's image asks clients for certificates by default.
  settings.set_default("ssl.client.auth", machine.variable("KAFKA_TLS_CLIENT_AUTH"));
  if (!store.path.empty() || settings.origin("listeners").starts_with("KAFKA_CFG_"))
    settings.set_default("ssl.client.auth", "required");
}

std::string jaas_text(const Machine& machine, std::vector<std::string>& warnings) {
  constexpr std::string_view option = "-Djava.security.auth.login.config=";
  for (const std::string name : {"KAFKA_OPTS", "EXTRA_ARGS", "JAVA_TOOL_OPTIONS"}) {
    for (const std::string& word : words_in(replaced(machine.variable(name), "\"", ""), " \t\n'")) {
      if (!word.starts_with(option)) continue;
      const Result<std::string> text = machine.read_file(word.substr(option.size()));
      if (text) return *text;
      warnings.push_back(name + ": " + text.error().detail);
    }
  }
  return bitnami_file(machine, "kafka_jaas.conf").text;
}

std::string listener_between_brokers(const SettingList& settings) {
  return in_capitals(settings.value("inter.broker.listener.name",
                                    settings.value("security.inter.broker.protocol", "INTERNAL")));
}

/// Returns Bitnami's users of `listener`. Its default password is public, so that is never used.
Result<Passwords> bitnami_users(const SettingList& settings, const Machine& machine,
                                const std::string& listener) {
  Passwords users;
  const auto add = [&](const std::string& user_variable) -> Result<> {
    const std::string password_variable = replaced(user_variable, "USER", "PASSWORD");
    const std::string_view separators = user_variable.ends_with('S') ? ",; " : "";
    const std::vector<std::string> names = words_in(machine.variable(user_variable), separators);
    const std::vector<std::string> passwords =
        words_in(machine.variable(password_variable), separators);
    if (names.empty() && passwords.size() == 1) {
      users["user"] = Secret(passwords.front());
    } else if (names.size() != passwords.size()) {
      return Error(Errc::invalid_argument,
                   password_variable + ": expected a password for each user of " + user_variable);
    }
    for (std::size_t i = 0; i < names.size(); ++i) users[names[i]] = Secret(passwords[i]);
    return {};
  };

  if (is_listed(in_capitals(settings.value("controller.listener.names")), listener)) {
    TRY(add("KAFKA_CONTROLLER_USER"));
    return users;
  }
  if (listener == listener_between_brokers(settings)) TRY(add("KAFKA_INTER_BROKER_USER"));
  TRY(add("KAFKA_BROKER_USER"));
  TRY(add("KAFKA_CLIENT_USERS"));
  return users;
}

std::string jaas_entry_of(const Passwords& users) {
  const auto escaped = [](const std::string& text) {
    return replaced(replaced(text, "\\", "\\\\"), "\"", "\\\"");
  };
  std::string options;
  for (const auto& [name, password] : users)
    options += fmt::format(R"( "user_{}"="{}")", escaped(name), escaped(password.reveal()));
  return users.empty() ? "" : "PlainLoginModule required" + options + ";";
}

void add_logins(SettingList& settings, const std::string& listener,
                std::map<std::string, std::string> entries, const Passwords& users) {
  const std::string prefix = prefix_of_listener(listener);
  const std::string key = prefix + "plain.sasl.jaas.config";
  settings.set_default(key, entries[in_lower_case(listener) + ".kafkaserver"]);
  settings.set_default(key, entries["kafkaserver"]);
  settings.set_default(key, jaas_entry_of(users));
  if (!users.empty() || settings.origin("listeners").starts_with("KAFKA_CFG_"))
    settings.set_default("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");

  // Kafka starts with a PLAIN that has no users, and serves the other mechanisms.
  const std::string entry = settings.value(
      key, settings.value(prefix + "sasl.jaas.config", settings.value("sasl.jaas.config")));
  const std::string mechanisms =
      settings.value(prefix + "sasl.enabled.mechanisms", settings.value("sasl.enabled.mechanisms"));
  const std::string others = list_without(mechanisms, "PLAIN");
  if (entry.find("user_") == std::string::npos && is_listed(mechanisms, "PLAIN") && !others.empty())
    settings.set({prefix + "sasl.enabled.mechanisms", others});
}

/// A listener that the map lacks must not fall back to plaintext while credentials are given.
Result<> check_has_protocol(const Machine& machine, const std::string& listener,
                            const std::string& protocol) {
  if (is_listed("PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL, CONTROLLER", protocol)) return {};
  std::vector<std::string> unreadable;
  bool has_credentials = !jaas_text(machine, unreadable).empty() || !unreadable.empty();
  for (const char* store : {"certs/kafka.keystore.jks", "certs/kafka.keystore.pem"})
    has_credentials = has_credentials || !bitnami_file(machine, store).path.empty();
  for (const char* name :
       {"KAFKA_SSL_KEYSTORE_FILENAME", "KAFKA_CERTIFICATE_PASSWORD", "KAFKA_TLS_TYPE",
        "KAFKA_TLS_CLIENT_AUTH", "KAFKA_CLIENT_PASSWORDS", "KAFKA_BROKER_PASSWORD",
        "KAFKA_INTER_BROKER_PASSWORD", "KAFKA_CONTROLLER_PASSWORD"})
    has_credentials = has_credentials || !machine.variable(name).empty();
  if (!has_credentials) return {};
  return Error(
      Errc::invalid_argument,
      "listener.security.protocol.map: it does not say which protocol " + listener + " has");
}

}  // namespace

Result<> add_credentials(SettingList& settings, const Machine& machine, BrokerConfig& config) {
  // Nodes may share their variables, so a key may be for a listener that only other nodes have.
  for (const std::string& item : words_in(settings.value("listener.security.protocol.map"), ","))
    restore_listener_name(settings, trimmed(item.substr(0, item.find(':'))));

  bool has_tls = false;
  std::vector<std::string> with_logins;
  for (const auto& [listener, protocol] : listener_protocols(settings)) {
    TRY(check_has_protocol(machine, listener, protocol));
    restore_listener_name(settings, listener);
    if (protocol.starts_with("SASL_")) with_logins.push_back(listener);
    if (!protocol.ends_with("SSL")) continue;
    has_tls = true;
    settings.set_default(prefix_of_listener(listener) + "ssl.client.auth",
                         machine.variable("KAFKA_TLS_" + listener + "_CLIENT_AUTH"));
  }
  if (has_tls) {
    add_secrets_folder(settings, machine, config.warnings);
    add_bitnami_stores(settings, machine);
  }

  const std::string jaas = with_logins.empty() ? "" : jaas_text(machine, config.warnings);
  for (const std::string& listener : with_logins)
    add_logins(settings, listener, TRY(plain_entries_in(jaas)),
               TRY(bitnami_users(settings, machine, listener)));

  // A mere controller creates the users of SCRAM for its brokers.
  const bool brokers_use_scram =
      settings.value("sasl.mechanism.inter.broker.protocol").starts_with("SCRAM");
  const bool has_scram =
      settings.value("sasl.enabled.mechanisms", "SCRAM").find("SCRAM") != std::string::npos;
  if (has_scram && (!with_logins.empty() || settings.value("process.roles") == "controller"))
    config.first_passwords = TRY(bitnami_users(
        settings, machine, brokers_use_scram ? listener_between_brokers(settings) : ""));
  return {};
}

}  // namespace faultline::startup
