"""sharding.py REJOIN [CLASS]: owners of keys, and claims of repair, in external systems."""

import unittest

from sharding_support import (
    CONVERGE, FRESH, LOAD, OWNERS, PYTHON, SECOND, SURVIVE, SYNCED, DRAIN,
    Sharded, down, effects, handler, library, program, rounds, scenario, warnings,
)

OVERWRITE = "write: key-1..key-6"
RESTART = "after: 100ms, crash: node-2, for: 300ms"
LOGGED = {"logged": "caught up"}


class Ownership(Sharded):
    def test_a_correct_store_gets_a_plain_pass_as_soon_as_its_owners_agree(self):
        report = self.passing(scenario(program(), LOAD, "delete: key-2", settle="70s"))
        self.assertEqual(report["warnings"], [])
        self.assertEqual(report["judged"][CONVERGE], 6)
        self.assertLess(report["virtual_ns"], 5 * SECOND)

    def test_without_replication_every_node_is_a_replica(self):
        report = self.report(scenario(program("foreign=404"), copies=0))
        self.assertEqual({each["invariant"] for each in report["violations"]}, {CONVERGE})
        self.assertIn("cluster.replication", str(report["warnings"]))

    def test_a_stuck_owner_and_a_total_loss_show_even_without_a_number_of_copies(self):
        self.assertRegex(self.not_passing(scenario(program("stuck=3"), copies=0)), "^UNKNOWN .*node-3.*503")
        self.violation(SURVIVE, scenario(program(), LOAD, "after: 1s, crash: nodes, for: 1s", copies=0))

    def test_a_short_limit_does_not_skip_the_reads(self):
        for system in program("stuck=3"), library("stuck"):
            with self.subTest(next(iter(system))):
                self.assertRegex(self.not_passing(scenario(system, settle="1s")), f"^UNKNOWN .*{CONVERGE}.*limits.settle")

    def test_an_owner_that_never_becomes_ready_fails(self):
        self.assertRegex(self.violation(CONVERGE, scenario(program("stuck=3")))["says"], "node-3.*503")
        self.passing(scenario(program("fenced sync=2"), settle="4s"))

    def test_a_number_alone_counts_copies_and_the_report_says_so(self):
        self.assertIn("weaker", str(self.passing(scenario(program("foreign=404")))["warnings"]))
        self.assertEqual(self.broken(scenario(program("foreign=404 copies=1"))), {CONVERGE})


class Answers(Sharded):
    def check(self, traits="", **keys):
        self.assertEqual(self.passing(scenario(program(traits, **keys)))["warnings"], [])
        for mistake, code in ("stuck=3", "never-ready"), ("disowns=3", "too-few-owners"):
            self.assertEqual(self.violation(CONVERGE, scenario(program(f"{traits} {mistake}", **keys)))["code"], code)

    def test_http_statuses(self):
        self.check("foreign=409", not_owner=[409, 410])
        self.passing(scenario(program("foreign=307", not_owner=307)))
        self.violation(CONVERGE, scenario(program(not_owner=409)))

    def test_redis_errors(self):
        read = "redis :8080 fetch {key}"
        requests = {"read": read, "direct-read": read, "write": "redis :8080 store {key} {value}"}
        self.check(requests=requests, not_owner="WRONGSHARD")
        self.passing(scenario(program("foreign=404", requests, owners="redis :8080 placement {key}")))

    def test_the_result_of_a_driver(self):
        self.check(requests={"driver": f"{PYTHON} client.py", "ready": ":8080"})

    def test_the_result_of_a_client(self):
        self.check(requests={"client": f"{PYTHON} client.py", "ready": ":8080"})


class Owners(Sharded):
    def test_an_unrelated_empty_list_does_not_mean_that_nobody_owns_the_key(self):
        text = scenario(program("shape=opaque-with-errors foreign=404", owners=OWNERS))
        self.assertRegex(self.not_passing(text), "^UNKNOWN .*names no node")

    def test_each_shape_of_reply_selects_the_owners(self):
        shapes = dict.fromkeys(("names", "numbers", "lines", "addresses", "objects", "labelled"), OWNERS)
        for shape, owners in {**shapes, "ambiguous": {"request": OWNERS, "output": "/ring/holders"}}.items():
            with self.subTest(shape):
                system = program(f"foreign=404 shape={shape}", owners=owners)
                report = self.passing(scenario(system, "label: hit, at: 500ms, crash: owners(key-3), for: 100ms", LOAD))
                self.assertEqual((down(report, "hit"), report["warnings"]), ({"node-1", "node-3"}, []))

    def test_a_reply_that_cannot_be_used_is_explained(self):
        for shape, owners, cause in (("ambiguous", OWNERS, "output:"), ("opaque", OWNERS, "names no node"),
                                     ("labelled", {"request": OWNERS, "output": "/ring"}, "/ring")):
            self.rejected(cause, scenario(program(f"shape={shape}", owners=owners)))
        self.assertIn("400", self.not_passing(scenario(program(owners="GET :8080/~typo/{key}"))))

    def test_an_old_copy_counts_only_on_an_owner(self):
        self.passing(scenario(program("leftovers", owners=OWNERS), LOAD, OVERWRITE))
        self.assertRegex(self.not_passing(scenario(program("copies=3 keeps-first=2"), LOAD, OVERWRITE)), "^UNKNOWN .*node-2")
        self.violation(CONVERGE, scenario(program("copies=3 keeps-first=2", owners=OWNERS), LOAD, OVERWRITE))

    def test_wrong_owners_fail(self):
        for mistake, code in (("old-ring=3", "owners-differ"), ("disowns=3", "disowned"),
                              ("stuck=3", "never-ready"), ("copies=1", "too-few-owners")):
            self.assertEqual(self.violation(CONVERGE, scenario(program(mistake, owners=OWNERS)))["code"], code)

    def test_the_owners_are_those_at_the_time_of_the_step(self):
        steps = (LOAD, "crash: node-1", "label: hit, at: 5s, crash: owners(key-1)")
        report = self.passing(scenario(program("notice=2", owners=OWNERS), *steps, nodes=4), "check=[programs-behave]")
        self.assertEqual(down(report, "hit"), {"node-1", "node-2", "node-3"})


class Claims(Sharded):
    FORMS = ({"repaired": "ready", "ready": SYNCED}, {"repaired": SYNCED}, {"repaired": LOGGED})

    def restart(self, traits, **keys):
        return scenario(program(traits, **keys), LOAD, RESTART)

    def test_a_node_may_be_stale_until_its_claim(self):
        for form in self.FORMS:
            with self.subTest(form):
                self.assertGreaterEqual(self.passing(self.restart("sync=0.5 claim=0.501", **form))["judged"][FRESH], 4)

    def test_a_false_claim_is_found_without_a_read_in_the_timeline(self):
        for form in self.FORMS:
            with self.subTest(form):
                self.assertEqual(self.broken(self.restart("sync=0.8 claim=0.3", **form)), {FRESH})

    def test_a_claim_that_is_false_for_milliseconds_is_found(self):
        for form in self.FORMS:
            for claim in 0.333, 0.777:
                with self.subTest(form, claim=claim):
                    self.violation(FRESH, self.restart(f"sync={claim + 0.008} claim={claim}", **form))

    def test_an_open_port_is_the_default_of_ready(self):
        self.violation(FRESH, self.restart("sync=0.008", repaired="ready"))

    def test_a_node_may_refuse_reads_after_its_claim(self):
        self.passing(self.restart("fenced sync=0.5", repaired="ready"))

    def test_a_claim_does_not_cover_later_writes(self):
        text = scenario(program("keeps-first=2", repaired=LOGGED), LOAD, RESTART, "after: 1s, " + OVERWRITE)
        self.assertEqual(self.broken(text), {CONVERGE})

    def test_a_claim_does_not_cover_keys_that_the_node_gains_later(self):
        # node-2 gains key-3, and lacks it for a second.
        steps = (LOAD, RESTART, "after: 1s, leave: node-3",
                 "after: 600ms, read: { key: key-3, via: node-2, direct: true }, expect: not-found")
        for traits, keys in ("", {}), ("foreign=404", {"owners": OWNERS}):
            self.passing(scenario(program(f"handover=1 {traits}", repaired=LOGGED, leave=DRAIN, **keys), *steps))

    def test_a_claim_that_never_comes_is_no_pass(self):
        self.assertIn("never passed `repaired`", self.not_passing(self.restart("", repaired={"logged": "typo"})))

    def test_an_owner_that_never_passes_the_probe_of_the_others_fails(self):
        self.assertEqual(self.violation(CONVERGE, self.restart("never-claims=2", repaired=SYNCED))["code"], "never-ready")

    def test_without_a_claim_the_report_says_how_long_a_node_was_stale(self):
        fields = warnings(self.passing(self.restart("sync=1.5")))["stale-after-return"]["fields"]
        self.assertEqual(fields["node"], "node-2")
        self.assertAlmostEqual(int(fields["stale_ns"]) / SECOND, 1.5, delta=0.5)
        self.assertEqual(self.passing(self.restart("fenced sync=1"))["warnings"], [])

    def test_the_stale_time_is_also_reported_if_every_node_is_a_replica(self):
        text = scenario(program("copies=3 sync=1.5"), LOAD, RESTART, "after: 3s", copies=0)
        self.assertIn("stale-after-return", warnings(self.passing(text)))


class Gains(Sharded):
    FORMS = (("", {}), ("foreign=404", {"owners": OWNERS}))

    def departure(self, traits, **keys):
        """node-2 restarts, and then gains key-3 and key-6."""
        system = program(traits, repaired=LOGGED, repaired_covers="gained-keys", leave=DRAIN, **keys)
        return scenario(system, LOAD, RESTART, "after: 1s, leave: node-3", "after: 2s")

    def test_a_key_that_is_served_for_one_round_trip_without_its_data_is_found(self):
        for traits, keys in self.FORMS:
            with self.subTest(traits):
                found = self.violation(FRESH, self.departure(f"pulls=0 {traits}", **keys))
                self.assertEqual(found["code"], "gained-key")
                self.assertRegex(found["says"], "node-2 .* gained key-[36]")

    def test_a_key_whose_data_is_never_sent_again_is_found(self):
        self.assertEqual(self.broken(self.departure("handover=1")), {FRESH})

    def test_a_node_may_refuse_a_key_that_it_has_gained(self):
        for traits, keys in self.FORMS:
            with self.subTest(traits):
                self.passing(self.departure(f"pulls=0.7 awaits-gains {traits}", **keys))


class Hosted(Sharded):
    def test_a_library_tells_not_mine_from_not_ready(self):
        self.assertEqual(self.passing(scenario(library()))["warnings"], [])
        for mistake, code in ("stuck", "never-ready"), ("disowns", "too-few-owners"):
            self.assertEqual(self.violation(CONVERGE, scenario(library(mistake)))["code"], code)

    def test_the_claims_of_a_library(self):
        for claim in "ready", LOGGED:
            with self.subTest(claim):
                self.passing(scenario(library(repaired=claim), LOAD, RESTART))
                self.assertEqual(self.broken(scenario(library("claims-early", repaired=claim), LOAD, RESTART)), {FRESH})

    def test_the_claim_of_a_handler_covers_writes_and_deletes(self):
        for change in "write", "delete":
            steps = (LOAD, "at: 3s, crash: node-2, for: 3s", f"{change}: {{ key: key-1, via: node-1 }}")
            self.passing(scenario({**handler(), "repaired": LOGGED}, *steps, copies=0))
            self.assertEqual(self.broken(scenario({**handler(), "repaired": "ready"}, *steps, copies=0)), {FRESH})

    def test_a_node_of_a_library_leaves(self):
        self.assertEqual(effects(self.passing(scenario(library(), LOAD, "after: 1s, leave: node-3")), "leave"), 1)

    def test_a_node_that_has_left_does_not_count_as_an_owner(self):
        self.assertEqual(self.broken(scenario(library(), LOAD, "after: 1s, leave: node-2")), {CONVERGE})

    def test_a_library_runs_in_rounds(self):
        self.passing(rounds(library(), "splits"), "cluster.replication=2")
        self.violation(CONVERGE, rounds(library("stuck"), "splits"), "cluster.replication=2")


class BadInput(Sharded):
    def test_wrong_values_in_the_system(self):
        wrong = {
            "not-owner": [200, 404, 99, 1000, "MOVED", {"status": 421}, [[421]]],
            "owners": ["owners", 3, [OWNERS], "GET :8080/owners", OWNERS + "/{value}", {"output": "/a"},
                       {"request": OWNERS, "output": "a"}, {"request": OWNERS, "outptu": "/a"}],
            "repaired": ["soon", True, ["ready"], {}, {"logged": ""}, {"loged": "a"}, SYNCED + "/{key}",
                         {"request": "soon"}, {"request": SYNCED, "logged": "a"}],
            "leave": ["./drain", 3, [DRAIN], {}, {"rnu": "a"}, DRAIN + "/{key}", {"request": "now"},
                      {"request": DRAIN, "run": "true"}],
            "notices-after": ["soon", 15, "0s", "-1s", "2h", ["1s"]],
        }
        for key, values in wrong.items():
            for value in values:
                with self.subTest(key, value=value):
                    self.rejected(f"`{key}`", scenario(program(**{key: value})))
        self.rejected("Redis errors", scenario(program(direct_read="redis :8080 GET {key}", not_owner=421)))
        self.rejected("{nod}", scenario(program(leave={"run": "echo {nod}"})))
        self.rejected("not-owner", scenario(program(not_onwer=421)))

    def test_wrong_values_elsewhere(self):
        wrong = {"cluster.replication": (0, -1, 4, "two"), "cluster.hide-spares": ("some",),
                 "nemesis.rounds": (0, -1, 101, "many"), "nemesis.keys": (0, 5001, "key-1"),
                 "nemesis.reads": ("100%", "most"), "nemesis.deletes": ("some",),
                 "nemesis.value-size": ("long", "-1KiB", "17MiB"), "nemesis.until": ("9s",)}
        for path, values in wrong.items():
            for value in values:
                with self.subTest(path, value=value):
                    output = self.call(2, "validate", self.file(rounds(program(), "kills")), "--set", f"{path}={value}")
                    self.assertIn(path.split(".")[1], output)
        self.rejected("scale-out", rounds(program(), "scale-uot"))
        self.rejected("a duration, true or converged", scenario(program(), "wait: agreed"))
        self.rejected("client-9", scenario(program(), "run: echo, on: client-9"))

    def test_a_missing_prerequisite_is_named(self):
        for keys in {"not_owner": 421}, {"owners": OWNERS}:
            self.rejected("needs `cluster.replication`", scenario(program(**keys), copies=0))
        self.rejected("`cluster.system.repaired`", scenario(program()), f"check=[{FRESH}]")
        self.rejected("`cluster.system.owners`", scenario(program(), LOAD, "crash: owners(key-1)"))
        self.rejected("`rounds`", scenario(program()), "nemesis={ tolerates: [kills], keys: 5 }")
        self.rejected("`cluster.system`", "nemesis: { tolerates: [kills], rounds: 2 }\ntimeline: []\n")
        self.rejected("needs requests", rounds(program(requests={}), "kills"))
        for keys, action in ({"repaired": "ready"}, "at: 1s"), ({}, "wait: converged"):
            self.rejected("direct reads", scenario(program(requests={}, **keys), action), "check=[programs-behave]")

    def test_handlers_and_libraries_take_no_requests(self):
        for system in handler(), library():
            for key, value in {"not-owner": 421, "owners": OWNERS, "repaired": SYNCED, "leave": DRAIN}.items():
                self.rejected("only to unmodified programs", scenario({**system, key: value}))


unittest.main()
