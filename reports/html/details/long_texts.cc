#include "reports/html/details/long_texts.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/sort.h"
#include "reports/html/diagram_json.h"
#include "reports/json_text.h"

namespace faultline::reports {
namespace {

constexpr std::size_t rests_budget = 400'000;  // In bytes.

struct LongText {
  std::size_t turn = 0;  // Its rank among the messages of its kind.
  Duration distance{};
  std::size_t item = 0;
  const Content* content = nullptr;
};

// Returns where to split `text`. A space is best: a secret in two parts would not be masked, and
// texts that differ only in a short number at their beginning then have the same end.
std::size_t head_end(std::string_view text, std::size_t bytes) {
  if (const std::size_t space = text.rfind(' ', bytes); space != std::string_view::npos)
    return space;
  while (bytes > 0 && (static_cast<unsigned char>(text[bytes]) & 0xc0) == 0x80) --bytes;
  return bytes;
}

}  // namespace

void add_long_texts(nlohmann::ordered_json& list, std::span<const Message> messages,
                    std::span<const Time> instants, std::size_t head_bytes) {
  nlohmann::ordered_json& items = list["items"];
  std::vector<LongText> texts;
  for (std::size_t i = 0; i < items.size(); ++i) {
    const Message& message = messages[items[i].at("id").get<std::size_t>()];
    if (message.content.text.size() > head_bytes)
      texts.push_back({0, distance_to(instants, message.sent, message.sent), i, &message.content});
  }
  const auto order = [](const LongText& it) { return std::tuple(it.turn, it.distance, it.item); };
  sort_range(texts, {}, order);
  std::map<std::string_view, std::size_t> turns;
  for (LongText& text : texts) text.turn = turns[text.content->kind]++;
  sort_range(texts, {}, order);

  auto rests = nlohmann::ordered_json::array();
  std::map<std::string_view, std::size_t> places;
  std::size_t budget = rests_budget;
  for (const LongText& it : texts) {
    const std::string_view text = it.content->text;
    const std::string_view rest = text.substr(head_end(text, head_bytes));
    if (!places.contains(rest) && rest.size() < budget) {
      const nlohmann::ordered_json json = rest;
      if (const std::size_t bytes = script_json(json_text(json)).size(); bytes <= budget) {
        budget -= bytes;
        places[rest] = rests.size();
        rests.push_back(json);
      }
    }

    nlohmann::ordered_json& item = items[it.item];
    item["text"] = std::string(text.substr(0, text.size() - rest.size())) + "…";
    if (const auto place = places.find(rest); place != places.end()) {
      item["rest"] = place->second;
    } else {
      item["missing"] = rest.size();
    }
  }
  list["rests"] = std::move(rests);
}

}  // namespace faultline::reports
