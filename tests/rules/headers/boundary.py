"""Checks the boundary of sim/system beyond the includes, which tests/rules/tidy checks."""

import re
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
NEUTRAL = ("sim/run/", "sim/invariants/", "sim/kernel/")
# The simulated Linux serves only external systems.
SIDES = {"sim/builtin/": "built-in", "protocols/": "built-in", "sim/hosting/": "external", "sim/servers/": "external"}
# Using one of these amounts to asking for the kind of a system.
KIND_NAMES = r"\b(?:SystemSpec|spec_of|has_trait|kProgramSystem)\b|system\.(?:name\.)?empty\(\)"


def code_of(text):
    return re.sub(r'//.*|"(?:\\.|[^"\\\n])*"', "", text)


def sources():
    files = (file for folder in ("sim", "protocols", "reports") for file in (ROOT / folder).rglob("*.[ch]pp"))
    return {str(file.relative_to(ROOT)): code_of(file.read_text(encoding="utf-8")) for file in files}


def side_of(path):
    return next((side for folder, side in SIDES.items() if path.startswith(folder)), "neutral")


def one_sided_types(files):
    """Returns the types of neutral headers that only one side needs, apart from their own module."""
    names = {path: set(re.findall(r"\b[A-Z]\w+", code)) for path, code in files.items()}
    found = []
    for header, code in files.items():
        if not header.startswith(NEUTRAL) or not header.endswith(".hpp"):
            continue
        others = [path for path in files if path[:-4] != header[:-4]]
        definitions = dict(re.findall(r"^(?=(?:class|struct) (\w+)[^;{]*\{(.*?)^\};)", code, re.MULTILINE | re.DOTALL))
        users = {name: {side_of(path) for path in others if name in names[path]} for name in definitions}
        # A type is also used through the others that name it, and through the functions of its header.
        for _ in definitions:
            for name, body in definitions.items():
                for part in definitions.keys() & set(re.findall(r"\w+", body)):
                    users[part] |= users[name]
        for name, sides in users.items():
            functions = re.findall(rf"^(?=\S)(?=[^;{{]*\b{name}\b)[^;{{(]*\b(\w+)\(", code, re.MULTILINE)
            if len(sides) != 1 or sides == {"neutral"}:
                continue
            if not any(side_of(path) not in sides and f"{each}(" in files[path] for each in functions for path in others):
                found.append(f"{header}: {name}")
    return found


class Boundary(unittest.TestCase):
    files = sources()

    def test_runs_checkers_and_the_kernel_hold_no_type_of_one_side(self):
        self.assertEqual(one_sided_types(self.files), [])

    def test_a_mailbox_in_the_kernel_is_noticed(self):
        files = {
            "sim/kernel/mailbox.hpp": "struct Letter {\n};\nstruct Mailbox {\n  Letter first;\n};\n",
            "sim/kernel/mailbox.cpp": "Mailbox box;",
            "sim/hosting/node.cpp": "Mailbox box;",
        }
        self.assertEqual(one_sided_types(files), ["sim/kernel/mailbox.hpp: Letter", "sim/kernel/mailbox.hpp: Mailbox"])
        self.assertEqual(one_sided_types({**files, "sim/builtin/node.cpp": "Mailbox box;"}), [])
        self.assertEqual(one_sided_types({**files, "sim/run/run.cpp": "Mailbox box;"}), [])

    def test_they_never_ask_for_the_kind_of_a_system(self):
        asking = [path for path, code in self.files.items() if path.startswith(NEUTRAL) and re.search(KIND_NAMES, code)]
        self.assertEqual(asking, [])

    def test_the_fake_system_needs_only_the_interface(self):
        text = (ROOT / "tests/sim/system/fake_store.cpp").read_text(encoding="utf-8")
        included = re.findall(r'#include "(model|\w+/\w+)', text)
        self.assertEqual(set(included), {"model", "sim/system"})


if __name__ == "__main__":
    unittest.main()
