"""Finds the places in formatted C++ where a statement or condition can be dropped, or a comparison changed."""

import re
from collections.abc import Iterator
from dataclasses import dataclass

CHANGED = {"<": "<=", "<=": "<", ">": ">=", ">=": ">", "==": "!=", "!=": "=="}
# Checks and reports only watch the protocols.
WATCHES = re.compile(r"CHECK_THAT|static_assert|audit|reason|probes?\b|publish\(|facts\.|report_")
CALL_OR_ASSIGNMENT = re.compile(r"(?m)^ +(?!return|if|for|while|switch)(?=\+\+|--|[a-z_](?:[\w.:\[\]]|->)*(?:\(| [-+|]?= ))")


@dataclass(frozen=True)
class Mutant:
    file: str
    line: int
    start: int
    before: str
    after: str  # empty: the statement is dropped

    @property
    def end(self) -> int:
        return self.start + len(self.before)

    def switched(self, number: int) -> str:
        """Code that behaves like the mutant only while it is selected. It has as many lines as the original."""
        if not self.after:
            return f"{{ if (!is_mutated({number})) {self.before} }}"
        return f"is_mutated({number}) ? bool({' '.join(self.after.split())}) : bool({self.before})"

    def __str__(self) -> str:
        change = f"`{self.before}` becomes `{self.after}`" if self.after else f"`{self.before}` is dropped"
        return f"{self.file}:{self.line}: {' '.join(change.split())}"


def without_text(source: str) -> str:
    """Blanks comments and literals, and keeps all offsets."""
    literals = r'//.*|/\*.*?\*/|"(?:[^"\\\n]|\\.)*"|' + r"(?<!\w)'(?:[^'\\]|\\.)'"
    return re.sub(literals, lambda match: " " * len(match[0]), source)


def outermost(code: str, start: int) -> Iterator[int]:
    """The offsets from `start` on that are outside brackets, and last that of the first unmatched one."""
    depth = 0
    for at in range(start, len(code)):
        depth += (code[at] in "([{") - (code[at] in ")]}")
        if depth <= 0:
            yield at
        if depth < 0:
            return


def changed_conditions(code: str, source: str) -> Iterator[str]:
    operators = [at for at in outermost(code, 0) if code[at : at + 2] in ("&&", "||")]
    for start, end in zip([0, *(at + 2 for at in operators)], [*operators, len(code)], strict=True):
        if "MUTANT" in code[start:end]:
            continue
        if not operators:
            yield "false"
        elif code[end:].startswith("&&") or (end != len(code) and not code[:start].endswith("&&")):
            yield (source[:start] + source[end + 2 :]).strip()
        else:
            yield (source[: start - 2] + source[end:]).strip()
    for match in re.finditer(r"(?<= )(?:[<>]=?|[=!]=)(?=\s)", code):
        yield source[: match.start()] + CHANGED[match[0]] + source[match.end() :]


def mutants_of(file: str, source: str) -> Iterator[Mutant]:
    code = without_text(source)

    def statement_end(start: int) -> int:
        return next((at for at in outermost(code, start) if code[at] in ";}"), start) + 1

    for match in CALL_OR_ASSIGNMENT.finditer(code):
        start, end = match.end(), statement_end(match.end())
        begins_statement = code[:start].rstrip().endswith((";", "{", "}"))
        if begins_statement and code[end - 1] == ";" and not WATCHES.search(code[start:end]):
            yield Mutant(file, code.count("\n", 0, start) + 1, start, source[start:end], "")
    for match in re.finditer(r"\bif \(", code):
        start = match.end()
        end = max(outermost(code, start))
        guarded = code[start : statement_end(end + 1)]
        is_watch = WATCHES.search(guarded if guarded.count(";") == 1 else code[start:end])
        if is_watch or re.search(r";| =\s|//|^MUTANT", source[start:end]):
            continue
        for after in changed_conditions(code[start:end], source[start:end]):
            yield Mutant(file, code.count("\n", 0, start) + 1, start, source[start:end], after)
