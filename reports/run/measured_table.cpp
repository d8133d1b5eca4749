#include "reports/run/measured_table.hpp"

#include <fmt/format.h>

#include <cmath>

#include "model/algo.hpp"

namespace rejoin::reports {

namespace {

// Each source once, in order of appearance.
std::vector<std::string> sources_of(const std::vector<const MeasuredTable*>& tables) {
  std::vector<std::string> out;
  for (const MeasuredTable* table : tables) {
    if (!table->source.empty() && algo::count(out, table->source) == 0)
      out.push_back(table->source);
  }
  return out;
}

}  // namespace

std::string wanted_text(const Measurement::Target& target, Measurement::Unit unit) {
  if (target.value) return measured_text(target.value, unit);
  if (target.at_least && target.at_most) {
    return measured_text(target.at_least, unit) + ".." + measured_text(target.at_most, unit);
  }
  if (target.at_least) return ">= " + measured_text(target.at_least, unit);
  return target.at_most ? "<= " + measured_text(target.at_most, unit) : "";
}

const MeasuredTable* measured_of(const std::vector<RunRecord>& trials) {
  return trials.empty() ? nullptr : trials.front().measured.get();
}

std::string measured_cause(const std::vector<RunRecord>& trials, const std::string& miss) {
  return algo::find(measured_of(trials)->rows, miss, &MeasuredRow::miss)->cause;
}

std::vector<std::string> measured_misses(const std::vector<RunRecord>& trials) {
  std::vector<std::string> out;
  const MeasuredTable* const table = measured_of(trials);
  if (table == nullptr) return out;
  for (const MeasuredRow& row : table->rows) {
    if (!row.miss.empty() && algo::count(out, row.miss) == 0) out.push_back(row.miss);
  }
  return out;
}

std::string measured_text(std::optional<double> value, Measurement::Unit unit) {
  if (!value) return "-";
  const auto digits = [](double number) {
    return std::abs(number) >= 10'000 ? fmt::format("{:.0f}", number)
                                      : fmt::format("{:.4g}", number);
  };
  switch (unit) {
    case Measurement::Unit::nanoseconds:
      return *value < 1e9 ? digits(*value / 1e6) + "ms" : digits(*value / 1e9) + "s";
    case Measurement::Unit::bytes:
      return readable_bytes(static_cast<std::uint64_t>(std::max(*value, 0.0)));
    case Measurement::Unit::share:
      return digits(*value * 100 / kSampleOne) + "%";
    case Measurement::Unit::number:
      break;
  }
  return digits(*value / kSampleOne);
}

Table measured_table(const std::vector<const MeasuredTable*>& tables) {
  const std::vector<std::string> sources = sources_of(tables);
  const bool is_published =
      algo::none_of(tables, [](const auto* table) { return table->source.empty(); });
  Table out{{{"measurement"},
             {is_published ? "published" : "expected", Align::right},
             {"measured", Align::right},
             {"95% interval", Align::right},
             {"within", Align::right},
             {"predicted", Align::right},
             {""}}};
  for (const MeasuredTable* table : tables) {
    const bool is_grouped = tables.size() > 1;
    if (is_grouped) {
      const auto source = algo::find(sources, table->source);
      const std::string mark =
          source == sources.end() ? "" : fmt::format(" [{}]", source - sources.begin() + 1);
      out.rows.emplace_back(out.columns.size()).front() = {table->scenario + mark, Paint::strong};
    }
    for (const MeasuredRow& row : table->rows) {
      const auto text = [&row](std::optional<double> value) {
        return measured_text(value, row.unit);
      };
      const std::string wanted = wanted_text(row.target, row.unit);
      out.rows.push_back(
          {{(is_grouped ? "  " : "") + row.name + " " + row.target.statistic},
           {wanted},
           {text(row.value)},
           {row.interval ? text((*row.interval)[0]) + ".." + text((*row.interval)[1]) : "",
            Paint::dim},
           {row.target.tolerance},
           {row.predicted ? text(row.predicted) : ""},
           row.miss.empty() ? Cell{wanted.empty() ? "" : "ok", Paint::good}
                            : Cell{"MISSED", Paint::bad}});
    }
  }
  // Columns that no row uses.
  for (std::size_t column = out.columns.size(); column-- > 0;) {
    if (algo::any_of(out.rows, [column](const auto& row) { return !row[column].text.empty(); }))
      continue;
    const auto offset = static_cast<std::ptrdiff_t>(column);
    out.columns.erase(out.columns.begin() + offset);
    for (std::vector<Cell>& row : out.rows) row.erase(row.begin() + offset);
  }
  return out;
}

std::vector<Cell> measured_notes(const std::vector<const MeasuredTable*>& tables) {
  std::vector<Cell> out;
  const bool is_grouped = tables.size() > 1;
  for (const std::string& source : sources_of(tables)) {
    out.push_back(
        {(is_grouped ? fmt::format("[{}] ", out.size() + 1) : "Source: ") + source, Paint::dim});
  }
  for (const MeasuredTable* table : tables) {
    const std::string where = is_grouped ? " in " + table->scenario : "";
    if (!table->fitted.empty())
      out.push_back({"Fitted" + where + ": " + table->fitted, Paint::dim});
    for (const std::string& warning : table->warnings)
      out.push_back({fmt::format("Warning{}: {}", where, warning), Paint::warn});
  }
  return out;
}

void put_measured(Page& page, const std::vector<const MeasuredTable*>& tables) {
  page.table(measured_table(tables));
  const std::vector<Cell> notes = measured_notes(tables);
  if (!notes.empty()) page.blank();
  for (const Cell& note : notes) page.paragraph(note.text, 2, 6, note.paint);
}

}  // namespace rejoin::reports
