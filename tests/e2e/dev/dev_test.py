"""./dev in an empty directory, with a PATH on which the system's tools are mocks that log their calls."""

import hashlib
import os
import pty
import shutil
import subprocess
import tarfile
import tempfile
import unittest
from pathlib import Path

DEV = Path(__file__).resolve().parents[3] / "dev"
TOOLS = ["bash", "dirname", "env", "find", "grep", "mktemp", "nproc", "realpath", "rm", "sed", "touch"]
INSTALL = "apt-get install -y -q --no-install-recommends libfmt-dev"


class Dev(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.root = Path(scratch.name)
        (self.root / "bin").mkdir()
        shutil.copy(DEV, self.root)
        for tool in TOOLS:
            (self.root / "bin" / tool).symlink_to(shutil.which(tool))
        for tool in ["apt-get", "c++", "cmake", "ninja", "python3", "sudo", "../build/quick/rejoin-runner"]:
            self.mock(tool)
        self.mock("id", "echo 1000")
        self.mock("../sim/cmake/available_memory.sh")
        self.mock("apt-cache", "printf '%s:\\n  Installed: (none)\\n  Candidate: 1\\n' libfmt-dev chromium")
        self.mock("dpkg-query", 'case $3 in libfmt-dev | chromium | unknown | provided) exit 1 ;; esac; echo "installed "')

    def mock(self, name, body=""):
        path = (self.root / "bin" / name).resolve()
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(f'#!/bin/sh\necho "{path.name} $*" >>"{self.root}/calls"\n{body}\n')
        path.chmod(0o700)

    def dev(self, *words, typed=None, script=None, **variables):
        (self.root / "calls").write_text("")
        keyboard, terminal = pty.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        os.write(keyboard, (typed or "").encode())
        done = subprocess.run(
            [script or self.root / "dev", *words],
            cwd=self.root / "bin",
            stdin=subprocess.DEVNULL if typed is None else terminal,
            env={"PATH": str(self.root / "bin"), **variables},
            capture_output=True,
            text=True,
            timeout=60,
        )
        self.printed = done.stdout
        self.status, self.said, self.calls = done.returncode, done.stderr, (self.root / "calls").read_text()

    def test_a_user_sees_the_packages_and_decides(self):
        self.dev("run", "x.yaml", typed="y\n")
        self.assertIn("sudo apt-get install --no-install-recommends libfmt-dev\n", self.said)
        self.assertRegex(self.calls, f"sudo .*{INSTALL}\n")
        for typed in ["n\n", "\n", None]:
            self.dev("run", "x.yaml", typed=typed)
            self.assertIn("libfmt-dev", self.said)
            self.assertNotRegex(self.calls, "sudo|apt-get")
            self.assertIn("rejoin-runner run x.yaml", self.calls)

    def test_root_and_ci_are_not_asked(self):
        self.dev("run", "x.yaml", CI="true")
        self.assertRegex(self.calls, f"sudo -n .*{INSTALL}\n")
        self.mock("id", "echo 0")
        self.dev("run", "x.yaml")
        self.assertIn(f"\n{INSTALL}\n", self.calls)
        self.assertNotIn("sudo", self.calls)

    def test_without_dpkg_it_goes_on_or_names_what_is_missing(self):
        (self.root / "bin/dpkg-query").unlink()
        self.dev("run", "x.yaml")
        self.assertEqual(self.status, 0)
        self.assertIn("rejoin-runner run x.yaml", self.calls)
        (self.root / "bin/ninja").unlink()
        (self.root / "bin/c++").unlink()
        self.dev("run", "x.yaml")
        self.assertEqual(self.status, 70)
        self.assertIn("missing: ninja c++", self.said)

    def test_rejoin_runs_in_the_directory_of_the_caller(self):
        self.mock("../build/quick/rejoin-runner", 'printf "%s\\n" "$(pwd -P)" "$REJOIN_PROGRAM_WORDS" "$@"; exit 3')
        root = self.root.resolve()
        self.dev("rejoin", "fuzz", "a b.yaml", script="../dev")
        self.assertEqual((self.status, self.printed), (3, f"{root}/bin\n../dev rejoin\nfuzz\na b.yaml\n"))
        self.assertIn("--build build/quick --target rejoin-runner\n", self.calls)
        self.dev("run", "x.yaml", script="../dev")
        self.assertEqual(self.printed, f"{root}\n../dev rejoin\nrun\nx.yaml\n")
        (self.root / "bin/a b").symlink_to(self.root)
        self.dev("rejoin", script="a b/dev")
        self.assertEqual(self.printed, f"{root}/bin\na\\ b/dev rejoin\n")

    def test_only_the_first_build_says_how_long_it_takes_and_how_to_run_other_commands(self):
        self.dev("run", "x.yaml")
        self.assertEqual(self.said.count("dev: building") + self.said.count("./dev rejoin"), 0)
        (self.root / "build/quick/rejoin-runner").rename(self.root / "built")
        self.mock("cmake", f'[ "$1" != --build ] || {shutil.which("cp")} built build/quick/rejoin-runner')
        self.dev("run", "x.yaml")
        self.assertRegex(self.said, r"(?s)building the runner. This takes up to \d+ minutes.*./dev rejoin ARGS")

    def test_a_silent_build_shows_its_progress(self):
        os.mkfifo(self.root / "said")  # The build goes on until ./dev has printed two lines.
        self.mock("cmake", '[ "$1" != --build ] || grep -m2 "still building" said >lines')
        self.mock("../redirected", f'exec {self.root}/dev "$@" 2<>{self.root}/said')
        self.dev("run", "x.yaml", script=self.root / "redirected", REJOIN_BUILD_PROGRESS="0.01")
        self.assertRegex((self.root / "lines").read_text(), r"^(dev: still building after \d+:\d\d\n){2}$")

    def test_only_as_many_compilers_run_as_fit_into_the_memory(self):
        self.mock("cmake", 'echo "jobs=$CMAKE_BUILD_PARALLEL_LEVEL" >&2')
        (self.root / "bin/nproc").unlink()
        self.mock("nproc", "echo 8")
        for available_mib, variables, jobs in [(64000, {}, 8), (7000, {}, 2), (100, {}, 1), ("", {}, 8),
                                               (100, {"CMAKE_BUILD_PARALLEL_LEVEL": "5"}, 5)]:
            self.mock("../sim/cmake/available_memory.sh", f"echo {available_mib}")
            self.dev("run", "x.yaml", **variables)
            self.assertIn(f"jobs={jobs}\n", self.said)

    def test_a_part_and_its_packages_come_when_a_program_asks_for_them(self):
        self.dev("run", "x.yaml")
        self.assertIn("-DREJOIN_LAST_PART=runner", self.calls)
        self.assertNotRegex(self.calls, "libssl|libproto|libarchive|libsqlite")
        self.mock("../build/quick/rejoin-runner", 'exec "$REJOIN_DEV" --part search why "$REJOIN_PROGRAM_WORDS" "$@"')
        self.mock("../build/quick/rejoin-search", 'printf "%s\\n" "$(pwd -P)" "$REJOIN_PROGRAM_WORDS" "$@"; exit 1')
        self.dev("rejoin", "fuzz", "a b.yaml", script="../dev")
        self.assertEqual((self.status, self.printed), (1, f"{self.root.resolve()}/bin\n../dev rejoin\nfuzz\na b.yaml\n"))
        self.assertRegex(self.calls, r"(?s)libsqlite3-dev.*-DREJOIN_LAST_PART=search.*--target rejoin-search")
        self.assertNotRegex(self.calls, "libssl|libproto|libarchive")

    def test_a_named_build_gets_the_complete_program(self):
        self.mock("../mine/rejoin")
        self.dev("run", "--help", REJOIN_BUILD_DIR=f"{self.root}/mine")
        self.assertIn("--target rejoin\nrejoin run --help\n", self.calls)

    def test_a_build_never_loses_a_part(self):
        (self.root / "build/quick/build.ninja").touch()
        for had, changes in ("runner", True), ("search", False), ("servers", False):
            (self.root / "build/quick/CMakeCache.txt").write_text(f"REJOIN_LAST_PART:STRING={had}\n")
            self.dev("--part", "search", "why", "rejoin", "fuzz")
            self.assertEqual("REJOIN_LAST_PART" in self.calls, changes)

    def test_the_usage_is_printed_from_any_directory(self):
        self.dev(script="../dev")
        self.assertEqual(self.status, 2)
        self.assertIn("./dev manual", self.said)

    def test_setup_only_installs(self):
        self.mock("id", "echo 0")
        self.mock("python3", "printf '%s\\n' package=chromium package=unknown package=provided@sed target=rejoin")
        self.dev("setup", "--all")
        self.assertEqual(self.status, 0)
        self.assertIn("recommends chromium\n", self.calls)
        self.assertIn("apt has no package unknown", self.said)
        self.assertNotIn("provided", self.said)
        self.assertNotRegex(self.calls, "--target rejoin|run.py run| build/")

    def test_setup_fails_if_the_user_declines(self):
        self.dev("setup", typed="n\n")
        self.assertEqual(self.status, 70)

    def test_a_name_builds_only_what_its_tests_need(self):
        self.mock("python3", "echo target=tidy_test")
        self.dev("test", "tidy")
        self.assertRegex(self.calls, r"build/quick --target tidy_test\n.*run.py run build/quick --name=tidy\n$")

    def test_compose_is_fetched_once_for_the_tests_that_ask_for_it(self):
        self.mock("mv", f'{shutil.which("mv")} "$@"')
        self.mock("python3", 'if [ "$3" = needs ]; then echo step=compose; else docker-compose version; fi')
        self.dev("test", "--extended")
        self.assertIn("run.py run", self.calls)
        self.assertNotIn("docker-compose", self.calls)
        self.mock("../package/bin/docker-compose")
        self.mock("micromamba", 'mv package "$5"')
        self.dev("test", "--extended")
        self.assertRegex(self.calls, r"(?s)micromamba create .* conda-forge docker-compose=.*docker-compose version")
        self.dev("test", "--extended")
        self.assertNotIn("micromamba", self.calls)
        self.assertIn("docker-compose version", self.calls)

    def test_all_tiers_share_the_quick_build(self):
        for flag, tiers in [("--all", "default --tier=extended"), ("--extended", "extended"), ("--nightly", "nightly")]:
            self.dev("test", flag)
            self.assertIn(f"run.py run build/quick --tier={tiers}\n", self.calls)
        self.dev("test", "--nightly=store")
        self.assertIn("run.py run build/quick --tier=nightly --part=store\n", self.calls)

    def test_long_searches_get_the_optimized_build(self):
        self.dev("test", "--campaign")
        self.assertIn("run.py run build/release --tier=campaign\n", self.calls)

    def test_the_phases_are_timed_even_if_a_test_fails(self):
        self.mock("python3", '[ "$3" = needs ]')
        self.dev("test")
        self.assertEqual(self.status, 1)
        self.assertRegex(self.printed, r"\nbuild +\d+ s +\d+ s\nrun the tests .*\ntotal .*\n$")

    def test_warnings_are_errors_only_on_request(self):
        self.dev("run", "x.yaml", CI="true")  # a user's own CI builds rejoin, too
        self.assertNotIn("WERROR", self.calls)
        self.dev("run", "x.yaml", REJOIN_WERROR="ON")
        self.assertIn("-DREJOIN_WERROR=ON", self.calls)

    def test_install_builds_a_release_and_explains_the_path(self):
        home = {"HOME": str(self.root)}
        for words, prefix in [([], ".local"), (["~/a"], "a"), (["relative"], "bin/relative")]:
            self.dev("install", *words, **home)
            self.assertIn("-DCMAKE_BUILD_TYPE=Release", self.calls)
            self.assertIn(f"--install build/release --prefix {self.root}/{prefix} ", self.calls)
            self.assertNotRegex(self.calls, "npm|wasm|clang")
            self.assertIn(f"{self.root}/{prefix}/bin is not on your PATH", self.printed)
        self.mock("../.local/bin/rejoin")
        path = f"{self.root}/bin:{self.root}/.local/bin/"
        self.dev("install", PATH=path, **home)
        self.assertEqual(self.status, 0)
        self.assertNotIn("PATH", self.printed)
        self.mock("../build/quick/rejoin")
        self.dev("install", PATH=f"{self.root}/build/quick:{path}", **home)
        self.assertIn("build/quick/rejoin comes before it", self.printed)

    def test_install_rejects_an_unusable_prefix_before_it_builds(self):
        self.dev("install", str(self.root / "dev/below-a-file"))
        self.assertEqual((self.status, self.calls), (70, ""))
        self.assertIn("dev is not a writable directory", self.said)

    def test_edited_sources_are_listed_until_many_change_at_once(self):
        edited = self.root / "build/quick/edited.txt"
        edited.touch()
        self.dev("run", "x.yaml")

        def edit(*stems):
            for old in [edited, edited.with_suffix(".stamp"), *self.root.glob("sim/*")]:
                os.utime(old, (1, 1))
            for stem in stems:
                (self.root / f"sim/{stem}.cpp").touch()
            self.dev("run", "x.yaml")
            return edited.read_text().split()

        self.assertEqual(edit("a"), ["sim/a.cpp"])
        self.assertEqual(edit("b"), ["sim/b.cpp", "sim/a.cpp"])
        edit("a")
        self.assertEqual(edited.stat().st_mtime, 1, "a second edit must not make CMake run again")
        self.assertEqual(edit(*range(17)), [])

    def test_words_that_it_does_not_know_are_rejected(self):
        for words in [["test", "--al"], ["test", "a", "b"], ["test", ""], ["setup", "raft"],
                      ["install", "a", "b"], ["install", "--prefix=a"], ["install", ""], ["manual", "a"]]:
            self.dev(*words)
            self.assertEqual((self.status, self.calls), (2, ""))


class Release(unittest.TestCase):
    """sim/install/release.sh, with a mock of ./dev that builds a program of a given version."""

    def release(self, tag, reported="1.2.3"):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        root = Path(scratch.name)
        self.files = root / "build/release-files"
        self.files.mkdir(parents=True)
        (self.files / "rejoin-of-an-earlier-release").touch()
        (root / "sim/install").mkdir(parents=True)
        script = shutil.copy(DEV.parent / "sim/install/release.sh", root / "sim/install")
        (root / "CMakeLists.txt").write_text("project(rejoin VERSION 1.2.3 LANGUAGES CXX)\n")
        (root / "dev").write_text(f"""#!/bin/sh
            cd build && mkdir "$1" && cd "$1"
            [ "$1" = package ] || exec touch index.html
            mkdir ../wasm32 && touch ../wasm32/playground.html rejoin_1.2.3_amd64.deb
            printf '#!/bin/sh\\necho rejoin {reported}' >"rejoin-linux-$(uname -m)"
            chmod +x rejoin-linux-*""")
        (root / "dev").chmod(0o700)
        return subprocess.run([script, tag], cwd=root / "sim", capture_output=True, text=True, timeout=60)

    def test_every_file_has_its_checksum(self):
        self.assertEqual(self.release("v1.2.3").returncode, 0)
        names = [f"rejoin-linux-{os.uname().machine}", "rejoin_1.2.3_amd64.deb",
                 "rejoin-manual-1.2.3.tar.gz", "rejoin-playground-1.2.3.html"]
        self.assertCountEqual(os.listdir(self.files), [*names, "SHA256SUMS"])
        sums = [f"{hashlib.sha256((self.files / name).read_bytes()).hexdigest()}  {name}" for name in names]
        self.assertCountEqual((self.files / "SHA256SUMS").read_text().splitlines(), sums)
        with tarfile.open(self.files / names[2]) as manual:
            self.assertIn("rejoin-manual-1.2.3/index.html", manual.getnames())

    def test_the_tag_must_be_the_version(self):
        self.assertEqual(self.release("1.2.3").returncode, 2)
        for tag, reported, said in [("v1.2.4", "1.2.4", "CMakeLists.txt has version 1.2.3"),
                                    ("v1.2.3", "1.2.2", "the program reports rejoin 1.2.2")]:
            done = self.release(tag, reported)
            self.assertEqual(done.returncode, 1)
            self.assertIn(said, done.stderr)
            self.assertFalse(self.files.exists())


unittest.main()
