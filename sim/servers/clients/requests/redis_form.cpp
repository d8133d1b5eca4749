// Commands in the Redis protocol (RESP2), and what their replies mean.
#include <algorithm>
#include <charconv>
#include <functional>
#include <initializer_list>
#include <memory>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/excerpt.hpp"
#include "model/input_error.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "sim/servers/clients/requests/request_form.hpp"

namespace rejoin::sim::real {

namespace redis_form {
namespace {

// One reply. The elements of an array follow it as items of their own.
struct Item {
  char type = 0;            // one of `+-:$*`
  std::int64_t number = 0;  // the integer, or the length of a bulk string or an array
  std::string_view text{};  // the rest of the line, or the bulk string
  [[nodiscard]] bool is_nil() const { return (type == '$' || type == '*') && number < 0; }
};

struct Whole {
  Item item;
  std::vector<Whole> elements{};

  [[nodiscard]] bool has_error() const {
    return item.type == '-' || algo::any_of(elements, &Whole::has_error);
  }
  [[nodiscard]] history::Datum datum() const {
    if (item.is_nil()) return {};
    if (item.type == ':') return history::Datum::integer(item.number);
    if (item.type != '*') return history::Datum::text(std::string(item.text));
    std::vector<history::Datum> items;
    items.reserve(elements.size());
    for (const Whole& each : elements) items.push_back(each.datum());
    return history::Datum::list(std::move(items));
  }
};

class Scan {
 public:
  explicit Scan(std::string_view bytes) : rest_(bytes) {}
  [[nodiscard]] bool is_malformed() const { return is_malformed_; }
  [[nodiscard]] std::size_t bytes_left() const { return rest_.size(); }

  // None: the item is incomplete or malformed.
  [[nodiscard]] std::optional<Item> next() {
    constexpr std::size_t kLineMax = 65'536;
    if (rest_.empty()) return std::nullopt;
    Item out{.type = rest_.front()};
    if (std::string_view("+-:$*").find(out.type) == std::string_view::npos) return malformed();
    // A simple string may be a value, so only the limit of the whole reply applies to it.
    const std::size_t most = out.type == '+' ? kReplyBytesMax : kLineMax;
    const std::size_t end = rest_.substr(0, most).find("\r\n");
    if (end == std::string_view::npos) return rest_.size() < most ? std::nullopt : malformed();
    out.text = rest_.substr(1, end - 1);
    rest_.remove_prefix(end + 2);
    if (out.type == '+' || out.type == '-') return out;
    const char* const last = out.text.data() + out.text.size();
    const auto [stop, error] = std::from_chars(out.text.data(), last, out.number);
    if (error != std::errc{} || stop != last) return malformed();
    if (out.type != ':' && out.number < -1) return malformed();
    if (out.type != '$' || out.is_nil()) return out;
    const auto size = static_cast<std::size_t>(out.number);
    if (rest_.size() < size + 2) return std::nullopt;
    if (rest_.substr(size, 2) != "\r\n") return malformed();
    out.text = rest_.substr(0, size);
    rest_.remove_prefix(size + 2);
    return out;
  }

  // A reply with all of its elements. None: it is incomplete or malformed.
  [[nodiscard]] std::optional<Whole> next_whole(unsigned depth = 0) {
    constexpr unsigned kDepthMax = 32;
    const std::optional<Item> item = depth == kDepthMax ? malformed() : next();
    if (!item) return std::nullopt;
    Whole out{.item = *item};
    for (std::int64_t n = 0; item->type == '*' && n < item->number; ++n) {
      auto element = next_whole(depth + 1);
      if (!element) return std::nullopt;
      out.elements.push_back(*std::move(element));
    }
    return out;
  }

 private:
  std::optional<Item> malformed() {
    is_malformed_ = true;
    return std::nullopt;
  }
  std::string_view rest_;
  bool is_malformed_ = false;
};

std::string shown(const Item& item) {
  if (item.is_nil()) return "nil";
  return item.type == '-' ? '-' + std::string(item.text) : item.type + excerpt(item.text);
}

// `MOVED 3999 10.0.0.2:6379`, or the same with ASK (Redis cluster specification, "Redirection and
// resharding"). An empty host is that of the node that replied.
std::optional<Route> redirect_in(std::string_view error, const Route& sent) {
  std::istringstream words{std::string(error)};
  std::string code;
  std::string slot;
  std::string endpoint;
  words >> code >> slot >> endpoint;
  const std::size_t colon = endpoint.rfind(':');
  if ((code != "MOVED" && code != "ASK") || colon == std::string::npos) return std::nullopt;
  const auto port = parse_port(endpoint.substr(colon + 1));
  if (!port) return std::nullopt;
  std::string host = endpoint.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  return Route{
      .host = host.empty() ? sent.host : ascii_lower(host), .port = *port, .asking = code == "ASK"};
}

constexpr const char* kMalformed = "the reply is not in the Redis protocol";
constexpr std::string_view kAsking = "*1\r\n$6\r\nASKING\r\n";

// Collects the replies to some commands. It looks at each item once, however the bytes arrive.
class Replies {
 public:
  explicit Replies(std::size_t count) : items_left_(count), items_(count) {}

  // True once all are complete.
  [[nodiscard]] bool add(std::string_view data) {
    // A parsed item takes far more memory than its few bytes.
    constexpr std::uint64_t kItemsMax = 1'000'000;
    bytes_ += data;
    Scan scan(std::string_view(bytes_).substr(scanned_));
    for (; items_left_ != 0; --items_left_) {
      const std::optional<Item> item = scan.next();
      if (scan.is_malformed()) problem_ = kMalformed;
      if (!item) return false;
      scanned_ = bytes_.size() - scan.bytes_left();
      if (item->type != '*' || item->is_nil()) continue;
      items_left_ += static_cast<std::uint64_t>(item->number);
      items_ += static_cast<std::uint64_t>(item->number);
      if (items_ <= kItemsMax) continue;
      problem_ = "the reply has more than a million elements";
      return false;
    }
    return true;
  }
  // After `add` has returned false. None: more may come.
  [[nodiscard]] std::optional<Response> failure(StreamState state) const {
    if (problem_ != nullptr) return Response::broken(problem_, true);
    if (state == StreamState::open) return std::nullopt;
    return Response::broken("the connection ended without a complete reply",
                            !bytes_.empty() && state == StreamState::closed);
  }
  [[nodiscard]] std::string_view bytes() const { return bytes_; }

 private:
  std::string bytes_;
  std::size_t scanned_ = 0;
  std::uint64_t items_left_;
  std::uint64_t items_;
  const char* problem_ = nullptr;
};

using Words = std::vector<std::string>;

std::string encoded(const Words& words, const Placeholders& values) {
  std::string out = '*' + std::to_string(words.size()) + "\r\n";
  for (const std::string& each : words) {
    const std::string word = fill_word(each, values);
    out += '$' + std::to_string(word.size()) + "\r\n" + word + "\r\n";
  }
  return out;
}

// Why the reply to a command beside the main one is no success. Empty: it is one.
std::string shortfall_of(const Words& words, const Whole& reply) {
  bool is_short = reply.has_error();
  // These return the numbers of copies that they got, for the numbers in their first arguments.
  if (is_any_of(ascii_lower(words.front()), {"wait", "waitaof"})) {
    const auto counts = reply.elements.empty() ? std::span(&reply, 1) : std::span(reply.elements);
    for (std::size_t n = 0; n < counts.size() && !is_short; ++n) {
      const auto wanted = parse_number<std::int64_t>(n + 1 < words.size() ? words[n + 1] : "");
      is_short = !wanted || counts[n].item.type != ':' || counts[n].item.number < *wanted;
    }
  }
  return is_short ? "the reply " + shown(reply.item) + " to " + excerpt(words.front()) : "";
}

class RedisForm final : public RequestForm {
 public:
  // The commands are sent together on one connection. The reply to `main` is that of the request.
  RedisForm(Basis basis, std::vector<Words> commands, std::size_t main)
      : RequestForm(std::move(basis)),
        commands_(std::move(commands)),
        main_(main),
        words_(commands_.at(main)),
        command_(ascii_lower(words_.front())) {}

  [[nodiscard]] Exchange begin(std::span<const Invocation> invocations,
                               const Sending& sending) const override {
    std::string bytes;
    std::size_t asking_at =
        0;  // ASKING applies only to the command or transaction that follows it.
    for (const Invocation& each : invocations) {
      const RedisForm& form = form_of(each);
      if (invocations.size() > 1 && form.commands_.size() > 1)
        throw InputError('`' + form.name() +
                         "` has several commands, which no transaction can use");
      for (const Words& words : form.commands_) {
        if (invocations.size() == 1 && &words == &words_) asking_at = bytes.size();
        bytes += encoded(words, form.values_of(each));
      }
    }
    if (invocations.size() > 1) bytes = "*1\r\n$5\r\nMULTI\r\n" + bytes + "*1\r\n$4\r\nEXEC\r\n";
    if (sending.route.asking) bytes.insert(asking_at, kAsking);
    return StreamExchange{
        .request = authentication() + bytes,
        .receive = [this, all = std::vector(invocations.begin(), invocations.end()),
                    route = sending.route,
                    replies = Replies(prelude_size(sending.route) + reply_count(invocations))](
                       std::string_view data, StreamState state) mutable {
          return replies.add(data) ? read(all, route, replies.bytes()) : replies.failure(state);
        }};
  }

  // These commands change the state of their connection, or depend on its earlier commands.
  [[nodiscard]] bool can_share_connection() const override {
    return commands_.size() == 1 && !command_.ends_with("subscribe") &&
           command_.find('{') == std::string::npos &&
           !is_any_of(command_, {"asking", "auth", "client", "hello", "monitor", "multi", "psync",
                                 "quit", "readonly", "replconf", "reset", "script", "select",
                                 "sync", "wait", "waitaof", "watch"});
  }

 private:
  static const RedisForm& form_of(const Invocation& invocation) {
    return dynamic_cast<const RedisForm&>(*invocation.form);
  }

  // If AUTH or ASKING fails, the reply to the request shows that.
  [[nodiscard]] std::string authentication() const {
    const std::vector<std::string>& auth = options().auth;
    std::string out =
        auth.empty() ? "" : '*' + std::to_string(auth.size() + 1) + "\r\n$4\r\nAUTH\r\n";
    for (const std::string& word : auth)
      out += '$' + std::to_string(word.size()) + "\r\n" + word + "\r\n";
    return out;
  }
  [[nodiscard]] std::size_t prelude_size(const Route& sent) const {
    return (options().auth.empty() ? 0U : 1U) + (sent.asking ? 1U : 0U);
  }
  [[nodiscard]] std::size_t reply_count(std::span<const Invocation> invocations) const {
    return invocations.size() == 1 ? commands_.size() : invocations.size() + 2;
  }

  [[nodiscard]] std::optional<Response> read(const std::vector<Invocation>& invocations,
                                             const Route& sent, std::string_view received) const {
    const std::size_t count = reply_count(invocations);
    Scan scan(received);
    std::vector<Whole> replies;
    for (std::size_t n = 0; n < prelude_size(sent) + count; ++n) {
      auto next = scan.next_whole();
      if (!next) return Response::broken(kMalformed, true);
      if (n != 0 || options().auth.empty()) replies.push_back(*std::move(next));
    }
    const auto asking_at = static_cast<std::ptrdiff_t>(invocations.size() == 1 ? main_ : 0);
    if (sent.asking) replies.erase(replies.begin() + asking_at);
    Response out = invocations.size() > 1
                       ? response_of_exec(invocations, replies, sent)
                       : response_of_commands(invocations.front(), replies, sent);
    // After a failed transaction or ASKING, the connection may still have their state.
    out.keeps_connection = out.is_complete && !sent.asking && scan.bytes_left() == 0;
    return out;
  }

  // If another command fails, the main one has still run, but not as the request means it.
  [[nodiscard]] Response response_of_commands(const Invocation& invocation,
                                              const std::vector<Whole>& replies,
                                              const Route& sent) const {
    Response out = response_for(invocation, replies[main_], sent);
    for (std::size_t i = 0; i < commands_.size() && !out.is_error; ++i) {
      const std::string why = i == main_ ? "" : shortfall_of(commands_[i], replies[i]);
      if (!why.empty()) return Response::broken(why, false);
    }
    return out;
  }

  // `replies`: to MULTI, to each command, and to EXEC.
  static Response response_of_exec(const std::vector<Invocation>& invocations,
                                   const std::vector<Whole>& replies, const Route& sent) {
    const Item& multi = replies.front().item;
    const Whole& exec = replies.back();
    // Then the commands were not queued, and each may have run alone.
    if (multi.type != '+') return Response::broken(shown(multi) + " to MULTI", false);
    // Redis discards a transaction if it rejects a command while queuing, or rejects EXEC itself
    // (execCommand in multi.c, processCommand in server.c).
    const bool is_discarded = exec.item.type == '-' && (exec.item.text.starts_with("EXECABORT") ||
                                                        rejects_before_running(exec.item.text));
    if (is_discarded || (exec.item.type == '*' && exec.item.is_nil())) {
      const auto first = algo::find_if(replies, &Whole::has_error);
      const Item& cause = first == replies.end() ? exec.item : first->item;
      if (auto next = redirect_in(cause.text, sent)) return {.why = shown(cause), .redirect = next};
      return Response::unsent("the transaction was discarded: " + shown(cause));
    }
    if (exec.elements.size() != invocations.size())
      return Response::broken(shown(exec.item) + " to EXEC", true);
    Response out{.is_complete = true};
    for (std::size_t i = 0; i < invocations.size(); ++i)
      out.parts.push_back(
          form_of(invocations[i]).response_for(invocations[i], exec.elements[i], sent));
    return out;
  }

  [[nodiscard]] Response response_for(const Invocation& invocation, const Whole& whole,
                                      const Route& sent) const {
    // MGET, HMGET and LRANGE wrap the value of one key in an array.
    const bool is_wrapped = invocation.wanted == Invocation::Wanted::value &&
                            whole.elements.size() == 1 && !has_index_as_output();
    const Whole& reply = is_wrapped ? whole.elements.front() : whole;
    const Item& item = reply.item;
    Response out{.meaning = Meaning::success,
                 .why = "the reply " + shown(item) + " to " + excerpt(words_.front()),
                 .is_complete = true,
                 .content = reply.datum()};
    if (item.type == '-') {
      out.is_error = true;
      out.why = shown(item);
      out.code = item.text.substr(0, item.text.find(' '));
      out.redirect = redirect_in(item.text, sent);
      out.meaning = meaning_of_code(out.code, invocation.intent,
                                    had_no_effect(item.text) ? Meaning::refused : Meaning::unknown);
      return out;
    }
    if (reply.has_error() && invocation.intent != Intent::probe)
      return Response::broken("an element is an error", false);
    const auto reject = [&out](const char* why) {
      out.meaning = Meaning::unknown;
      out.why += why;
      out.is_rejected = true;
    };
    if (invocation.wanted == Invocation::Wanted::value) {
      if (item.is_nil() || (item.type == '*' && item.number == 0)) {
        out.meaning = Meaning::missing;
      } else if (item.type == ':' || (item.type == '*' && !rules.output)) {
        reject(" is not a single value");
      }
    } else if (has_effect(invocation.intent) && invocation.wanted == Invocation::Wanted::nothing) {
      // The reply of these is a sum, or a count that is 0 if the set already was as requested.
      const bool is_counted = invocation.is_function && item.type == ':' &&
                              is_any_of(command_, {"incrby", "decrby", "hincrby", "sadd", "srem"});
      const std::optional<bool> written = is_counted ? true : was_written(item);
      if (!written && !rules.output) reject(" is not known to be an acknowledgement");
      if (written == false) {
        out.meaning = Meaning::refused;
        out.why += " means not written";
      }
    }
    return out;
  }

  [[nodiscard]] bool has_index_as_output() const {
    return rules.output_field == "output" && rules.output && rules.output->name.starts_with("/0");
  }

  // Even a script has not started if it gets one of these.
  static bool rejects_before_running(std::string_view error) {
    return is_any_of(error.substr(0, error.find(' ')),
                     {"ASK", "BUSY", "CROSSSLOT", "DENIED", "LOADING", "MOVED", "NOAUTH",
                      "NOSCRIPT", "TRYAGAIN"}) ||
           error.starts_with("ERR max number of clients");
  }

  // Redis sends these errors before it executes a command (processCommand in server.c,
  // clusterRedirectClient in cluster.c), or when the command has only checked its arguments.
  [[nodiscard]] bool had_no_effect(std::string_view error) const {
    if (rejects_before_running(error)) return true;
    const std::string_view code = error.substr(0, error.find(' '));
    // A script passes on the error of any command in it, and earlier writes are not rolled back.
    if (is_any_of(command_, {"eval", "evalsha", "fcall"})) return false;
    return is_any_of(code, {"CLUSTERDOWN", "MASTERDOWN", "MISCONF", "NOPERM", "NOREPLICAS", "OOM",
                            "READONLY", "WRONGTYPE"}) ||
           error.starts_with("ERR unknown command") || error.starts_with("ERR syntax error") ||
           error.starts_with("ERR wrong number of arguments");
  }

  // Of `SET key value [options]`.
  [[nodiscard]] bool has_option(std::string_view option) const {
    for (std::size_t n = 3; n < words_.size(); ++n) {
      if (ascii_lower(words_[n]) == option) return true;
    }
    return false;
  }

  // For a reply that is not an error. None: it does not tell.
  [[nodiscard]] std::optional<bool> was_written(const Item& item) const {
    if (command_ == "set" && item.type == '$' && has_option("get")) {
      // The reply is the previous value, from which a condition on it can be evaluated.
      if (has_option("nx")) return item.is_nil();
      if (has_option("xx")) return !item.is_nil();
      for (const std::string_view condition : {"ifeq", "ifne", "ifdeq", "ifdne"}) {
        if (has_option(condition)) return std::nullopt;
      }
      return true;
    }
    if (item.is_nil() || (item.type == ':' && item.number == 0)) {
      if (is_any_of(command_,
                    {"set", "setnx", "msetnx", "hsetnx", "lpushx", "rpushx", "json.set"})) {
        return false;
      }
      // These report that a field was replaced, or that there was no previous value.
      if (is_any_of(command_, {"hset", "getset", "del", "unlink", "hdel", "getdel", "json.del"})) {
        return true;
      }
      return std::nullopt;
    }
    if (item.type == '$' || (item.type == ':' && item.number > 0)) return true;
    if (item.type == '+' && item.text == "OK") return true;
    return std::nullopt;
  }

  const std::vector<Words> commands_;
  const std::size_t main_;
  const Words& words_;         // of the main command
  const std::string command_;  // in lower case
};

}  // namespace
}  // namespace redis_form

ParsedForm parse_redis_form(RequestForm::Basis basis, std::string_view rest) {
  std::vector<redis_form::Words> commands(1);
  for (rest = trimmed(rest, " \t\r\n"); !rest.empty(); rest = trimmed(rest, " \t\r\n")) {
    if (!rest.starts_with('\'')) {
      std::string word = take_word(rest);
      const bool precedes_command = !rest.empty() && rest.front() >= 'A' && rest.front() <= 'Z';
      if (word.size() > 1 && word.ends_with(';') && precedes_command)
        return tl::unexpected("has " + excerpt(word, "`") +
                              "; put a space before the `;` between commands");
      word == ";" ? void(commands.emplace_back()) : commands.back().push_back(std::move(word));
      continue;
    }
    const std::size_t end = rest.find('\'', 1);
    if (end == rest.npos ||
        (end + 1 < rest.size() && rest[end + 1] != ' ' && rest[end + 1] != '\n'))
      return tl::unexpected(std::string("has a word in single quotes that does not end with one"));
    commands.back().emplace_back(rest.substr(1, end - 1));
    rest.remove_prefix(end + 1);
  }
  if (algo::any_of(commands, &redis_form::Words::empty))
    return tl::unexpected(std::string("names no command, as `redis :6379 GET {key}` does"));
  const auto has_placeholder = [](const redis_form::Words& words) {
    return algo::any_of(placeholders_in(join(words, " ")), std::not_fn(is_variable));
  };
  if (algo::count_if(commands, has_placeholder) > 1)
    return tl::unexpected(
        std::string("has placeholders in several commands; only one may have any"));
  const auto is_multi = [](const auto& words) { return ascii_lower(words.front()) == "multi"; };
  if (commands.size() > 1 && algo::any_of(commands, is_multi))
    return tl::unexpected(std::string("has MULTI among its commands; use a script instead"));
  const auto main = std::ranges::find_if(commands.begin(), commands.end() - 1, has_placeholder);
  const auto index = static_cast<std::size_t>(main - commands.begin());
  return std::make_unique<redis_form::RedisForm>(std::move(basis), std::move(commands), index);
}

}  // namespace rejoin::sim::real
