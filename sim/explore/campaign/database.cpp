#include "sim/explore/campaign/database.hpp"

#include <sqlite3.h>

namespace rejoin::sim {

namespace {

// Values outlive the statement, so SQLite need not copy them.
struct SqlBinder {
  sqlite3_stmt* statement;
  int place;
  int operator()(std::uint64_t value) const {
    return sqlite3_bind_int64(statement, place, static_cast<sqlite3_int64>(value));
  }
  int operator()(double value) const { return sqlite3_bind_double(statement, place, value); }
  int operator()(std::string_view value) const {
    return sqlite3_bind_text64(statement, place, value.data(), value.size(), nullptr, SQLITE_UTF8);
  }
  int operator()(ByteView value) const {
    return sqlite3_bind_blob64(statement, place, value.data(), value.size(), nullptr);
  }
};

Database::Row sql_row(sqlite3_stmt* statement) {
  Database::Row out;
  for (int i = 0; i < sqlite3_column_count(statement); ++i) {
    Database::Cell& cell = out.emplace_back();
    cell.number = static_cast<std::uint64_t>(sqlite3_column_int64(statement, i));
    cell.real = sqlite3_column_double(statement, i);
    if (const void* const bytes = sqlite3_column_blob(statement, i)) {
      cell.text.assign(static_cast<const char*>(bytes),
                       static_cast<std::size_t>(sqlite3_column_bytes(statement, i)));
    }
  }
  return out;
}

}  // namespace

Database::Database(std::string path) : path_(std::move(path)), handle_(nullptr, sqlite3_close) {
  constexpr int kBusyMilliseconds = 60'000;
  sqlite3* handle = nullptr;
  // A name that begins with `file:` would be read as a URI.
  const int code = sqlite3_open((path_.starts_with('/') ? path_ : "./" + path_).c_str(), &handle);
  handle_.reset(handle);
  if (code == SQLITE_OK) {
    sqlite3_busy_timeout(handle, kBusyMilliseconds);
  } else {
    fail(sqlite3_errstr(code));
  }
}

std::vector<Database::Row> Database::run(const char* sql, std::initializer_list<Value> values) {
  if (failure_) return {};
  sqlite3_stmt* statement = nullptr;
  int code = sqlite3_prepare_v2(handle_.get(), sql, -1, &statement, nullptr);
  int place = 0;
  for (const Value& value : values) {
    if (code == SQLITE_OK) code = std::visit(SqlBinder{statement, ++place}, value);
  }
  std::vector<Row> rows;
  while (code == SQLITE_OK || code == SQLITE_ROW) {
    code = sqlite3_step(statement);
    if (code == SQLITE_ROW) rows.push_back(sql_row(statement));
  }
  const std::string said = sqlite3_errmsg(handle_.get());
  sqlite3_finalize(statement);
  if (code == SQLITE_DONE) return rows;
  fail(said);
  return {};
}

std::uint64_t Database::number(const char* sql, std::initializer_list<Value> values) {
  const std::vector<Row> rows = run(sql, values);
  return rows.empty() ? 0 : rows.front().front().number;
}

void Database::fail(const std::string& why) {
  if (!failure_) failure_ = "cannot use `" + path_ + "`: " + why;
  handle_.reset();  // closing rolls back
}

}  // namespace rejoin::sim
