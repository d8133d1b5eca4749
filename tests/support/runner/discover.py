"""Writes a ctest test for each case of a doctest program.

doctest's own CMake module splits a name at a semicolon into filters that match no case and pass.
"""

import argparse
import re
import subprocess
from pathlib import Path
from xml.etree import ElementTree


def ctest_script(program: Path, tier: str, suffix: str) -> str:
    listing = subprocess.check_output([program, "--list-test-cases", "--reporters=xml"])
    script = ""
    names = set()
    for case in ElementTree.fromstring(listing).iter("TestCase"):
        source, title = Path(case.attrib["filename"]), case.attrib["name"]
        folder, suite = source.parent.as_posix().rpartition("tests/")[2], case.get("testsuite")
        name = f"{folder} {suffix}".strip() + f": {title}"
        if suite not in (None, "", "extended", "nightly"):
            raise SystemExit(f"{source}: `{title}` has the test suite `{suite}`; use `extended` or `nightly`")
        if name in names:
            raise SystemExit(f"{source}: two test cases are named `{name}`")
        names.add(name)
        pattern = re.sub(r"([,\\])", r"\\\1", title)
        script += f"""\
add_test([==[{name}]==] [==[{program}]==] [==[--test-case={pattern}]==] [==[--source-file=*{folder}/{source.name}]==])
set_tests_properties([==[{name}]==] PROPERTIES LABELS "{folder};{tier or suite or "default"}" SKIP_RETURN_CODE 77
  FAIL_REGULAR_EXPRESSION "test cases: +0 " ENVIRONMENT RC_PARAMS=seed=20121106
  ENVIRONMENT_MODIFICATION REJOIN_PROGRESS=set:24h)
"""
    return script


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("output", type=Path)
    parser.add_argument("--tier", default="", help="the tier of all cases, instead of their own")
    parser.add_argument("--suffix", default="", help="a word after the folder in each name")
    args = parser.parse_args()
    args.output.write_text(ctest_script(args.program, args.tier, args.suffix), encoding="utf-8")
