#include "zookeeper/server/admin_log.h"

#include "base/names/printable.h"

namespace faultline::zookeeper {
namespace {

constexpr TracePoint admin_reconfigured{"admin.reconfigured", TraceLevel::notice};
constexpr TracePoint admin_acl_set{"admin.acl_set", TraceLevel::notice};

constexpr std::size_t logged_text_bytes_max = 750;  // The log cuts a field at 800 bytes.
constexpr std::size_t logged_path_bytes_max = 300;

std::string shortened(const std::string& text) {
  return truncated_name(text, logged_text_bytes_max);
}

std::string without_secret(const Id& id) {
  // The server ignores the id of an "auth" entry, but some clients put their password there.
  if (id.scheme == "auth" || id.id.empty()) return id.scheme;
  return id.scheme + ":" + (id.scheme == "digest" ? id.id.substr(0, id.id.find(':')) : id.id);
}

std::string permission_letters(std::int32_t permissions) {
  constexpr std::string_view letter_of_bit = "rwcda";
  std::string letters;
  for (std::size_t bit = 0; bit < letter_of_bit.size(); ++bit) {
    if ((permissions & (1 << bit)) != 0) letters += letter_of_bit[bit];
  }
  return letters;
}

}  // namespace

std::string describe_admin_change(const Request& request) {
  std::string text;
  if (request.code() == OpCode::reconfig) {
    const auto add = [&](const char* name, const std::string& servers) {
      if (!servers.empty()) text += (text.empty() ? "" : " ") + (name + shortened(servers));
    };
    add("joining ", request.reconfig.joining);
    add("leaving ", request.reconfig.leaving);
    add("members ", request.reconfig.members);
  } else if (request.code() == OpCode::set_acl) {
    for (const AclEntry& entry : request.operation.acl) {
      if (text.size() > logged_text_bytes_max) break;
      text += " " + without_secret(entry.id) + ":" + permission_letters(entry.permissions);
    }
    text = truncated_name(request.operation.path, logged_path_bytes_max) + text;
  }
  return shortened(text);
}

void log_admin_change(Trace& trace, OpCode code, const std::string& change, SessionId session,
                      const Identities& identities) {
  std::string names;
  for (const Id& id : identities) names += (names.empty() ? "" : ",") + without_secret(id);
  trace.emit(code == OpCode::reconfig ? admin_reconfigured : admin_acl_set,
             {{"identities", shortened(names)}, {"session", hex(session)}, {"changes", change}});
}

}  // namespace faultline::zookeeper
