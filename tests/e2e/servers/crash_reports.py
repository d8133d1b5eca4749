"""crash_reports.py REJOIN [CLASS]: reports name a program's error, and why a response was rejected."""

import json
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from support import REJOIN, Case

PYTHON = """import atexit, json, sys, time, traceback
atexit.register(print, "server stopped", file=sys.stderr)
def load(): json.loads("")
"""


class Program(Case):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def file(self, text):
        self.write("case.yaml", "format: 1\n" + text)
        return self.folder / "case.yaml"

    def write(self, name, source, *compiler):
        (self.folder / name).write_text(source)
        if compiler:
            subprocess.run([*compiler, name], cwd=self.folder, check=True)

    def failing(self, *words):
        done = subprocess.run([REJOIN, *words], capture_output=True, text=True, cwd=self.folder, check=False)
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        return " ".join(done.stdout.split())

    def check(self, program, error, symptom):
        text = f'cluster: {{ nodes: 1, system: {{ program: "{program}" }} }}\ntimeline: [{{ at: 9s }}]\n'
        fields = self.report(text)["violations"][0]["fields"]
        with self.subTest(program=program, error=error):
            self.assertRegex(fields.get("error", "none"), "^" + error)
            self.assertRegex(fields.get("symptom", ""), symptom + "$")


class Python(Program):
    def script(self, source, error, symptom=" in load"):
        self.write("main.py", PYTHON + source)
        self.check("python3 -S main.py", error, symptom)

    def test_other_lines_do_not_hide_the_error(self):
        self.script("print('fatal error: retrying', file=sys.stderr); time.sleep(1); load()", "json")
        self.script("atexit.register(lambda: 1 / 0); load()", "json")
        self.script("e = OSError('a\\nKeyError: b'); e.__notes__ = ['Note']; raise e", "OSError: a$", "<module>")

    def test_chains(self):
        handler = "try: load()\nexcept ValueError as e: raise OSError('a')"
        self.script(handler + " from e", "OSError: a, caused by json")
        self.script(handler, "OSError: a$", "<module>")

    @unittest.skipIf(sys.version_info < (3, 11), "needs TaskGroup")
    def test_nested_groups(self):
        self.script("""import asyncio
async def call(function): function()
async def group(*tasks):
    async with asyncio.TaskGroup() as tasks_group:
        for task in tasks: tasks_group.create_task(task)
asyncio.run(group(group(call(load), call(lambda: 1 / 0))))""", "json")

    def test_a_caught_error_counts_only_just_before_the_exit(self):
        caught = "def serve():\n try: load()\n except ValueError: traceback.print_exc()\nserve()\n"
        self.script(caught + "sys.exit(1)", "none", "JSONDecodeError.* in load")
        self.script(caught + "time.sleep(1); sys.exit(1)", "none", "^server stopped")

    def test_a_failure_with_an_older_symptom_still_fails(self):
        self.script("load()", "json")
        search = ("fuzz", "case.yaml", "--runs", "1", "--no-shrink", "--reseeds", "0", "--out", "json=report.json")
        self.failing(*search)
        (saved,) = self.folder.rglob("schedule.yaml")
        slug = "programs-behave-unbroken-0123abcd"
        current = saved.read_text().replace(saved.parent.name, slug)
        older = re.sub(r"  symptom-version.*\n|: json.decoder[^\"\n]*", "", current)
        saved = saved.parent.rename(saved.parent.with_name(slug)) / saved.name
        for text, is_same in (older, True), (current, False):
            saved.write_text(text)
            self.failing(*search)
            (replayed,) = json.loads((self.folder / "report.json").read_text())["replayed"]
            self.assertEqual(replayed["outcome"] == "still fails", is_same)
            self.assertEqual(len(list(self.folder.rglob("schedule.yaml"))), 1 if is_same else 2)
        saved.write_text(older)
        self.failing("run", saved, "--bisect")


class Runtimes(Program):
    def test_node(self):
        for body, error, symptom in (
            ("require('net').connect(9000, '127.0.0.1')", "Error: connect ECONNREFUSED", ""),
            ("require('fs').createReadStream('none')", "Error: ENOENT", ""),
            ("require('fs').readFileSync('none')", "Error: ENOENT", " in load"),
            ("throw new Error('a\\nTypeError: b')", "Error: a$", " in load"),
            ("throw 'torn'", "torn$", "torn"),
            ("try { parse() } catch (cause) { throw Error('a', {cause}) }", "Error: a, caused by Syntax", " in parse"),
            ("Promise.any([(async () => parse())(), Promise.reject(Error())])", "Aggregate.*Syntax", " in parse"),
        ):
            self.write("main.js", f"function parse() {{ JSON.parse('') }}\nfunction load() {{ {body} }}\nload()")
            self.check("sh -c 'node main.js; echo stopped; exit 1'", error, symptom)

    def test_go(self):
        self.write("main.go", """package main
import ("log"; "os"; "runtime"; "runtime/debug"; "strings"; "sync"; "time")
func load() { _ = strings.Repeat("a", -1) }
func deep() { deep() }
func serve(mode string) {
    defer func() {
        problem, stack := recover(), make([]byte, 4096)
        if mode == "again" { panic(problem) }
        println("panic: survived")
        if mode == "debug" { debug.PrintStack() }
        if mode == "stack" { os.Stderr.Write(stack[:runtime.Stack(stack, false)]) }
    }()
    load()
}
func main() {
    serve(os.Args[1])
    switch os.Args[1] {
    case "panic": load()
    case "unlock": new(sync.Mutex).Unlock()
    case "deep": debug.SetMaxStack(1 << 16); deep()
    }
    time.Sleep(time.Second)
    log.Fatal("no identity")
}""", "go", "build", "-o", "main")
        for mode in "panic", "again":
            self.check(f"./main {mode}", "panic: strings", " in main.load")
        for mode in "line", "debug", "stack":
            self.check(f"./main {mode}", "none", "^no identity")
        self.check("./main unlock", "fatal error: sync", " in main.main")
        self.check("./main deep", "fatal error: stack overflow", " in main.deep")

    def test_java(self):
        self.write("Main.java", """public class Main {
  static void load() { new java.util.ArrayList<>().get(1); }
  public static void main(String[] words) throws Exception {
    new Thread(() -> { throw new Error("survived"); }).start();
    Thread.sleep(1500);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> new Error("closing").printStackTrace()));
    try { load(); } catch (Exception cause) {
      cause.addSuppressed(new Error("a", new Error("b")));
      throw new Exception("two\\nlines", cause);
    }
  }
}""", "javac")
        self.check("java Main", "java.lang.IndexOutOfBounds", r" in Main.load\S*")

    def test_rust(self):
        self.write("main.rs", """fn load() { Vec::<u64>::new().reserve(usize::MAX) }
fn main() {
    let _ = std::panic::catch_unwind(|| panic!("survived"));
    std::thread::sleep(std::time::Duration::from_secs(2));
    std::thread::spawn(load).join().unwrap()
}""", "rustc", "-g")
        for backtrace, symptom in ("0", ""), ("1", " in main::load"), ("full", " in main::load"):
            self.check(f"env RUST_BACKTRACE={backtrace} ./main", "panic: capacity overflow", symptom)

    def test_cxx(self):
        self.write("main.cpp", "#include <vector>\nint load() { return std::vector<int>().at(1); }\n"
                   "int main() { return load(); }", "c++", "-g", "-o", "main")
        self.check("./main", "std::out_of_range", r" in load\S*")


class Responses(Program):
    HTTP = 'read: "GET :8080/{key}", write: "PUT :8080/{key} {value}"'
    REDIS = 'read: "redis :8080 GET {key}", write: "redis :8080 SET {key} {value}"'
    READ = "timeline: [{ write: key-1 }, { read: key-1 }]\ncheck: [last-reads-answered]"

    def serving(self, response, forms=HTTP, rest=READ):
        self.write("main.py", f"""import socket
listener = socket.create_server(("", 8080))
while True:
    with listener.accept()[0] as connection:
        connection.recv(4096)
        connection.sendall({response!r})""")
        return f"cluster: {{ nodes: 1, system: {{ program: python3 -S main.py, {forms} }} }}\n{rest}\n"

    def names(self, reason, scenario):
        self.file(scenario)
        output = self.failing("run", "case.yaml")
        self.assertRegex(output, f"{reason}.*Why: [^.]*{reason}")
        self.assertNotRegex(output, "was refused|follows from the settings")
        self.assertIn(reason, self.failing("fuzz", "case.yaml", "--runs", "1", "--no-shrink", "--reseeds", "0"))

    def test_lines_may_end_with_lf(self):
        self.passing(self.serving(b"HTTP/1.1 200 OK\nContent-Length: 10\n\nclient-1/1"))

    def test_the_first_screen_has_the_reason(self):
        self.names("not valid HTTP", self.serving(b"hello, world\r\n\r\n"))
        self.names("gzip", self.serving(b"HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\n\r\nx"))
        self.names("in the middle", self.serving(b"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nx"))
        self.names("not in the Redis protocol", self.serving(b"hello\r\n", self.REDIS))

    def test_a_missed_expectation_has_the_reason(self):
        rest = "timeline: [{ write: key-1, expect: ok }]"
        self.names("not valid HTTP", self.serving(b"hello, world\r\n\r\n", rest=rest))

    def test_a_real_refusal_stays_one(self):
        later = self.READ.replace("}]", "}, { crash: node-1 }, { read: key-1 }]")
        for response, rest in (b"HTTP/1.1 503 Busy\r\n\r\n", self.READ), (b"hello, world\r\n\r\n", later):
            self.assertNotIn("rejected", self.report(self.serving(response, rest=rest))["violations"][0]["says"])


unittest.main()
