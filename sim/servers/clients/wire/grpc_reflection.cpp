// The messages are those of grpc/reflection/v1/reflection.proto; v1alpha has the same ones.
#include "sim/servers/clients/wire/grpc_reflection.hpp"

#include <fmt/core.h>
#include <google/protobuf/unknown_field_set.h>

#include <algorithm>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/servers/clients/wire/proto_set.hpp"

namespace rejoin::sim::wire {
namespace grpc_reflection {
namespace {

namespace pb = google::protobuf;

constexpr std::size_t kCallsMax = 500;

// The numbers of fields in ServerReflectionRequest and ServerReflectionResponse.
enum class Ask : std::uint8_t {
  file_by_filename = 3,
  file_containing_symbol = 4,
  list_services = 7
};
constexpr int kFileDescriptorResponse = 4;
constexpr int kListServicesResponse = 6;

using Question = std::pair<Ask, std::string>;

// The strings or messages at a path of field numbers. None: the message is not valid.
std::optional<std::vector<std::string>> values_at(const std::string& message,
                                                  std::initializer_list<int> path) {
  std::vector<std::string> values{message};
  for (const int number : path) {
    for (const std::string& outer : std::exchange(values, {})) {
      pb::UnknownFieldSet fields;
      if (!fields.ParseFromString(outer)) return std::nullopt;
      for (int at = 0; at < fields.field_count(); ++at) {
        const pb::UnknownField& field = fields.field(at);
        if (field.number() == number && field.type() == pb::UnknownField::TYPE_LENGTH_DELIMITED) {
          values.push_back(field.length_delimited());
        }
      }
    }
  }
  return values;
}

// Collects the full names of the types that `messages` define and use.
void collect(const std::string& scope, const pb::RepeatedPtrField<pb::DescriptorProto>& messages,
             TreeSet<std::string>& defined, TreeSet<std::string>& used) {
  for (const pb::DescriptorProto& message : messages) {
    const std::string name = scope + '.' + message.name();
    defined.insert(name);
    for (const auto& values : message.enum_type()) defined.insert(name + '.' + values.name());
    for (const auto& field : message.field()) used.insert(field.type_name());
    collect(name, message.nested_type(), defined, used);
  }
}

}  // namespace
}  // namespace grpc_reflection

struct GrpcReflection::Impl {
  using Ask = grpc_reflection::Ask;

  bool is_alpha = false;
  grpc_reflection::Question question{Ask::list_services, "*"};
  TreeSet<grpc_reflection::Question> asked{};
  ProtoSet set{};
  // Services and types, with the leading dot that descriptors give them.
  TreeSet<std::string> defined{};
  TreeSet<std::string> used{};

  static Outcome failure(std::string why, bool is_lasting) {
    return tl::unexpected(Failure{std::move(why), is_lasting});
  }

  bool take_services(const std::string& reply) {
    set.served = grpc_reflection::values_at(reply, {grpc_reflection::kListServicesResponse, 1, 1});
    if (!set.served) return false;
    algo::erase_if(*set.served,
                   [](const auto& name) { return name.starts_with("grpc.reflection."); });
    std::ranges::sort(*set.served);  // Go lists them in the order of a hash table.
    return true;
  }

  // An error_response has no files, which leaves the file or the symbol missing.
  bool take_files(const std::string& reply) {
    const auto all =
        grpc_reflection::values_at(reply, {grpc_reflection::kFileDescriptorResponse, 1});
    if (!all) return false;
    for (const std::string& bytes : *all) {
      google::protobuf::FileDescriptorProto file;
      if (!file.ParseFromString(bytes) || set.files.size() == ProtoSet::kFilesMax) return false;
      if (set.find(file.name()) != nullptr || ProtoSet::is_built_in(file.name())) continue;
      // The descriptors of an edition have the form of proto2, and a parser must accept packed
      // and unpacked lists alike.
      if (file.syntax() == "editions") file.set_syntax("proto2");
      const std::string scope = file.package().empty() ? "" : '.' + file.package();
      grpc_reflection::collect(scope, file.message_type(), defined, used);
      for (const auto& values : file.enum_type()) defined.insert(scope + '.' + values.name());
      for (const auto& service : file.service()) {
        defined.insert(scope + '.' + service.name());
        for (const auto& method : service.method()) {
          used.insert({method.input_type(), method.output_type()});
        }
      }
      set.files.push_back(std::move(file));
    }
    return true;
  }

  bool ask(Ask what, const std::string& name) {
    question = {what, name};
    return asked.insert(question).second;
  }

  bool find_question() {
    for (const std::string& service : *set.served) {
      if (!defined.contains('.' + service) && ask(Ask::file_containing_symbol, service))
        return true;
    }
    for (const auto& file : set.files) {
      for (const std::string& import : file.dependency()) {
        if (set.find(import) != nullptr || ProtoSet::is_built_in(import)) continue;
        if (ask(Ask::file_by_filename, import)) return true;
      }
    }
    // A Go server may know a file by another name than its import, but still finds its types.
    return algo::any_of(used, [&](const std::string& type) {
      return type.starts_with('.') && !type.starts_with(".google.protobuf.") &&
             !defined.contains(type) && ask(Ask::file_containing_symbol, type.substr(1));
    });
  }

  Outcome build() {
    if (set.files.empty()) {
      // A server may register its services after it has begun to listen.
      if (set.served->empty()) return failure("the server's reflection lists no services", false);
      return failure(
          fmt::format("the server's reflection has no descriptor for {}", set.served->front()),
          true);
    }
    const ProtoTypes::Made made = set.build();
    if (made) return *made;
    return failure("the server's descriptors are not valid: " + made.error(), true);
  }
};

GrpcReflection::GrpcReflection() : impl_(std::make_unique<Impl>()) {}
GrpcReflection::~GrpcReflection() = default;

GrpcCall GrpcReflection::next_call() const {
  GrpcCall call{.method = fmt::format("grpc.reflection.{}.ServerReflection/ServerReflectionInfo",
                                      impl_->is_alpha ? "v1alpha" : "v1")};
  google::protobuf::UnknownFieldSet request;
  request.AddLengthDelimited(static_cast<int>(impl_->question.first), impl_->question.second);
  request.SerializeToString(&call.message);
  return call;
}

std::optional<GrpcReflection::Outcome> GrpcReflection::on_result(const GrpcResult& result) {
  Impl& self = *impl_;
  const bool is_listing = self.question.first == Impl::Ask::list_services;
  if (result.kind != GrpcResult::Kind::status) return Impl::failure(result.detail, false);
  const std::string_view status = grpc_status_name(result.status);
  if (is_listing && status == "UNIMPLEMENTED") {
    if (!std::exchange(self.is_alpha, true)) return std::nullopt;
    return Impl::failure("the server offers no reflection", true);
  }
  // Some servers end the call with NOT_FOUND instead of sending an error_response.
  if (result.status != 0 && (is_listing || status != "NOT_FOUND")) {
    return Impl::failure(fmt::format("the server's reflection answered {}{}{}", status,
                                     result.detail.empty() ? "" : ": ", result.detail),
                         false);
  }
  if (!(is_listing ? self.take_services(result.message) : self.take_files(result.message))) {
    return Impl::failure(
        fmt::format("the server's reflection sent an invalid reply, or more than {} files",
                    ProtoSet::kFilesMax),
        true);
  }
  if (!self.find_question()) return self.build();
  if (self.asked.size() < grpc_reflection::kCallsMax) return std::nullopt;
  return Impl::failure(
      fmt::format("the server's reflection needs more than {} calls", grpc_reflection::kCallsMax),
      true);
}

}  // namespace rejoin::sim::wire
