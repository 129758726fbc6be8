#include "checkers/impact.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "checkers/rules.h"

namespace faultline::checkers {
namespace {

std::string loss_text(const Loss& loss, std::string_view records) {
  return fmt::format("{}{} of {} {} {} lost", loss.unknown > 0 ? "at least " : "", loss.lost,
                     loss.records, records, loss.lost == 1 ? "is" : "are");
}

}  // namespace

Loss& Loss::operator+=(const Loss& other) {
  records += other.records;
  lost += other.lost;
  unknown += other.unknown;
  return *this;
}

Impact& Impact::operator+=(const Impact& other) {
  acks_all += other.acks_all;
  acks_1 += other.acks_1;
  acks_0 += other.acks_0;
  by_groups += other.by_groups;
  by_share_groups += other.by_share_groups;
  return *this;
}

std::string impact_text(const Impact& impact) {
  Loss acknowledged = impact.acks_all;
  acknowledged += impact.acks_1;
  std::string text = acknowledged.lost > 0 ? loss_text(acknowledged, "acknowledged records") : "";
  if (impact.acks_1.lost > 0)
    text += impact.acks_all.lost == 0 ? " (acks=1)"
                                      : fmt::format(" ({} with acks=1)", impact.acks_1.lost);
  if (impact.acks_0.lost > 0)
    text += (text.empty() ? "" : ", and ") + loss_text(impact.acks_0, "records sent with acks=0");
  if (const Loss& skipped = impact.by_groups; skipped.lost > 0) {
    text +=
        fmt::format("{}a group never processed {} of the {} records below its committed offsets",
                    text.empty() ? "" : ", and ", skipped.lost, skipped.records);
  }
  if (const Loss& dropped = impact.by_share_groups; dropped.lost > 0) {
    text += fmt::format("{}a share group dropped {}{} of {} records without a dead letter",
                        text.empty() ? "" : ", and ", dropped.unknown > 0 ? "at least " : "",
                        dropped.lost, dropped.records);
  }
  return text;
}

std::string verdict_text(std::string_view verdict, const Impact& impact) {
  return std::string(verdict) + (verdict == "valid" && impact.any() ? ", with loss" : "");
}

bool is_loss(std::string_view rule) {
  constexpr std::array losses{anomaly::lost_write,        anomaly::unseen,
                              anomaly::lost_beyond_bound, anomaly::deleted_early,
                              anomaly::key_lost,          anomaly::lost_acks_1,
                              anomaly::lost_acks_0,       anomaly::lost_by_group,
                              anomaly::lost_message,      anomaly::lost_element};
  return std::ranges::find(losses, rule) != losses.end();
}

}  // namespace faultline::checkers
