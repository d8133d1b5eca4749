#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "reports/export/markup.hpp"
#include "reports/export/pictures.hpp"
#include "reports/values.hpp"

namespace rejoin::reports {

namespace {

constexpr int kWidth = 900;
constexpr int kLeft = 90;
constexpr int kRight = 20;
constexpr int kTop = 64;
constexpr int kNodeHeight = 44;
constexpr int kBar = 24;
constexpr int kFoot = 92;
constexpr std::size_t kPiecesMax = 2'000;  // of one node; shorter ones are not to be seen
constexpr std::size_t kMarksMax = 500;

std::uint64_t behind(const NodeSnapshot& node) {
  return node.stale_keys + node.missing_keys;
}
bool is_down(NodeState state) {
  return state == NodeState::dead || state == NodeState::offline || state == NodeState::unstarted;
}

class Strip {
 public:
  Strip(const RunRecord& record, const RunEvents& events) : record_(record), events_(events) {
    end_ = std::max<std::int64_t>(1, ns(record.virtual_end));
    for (const auto& spans : events.spans) {
      for (const RunEvents::NodeSpan& span : spans) worst_ = std::max(worst_, behind(span.what));
    }
  }

  std::string draw() {
    const int height = kTop + kNodeHeight * static_cast<int>(events_.nodes) + kFoot;
    out_ = fmt::format(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {0} {1}\" width=\"{0}\" "
        "height=\"{1}\" font-family=\"Helvetica, Arial, sans-serif\" font-size=\"12\">\n"
        "<title>{2}</title>\n"
        "<defs><pattern id=\"down\" width=\"6\" height=\"6\" patternUnits=\"userSpaceOnUse\" "
        "patternTransform=\"rotate(45)\"><rect width=\"6\" height=\"6\" fill=\"#fff\"/>"
        "<line x1=\"0\" y1=\"0\" x2=\"0\" y2=\"6\" stroke=\"#777\" stroke-width=\"2\"/>"
        "</pattern></defs>\n"
        "<rect width=\"{0}\" height=\"{1}\" fill=\"#fff\"/>\n",
        kWidth, height, xml_text("Staleness of each node over time: " + record_.scenario));
    out_ += svg_text(kLeft, 18,
                     record_.scenario + ", seed " + std::to_string(record_.seed) +
                         (record_.system.empty() ? ", sync: " : ", ") + what_ran(record_),
                     "font-weight=\"bold\"");
    draw_steps(height);
    for (std::uint32_t node = 0; node < events_.nodes; ++node) draw_node(node);
    draw_axis(height);
    draw_legend(height);
    return out_ + "</svg>\n";
  }

 private:
  [[nodiscard]] double x(MonotonicTime at) const {
    const auto time = std::clamp<std::int64_t>(ns(at), 0, end_);
    return kLeft +
           static_cast<double>(time) / static_cast<double>(end_) * (kWidth - kLeft - kRight);
  }

  // Light for few, dark for many: it reads in grey, too.
  [[nodiscard]] std::string fill(const NodeSnapshot& node) const {
    if (is_down(node.state)) return "url(#down)";
    if (behind(node) == 0) return "#dfe8e4";
    const double share = static_cast<double>(behind(node)) / static_cast<double>(worst_);
    const auto mix = [share](int from, int to) {
      return static_cast<int>(from + (to - from) * share);
    };
    return fmt::format("#{:02x}{:02x}{:02x}", mix(0xf6, 0x8f), mix(0xb8, 0x1d), mix(0x9a, 0x1d));
  }

  void draw_steps(int height) {
    double free = 0;
    for (const Transition& step : record_.transitions) {
      const double at = x(step.at);
      out_ += svg_line(at, kTop - 8, at, height - kFoot, "#999", "stroke-dasharray=\"2 3\"");
      // Labels of steps that fall on each other step up.
      const bool fits = at >= free;
      out_ += svg_text(at, fits ? kTop - 14 : kTop - 28, step.label, "text-anchor=\"middle\"");
      if (fits) free = at + 8.0 * static_cast<double>(step.label.size());
    }
  }

  void draw_node(std::uint32_t node) {
    const double y = kTop + kNodeHeight * static_cast<double>(node);
    out_ += svg_text(kLeft - 10, y + kBar * 0.5 + 4, events_.hosts[node], "text-anchor=\"end\"");
    const auto& spans = events_.spans[node];
    for (std::size_t i = 0; i < spans.size();) {
      const std::size_t next = last_of_piece(spans, i);
      const auto piece = std::span(spans).subspan(i, next - i);
      const auto worst =
          std::ranges::max_element(piece, {}, [](auto& span) { return behind(span.what); });
      const double from = x(spans[i].from);
      const double to = x(spans[next - 1].to);
      const bool lies = worst->claims && behind(worst->what) != 0 && !is_down(worst->what.state);
      out_ += fmt::format(
          "<rect x=\"{:.2f}\" y=\"{:.1f}\" width=\"{:.2f}\" height=\"{}\" fill=\"{}\"{}/>\n", from,
          y, std::max(0.2, to - from), kBar, fill(worst->what),
          lies ? " stroke=\"#000\" stroke-width=\"1.5\"" : "");
      const std::string says = says_of(behind(worst->what) == 0 ? spans[i].what : worst->what);
      if (to - from > 7.0 * static_cast<double>(says.size())) {
        const bool dark = !is_down(worst->what.state) && 2 * behind(worst->what) > worst_;
        const std::string how = dark ? "fill=\"#fff\"" : "fill=\"#111\"";
        if (is_down(worst->what.state)) {
          out_ += fmt::format(
              "<rect x=\"{:.1f}\" y=\"{:.1f}\" width=\"{:.1f}\" height=\"16\" "
              "fill=\"#fff\"/>\n",
              from + 3, y + 4, 6.4 * static_cast<double>(says.size()) + 6);
        }
        out_ += svg_text(from + 6, y + kBar * 0.5 + 4, says, how);
      }
      i = next;
    }
    draw_reads(node, y);
  }

  // Spans that are alike are one piece; so are those that together are too short to be seen.
  [[nodiscard]] std::size_t last_of_piece(const std::vector<RunEvents::NodeSpan>& spans,
                                          std::size_t first) const {
    const std::int64_t shortest = end_ / static_cast<std::int64_t>(kPiecesMax);
    bool all_alike = true;
    std::size_t next = first + 1;
    for (; next < spans.size(); ++next) {
      if (is_down(spans[next].what.state) != is_down(spans[first].what.state)) break;
      all_alike = all_alike && behind(spans[next].what) == behind(spans[first].what);
      const bool short_of = (spans[next].to - spans[first].from).count() < shortest;
      if (!all_alike && !short_of) break;
    }
    return next;
  }

  static std::string says_of(const NodeSnapshot& node) {
    if (is_down(node.state)) return node.state == NodeState::unstarted ? "not started" : "down";
    if (behind(node) == 0) return std::to_string(node.keys) + " keys";
    return std::to_string(behind(node)) + " behind";
  }

  void mark(double left, double top, const std::string& title) {
    out_ += fmt::format("<path d=\"M{:.1f} {:.1f}l5 9h-10z\" fill=\"#8f1d1d\"{}\n", left, top,
                        title.empty() ? "/>" : "><title>" + xml_text(title) + "</title></path>");
  }

  void draw_reads(std::uint32_t node, double y) {
    std::size_t shown = 0;
    for (const Operation& read : record_.history) {
      const bool stale = events_.stale_reads.contains(read.id);
      if (!stale || read.served_by != NodeId(node + 1) || shown == kMarksMax) continue;
      ++shown;
      const MonotonicTime at = read.returned.value_or(read.invoked);
      mark(x(at), y + kBar + 2, "stale read of " + read.key + " at " + to_seconds_text(at));
    }
  }

  void draw_axis(int height) {
    const double y = height - kFoot + 4;
    out_ += svg_line(kLeft, y, kWidth - kRight, y, "#333");
    // About six, in whole units.
    Duration step = 1us;
    for (int i = 0; step * 6 < Duration(end_); ++i) step = i % 3 == 1 ? step / 2 * 5 : step * 2;
    for (MonotonicTime at{}; at.time_since_epoch() <= Duration(end_); at += step) {
      out_ += svg_line(x(at), y, x(at), y + 5, "#333");
      out_ += svg_text(x(at), y + 18, to_seconds_text(at), "text-anchor=\"middle\"");
    }
  }

  void draw_legend(int height) {
    const double y = height - 38;
    double at = kLeft;
    const auto item = [&](const std::string& fill_of, const std::string& says) {
      out_ += fmt::format(
          "<rect x=\"{:.1f}\" y=\"{:.1f}\" width=\"16\" height=\"12\" fill=\"{}\" "
          "stroke=\"#777\" stroke-width=\"0.5\"/>\n",
          at, y, fill_of);
      out_ += svg_text(at + 22, y + 10, says);
      at += 40 + 6.6 * static_cast<double>(says.size());
    };
    NodeSnapshot sample;
    item(fill(sample), "has all of its keys");
    sample.missing_keys = worst_;
    if (worst_ != 0) item(fill(sample), fmt::format("stale or missing keys, up to {}", worst_));
    item("url(#down)", "down");
    if (!events_.stale_reads.empty()) {
      mark(at + 6, y + 1, "");
      out_ += svg_text(at + 18, y + 10, "a stale read");
    }
    out_ += svg_text(
        kLeft, y + 30,
        "Virtual time. Dashed lines mark steps. An outlined node serves reads although it is "
        "behind.");
  }

  const RunRecord& record_;
  const RunEvents& events_;
  std::int64_t end_ = 1;
  std::uint64_t worst_ = 0;
  std::string out_;
};

}  // namespace

std::string staleness_svg(const RunRecord& record, const RunEvents& events) {
  return Strip(record, events).draw();
}

}  // namespace rejoin::reports
