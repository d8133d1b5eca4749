"""init.py REJOIN [CLASS]: `rejoin init` recognizes protocols, asks servers, and derives the rules of their replies."""

import unittest

from init_support import TLS, InitCase, system

STORE = "/usr/bin/python3 -S shaped_store.py"
GRPC = "/usr/bin/python3 grpc_store.py"


class Basics(InitCase):
    def test_one_curl_command_is_enough_for_a_store_with_revisions(self):
        self.init(0, f"{STORE} revisions", "--try", """$ curl -X PUT http://a:b@localhost:8080/db/tom \\\n -d '{"colour": "grey"}'""")
        self.check_scenario("output: /colour", "output: /_rev", "DELETE :8080/db/{key}?rev={rev}")

    def test_redis_commands_come_from_the_server(self):
        self.assertIn("8080 (Redis)", self.init(0, f"{STORE} maps"))
        self.check_scenario("DM.PUT rejoin {key} {value}", "null-if: KEYNOTFOUND")

    def test_a_curl_command_that_does_not_fit_is_an_error(self):
        for command, message in (("curl --ntlm localhost:8080/a -d b", "the option `--ntlm` is not supported"),
                                 ("curl localhost:8081/a -d b", "does not listen on port 8081")):
            self.assertIn(message, self.init(2, f"{STORE} keyed", "--try", command))


class Shapes(InitCase):
    def test_a_reply_may_be_keyed_by_the_key(self):
        self.init(0, f"{STORE} keyed")
        self.check_scenario('output: "/{key}"')

    def test_requests_come_from_an_openapi_document(self):
        self.init(0, f"{STORE} described")
        self.check_scenario("encoding: base64", "no such slot", "410", "POST :8080/api/records/erase?slot={key}")

    def test_the_fields_of_a_given_request_are_kept(self):
        self.init(0, f"{STORE} described", *system(
            "read={ request: 'GET :8080/api/records?slot={key}', headers: { Accept: text/x }, null-if: [400, 410] }",
            "direct-read=GET :8080/api/records?slot={key}"))
        self.check_scenario("Accept: text/x", "null-if: [400, 410]")
        self.assertRegex(self.scenario(), r"(?s)direct-read:.*output: /record/bytes.*no such slot.*410")

    def test_a_curl_command_that_fails_shows_the_reply(self):
        self.assertRegex(self.init(1, f"{STORE} revisions", "--try", "curl -XPUT localhost:8080/db/a -d b"),
                         r"`write` failed: `PUT :8080/db/{key} {value}`: .*401")

    def test_the_output_of_a_command_line_client_is_taken_apart(self):
        self.init(0, f"{STORE} maps", *system("write.run=bash maps_client.sh put {key} {value}"))
        self.check_scenario("^Value: (.*) ", "stderr ~ ^error: no such key", "maps_client.sh del {key}")

    def test_an_s3_port_needs_keys(self):
        output = self.init(1, f"{STORE} objects")
        self.assertRegex(output, r"8080 \(S3\).*cluster.system.s3.access-key")
        self.assertNotIn("GET :8080", output + self.scenario())

    def test_tls_is_recognized(self):
        self.make_certificates()
        self.assertIn("8080 (TLS, HTTP)", self.init(0, f"{STORE} keyed none"))
        self.check_scenario("tls: { verify: false }")

    def test_a_demand_for_a_client_certificate_is_reported(self):
        self.make_certificates()
        output = self.init(1, f"{STORE} keyed ca.crt")
        self.assertRegex(output, r"8080 \(TLS\).*tls.cert")
        self.assertNotIn("GET :8080", output + self.scenario())
        self.init(0, f"{STORE} keyed ca.crt", *system(TLS))
        self.check_scenario("cert: client.crt")


class Grpc(InitCase):
    def test_methods_come_from_reflection(self):
        self.assertIn("50051 (gRPC)", self.init(0, GRPC))
        self.check_scenario("kv.Store/Put", "kv.Store/Delete")

    def test_without_reflection_the_types_are_asked_for(self):
        self.make_certificates()
        program = f"{GRPC} --no-reflection --tls server.pem"
        output = self.init(1, program)
        self.assertRegex(output, r"50051 \(TLS, gRPC\).*cluster.system.proto=")
        self.assertNotIn("GET :50051", output + self.scenario())
        self.init(0, program, *system("proto=kv.proto"))
        self.check_scenario("kv.Store/Get")


if __name__ == "__main__":
    unittest.main()
