#include "broker/node/first_users.h"

#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <variant>

#include "base/text.h"
#include "broker/controller/users.h"
#include "broker/security/sasl/scram_credential.h"
#include "broker/security/sasl/text.h"
#include "codec/text_checkpoint.h"
#include "runtime/small_files.h"

namespace faultline {
namespace {

constexpr TracePoint first_users_damaged{"node.first_users_damaged", TraceLevel::warning};

constexpr std::string_view first_users_file = "bootstrap.users";
constexpr std::size_t first_users_bytes_max = 1 << 20;

Error bad_user(std::string_view why) {
  return Error(Errc::invalid_argument, "--add-scram: " + std::string(why));
}

Result<std::map<std::string_view, std::string_view>> fields_of_user(std::string_view list) {
  std::map<std::string_view, std::string_view> fields;
  for (const std::string_view item : list_items(list)) {
    const std::string_view name = item.substr(0, item.find('='));
    const bool is_known = name == "name" || name == "password" || name == "iterations" ||
                          name == "salt" || name == "saltedpassword";
    if (!is_known || name == item)
      return bad_user("expected name=, password=, iterations=, salt= or saltedpassword=");
    const std::string_view value = item.substr(name.size() + 1);
    fields[name] = value.size() >= 2 && value.front() == '"' && value.back() == '"'
                       ? value.substr(1, value.size() - 2)
                       : value;
  }
  return fields;
}

Result<metadata::ScramRecord> user_of(sasl::Mechanism mechanism,
                                      std::map<std::string_view, std::string_view> fields,
                                      Secrets& secrets) {
  const std::int32_t iterations =
      fields.contains("iterations") ? integer_value<std::int32_t>(fields["iterations"]).value_or(0)
                                    : sasl::iterations_min;
  std::array<std::uint8_t, sasl::nonce_bytes> random{};
  secrets.fill(random);
  const std::string salt = fields.contains("salt") ? sasl::from_base64(fields["salt"]).value_or("")
                                                   : sasl::printable_nonce(random);

  // Exactly one form must be given: a password, or a salted password with its salt.
  if (fields["password"].empty() == (fields["saltedpassword"].empty() || !fields.contains("salt")))
    return bad_user("expected either a password, or a salt and a salted password");
  const std::string salted =
      fields["password"].empty()
          ? sasl::from_base64(fields["saltedpassword"]).value_or("")
          : salt_password(mechanism, fields["password"], salt,
                          std::clamp(iterations, sasl::iterations_min, sasl::iterations_max));

  const Outcome<metadata::ScramRecord> record =
      controller::record_of({.user = std::string(fields["name"]),
                             .mechanism = static_cast<std::int8_t>(mechanism),
                             .iterations = iterations,
                             .salt = Blob(salt.begin(), salt.end()),
                             .salted_password = Blob(salted.begin(), salted.end())});
  if (!record) return bad_user(record.error().message);
  return *record;
}

Result<std::vector<metadata::ScramRecord>> decode_users(const Slice& file) {
  std::vector<metadata::ScramRecord> users;
  for (const codec::CheckpointLine& line : TRY(codec::open_checkpoint(file))) {
    for (const metadata::Record& record :
         TRY(metadata::decode(Slice::copy_of(sasl::from_base64(line.value).value_or(""))))) {
      if (const auto* user = std::get_if<metadata::ScramRecord>(&record)) users.push_back(*user);
    }
  }
  return users;
}

}  // namespace

Result<metadata::ScramRecord> parse_first_user(std::string_view text, Secrets& secrets) {
  const std::size_t list_at = text.find("=[");
  const std::optional<sasl::Mechanism> mechanism = sasl::mechanism_named(text.substr(0, list_at));
  if (!mechanism || !is_scram(*mechanism) || !text.ends_with(']'))
    return bad_user(
        "expected SCRAM-SHA-256=[name=NAME,password=PASSWORD], or the same with SCRAM-SHA-512");

  return user_of(*mechanism,
                 TRY(fields_of_user(text.substr(list_at + 2, text.size() - list_at - 3))), secrets);
}

Result<> add_first_users(std::vector<metadata::ScramRecord>& users,
                         const std::map<std::string, Secret>& passwords, Secrets& secrets) {
  for (const auto& [name, password] : passwords) {
    for (const char* mechanism : {"SCRAM-SHA-256", "SCRAM-SHA-512"}) {
      users.push_back(TRY(user_of(*sasl::mechanism_named(mechanism),
                                  {{"name", name}, {"password", password.reveal()}}, secrets)));
    }
  }
  return {};
}

Result<> write_first_users(Disk& disk, const std::vector<metadata::ScramRecord>& users,
                           Time deadline) {
  if (users.empty()) return {};
  const Slice records = metadata::encode(std::vector<metadata::Record>(users.begin(), users.end()));
  return replace_file(disk, first_users_file,
                      codec::seal_checkpoint("records " + sasl::to_base64(as_text(records)) + "\n"),
                      deadline);
}

std::vector<metadata::ScramRecord> read_first_users(Env& env, Duration disk_timeout) {
  const Result<Slice> file =
      read_with_retries(env.disk, env.clock, first_users_file, first_users_bytes_max, disk_timeout);
  if (!file && (file.error() == Errc::not_found || !content_is_lost(file.error()))) return {};
  Result<std::vector<metadata::ScramRecord>> users = file ? decode_users(*file) : file.error();
  if (users) return *std::move(users);
  env.trace.emit(first_users_damaged,
                 {{"file", first_users_file}, {"error", to_string(users.error())}});
  return {};
}

}  // namespace faultline
