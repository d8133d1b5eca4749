// Which clients a step can name, and what people are told who name another.
#include "support.hpp"

namespace step_client_test {

using namespace rejoin;
using namespace rejoin::sim;

TEST_CASE("a step's client is one of the cluster's, by its name, and alone") {
  const auto complaint = [](const std::string& step, const std::string& clients = "3") {
    const std::string text = complaints("format: 1\ncluster: { clients: " + clients +
                                        " }\ntimeline:\n  - { label: T0, " + step + " }\n");
    // Without the line that it quotes.
    const std::size_t quote = text.find('\n');
    const std::size_t hint = text.find("\n  hint: ");
    return text.substr(0, quote) + (hint == std::string::npos ? "" : text.substr(hint));
  };
  CHECK(complaint("write: key-1, client: client-3") == "");
  CHECK(complaint("write: key-1, client: client-4") ==
        "t.yaml:4:40: error: there is no client-4\n"
        "  hint: the cluster has client-1 to client-3 (cluster.clients)\n");
  CHECK(complaint("write: key-1, client: client-2", "1") ==
        "t.yaml:4:40: error: there is no client-2\n"
        "  hint: the cluster has only client-1 (cluster.clients)\n");
  CHECK(complaint("write: { keys: key-1, client: client-0 }") ==
        "t.yaml:4:48: error: there is no client-0\n"
        "  hint: the cluster has client-1 to client-3 (cluster.clients)\n");
  CHECK(complaint("write: key-1, client: node-2") ==
        "t.yaml:4:40: error: `client` takes a client, not `node-2`\n"
        "  hint: the cluster has client-1 to client-3 (cluster.clients); use `via` to choose a "
        "node\n");
  CHECK(complaint("write: key-1, client: 2") ==
        "t.yaml:4:40: error: `client` takes one client by name, not `2`\n"
        "  hint: did you mean `client-2`?\n");
  CHECK(complaint("write: key-1, client: [client-1, client-2]") ==
        "t.yaml:4:40: error: `client` takes one client by name, not a list\n"
        "  hint: the cluster has client-1 to client-3 (cluster.clients)\n");
  CHECK(complaint("write: { keys: key-1, client: client-1, clients: 2 }") ==
        "t.yaml:4:18: error: `client` and `clients` in one step\n  hint: keep one of them\n");
  CHECK(complaint("write: { keys: key-1, clients: 2 }, client: client-1") ==
        "t.yaml:4:54: error: the operation already has `client` or `clients`");
  CHECK(complaint("crash: node-1, client: client-1") ==
        "t.yaml:4:41: error: `client` applies only to client operations\n"
        "  hint: a workload takes `clients: N` for client-1 to client-N\n");
}

}  // namespace step_client_test
