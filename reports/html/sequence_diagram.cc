#include "reports/html/sequence_diagram.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/explanation_text.h"
#include "reports/html/markup.h"

namespace faultline::reports {
namespace {

// In pixels.
constexpr std::int64_t first_lifeline = 90;
constexpr std::int64_t lifeline_gap = 84;
constexpr std::int64_t step_height = 26;
constexpr std::int64_t label_letter_width = 6;

class SequencePainter {
 public:
  explicit SequencePainter(std::span<const Sequence> sequences) {
    for (const Sequence& sequence : sequences) {
      for (const SequenceStep& step : sequence.steps) {
        for (const std::string& node : {step.from, step.to}) {
          if (!node.empty())
            places_.try_emplace(node, first_lifeline + lifeline_gap * std::ssize(places_));
        }
      }
    }
  }

  std::string figure(const Sequence& sequence) const {
    const std::int64_t height = step_height * (std::ssize(sequence.steps) + 2);
    std::string svg;
    for (const auto& [node, x] : places_)
      svg += fmt::format(R"(<path class="life" d="M{0} 20V{1}"/>)"
                         R"(<text class="node" x="{0}" y="13">{2}</text>)",
                         x, height, name_markup(node, 13));
    std::int64_t y = step_height;
    for (const SequenceStep& step : sequence.steps) svg += arrow(step, y += step_height);
    return fmt::format(R"(<figure>{0}<svg viewBox="0 0 {1} {2}" width="{1}">{3}</svg></figure>)",
                       element("figcaption", sequence.title), width(), height, svg);
  }

 private:
  std::int64_t width() const {
    return first_lifeline + lifeline_gap * std::max<std::int64_t>(std::ssize(places_), 5) -
           lifeline_gap / 2;
  }
  std::int64_t place_of(const std::string& node) const {
    return node.empty() ? first_lifeline : places_.at(node);
  }

  std::string arrow(const SequenceStep& step, std::int64_t y) const {
    const std::int64_t from = place_of(step.from);
    const std::int64_t to = step.to.empty() ? from : place_of(step.to);
    const std::string line =
        from == to ? fmt::format("M{} {}l8 8m0 -8l-8 8", from - 4, y - 4)
                   : fmt::format("M{0} {1}H{2}l{3} -3v6L{2} {1}", from, y, to, from < to ? -6 : 6);
    const std::string label =
        shortened(step.label + (step.problem.empty() ? "" : ": " + step.problem), 70);
    const std::int64_t left =
        std::min(std::min(from, to) + 8, width() - label_letter_width * std::ssize(label));
    return fmt::format(R"(<g class="{}">{}<text class="time" x="56" y="{}">{}</text>)"
                       R"(<path d="{}"/><text x="{}" y="{}">{}</text></g>)",
                       step.problem.empty() && from != to ? "usual" : "problem",
                       element("title", step.content), y, instant_text(step.at), line, left, y - 5,
                       markup(label));
  }

  std::map<std::string, std::int64_t> places_;
};

}  // namespace

std::string sequences_html(std::span<const Sequence> sequences) {
  const SequencePainter painter(sequences);
  std::string html;
  for (const Sequence& sequence : sequences) html += painter.figure(sequence) + "\n";
  return html;
}

}  // namespace faultline::reports
