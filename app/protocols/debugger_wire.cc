#include "app/protocols/debugger_wire.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "app/records/json.h"
#include "base/bytes.h"
#include "base/endian.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

constexpr std::size_t message_bytes_max = 64 << 20;

/// Returns whether `text` begins with `start`, or may do so once it is longer.
bool may_begin_with(std::string_view text, std::string_view start) {
  return start.starts_with(text.substr(0, start.size()));
}

class AdapterWire final : public DebuggerWire {
 public:
  Result<> read_from_debugger(std::string_view bytes) override {
    from_debugger_ += bytes;
    while (const std::optional<JsonValue> message = TRY(next_message(from_debugger_))) {
      if (text_in(*message, "type") == "request")
        on_request(text_in(*message, "command"), text_in(*message, "seq"));
    }
    return {};
  }

  Result<> read_from_program(std::string_view bytes) override {
    from_program_ += bytes;
    while (const std::optional<JsonValue> message = TRY(next_message(from_program_))) {
      const std::string event = text_in(*message, "event");
      if (event == "stopped") is_suspended_ = true;
      if (event == "initialized") is_initialized_ = true;
      awaited_events_.erase(event);
      if (text_in(*message, "type") == "response")
        on_response(text_in(*message, "command"), text_in(*message, "request_seq"),
                    text_in(*message, "success") == "true");
    }
    return {};
  }

  bool is_suspended() const override { return is_suspended_; }
  bool awaits_response() const override { return !requests_.empty() || !awaited_events_.empty(); }

 private:
  // A web page can send a request to a loopback port, but it cannot choose the first line.
  static Result<std::optional<JsonValue>> next_message(std::string& buffer) {
    constexpr std::string_view label = "Content-Length: ";
    constexpr std::size_t head_bytes_max = 1024;
    Error malformed(Errc::malformed, "it does not speak the Debug Adapter Protocol");
    const std::size_t head = std::string_view(buffer).substr(0, head_bytes_max).find("\r\n\r\n");
    if (!may_begin_with(buffer, label)) return malformed;
    if (head == std::string::npos && buffer.size() >= head_bytes_max) return malformed;
    if (head == std::string::npos) return std::optional<JsonValue>();

    const std::optional<std::size_t> length = integer_value<std::size_t>(
        std::string_view(buffer).substr(label.size(), buffer.find('\r') - label.size()));
    if (!length || *length > message_bytes_max) return malformed;
    if (buffer.size() < head + 4 + *length) return std::optional<JsonValue>();

    std::optional<JsonValue> message(std::in_place, parse_json(buffer.substr(head + 4, *length)));
    buffer.erase(0, head + 4 + *length);
    return message;
  }

  static std::string text_in(const JsonValue& message, const char* member) {
    return message.is_object() && message.contains(member) ? plain_text_of(message[member]) : "";
  }

  static bool resumes(std::string_view command) {
    return command == "continue" || command == "next" || command == "stepIn" ||
           command == "stepOut" || command == "goto";
  }

  // The next "stopped" may overtake the response to a step, so the request ends the suspension.
  void on_request(const std::string& command, const std::string& number) {
    if (resumes(command)) is_suspended_ = false;
    if (command == "pause") awaited_events_.insert("stopped");
    if (command == "configurationDone" && attach_) requests_.insert(*attach_);

    // The response to "attach" comes only when the person's breakpoints are set.
    if (command == "attach") {
      attach_ = number;
      if (!is_initialized_) awaited_events_.insert("initialized");
    } else {
      requests_.insert(number);
    }
  }

  void on_response(const std::string& command, const std::string& number, bool has_succeeded) {
    requests_.erase(number);
    if (command == "attach") attach_.reset();
    if (has_succeeded) return;
    if (resumes(command)) is_suspended_ = true;
    if (command == "attach" || command == "pause") awaited_events_.clear();
  }

  std::string from_debugger_;
  std::string from_program_;
  std::set<std::string> requests_;
  std::set<std::string> awaited_events_;
  std::optional<std::string> attach_;
  bool is_initialized_ = false;
  bool is_suspended_ = false;
};

class JavaWire final : public DebuggerWire {
 public:
  Result<> read_from_debugger(std::string_view bytes) override {
    from_debugger_.bytes += bytes;
    while (const std::optional<Packet> packet = TRY(next_packet(from_debugger_))) {
      if (packet->is_reply) continue;
      requests_.insert(packet->id);
      on_command(*packet);
    }
    return {};
  }

  Result<> read_from_program(std::string_view bytes) override {
    from_program_.bytes += bytes;
    while (const std::optional<Packet> packet = TRY(next_packet(from_program_))) {
      if (packet->is_reply) requests_.erase(packet->id);
      if (!packet->is_reply && packet->command == composite_event) on_event(packet->data);
    }
    return {};
  }

  // A debugger can let one thread step while all others stay suspended.
  bool is_suspended() const override {
    const auto is_held = [this](const auto& thread) { return of_all_ + thread.second > 0; };
    return of_all_ > 0 ? std::ranges::all_of(of_thread_, is_held)
                       : std::ranges::any_of(of_thread_, is_held);
  }

  bool awaits_response() const override {
    return !requests_.empty() || (from_debugger_.has_greeted && !from_program_.has_greeted);
  }

 private:
  // The high byte is the command set.
  enum : std::uint16_t {
    suspend_all = 0x0108,
    resume_all = 0x0109,
    suspend_thread = 0x0b02,
    resume_thread = 0x0b03,
    composite_event = 0x4064,
  };
  static constexpr std::size_t thread_id_bytes = 8;

  struct Direction {
    std::string bytes;
    bool has_greeted = false;
  };
  struct Packet {
    std::uint32_t id = 0;
    bool is_reply = false;
    std::uint16_t command = 0;
    std::string data;
  };

  static Result<std::optional<Packet>> next_packet(Direction& from) {
    constexpr std::string_view handshake = "JDWP-Handshake";
    constexpr std::size_t header_bytes = 11;
    Error malformed(Errc::malformed, "it does not speak JDWP");
    if (!from.has_greeted) {
      if (!may_begin_with(from.bytes, handshake)) return malformed;
      from.has_greeted = from.bytes.size() >= handshake.size();
      if (from.has_greeted) from.bytes.erase(0, handshake.size());
    }
    if (!from.has_greeted || from.bytes.size() < header_bytes) return std::optional<Packet>();

    const std::uint8_t* header = as_bytes(from.bytes).data();
    const std::size_t length = load_be<std::uint32_t>(header);
    if (length < header_bytes || length > message_bytes_max) return malformed;
    if (from.bytes.size() < length) return std::optional<Packet>();

    Packet packet{load_be<std::uint32_t>(header + 4), (header[8] & 0x80) != 0,
                  load_be<std::uint16_t>(header + 9),
                  from.bytes.substr(header_bytes, length - header_bytes)};
    from.bytes.erase(0, length);
    return std::optional(std::move(packet));
  }

  void on_command(const Packet& packet) {
    const std::string thread = packet.data.substr(0, thread_id_bytes);
    if (packet.command == suspend_all) ++of_all_;
    if (packet.command == suspend_thread) ++of_thread_[thread];
    if (packet.command == resume_thread && of_all_ + of_thread_[thread] > 0) --of_thread_[thread];
    if (packet.command != resume_all) return;

    // The command lowers each count that is positive.
    const std::int64_t before = std::exchange(of_all_, std::max<std::int64_t>(of_all_ - 1, 0));
    for (auto& [id, count] : of_thread_)
      count = std::max<std::int64_t>(before + count - 1, 0) - of_all_;
  }

  // An event has its suspend policy, a count, a kind and a request, and then its thread.
  void on_event(const std::string& data) {
    constexpr std::size_t thread_offset = 10;
    constexpr char suspends_thread = 1;
    constexpr char suspends_all = 2;
    if (data.starts_with(suspends_all)) ++of_all_;
    if (data.starts_with(suspends_thread) && data.size() > thread_offset)
      ++of_thread_[data.substr(thread_offset, thread_id_bytes)];
  }

  Direction from_debugger_;
  Direction from_program_;
  std::set<std::uint32_t> requests_;
  // A thread's suspend count is the sum of these two.
  std::int64_t of_all_ = 0;
  std::map<std::string, std::int64_t> of_thread_;
};

}  // namespace

std::unique_ptr<DebuggerWire> DebuggerWire::of(Debugger debugger) {
  if (debugger == Debugger::jdwp) return std::make_unique<JavaWire>();
  return std::make_unique<AdapterWire>();
}

}  // namespace faultline::harness
