//! A small replicated store: scenario.yaml runs this library on every node.
//!
//! The lowest-numbered live node is the primary. It serves all clients and replicates their writes
//! to the others. This design has a deliberate bug: `rejoin fuzz scenario.yaml` finds it.

mod rejoin;

use rejoin::{Answer, Machine, Operation, Replica, Request, Status, Ticket};
use std::collections::BTreeMap;
use std::time::Duration;

const BEAT: Duration = Duration::from_millis(200); // heartbeat interval
const SILENCE: Duration = Duration::from_millis(1000); // a node silent for this long is down

const BEAT_TIMER: u64 = 1;
const READ_ALL: u64 = 0; // token of the initial read; writes use 1, 2, ...

/// A write that is not yet on disk.
struct Write {
    key: String,
    value: String,
    ticket: Option<Ticket>, // set if a client is waiting
}

/// One incarnation of a node. After a crash, the next one starts from the data on disk.
struct Store {
    machine: Machine,
    ready: bool, // true once the data is loaded from disk
    data: BTreeMap<String, String>,
    heard: BTreeMap<u32, Duration>, // time of each node's last heartbeat
    writing: BTreeMap<u64, Write>,
    writes: u64,
}

impl Store {
    fn is_alive(&self, node: u32) -> bool {
        match self.heard.get(&node) {
            Some(&heard) => self.machine.now() - heard < SILENCE,
            None => node == self.machine.node(),
        }
    }

    fn primary(&self) -> u32 {
        let all = self.machine.nodes();
        *all.iter().find(|&&node| self.is_alive(node)).unwrap() // this node is always alive
    }

    fn is_primary(&self) -> bool {
        self.primary() == self.machine.node()
    }

    fn send_all(&self, kind: &str, body: &str) {
        for &node in self.machine.nodes() {
            if node != self.machine.node() {
                self.machine.send(node, kind, body);
            }
        }
    }

    fn write(&mut self, key: &str, value: &str, ticket: Option<Ticket>) {
        let (key, value) = (key.to_string(), value.to_string());
        self.data.insert(key.clone(), value.clone());
        let mut lines = String::new();
        for (key, value) in &self.data {
            lines += &format!("{key} {value}\n");
        }
        self.writes += 1;
        self.machine.replace("data", lines, self.writes);
        let write = Write { key, value, ticket };
        self.writing.insert(self.writes, write);
    }

    fn beat(&self) {
        self.send_all("beat", "");
        self.machine.show_leading(self.is_primary()); // also shown in reports
        self.machine.arm(BEAT_TIMER, BEAT);
    }
}

impl Replica for Store {
    fn new(machine: Machine) -> Self {
        Store {
            machine,
            ready: false,
            data: BTreeMap::new(),
            heard: BTreeMap::new(),
            writing: BTreeMap::new(),
            writes: 0,
        }
    }

    fn start(&mut self) {
        self.machine.read("data", READ_ALL);
    }

    fn on_io(&mut self, token: u64, status: Status, data: &[u8]) {
        if status == Status::Failed {
            self.machine.halt("the disk failed");
        } else if token == READ_ALL {
            let lines = std::str::from_utf8(data).expect("it was written as text");
            for (key, value) in lines.lines().filter_map(|line| line.split_once(' ')) {
                self.machine.show_stored(key, value); // for the checkers
                self.data.insert(key.to_string(), value.to_string());
            }
            self.ready = true;
            self.beat();
        } else if let Some(write) = self.writing.remove(&token) {
            self.machine.show_stored(&write.key, &write.value);
            if let Some(ticket) = write.ticket {
                self.machine.answer(ticket, Answer::Ok);
            }
        }
    }

    fn on_timer(&mut self, _timer: u64) {
        self.beat();
    }

    fn on_message(&mut self, from: u32, kind: &str, body: &[u8]) {
        if !self.ready {
            return;
        }
        if kind == "copy" {
            let pair = std::str::from_utf8(body).expect("it was sent as text");
            let (key, value) = pair.split_once(' ').expect("a key and its value");
            self.write(key, value, None);
            return;
        }
        let is_back = !self.is_alive(from);
        self.heard.insert(from, self.machine.now());
        if is_back && self.is_primary() {
            for (key, value) in &self.data {
                self.machine.send(from, "copy", format!("{key} {value}"));
            }
        }
    }

    fn on_request(&mut self, request: Request) {
        let (ticket, key) = (request.ticket, request.key);
        if !self.ready {
            return;
        }
        if !self.is_primary() && !request.direct {
            self.machine.answer(ticket, Answer::Ask(self.primary()));
        } else if let Operation::Write(value) = request.operation {
            self.send_all("copy", &format!("{key} {value}"));
            self.write(key, value, Some(ticket));
        } else if request.operation != Operation::Read {
            self.machine.answer(ticket, Answer::Refused);
        } else if let Some(value) = self.data.get(key) {
            self.machine.answer(ticket, Answer::Value(value));
        } else {
            self.machine.answer(ticket, Answer::NotFound);
        }
    }
}

/// The entry point that rejoin looks up in the library.
#[no_mangle]
pub extern "C" fn rejoin_system() -> &'static rejoin::Functions {
    static FUNCTIONS: rejoin::Functions = rejoin::Functions::of::<Store>();
    &FUNCTIONS
}
