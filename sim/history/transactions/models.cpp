#include "sim/history/transactions/models.hpp"

#include <algorithm>
#include <array>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/params.hpp"

namespace rejoin::sim::history::transactions {
namespace table {
namespace {

constexpr Strength isolated(Shape shape, Order order) {
  return {.shape = shape, .order = order, .no_lost_update = true, .no_internal = true};
}

constexpr std::array<Model, 17> kModels{{
    {"read-uncommitted", "PL-1", {.shape = Shape::g0}},
    {"read-committed", "PL-2", {.shape = Shape::g1c}},
    {"monotonic-atomic-view", "", {.shape = Shape::g1c, .visibility = Visibility::monotonic}},
    {"read-atomic",
     "",
     {.shape = Shape::g1c, .no_internal = true, .visibility = Visibility::atomic}},
    {"cursor-stability", "PL-CS", {.shape = Shape::g1c, .no_lost_update = true}},
    {"consistent-view", "PL-2+", {.shape = Shape::single, .no_lost_update = true}},
    {"repeatable-read", "PL-2.99", {.shape = Shape::g2, .no_lost_update = true}},
    {"snapshot-isolation", "PL-SI", isolated(Shape::nonadjacent, Order::data)},
    {"serializable", "PL-3 conflict-serializable", isolated(Shape::g2, Order::data)},
    {"strong-session-read-uncommitted", "strong-session-PL-1", {Shape::g0, Order::process}},
    {"strong-session-read-committed", "strong-session-PL-2", {Shape::g1c, Order::process}},
    {"strong-session-snapshot-isolation", "", isolated(Shape::nonadjacent, Order::process)},
    {"strong-session-serializable", "", isolated(Shape::g2, Order::process)},
    {"strong-read-uncommitted", "strong-PL-1", {Shape::g0, Order::realtime}},
    {"strong-read-committed", "strong-PL-2", {Shape::g1c, Order::realtime}},
    {"strong-snapshot-isolation", "", isolated(Shape::nonadjacent, Order::realtime)},
    {"strict-serializable", "PL-SS strong-serializable", isolated(Shape::g2, Order::realtime)},
}};

struct Rule {
  std::string_view code;
  Strength forbidden_by{};
};

// By Anomaly. Elle counts dirty-update and incompatible-order as G1a, and future-read as G1c.
constexpr std::array<Rule, kAnomalies> kRules{{
    {"garbage-read"},
    {"duplicate-elements"},
    {"G1a", {.shape = Shape::g1c}},
    {"dirty-update", {.shape = Shape::g1c}},
    {"G1b", {.shape = Shape::g1c}},
    {"future-read", {.shape = Shape::g1c}},
    {"incompatible-order", {.shape = Shape::g1c}},
    {"internal", {.no_internal = true}},
    {"lost-update", {.no_lost_update = true}},
    {"cyclic-versions"},
}};

// Removes the first word from `text`. Empty at the end.
std::string_view take_word(std::string_view& text) {
  constexpr std::string_view kSeparators = ", :";  // a name may be an EDN keyword
  text.remove_prefix(std::min(text.find_first_not_of(kSeparators), text.size()));
  const std::string_view word = text.substr(0, text.find_first_of(kSeparators));
  text.remove_prefix(word.size());
  return word;
}

const Model* find_model(std::string_view name) {
  for (const Model& model : kModels) {
    if (same_name(model.name, name)) return &model;
    for (std::string_view rest = model.aliases; !rest.empty();) {
      if (same_name(take_word(rest), name)) return &model;
    }
  }
  return nullptr;
}

}  // namespace
}  // namespace table

bool Strength::includes(const Strength& other) const {
  return shape >= other.shape && order >= other.order &&
         (shape >= Shape::single || visibility >= other.visibility) &&
         (no_lost_update || !other.no_lost_update) && (no_internal || !other.no_internal);
}

Strength Strength::with(const Strength& other) const {
  return {.shape = std::max(shape, other.shape),
          .order = std::max(order, other.order),
          .no_lost_update = no_lost_update || other.no_lost_update,
          .no_internal = no_internal || other.no_internal,
          .visibility = std::max(visibility, other.visibility)};
}

std::span<const Model> all_models() {
  return table::kModels;
}

tl::expected<Models, std::string> parse_models(std::string_view text) {
  Models out;
  std::string problem = "no consistency model is named";
  for (auto name = table::take_word(text); !name.empty(); name = table::take_word(text)) {
    const Model* const model = table::find_model(name);
    if (model == nullptr) {
      problem = "the consistency model `" + std::string(name) + "` is not supported";
      out.clear();
      break;
    }
    if (algo::find(out, model) == out.end()) out.push_back(model);
  }
  if (!out.empty()) return out;
  return tl::unexpected(problem + "; choose from " + join(all_models(), ", ", &Model::name));
}

bool any_includes(const Models& models, const Strength& strength) {
  for (const Model* const model : models) {
    if (model->strength.includes(strength)) return true;
  }
  return false;
}

Strength forbidden_by(Anomaly anomaly) {
  return table::kRules[static_cast<std::size_t>(anomaly)].forbidden_by;
}

std::string_view code_of(Anomaly anomaly) {
  return table::kRules[static_cast<std::size_t>(anomaly)].code;
}

std::string code_of(Shape shape, Order order) {
  constexpr std::array kShapes{"G0", "G1c", "G-single", "G-nonadjacent", "G2-item"};
  constexpr std::array kOrders{"", "-process", "-realtime"};
  return std::string(kShapes[static_cast<std::size_t>(shape)]) +
         kOrders[static_cast<std::size_t>(order)];
}

}  // namespace rejoin::sim::history::transactions
