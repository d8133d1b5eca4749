#include "reports/html/html.hpp"

#include "model/check.hpp"
#include "model/printable.hpp"
#include "reports/export/markup.hpp"

namespace rejoin::reports {

namespace {

// `<` stands in strings alone, where an escape means the same: no `</script` or `<!--` is left.
void append_data(std::string& out, std::string_view json) {
  std::size_t from = 0;
  for (std::size_t at = json.find('<'); at != std::string_view::npos; at = json.find('<', from)) {
    out += json.substr(from, at - from);
    out += "\\u003c";
    from = at + 1;
  }
  out += json.substr(from);
}

void append_part(std::string& out, std::string_view name, std::string_view title,
                 std::string_view json) {
  if (name == "title") {
    out += xml_text(title);
  } else if (name == "style") {
    out += page_style();
  } else if (name == "script") {
    out += page_script();
  } else {
    CHECK_THAT(name == "data");
    append_data(out, json_for_display(json));
  }
}

}  // namespace

std::string html_page(std::string_view title, std::string_view json) {
  const std::string_view shell = page_shell();
  std::string out;
  out.reserve(shell.size() + page_style().size() + page_script().size() + json.size() + 1024);
  std::size_t from = 0;
  for (std::size_t open = shell.find("{{"); open != std::string_view::npos;
       open = shell.find("{{", from)) {
    const std::size_t close = shell.find("}}", open);
    CHECK_THAT(close != std::string_view::npos);
    out += shell.substr(from, open - from);
    append_part(out, shell.substr(open + 2, close - open - 2), title, json);
    from = close + 2;
  }
  out += shell.substr(from);
  return out;
}

std::string live_page(std::string_view title, std::string_view setup, std::string_view json) {
  std::string_view rest = page_playground();
  std::string out;
  const auto leave_out_text_after = [&](std::string_view tag) {
    const std::size_t at = rest.find(tag);
    CHECK_THAT(at != std::string_view::npos);
    out += rest.substr(0, at + tag.size());
    rest.remove_prefix(rest.find('<', at + tag.size()));
  };
  leave_out_text_after("<title>");
  out += xml_text(title);
  leave_out_text_after("id=\"rejoin-setup\">");
  append_data(out, escape_controls(setup));
  leave_out_text_after("id=\"rejoin-data\">");
  append_data(out, json_for_display(json));
  return out.append(rest);
}

}  // namespace rejoin::reports
