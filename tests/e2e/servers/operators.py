"""operators.py REJOIN [CLASS]: cases in which a deployed cluster could pass or fail wrongly."""

import unittest

from deployment import ROLES, WAIT, Deployed, assertion_line, logged, one, rejoin, seconds, steps

GOOD, BAD = assertion_line("always", True, True), assertion_line("always", False, True)
REPORT = "run: \"sh -c 'cat lines >> $ANTITHESIS_SDK_LOCAL_OUTPUT'\""
CHECK = "check: [assertions-hold]\n"
LATER = "label: later, after: 6s, wait: true"
SCRIPT = "cluster: { nodes: 1, system: { program: sh script.sh } }\n"


def texts(report):
    return [text for _, text in logged(report)]


def leads_later(report):
    return next(row["nodes"]["node-1"]["leader"] for row in report["transitions"] if row["label"] == "later")


class Searches(Deployed):
    files = {"lines": BAD}

    def search(self, scenario, status, *flags, seeds="1..2"):
        path = self.file(scenario)
        done = rejoin("fuzz", path, "--seeds", seeds, "--save-dir", path.parent / "results", "--reseeds", 0, *flags)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return " ".join((done.stdout + done.stderr).split())

    def test_a_shrink_candidate_whose_setup_fails_does_not_reproduce(self):
        scenario = one(cluster="setup: [grep node-2 /etc/hosts]").replace("nodes: 1", "nodes: 2") + steps(REPORT)
        self.assertIn("shrunk.yaml", self.search(scenario, 1))
        self.assertEqual(rejoin("shrink", self.file(scenario), "--reseeds", 0).returncode, 0)
        self.assertIn("setup error", rejoin("shrink", self.file(one(cluster="setup: ['false']") + WAIT)).stderr)

    def test_a_setup_error_names_its_seed_and_neither_passes_nor_hides_a_violation(self):
        flaky = one("settings: { tool: { pick: [echo, pwd, 'false'] } }", "setup: ['{tool}']")
        for scenario, status in (flaky + steps(REPORT), 1), (flaky + WAIT, 2), (one(cluster="setup: ['false']") + WAIT, 2):
            self.assertRegex(self.search(scenario, status, "--no-shrink", seeds="1..16"), r"seed \d+: setup error")

    def test_a_command_that_fails_in_a_healthy_cluster_fails_the_search(self):
        said = self.search(one() + steps("run: { pick: [echo, 'false'] }"), 1, seeds="1..12")
        self.assertRegex(said, "^FAIL .* operator step .*shrunk.yaml")
        for earlier in (["crash: node-1, for: 1s"], ["crash: node-1", "after: 1s, restart: node-1"],
                        ["stop: node-1", "after: 1s, restart: node-1"], ["loss: 50%, for: 1s"],
                        ["signal: node-1", "after: 1s, restart: node-1"],
                        ["isolate: node-1", "heal: true"], ["signal: { target: node-1, signal: CONT }"]):
            scenario = one() + steps("after: 1s, wait: true", *earlier, "at: 5s, run: 'false'")
            self.assertRegex(self.search(scenario, 1, "--no-shrink"), "^FAIL .* 2 of 2 seeds failed", earlier)

    def test_a_command_that_meets_a_fault_or_an_unready_node_proves_nothing(self):
        command = "label: test, at: 5s, run: { pick: [echo, \"sh -c 'sleep 2; false'\"] }"
        two = one().replace("nodes: 1", "nodes: 2")
        for fault in ("at: 4s, pause: node-2, for: 2s", "at: 6s, loss: 50%, for: 100ms", "at: 1s, crash: node-2",
                      "at: 6s, restart: node-1", "at: 1s, signal: { target: node-2, signal: STOP }"):
            scenario = two + steps("at: 100ms, restart: node-2", fault + ", may-miss: true", command)
            self.assertIn("operator step", self.search(scenario, 0, seeds="1..6"), fault)
        unready = one("ready: ':80', listens-within: 1h") + "limits: { await-system: false }\n"
        self.assertIn("operator step", self.search(unready + steps(command), 0, seeds="1..6"))

    def test_a_shrunk_command_keeps_what_it_needs_and_passes_after_the_fix(self):
        for bug, faults in ("rm -f /data/row", ["after: 1s, restart: node-1"]), ("sleep 2; rm -f /data/row", []):
            self.files = {"script.sh": bug + "; exec sleep 999"}
            path = self.file(SCRIPT + steps("label: put, at: 1s, run: \"sh -c 'echo 1 > /data/row; sync'\"", *faults,
                                            "label: get, at: 5s, run: cat /data/row"))
            search = "fuzz", path, "--runs", 1, "--reseeds", 2, "--save-dir", path.parent / "results"
            self.assertIn("operator step get", rejoin(*search).stdout)
            path.with_name("script.sh").write_text("exec sleep 999")
            self.assertRegex(rejoin(*search).stdout, "(?s)^PASS .*no longer fails")

    def test_a_step_has_to_complete_in_some_seed(self):
        self.assertIn('no seed completed step "it"',
                      self.search(one() + steps("after: 1s, crash: node-1", "label: it, run: 'true'"), 1))
        self.search(one() + steps("after: 1s, upgrade-program: sh store.sh new"), 0)
        self.assertIn("to be ready", self.search(
            one("ready: ':80', listens-within: 1h") + "limits: { await-system: false }\n"
            + steps("after: 1s, upgrade-program: { program: sh, timeout: 3s }"), 1))

    def test_assertions_with_one_message_are_told_apart_by_id(self):
        for other, status in ("a", 0), ("b", 1):
            self.files = {"lines": "".join(
                assertion_line("sometimes", holds, True).replace('"hit"', f'"id": "{name}", "hit"')
                for name, holds in (("a", True), (other, False)))}
            self.assertNotIn("`check`", self.search(one() + steps(REPORT) + CHECK, status))


class Assertions(Deployed):
    def test_no_way_of_writing_loses_a_failure(self):
        for command in ("cat lines > $ANTITHESIS_OUTPUT_DIR/other.jsonl", "head -c -1 lines >> $ANTITHESIS_SDK_LOCAL_OUTPUT",
                        "rm $ANTITHESIS_SDK_LOCAL_OUTPUT; cat lines > $ANTITHESIS_SDK_LOCAL_OUTPUT"):
            for line, verdict in (GOOD, "pass"), (BAD, "fail"):
                self.files = {"lines": line}
                self.assertEqual(self.report(one() + steps(f"run: \"sh -c '{command}'\"") + CHECK)["verdict"], verdict)

    def test_only_a_deployment_is_checked_without_asking(self):
        self.files = {"lines": BAD}
        self.assertEqual(self.broken(one("first-start: 'true'") + steps(REPORT)), {"assertions-hold"})
        self.assertNotIn("assertions-hold", self.passing(one("first-start: 'true'") + WAIT)["judged"])
        self.passing(one() + steps("run: printenv ANTITHESIS_OUTPUT_DIR, expect: failure"))

    def test_an_unreached_unreachable_holds(self):
        self.files = {"lines": assertion_line("reachability", None, False)}
        self.passing(one() + steps(REPORT) + CHECK)


class Signals(Deployed):
    def test_a_revived_process_has_to_listen_again(self):
        for start, broken in ("", set()), ("mkdir /data/lock || exec sleep 999;", {"programs-behave"}):
            self.files = {"script.sh": start + "exec /usr/bin/python3 -S store.py"}
            self.assertEqual(self.broken(SCRIPT + steps("after: 2s, signal: node-1, for: 1s", LATER),
                                         "cluster.system.ready=':8080'", "cluster.system.listens-within=3s"), broken)

    def test_a_wrapper_takes_its_server_along(self):
        self.files = {"script.sh": "sh store.sh a; true"}
        for step in "stop: node-1", "signal: { target: node-1, signal: TERM }":
            lines = texts(self.passing(SCRIPT + steps(f"after: 1s, {step}, for: 1s", LATER)))
            self.assertEqual([each for each in lines if each != "Terminated"], ["started a", "a flushed", "started a"])
        for prefix, lines in ("", []), ("setsid", ["alive"]):
            self.files = {"script.sh": prefix + " sh -c 'sleep 2; echo alive'; true"}
            for signal in "KILL", "STOP":
                step = f"after: 1s, signal: {{ target: node-1, signal: {signal} }}"
                self.assertEqual(texts(self.passing(SCRIPT + steps(step, LATER))), lines)

    def test_only_the_end_of_the_fatal_signal_revives(self):
        for first in "HUP", "STOP":
            report = self.passing(one() + steps(
                f"at: 1s, signal: {{ target: node-1, signal: {first} }}, for: 2s", "at: 2s, signal: node-1, for: 4s", LATER))
            self.assertEqual([round(each) for each in seconds(report, "started a")], [0, 6])

    def test_a_step_finds_the_program_that_the_step_before_has_started(self):
        for before, trigger in (("restart: node-1", ""), ("stop: node-1, for: 1s", "when: { ended: first }, "),
                                ("signal: node-1, for: 1s", "when: { ended: first }, ")):
            for second in "signal: { target: node-1, signal: STOP }, for: 1s", "stop: node-1, for: 1s":
                for seed in range(1, 4):
                    self.passing(f"seed: {seed}\n" + one() + steps(f"label: first, at: 1s, {before}", trigger + second, LATER))

    def test_an_ignored_signal_does_not_excuse_a_later_failure(self):
        for delay, broken in (3, set()), (10, {"programs-behave"}):
            self.files = {"script.sh": f"mkdir /tmp/once || exec sleep 999; trap '' INT; sleep {delay}; exit 1"}
            self.assertEqual(self.broken(SCRIPT + steps(
                "at: 1s, signal: { target: node-1, signal: INT }, for: 1s", "at: 12s, wait: true")), broken)

    def test_stop_warns_if_it_has_to_kill(self):
        for timeout, warns in ("1s", True), ("5s", False):
            report = self.passing(one() + steps(f"after: 1s, stop: {{ target: node-1, timeout: {timeout} }}"))
            self.assertEqual("was killed" in str(report["warnings"]), warns)


class Upgrades(Deployed):
    def test_a_node_that_another_step_keeps_down_stays_down(self):
        for step in "at: 1s, stop", "at: 3s, stop", "at: 3s, crash":
            report = self.report(one() + steps(*sorted(["at: 2s, upgrade-program: sh store.sh new", step + ": node-1"]), LATER))
            self.assertIn("for its upgrade", str(report["unmet"]))
            self.assertNotIn("started new", texts(report))

    def test_an_upgrade_can_follow_a_restart_at_once(self):
        self.passing(one() + steps("after: 1s, restart: node-1", "upgrade-program: sh store.sh new"))

    def test_a_bounded_nemesis_upgrades_one_node_in_a_fault_window(self):
        scenario = (one().replace("nodes: 1", "nodes: 3") + steps("at: 25s, wait: true") + "nemesis: { from: 1s, until: 12s, "
                    "fault-window: 20s, faults: { upgrade-program: { program: sh store.sh new, every: 3s } } }\n")
        self.assertEqual(len(set(logged(self.passing(scenario), "started new"))), 1)
        self.rejected("at most 1 node", scenario.replace("every:", "target: nodes, every:"))

    def test_every_target_needs_the_process(self):
        for target in "members", "nodes":
            self.rejected("no process `main`", ROLES + steps(f"upgrade-program: {{ target: {target}, process: main, program: sh }}"))
        self.passing(ROLES + steps("upgrade-program: { process: a, program: sh }"))


class Patterns(Deployed):
    def test_logged_sees_the_lines_of_the_previous_command_only(self):
        wait = "when: { logged: promoted }, wait: true"
        self.passing(one() + steps("run: echo promoted", wait))
        self.assertIn("never fired", self.unmet(one() + steps("run: echo promoted", "run: 'true'", wait)))

    def test_empty_alternatives_and_unknown_placeholders_are_rejected(self):
        for pattern, message in ("'a || b'", "empty alternative"), ("'| a'", "empty alternative"), ("'{nod}'", "{nod}"):
            self.rejected(message, one() + steps(f"run: echo, output: {pattern}"))
            self.rejected(message, one() + steps(f"when: {{ logged: {{ pattern: {pattern} }} }}"))
            self.rejected(message, one(f"leader: {{ logged: {pattern} }}") + WAIT)

    def test_a_backslash_escapes(self):
        self.passing(one() + steps(r"run: 'echo | a*b', output: '\| a\*b'"))
        self.assertIn("to print", self.unmet(one() + steps(r"run: 'echo | axb', output: '\| a\*b'")))

    def test_patterns_have_placeholders(self):
        self.passing(one("leader: { run: echo node-1, output: '{node}' }") + steps(
            "run: echo node-1, output: '{node}'", "when: { logged: { pattern: 'e-{number}' } }"))
        self.assertIn("to print `node-1`", self.unmet(one() + steps("run: echo node-2, output: '{node}'")))

    def test_all_of_a_long_output_counts(self):
        self.passing(one() + steps("run: \"sh -c 'echo healthy; seq 2000'\", output: healthy*2000"))

    def test_settings_and_ports_are_filled_in_or_rejected(self):
        scenario = one("settings: { dir: '{data}/db' }") + steps("run: 'echo -d={dir} {address:70}', output: '=/data/db 10.0.0.1:70'")
        self.passing(scenario)
        self.rejected("{nod}", scenario.replace("{data}", "{nod}"))
        self.rejected("contains itself", scenario.replace("{data}", "{dir}"))
        self.rejected("65535", scenario.replace(":70}", ":99999}"))

    def test_a_plain_program_keeps_its_command_with_a_warning(self):
        report = self.passing(one().replace("sh store.sh a", "'sh store.sh {address:70}'") + WAIT)
        self.assertEqual(texts(report), ["started 10.0.0.1"])
        self.assertIn("not filled in completely", str(report["warnings"]))


class Targets(Deployed):
    TWO = """cluster:
  system: { program: sh store.sh }
  roles:
    db: { nodes: 2, settings: { cli: echo }, leader: "test {index} = 1" }
    locks: { nodes: 1 }
"""

    def test_until_may_contain_the_pattern_of_leading(self):
        for line, leads in ("no longer leader", False), ("still leader", True):
            self.files = {"script.sh": f"echo leader; sleep 2; echo {line}; sleep 999"}
            self.assertEqual(leads_later(self.passing(one(
                "processes: { b: sh script.sh }, leader: { logged: leader, until: no longer leader }") + steps(LATER))), leads)

    def test_leadership_ends_with_the_process_that_logged_it(self):
        for process, leads in ("main", False), ("b", True):
            self.assertEqual(leads_later(self.passing(one("processes: { b: sh store.sh b }, leader: { logged: started a }") + steps(
                f"crash: {{ target: node-1, process: {process} }}", LATER))), leads)

    def test_the_leader_and_its_followers_are_of_the_role_with_the_probe(self):
        report = self.passing(self.TWO + steps("run: '{cli} hi', on: leader", "run: '{cli} hi', on: followers"))
        self.assertEqual(logged(report, "hi"), [("node-1", "hi"), ("node-2", "hi")])
        self.rejected("{cli}", self.TWO + steps("run: '{cli} hi', on: nodes"))
        self.rejected("has one `leader`", self.TWO.replace("nodes: 1", "data: false, leader: echo") + WAIT)

    def test_a_role_replaces_an_inherited_probe_of_another_kind(self):
        self.passing("cluster: { system: { program: sh store.sh, leader: { logged: never } },\n"
                     "  roles: { db: { leader: { run: echo } }, side: { data: false } } }\n" + WAIT)

    def test_run_retries_until_there_is_a_leader(self):
        scenario = self.TWO + steps("crash: leader, for: 3s", "after: 1s, run: '{cli}', on: leader, retries: 9")
        self.passing(scenario)
        self.assertIn("no node leads", self.unmet(scenario.replace("retries: 9", "retries: 1")))

    def test_only_join_starts_the_absent_nodes_of_a_role(self):
        for fault, starts in ("restart", False), ("join", True):
            self.assertEqual("node-3" in dict(logged(self.passing(ROLES + steps(f"{fault}: role(db)", LATER)))), starts)

    def test_clients_ask_a_node_once_it_has_joined(self):
        report = self.passing(
            "cluster: { roles: { db: { nodes: 2, initial-members: 1, program: /usr/bin/python3 -S store.py,\n"
            "  write: 'PUT :8080/{key} {value}' } } }\n"
            + steps("write: key-1..key-20, expect: ok", "join: node-2", "after: 2s, write: key-1..key-20, expect: ok"))
        self.assertIn("node-2", dict(logged(report, "stored")))

    def test_sticky_clients_choose_a_joined_node_and_keep_it(self):
        load = "workload: { operations: 10, clients: 2, sticky: true, keys: key-1..key-9, mix: { write: 100% } }"
        report = self.passing(
            "cluster: { clients: 2, roles: { db: { nodes: 2, initial-members: 1, program: /usr/bin/python3 -S store.py,\n"
            "  write: 'PUT :8080/{key} {value}' } } }\n" + steps(load, "join: node-2", "after: 2s, " + load))
        self.assertEqual([node for node, _ in logged(report, "stored")], ["node-1"] * 20)

    def test_clients_avoid_a_dead_node_while_another_has_not_joined(self):
        report = self.passing(
            "cluster: { roles: { db: { nodes: 3, initial-members: 2, program: /usr/bin/python3 -S store.py,\n"
            "  write: 'PUT :8080/{key} {value}' } } }\n" + steps("crash: node-1", "after: 1s, write: key-1..key-20"))
        self.assertGreaterEqual(report["metrics"]["acknowledged_writes"], 18)

    def test_a_child_that_ignores_the_signal_does_not_prevent_the_restart(self):
        self.files = {"script.sh": "echo started; sleep 9999 & exec sleep 9999"}
        report = self.passing(SCRIPT + steps("at: 1s, signal: { target: node-1, signal: INT }, for: 1s", "after: 20s, wait: true"))
        self.assertEqual(texts(report).count("started"), 2)


class Mistakes(Deployed):
    def test_a_hanging_first_start_is_named(self):
        self.rejected("`sleep 9999` has not ended", one("first-start: sleep 9999") + WAIT)
        self.passing(one("first-start: sleep 60") + WAIT)

    def test_a_failed_command_is_reported_once(self):
        report = self.report(one() + steps("run: 'false'"))
        self.assertEqual(len(report["unmet"]), 1)
        self.assertNotIn("no effect", str(report["warnings"]))

    def test_a_mount_is_read_only(self):
        self.passing(one("mounts: { /opt/env: . }") + steps("run: touch /app/new", *(
            f"run: {command}, expect: failure, output: Read-only"
            for command in ("touch /opt/env/new", "rm /opt/env/store.sh", "cp store.py /opt/env/store.sh"))))

    def test_a_file_cannot_replace_a_directory(self):
        for path in "/data", "/etc":
            self.rejected("is a directory", one(f"files: {{ {path}: {{ text: a }} }}") + WAIT)

    def test_a_hint_knows_the_keys_of_a_role(self):
        self.rejected("`data`", ROLES.replace("data:", "datta:") + WAIT)

    def test_a_driver_logs_as_its_client_and_has_no_default_level(self):
        scenario = one("driver: \"sh -c 'echo hello >&2; sleep 999'\"") + WAIT
        self.assertIn(("client-1", "hello"), logged(self.passing(scenario)))
        self.rejected("does not get `client.read`", scenario + "client: { read: quorum }\n")

    def test_errors_point_at_the_key_of_the_program_that_is_wrong(self):
        head = "cluster:\n  system:\n    program: sh store.sh\n    "
        for entry in ("mounts: { /opt/a: absent }", "files: { /etc/a: { template: absent } }"):
            self.rejected("yaml:5:5", f"{head}{entry}\n{WAIT}")
        self.rejected("MODE=fast", f"{head}environment: {{ A: b }}\n{WAIT}")


if __name__ == "__main__":
    unittest.main()
