#include "sim/init/certificate_date.hpp"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <ctime>
#include <deque>
#include <memory>
#include <tuple>

#include "model/algo.hpp"
#include "model/time.hpp"
#include "sim/os/file.hpp"
#include "sim/servers/host/start_date.hpp"

namespace rejoin::app {

namespace certificates {
namespace {

namespace fs = std::filesystem;
using std::chrono::days;
using Time = std::chrono::sys_seconds;

constexpr int kDepthMax = 5;
constexpr std::size_t kEntriesMax = 20'000;
constexpr std::size_t kReadBytesMax = std::size_t{64} << 20U;
constexpr std::size_t kFileBytesMax = std::size_t{256} << 10U;
// A file with more is a bundle of public authorities, whatever its name.
constexpr std::size_t kChainMax = 20;

constexpr std::array kSkipped = {".git",         "node_modules",    "vendor",
                                 "target",       ".venv",           "site-packages",
                                 "cacerts",      "ca-certificates", "ca-certificates.crt",
                                 "ca-bundle.crt"};
constexpr std::array kKeystores = {".jks", ".p12", ".pfx", ".keystore", ".truststore"};
constexpr std::array kUsualExtensions = {".pem", ".crt", ".cer", ".cert", ".der"};

// The dates that a run can have.
constexpr Time kEarliest = sim::real::kFirstDay;
constexpr Time kLatest = sim::real::kLastDay;

struct Validity {
  Time from;
  Time until;
  fs::path file;
  bool is_keystore = false;
};

template <std::size_t kCount>
bool is_among(const fs::path& name, const std::array<const char*, kCount>& names) {
  return algo::count(names, name.string()) != 0;
}

std::optional<Time> time_of(const ASN1_TIME* time) {
  std::tm parts{};
  if (ASN1_TIME_to_tm(time, &parts) != 1) return std::nullopt;
  return std::clamp(Time(std::chrono::seconds(::timegm(&parts))), kEarliest, kLatest);
}

// PEM may stand within other text, such as a key or a configuration.
std::vector<Validity> read_certificates(const fs::path& file) {
  const std::string bytes = os::read_or_empty(file.string());
  std::vector<Validity> out;
  const auto add = [&](X509* certificate) {
    const std::unique_ptr<X509, decltype(&X509_free)> owned(certificate, X509_free);
    if (!owned) return;
    const auto from = time_of(X509_get0_notBefore(certificate));
    const auto until = time_of(X509_get0_notAfter(certificate));
    if (from && until && *from < *until) out.push_back({*from, *until, file});
  };
  constexpr char kSequenceTag = 0x30;
  if (bytes.starts_with(kSequenceTag)) {
    const auto* start = reinterpret_cast<const unsigned char*>(bytes.data());
    add(d2i_X509(nullptr, &start, std::ssize(bytes)));
  }
  if (bytes.find("CERTIFICATE-----") != std::string::npos) {
    const std::unique_ptr<BIO, decltype(&BIO_free)> text(
        BIO_new_mem_buf(bytes.data(), static_cast<int>(bytes.size())), BIO_free);
    char no_password[] = "";  // or it might ask on the terminal
    while (text && BIO_eof(text.get()) == 0) {
      add(PEM_read_bio_X509_AUX(text.get(), nullptr, nullptr, no_password));
    }
  }
  ERR_clear_error();
  if (out.size() > kChainMax) out.clear();
  return out;
}

// The places, and then what they hold, level by level.
std::vector<fs::path> files_in(const std::vector<fs::path>& places) {
  std::deque<std::pair<fs::path, int>> left;
  for (const fs::path& place : places) left.emplace_back(place, 0);
  std::vector<fs::path> out;
  for (std::size_t entries = 0; !left.empty(); left.pop_front()) {
    const auto& [path, depth] = left.front();
    std::error_code error;
    if (fs::is_regular_file(path, error)) out.push_back(path.lexically_normal());
    if (depth == kDepthMax) continue;
    std::vector<fs::path> inside;
    for (fs::directory_iterator at(path, error), end; at != end && entries < kEntriesMax;
         at.increment(error), ++entries) {
      if (!is_among(at->path().filename(), kSkipped)) inside.push_back(at->path());
    }
    std::ranges::sort(inside);
    for (fs::path& each : inside) left.emplace_back(std::move(each), depth + 1);
  }
  return out;
}

std::vector<Validity> validities_in(const std::vector<fs::path>& places) {
  std::vector<Validity> out;
  std::size_t read_bytes = 0;
  for (const fs::path& file : files_in(places)) {
    struct ::stat about {};
    if (is_among(file.filename(), kSkipped) || ::stat(file.c_str(), &about) != 0) continue;
    const auto size = static_cast<std::size_t>(about.st_size);
    if (is_among(file.extension(), kKeystores)) {
      const Time written =
          std::clamp(Time(std::chrono::seconds(about.st_mtime)), kEarliest, kLatest);
      out.push_back({written, kLatest, file, true});
    } else if (size <= kFileBytesMax &&
               (read_bytes < kReadBytesMax || is_among(file.extension(), kUsualExtensions))) {
      read_bytes += size;
      for (Validity& each : read_certificates(file)) out.push_back(std::move(each));
    }
  }
  return out;
}

// A day, if the time is midnight.
std::string date_text(Time time) {
  const std::string text = to_text(WallTime(time.time_since_epoch()));
  return time == std::chrono::floor<days>(time) ? text.substr(0, text.find('T')) : text;
}

// The certificates that bound the time in which all of the relevant ones are valid.
struct Overlap {
  const Validity* starts_last = nullptr;
  const Validity* ends_first = nullptr;
};

// A deployment that works uses the certificates that are valid today. One that has expired or is
// still to come may be a fixture of a test, so it counts only if it overlaps with those. Next to
// them, one that ended before the default date or starts in the future never counts.
Overlap overlap_of(std::vector<Validity>& all) {
  const auto now = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
  const auto is_future = [now](const Validity& each) { return each.from > now + days(1); };
  const auto is_current = [&](const Validity& each) {
    return !is_future(each) && now < each.until;
  };
  algo::stable_sort(all, std::ranges::greater(), [&](const Validity& each) {
    return std::tuple(is_current(each), !is_future(each), each.from);
  });
  Overlap out{&all.front(), &all.front()};
  for (const Validity& each : all) {
    if (is_current(all.front()) && (is_future(each) || each.until <= sim::real::kDefaultDay))
      continue;
    if (each.until <= out.starts_last->from || each.from >= out.ends_first->until) continue;
    if (each.from > out.starts_last->from) out.starts_last = &each;
    if (each.until < out.ends_first->until) out.ends_first = &each;
  }
  return out;
}

}  // namespace
}  // namespace certificates

std::optional<CertificateDate> date_for_certificates(
    const std::vector<std::filesystem::path>& places) {
  using certificates::date_text;
  using certificates::Time;
  using std::chrono::days;
  using std::chrono::floor;
  std::vector<certificates::Validity> all = certificates::validities_in(places);
  if (all.empty()) return std::nullopt;
  const auto [first, last] = certificates::overlap_of(all);
  // For the run itself, and for faults that set clocks back or ahead.
  constexpr days kRoom(1);
  const Time usual = sim::real::kDefaultDay;
  if (first->from <= usual && usual + kRoom <= last->until) return std::nullopt;
  Time date = std::chrono::ceil<days>(first->from + kRoom);
  if (date + kRoom > last->until) date = first->from + (last->until - first->from) / 2;
  if (first->from <= usual) {
    return CertificateDate{date_text(date),
                           fmt::format("{} is valid only until {}", last->file.string(),
                                       date_text(floor<days>(last->until)))};
  }
  return CertificateDate{
      date_text(date), fmt::format("{} {} {}", first->file.string(),
                                   first->is_keystore ? "is a keystore from" : "is valid only from",
                                   date_text(floor<days>(first->from)))};
}

}  // namespace rejoin::app
