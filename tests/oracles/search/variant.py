"""Builds rejoin with another version of protocols/, and everything else from a release build."""

import shlex
import shutil
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
OBJECTS = "CMakeFiles/rejoin_protocols.dir/"


def sources() -> list[Path]:
    return sorted(path.relative_to(ROOT) for path in (ROOT / "protocols").rglob("*.cpp"))


class Variant:
    """A copy of protocols/ in BUILD/NAME, which the caller may edit before it compiles."""

    def __init__(self, build: Path, name: str) -> None:
        self.build = build
        self.folder = build / name
        self.program = self.folder / "rejoin"
        shutil.rmtree(self.folder, ignore_errors=True)
        shutil.copytree(ROOT / "protocols", self.folder / "protocols")
        commands = subprocess.check_output(["ninja", "-C", build, "-t", "commands", "rejoin"], text=True).splitlines()
        self.linker = shlex.split(commands[-1].split("&&")[1])

    def compile(self, preamble: str, *flags: str) -> str:
        """Returns the errors, if there are any."""
        includes = "".join(f'#include "{path}"\n' for path in [*sources(), Path("model/mutant.cpp")])
        (self.folder / "all.cpp").write_text(preamble + includes)
        command = [self.linker[0], "-std=c++20", "-w", "-ffp-contract=off", "-I.", f"-I{ROOT}", *flags, "-c", "all.cpp"]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False)
        return done.stderr if done.returncode else ""

    def link(self, *flags: str) -> None:
        words = [word for word in self.linker if not word.startswith(OBJECTS)]
        words[words.index("-o") + 1] = str(self.program)
        subprocess.run([words[0], self.folder / "all.o", *flags, *words[1:]], cwd=self.build, check=True)
