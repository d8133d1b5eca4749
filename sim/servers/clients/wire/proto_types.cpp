#include "sim/servers/clients/wire/proto_types.hpp"

#include <fmt/format.h>
#include <google/protobuf/any.pb.h>
#include <google/protobuf/duration.pb.h>
#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/empty.pb.h>
#include <google/protobuf/field_mask.pb.h>
#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/struct.pb.h>
#include <google/protobuf/timestamp.pb.h>
#include <google/protobuf/type.pb.h>
#include <google/protobuf/util/json_util.h>
#include <google/protobuf/util/type_resolver.h>
#include <google/protobuf/util/type_resolver_util.h>
#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <mutex>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/servers/clients/wire/proto_set.hpp"

namespace rejoin::sim::wire {
namespace proto_types {
namespace {

namespace pb = google::protobuf;
using Text = tl::expected<std::string, std::string>;
using Field = pb::FieldDescriptor;

constexpr int kDescribedDepthMax = 4;
constexpr const char* kUrlPrefix = "type.googleapis.com";

std::string listed(const std::vector<std::string>& names) {
  return fmt::format("{}", fmt::join(names, ", "));
}

// The first line of one of the library's messages.
std::string clause(std::string text) {
  text.erase(std::min(text.find('\n'), text.size()));
  text.erase(text.find_last_not_of(". ") + 1);
  return text.erase(0, text.find_first_not_of(": "));
}

// The JSON functions ask for every type again in each conversion, and copy it. This resolver
// converts a descriptor once, and drops the parts that they do not read.
class Resolver final : public pb::util::TypeResolver {
 public:
  explicit Resolver(const pb::DescriptorPool& pool)
      : own_(pb::util::NewTypeResolverForDescriptorPool(kUrlPrefix, &pool)),
        built_in_(pb::util::NewTypeResolverForDescriptorPool(
            kUrlPrefix, pb::DescriptorPool::generated_pool())) {}

  pb::util::Status ResolveMessageType(const std::string& url, pb::Type* type) override {
    const std::lock_guard lock(mutex_);
    if (const auto found = types_.find(url); found != types_.end()) {
      *type = found->second;
      return {};
    }
    const std::string usual = fmt::format("{}/{}", kUrlPrefix, url.substr(url.rfind('/') + 1));
    auto status = own_->ResolveMessageType(usual, type);
    // An Any may hold a well-known type that no file imports.
    if (!status.ok()) status = built_in_->ResolveMessageType(usual, type);
    if (!status.ok()) return status;
    type->clear_source_context();
    for (pb::Field& field : *type->mutable_fields()) field.clear_options();
    types_.emplace(url, *type);
    return status;
  }

  pb::util::Status ResolveEnumType(const std::string& url, pb::Enum* type) override {
    const std::lock_guard lock(mutex_);
    if (const auto found = enums_.find(url); found != enums_.end()) {
      *type = found->second;
      return {};
    }
    auto status = own_->ResolveEnumType(url, type);
    if (!status.ok()) status = built_in_->ResolveEnumType(url, type);
    if (!status.ok()) return status;
    type->clear_source_context();
    type->clear_options();
    for (pb::EnumValue& value : *type->mutable_enumvalue()) value.clear_options();
    enums_.emplace(url, *type);
    return status;
  }

 private:
  const std::unique_ptr<pb::util::TypeResolver> own_;
  const std::unique_ptr<pb::util::TypeResolver> built_in_;
  std::mutex mutex_;
  std::unordered_map<std::string, pb::Type> types_;
  std::unordered_map<std::string, pb::Enum> enums_;
};

// In JSON, a wrapper such as BytesValue is its only field.
const Field* wrapped(const pb::Descriptor& type) {
  return type.file()->name() == "google/protobuf/wrappers.proto" ? type.field(0) : nullptr;
}

// The JSON of these well-known types does not follow their fields.
bool is_free_form(const pb::Descriptor& type) {
  return type.file()->name() == "google/protobuf/struct.proto" ||
         type.well_known_type() == pb::Descriptor::WELLKNOWNTYPE_ANY;
}
bool is_text(const pb::Descriptor& type) {
  return type.well_known_type() == pb::Descriptor::WELLKNOWNTYPE_TIMESTAMP ||
         type.well_known_type() == pb::Descriptor::WELLKNOWNTYPE_DURATION ||
         type.well_known_type() == pb::Descriptor::WELLKNOWNTYPE_FIELDMASK;
}

tl::expected<const Field*, std::string> field_named(const pb::Descriptor& type,
                                                    std::string_view name) {
  std::vector<std::string> names;
  for (int at = 0; at < type.field_count(); ++at) {
    const Field* const field = type.field(at);
    if (field->name() == name || field->json_name() == name) return field;
    names.push_back(field->name());
  }
  return tl::unexpected(
      fmt::format("{} has no field `{}` ({})", type.full_name(), name,
                  names.empty() ? "it has no fields" : "its fields are " + listed(names)));
}

tl::expected<ProtoField, std::string> field_at(const pb::Descriptor* type,
                                               std::string_view pointer) {
  if (!pointer.empty() && pointer[0] != '/') {
    return tl::unexpected(fmt::format("`{}` is not a JSON pointer", pointer));
  }
  ProtoField found{.kind = ProtoField::Kind::other};
  const Field* field = nullptr;
  bool is_collection = false;
  while (!pointer.empty()) {
    const std::string_view step = pointer.substr(1, pointer.find('/', 1) - 1);
    pointer.remove_prefix(step.size() + 1);
    std::string_view name = step;
    if (is_collection) {
      const bool is_index = !step.empty() && step.find_first_not_of("0123456789") == step.npos;
      if (field->is_map()) {
        field = type->map_value();
      } else if (!is_index && !step.starts_with('{')) {
        return tl::unexpected(
            fmt::format("{0} is a list, so an index must follow it, as in {0}/0", found.pointer));
      }
      is_collection = false;
    } else if (type != nullptr && is_free_form(*type)) {
      found.pointer += fmt::format("/{}{}", step, pointer);
      return found;
    } else if (type == nullptr || is_text(*type) || wrapped(*type) != nullptr) {
      return tl::unexpected(fmt::format("{} is a single value, and has no field `{}`",
                                        field != nullptr ? found.pointer : "the message", step));
    } else {
      const auto next = field_named(*type, step);
      if (!next) return tl::unexpected(next.error());
      field = *next;
      name = field->name();
      is_collection = field->is_repeated();
    }
    type = field->message_type();
    (found.pointer += '/') += name;
  }
  if (type != nullptr) field = wrapped(*type);
  if (is_collection || field == nullptr) return found;
  if (field->type() == Field::TYPE_BYTES) found.kind = ProtoField::Kind::bytes;
  if (field->type() == Field::TYPE_STRING) found.kind = ProtoField::Kind::string;
  return found;
}

// Names are identifiers, so they need no escaping.
std::string shape(const pb::Descriptor& type, int depth) {
  if (const Field* const value = wrapped(type)) return fmt::format("\"{}\"", value->type_name());
  if (is_text(type)) return fmt::format("\"{}\"", type.full_name());
  if (is_free_form(type) || depth == kDescribedDepthMax) return "\"message\"";
  std::vector<std::string> members;
  for (int at = 0; at < type.field_count(); ++at) {
    const Field& field = *type.field(at);
    std::string value = field.is_map() ? "\"map\""
                        : field.message_type() != nullptr
                            ? shape(*field.message_type(), depth + 1)
                            : fmt::format("\"{}\"", field.type_name());
    if (field.is_repeated() && !field.is_map()) value = fmt::format("[{}]", value);
    members.push_back(fmt::format("\"{}\": {}", field.name(), value));
  }
  return fmt::format("{{{}}}", listed(members));
}

class Method final : public ProtoMethod {
 public:
  Method(const pb::MethodDescriptor& method, Resolver& resolver, const pb::Message& response)
      : method_(method),
        resolver_(resolver),
        response_(response),
        name_(fmt::format("{}/{}", method.service()->full_name(), method.name())),
        request_url_(fmt::format("{}/{}", kUrlPrefix, method.input_type()->full_name())),
        response_url_(fmt::format("{}/{}", kUrlPrefix, method.output_type()->full_name())) {}

  const std::string& name() const override { return name_; }

  Text encode(std::string_view json) const override {
    if (json.find_first_not_of(" \t\r\n") == json.npos) json = "{}";
    std::string message;
    const auto error = failure([&] {
      return pb::util::JsonToBinaryString(&resolver_, request_url_, {json.data(), json.size()},
                                          &message);
    });
    if (!error) return message;
    return tl::unexpected(
        fmt::format("the JSON is not a valid {}: {}", method_.input_type()->full_name(), *error));
  }

  Text decode(std::string_view message) const override {
    std::string json;
    const auto error = failure([&] {
      // The converter accepts truncated messages, and prints fields as often and in the order in
      // which they arrive. Parsing first checks the message, merges its fields and sorts its maps.
      pb::Arena arena;
      pb::Message* const parsed = response_.New(&arena);
      if (!parsed->ParsePartialFromArray(message.data(), static_cast<int>(message.size()))) {
        return pb::util::InvalidArgumentError("its bytes cannot be parsed");
      }
      std::string canonical(parsed->ByteSizeLong(), '\0');
      {
        pb::io::ArrayOutputStream stream(canonical.data(), static_cast<int>(canonical.size()));
        pb::io::CodedOutputStream coded(&stream);
        coded.SetSerializationDeterministic(true);
        parsed->SerializeWithCachedSizes(&coded);
      }
      pb::util::JsonPrintOptions options;
      options.always_print_primitive_fields = true;
      options.preserve_proto_field_names = true;
      return pb::util::BinaryToJsonString(&resolver_, response_url_, canonical, &json, options);
    });
    if (!error) return json;
    return tl::unexpected(
        fmt::format("the reply is not a valid {}: {}", method_.output_type()->full_name(), *error));
  }

  tl::expected<ProtoField, std::string> request_field(std::string_view pointer) const override {
    return field_at(method_.input_type(), pointer);
  }
  tl::expected<ProtoField, std::string> response_field(std::string_view pointer) const override {
    return field_at(method_.output_type(), pointer);
  }

  [[nodiscard]] std::string describe() const {
    return fmt::format(R"({{"method": "{}", "request": {}, "response": {}}})", name_,
                       shape(*method_.input_type(), 0), shape(*method_.output_type(), 0));
  }

 private:
  // The library throws when one of its own assertions fails.
  static std::optional<std::string> failure(const auto& convert) {
    try {
      const pb::util::Status status = convert();
      if (status.ok()) return std::nullopt;
      return clause(std::string(status.message()));
    } catch (const std::exception& error) {
      return clause(error.what());
    }
  }

  const pb::MethodDescriptor& method_;
  Resolver& resolver_;
  const pb::Message& response_;
  const std::string name_;
  const std::string request_url_;
  const std::string response_url_;
};

class Types final : public ProtoTypes {
 public:
  explicit Types(const ProtoSet& set) : sources_(set.sources) {}

  tl::expected<const ProtoMethod*, std::string> method(std::string_view name) const override {
    for (const Method& method : methods_) {
      if (method.name() == name) return &method;
    }
    if (const auto found = unusable_.find(name); found != unusable_.end()) {
      return tl::unexpected(found->second);
    }
    std::vector<std::string> names;
    for (const Method& method : methods_) names.push_back(method.name());
    return tl::unexpected(fmt::format(
        "there is no method {} ({}){}", name,
        names.empty() ? "there are no unary methods" : "the methods are " + listed(names),
        first_error.empty() ? "" : ", and a file was left out: " + first_error));
  }

  std::string describe() const override {
    std::vector<std::string> all;
    for (const Method& method : methods_) all.push_back(method.describe());
    return fmt::format("[{}]", listed(all));
  }

  std::vector<std::pair<std::string, std::string>> sources() const override { return sources_; }

  void add(const pb::ServiceDescriptor& service) {
    for (int at = 0; at < service.method_count(); ++at) {
      const pb::MethodDescriptor& method = *service.method(at);
      const std::string name = fmt::format("{}/{}", service.full_name(), method.name());
      if (method.client_streaming() || method.server_streaming()) {
        unusable_[name] = name + " is a stream, and only unary methods can be called";
      } else if (const auto missing = missing_type(method)) {
        unusable_[name] = fmt::format("{} needs the type {}", name, *missing);
      } else {
        methods_.emplace_back(method, resolver_, *factory_.GetPrototype(method.output_type()));
      }
    }
  }

  pb::DescriptorPool pool;
  std::string first_error;

 private:
  // The pool has placeholders for missing types and files, but does not find them by name.
  [[nodiscard]] std::optional<std::string> missing_type(const pb::MethodDescriptor& method) const {
    TreeSet<const pb::Descriptor*> seen;
    std::vector<std::pair<const pb::Descriptor*, const pb::FileDescriptor*>> open{
        {method.output_type(), method.file()}, {method.input_type(), method.file()}};
    while (!open.empty()) {
      const auto [type, user] = open.back();
      open.pop_back();
      if (!seen.insert(type).second) continue;
      if (pool.FindMessageTypeByName(type->full_name()) != type) {
        return why_missing(type->full_name(), *user);
      }
      for (int at = 0; at < type->field_count(); ++at) {
        const Field& field = *type->field(at);
        if (field.message_type() != nullptr) open.emplace_back(field.message_type(), type->file());
        const pb::EnumDescriptor* const values = field.enum_type();
        if (values != nullptr && pool.FindEnumTypeByName(values->full_name()) != values) {
          return why_missing(values->full_name(), *type->file());
        }
      }
    }
    return std::nullopt;
  }

  [[nodiscard]] std::string why_missing(const std::string& type,
                                        const pb::FileDescriptor& user) const {
    std::vector<std::string> imports;
    for (int at = 0; at < user.dependency_count(); ++at) {
      const std::string& import = user.dependency(at)->name();
      if (pool.FindFileByName(import) == nullptr) imports.push_back(import);
    }
    if (imports.empty()) {
      return fmt::format("{}, which neither {} nor its imports define", type, user.name());
    }
    return fmt::format("{}, but these imports of {} are missing: {}", type, user.name(),
                       listed(imports));
  }

  const std::vector<std::pair<std::string, std::string>> sources_;
  pb::DynamicMessageFactory factory_;
  Resolver resolver_{pool};
  std::deque<Method> methods_;
  TreeMap<std::string, std::string> unusable_;
};

class Builder final : private pb::DescriptorPool::ErrorCollector {
 public:
  Builder(ProtoSet& set, Types& types) : set_(set), types_(types) {}

  // Returns whether every import is there. Go servers register files under other names than their
  // imports use, and users copy files out of their directories.
  bool link_imports() {
    const auto base = [](std::string_view name) { return name.substr(name.rfind('/') + 1); };
    bool is_complete = true;
    for (pb::FileDescriptorProto& file : set_.files) {
      for (std::string& import : *file.mutable_dependency()) {
        if (set_.find(import) != nullptr || ProtoSet::is_built_in(import)) continue;
        const auto other = algo::find_if(set_.files, [&](const auto& candidate) {
          TreeSet<std::string> seen;
          return base(candidate.name()) == base(import) &&
                 algo::count(file.dependency(), candidate.name()) == 0 &&
                 !reaches(candidate.name(), file.name(), seen);
        });
        is_complete = false;  // Even a file of that name may be unrelated.
        if (other != set_.files.end()) import = other->name();
      }
    }
    return is_complete;
  }

  void build(const std::string& name) {
    if (!started_.insert(name).second) return;
    pb::FileDescriptorProto built_in;
    const pb::FileDescriptorProto* file = set_.find(name);
    if (ProtoSet::is_built_in(name)) {
      pb::DescriptorPool::generated_pool()->FindFileByName(name)->CopyTo(&built_in);
      file = &built_in;
    }
    if (file == nullptr) return;
    for (const std::string& import : file->dependency()) {
      TreeSet<std::string> seen;
      if (started_.contains(import) && types_.pool.FindFileByName(import) == nullptr &&
          reaches(import, name, seen)) {
        AddError(name, "", file, OTHER, fmt::format("The import of {} forms a cycle.", import));
      }
      build(import);
    }
    types_.pool.BuildFileCollectingErrors(*file, this);
  }

 private:
  bool reaches(const std::string& from, const std::string& to, TreeSet<std::string>& seen) {
    if (from == to) return true;
    const pb::FileDescriptorProto* const file = set_.find(from);
    return file != nullptr && seen.insert(from).second &&
           algo::any_of(file->dependency(),
                        [&](const auto& import) { return reaches(import, to, seen); });
  }

  void AddError(const std::string& file, const std::string&, const pb::Message* element,
                ErrorLocation part, const std::string& message) override {
    if (!types_.first_error.empty()) return;
    int line = 0;
    int column = 0;
    const bool has_place = set_.locations.Find(element, part, &line, &column);
    types_.first_error =
        fmt::format("{}{}: {}", file, has_place ? fmt::format(":{}:{}", line + 1, column + 1) : "",
                    clause(message));
  }

  ProtoSet& set_;
  Types& types_;
  TreeSet<std::string> started_;
};

}  // namespace
}  // namespace proto_types

ProtoSet::ProtoSet() {
  [[maybe_unused]] static auto* const previous = google::protobuf::SetLogHandler(nullptr);
}

bool ProtoSet::is_built_in(const std::string& name) {
  // A static library contributes only the files that something refers to.
  namespace pb = google::protobuf;
  for (const pb::Descriptor* (*const link)() :
       {pb::Any::descriptor, pb::BoolValue::descriptor, pb::Duration::descriptor,
        pb::Empty::descriptor, pb::FieldMask::descriptor, pb::Struct::descriptor,
        pb::Timestamp::descriptor})
    (void)link();
  return name.starts_with("google/protobuf/") &&
         google::protobuf::DescriptorPool::generated_pool()->FindFileByName(name) != nullptr;
}

google::protobuf::FileDescriptorProto* ProtoSet::find(std::string_view name) {
  const auto found = algo::find_if(files, [&](const auto& file) { return file.name() == name; });
  return found == files.end() ? nullptr : &*found;
}

ProtoTypes::Made ProtoSet::build() try {
  const auto types = std::make_shared<proto_types::Types>(*this);
  proto_types::Builder builder(*this, *types);
  // With every import at hand, an unknown type is a mistake, which the pool reports with its line.
  if (!builder.link_imports() || served) types->pool.AllowUnknownDependencies();
  bool has_service = false;
  for (const auto& file : files) {
    builder.build(file.name());
    const auto* const built = types->pool.FindFileByName(file.name());
    for (int at = 0; built != nullptr && at < built->service_count(); ++at) {
      if (served && algo::count(*served, built->service(at)->full_name()) == 0) continue;
      types->add(*built->service(at));
      has_service = true;
    }
  }
  if (types->first_error.empty() || (served && has_service)) return types;
  return tl::unexpected(types->first_error);
} catch (const google::protobuf::FatalException& error) {
  return tl::unexpected("libprotobuf rejects the types: " + proto_types::clause(error.what()));
}

}  // namespace rejoin::sim::wire
