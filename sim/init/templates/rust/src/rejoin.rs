//! Rust bindings for rejoin's C interface (`rejoin_system.h`). They cover the whole interface, so
//! you do not need to edit this file for your own system.
//!
//! - Several nodes share one process, and each node can restart. Keep all state in your
//!   [`Replica`], not in statics.
//! - Calls never block and never invoke a callback directly. Results arrive in later callbacks.
//! - Get time, timers and random numbers only from the [`Machine`], and do not start threads. Use
//!   `BTreeMap`, because `HashMap` is randomly seeded.
#![allow(dead_code)] // the example does not use every binding

use std::ffi::{c_void, CStr, CString};
use std::os::raw::{c_char, c_int};
use std::panic::{catch_unwind, AssertUnwindSafe};
use std::time::Duration;

/// One incarnation of a node. A crash ends it, and a restart creates a new one with the same files.
pub trait Replica: Sized {
    fn new(machine: Machine) -> Self;
    fn start(&mut self);
    fn on_message(&mut self, from: u32, kind: &str, body: &[u8]);
    fn on_request(&mut self, request: Request);
    fn on_timer(&mut self, timer: u64);
    /// A file operation has completed. For a read, `data` is the file's contents.
    fn on_io(&mut self, token: u64, status: Status, data: &[u8]);
    /// A request of a workload with a `model`. To receive these, also put
    /// `export_transactions!(YourReplica);` into lib.rs.
    fn on_transaction(&mut self, transaction: Transaction) {
        panic!("on_transaction is missing for {}", transaction.model);
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    Done,
    NoFile,
    Failed,
}

/// A client request.
#[derive(Clone, Copy, Debug)]
pub struct Request<'a> {
    pub ticket: Ticket,
    pub operation: Operation<'a>,
    pub key: &'a str,
    /// Read this node's local copy, even if it is stale.
    pub direct: bool,
}

/// Micro-operations that must take effect atomically, in order. Reply with
/// [`Machine::answer_outputs`], or with [`Answer::Refused`] or [`Answer::Ask`].
#[derive(Clone, Debug)]
pub struct Transaction<'a> {
    pub ticket: Ticket,
    pub model: &'a str,
    pub ops: Vec<MicroOp>,
}

/// `rejoin list workloads -v` describes the functions of each model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MicroOp {
    pub function: String,
    pub key: Datum,
    pub input: Datum,
}

/// A key, input or output of a micro-operation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Datum {
    Null,
    Boolean(bool),
    Integer(i64),
    Text(String),
    List(Vec<Datum>),
    Map(Vec<(Datum, Datum)>),
}

/// Identifies a request. Any node that has the ticket may answer. A retry has the same `client`
/// and `number`, and a different `attempt`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Ticket {
    pub client: u32,
    pub number: u64,
    pub attempt: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operation<'a> {
    Read,
    Write(&'a str),
    Delete,
    Increment(&'a str),
    Add(&'a str),
    Discard(&'a str),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer<'a> {
    /// A write or delete took effect.
    Ok,
    Value(&'a str),
    NotFound,
    /// The request had no effect and never will.
    Refused,
    /// Redirect the client to this node.
    Ask(u32),
    /// Like `Refused`, because this node does not own the key.
    NotOwner,
}

/// A node's interface to its simulated machine.
pub struct Machine(*mut RawMachine);

impl Machine {
    pub fn node(&self) -> u32 {
        self.raw().node
    }

    /// All nodes of the cluster in order, including this one.
    pub fn nodes(&self) -> &[u32] {
        unsafe { std::slice::from_raw_parts(self.raw().nodes, self.raw().node_count) }
    }

    /// Monotonic time since the start of the run.
    pub fn now(&self) -> Duration {
        Duration::from_nanos((self.raw().now)(self.0) as u64)
    }

    /// Wall clock in nanoseconds since 1970. It may be wrong and may jump.
    pub fn wall_now(&self) -> i64 {
        (self.raw().wall_now)(self.0)
    }

    /// 64 random bits. Each purpose has an independent random stream.
    pub fn random(&self, purpose: &str) -> u64 {
        (self.raw().random)(self.0, c_string(purpose).as_ptr())
    }

    /// The role of this node or of an initial member, or "" if it has none.
    pub fn role(&self, node: u32) -> &str {
        unsafe { CStr::from_ptr((self.raw().role)(self.0, node)) }
            .to_str()
            .expect("roles are text")
    }

    /// Looks up `name` in the scenario's `settings`.
    pub fn setting(&self, name: &str) -> Option<&str> {
        let found = (self.raw().setting)(self.0, c_string(name).as_ptr(), std::ptr::null());
        if found.is_null() {
            return None;
        }
        Some(
            unsafe { CStr::from_ptr(found) }
                .to_str()
                .expect("settings are text"),
        )
    }

    /// Messages to a node arrive in order, but may be lost. `kind` names the message in traces.
    pub fn send(&self, to: u32, kind: &str, body: impl AsRef<[u8]>) {
        (self.raw().send)(self.0, to, c_string(kind).as_ptr(), Text::of(body.as_ref()));
    }

    pub fn answer(&self, ticket: Ticket, answer: Answer) {
        let (result, value, node) = match answer {
            Answer::Ok => (1, "", 0),
            Answer::Value(value) => (2, value, 0),
            Answer::NotFound => (3, "", 0),
            Answer::Refused => (4, "", 0),
            Answer::Ask(node) => (5, "", node),
            Answer::NotOwner => (6, "", 0),
        };
        let request = RawRequest::of(ticket);
        (self.raw().answer)(self.0, &request, result, Text::of(value.as_bytes()), node);
    }

    /// Reports that a transaction took effect, with one output for each micro-operation.
    pub fn answer_outputs(&self, ticket: Ticket, outputs: &[Datum]) {
        let mut arrays = Vec::new();
        let (items, count) = RawDatum::array_of(outputs.iter().collect(), &mut arrays);
        (self.raw().answer_outputs)(self.0, &RawRequest::of(ticket), items, count);
    }

    /// Schedules one call of [`Replica::on_timer`]. Arming an armed timer reschedules it.
    pub fn arm(&self, timer: u64, after: Duration) {
        (self.raw().arm)(self.0, timer, after.as_nanos() as i64);
    }

    pub fn disarm(&self, timer: u64) {
        (self.raw().disarm)(self.0, timer);
    }

    /// The data is durable once a later sync has succeeded.
    pub fn append(&self, file: &str, data: impl AsRef<[u8]>) {
        (self.raw().append)(self.0, c_string(file).as_ptr(), Text::of(data.as_ref()));
    }

    /// Never retry a failed sync: call [`Machine::halt`].
    pub fn sync(&self, file: &str, token: u64) {
        (self.raw().sync)(self.0, c_string(file).as_ptr(), token);
    }

    /// Reads the whole file.
    pub fn read(&self, file: &str, token: u64) {
        (self.raw().read)(self.0, c_string(file).as_ptr(), token);
    }

    /// Replaces the whole file atomically.
    pub fn replace(&self, file: &str, data: impl AsRef<[u8]>, token: u64) {
        (self.raw().replace)(
            self.0,
            c_string(file).as_ptr(),
            Text::of(data.as_ref()),
            token,
        );
    }

    /// Stops this process, as if it had been killed.
    pub fn halt(&self, reason: &str) {
        (self.raw().halt)(self.0, c_string(reason).as_ptr());
    }

    /// Like `halt`, but also fails the run. Use it for a violated assertion.
    pub fn fail(&self, what: &str) {
        (self.raw().fail)(self.0, c_string(what).as_ptr());
    }

    // ---- Optional: information for checkers, reports and traces ----

    /// All nodes must claim the same value for the subject `what`, such as the leader of a term.
    pub fn claim(&self, what: &str, value: &str) {
        (self.raw().claim)(self.0, c_string(what).as_ptr(), Text::of(value.as_bytes()));
    }

    pub fn show_leading(&self, leads: bool) {
        (self.raw().show_leading)(self.0, leads.into());
    }

    /// Reports a key's value once it is durable, and again when it is loaded after a start.
    pub fn show_stored(&self, key: &str, value: &str) {
        (self.raw().show_stored)(self.0, Text::of(key.as_bytes()), Text::of(value.as_bytes()));
    }

    pub fn show_removed(&self, key: &str) {
        (self.raw().show_removed)(self.0, Text::of(key.as_bytes()));
    }

    pub fn log(&self, text: &str) {
        (self.raw().log)(self.0, c_string(text).as_ptr());
    }

    fn raw(&self) -> &RawMachine {
        // The machine outlives its Replica.
        unsafe { &*self.0 }
    }
}

fn c_string(text: &str) -> CString {
    CString::new(text.replace('\0', "\u{fffd}")).expect("it has no zeros")
}

// ---- The C declarations of rejoin_system.h --------------------------------------------------

#[repr(C)]
#[derive(Clone, Copy)]
struct Text {
    data: *const u8,
    size: usize,
}

impl Text {
    fn of(bytes: &[u8]) -> Text {
        Text {
            data: bytes.as_ptr(),
            size: bytes.len(),
        }
    }

    /// # Safety
    /// The result is valid only during the callback that received this text.
    unsafe fn bytes<'a>(self) -> &'a [u8] {
        if self.size == 0 {
            return &[];
        }
        std::slice::from_raw_parts(self.data, self.size)
    }

    /// # Safety
    /// See `bytes`.
    unsafe fn text<'a>(self) -> &'a str {
        std::str::from_utf8(self.bytes()).expect("keys and values are text")
    }
}

#[repr(C)]
pub struct RawRequest {
    client: u32,
    attempt: u32,
    number: u64,
    operation: c_int,
    direct: c_int,
    key: Text,
    value: Text,
}

impl RawRequest {
    fn of(ticket: Ticket) -> RawRequest {
        RawRequest {
            client: ticket.client,
            attempt: ticket.attempt,
            number: ticket.number,
            operation: 0,
            direct: 0,
            key: Text::of(b""),
            value: Text::of(b""),
        }
    }

    fn ticket(&self) -> Ticket {
        Ticket {
            client: self.client,
            number: self.number,
            attempt: self.attempt,
        }
    }
}

#[repr(C)]
struct RawDatum {
    kind: c_int,
    integer: i64,
    text: Text,
    items: *const RawDatum,
    count: usize,
}

impl RawDatum {
    /// The result points into `data` and `arrays`.
    fn array_of(data: Vec<&Datum>, arrays: &mut Vec<Vec<RawDatum>>) -> (*const RawDatum, usize) {
        let mut array = Vec::new();
        for datum in &data {
            let (kind, integer, text, items) = match datum {
                Datum::Null => (0, 0, "", vec![]),
                Datum::Boolean(value) => (1, i64::from(*value), "", vec![]),
                Datum::Integer(value) => (2, *value, "", vec![]),
                Datum::Text(text) => (3, 0, text.as_str(), vec![]),
                Datum::List(items) => (4, 0, "", items.iter().collect()),
                Datum::Map(map) => (5, 0, "", map.iter().flat_map(|(k, v)| [k, v]).collect()),
            };
            let (items, count) = RawDatum::array_of(items, arrays);
            array.push(RawDatum {
                kind,
                integer,
                text: Text::of(text.as_bytes()),
                items,
                count,
            });
        }
        let start = array.as_ptr();
        arrays.push(array);
        (start, data.len())
    }

    /// # Safety
    /// Call it only during the callback that received this datum.
    unsafe fn copy(&self) -> Datum {
        let item = |i: usize| (*self.items.add(i)).copy();
        let pair = |i: usize| (item(2 * i), item(2 * i + 1));
        match self.kind {
            0 => Datum::Null,
            1 => Datum::Boolean(self.integer != 0),
            2 => Datum::Integer(self.integer),
            3 => Datum::Text(self.text.text().to_owned()),
            4 => Datum::List((0..self.count).map(item).collect()),
            5 => Datum::Map((0..self.count / 2).map(pair).collect()),
            other => panic!("rejoin_system.h has no type {other}"),
        }
    }
}

#[repr(C)]
pub struct RawMicroOp {
    function: Name,
    key: RawDatum,
    input: RawDatum,
}

type Raw = *mut RawMachine;
type Name = *const c_char;

#[repr(C)]
struct RawMachine {
    version: u32,
    node: u32,
    nodes: *const u32,
    node_count: usize,
    now: extern "C" fn(Raw) -> i64,
    wall_now: extern "C" fn(Raw) -> i64,
    random: extern "C" fn(Raw, Name) -> u64,
    setting: extern "C" fn(Raw, Name, Name) -> Name,
    send: extern "C" fn(Raw, u32, Name, Text),
    answer: extern "C" fn(Raw, *const RawRequest, c_int, Text, u32),
    arm: extern "C" fn(Raw, u64, i64),
    disarm: extern "C" fn(Raw, u64),
    append: extern "C" fn(Raw, Name, Text),
    sync: extern "C" fn(Raw, Name, u64),
    read: extern "C" fn(Raw, Name, u64),
    replace: extern "C" fn(Raw, Name, Text, u64),
    halt: extern "C" fn(Raw, Name),
    fail: extern "C" fn(Raw, Name),
    claim: extern "C" fn(Raw, Name, Text),
    show_leading: extern "C" fn(Raw, c_int),
    show_stored: extern "C" fn(Raw, Text, Text),
    show_removed: extern "C" fn(Raw, Text),
    log: extern "C" fn(Raw, Name),
    answer_outputs: extern "C" fn(Raw, *const RawRequest, *const RawDatum, usize),
    role: extern "C" fn(Raw, u32) -> Name,
}

/// The callbacks that a library exports: see `rejoin_system` in lib.rs.
#[repr(C)]
pub struct Functions {
    version: u32,
    make: extern "C" fn(Raw) -> *mut c_void,
    end: extern "C" fn(*mut c_void),
    start: extern "C" fn(*mut c_void),
    on_message: extern "C" fn(*mut c_void, u32, Name, Text),
    on_request: extern "C" fn(*mut c_void, *const RawRequest),
    on_timer: extern "C" fn(*mut c_void, u64),
    on_io: extern "C" fn(*mut c_void, u64, c_int, Text),
}

impl Functions {
    pub const fn of<R: Replica>() -> Functions {
        Functions {
            version: 1,
            make: Life::<R>::make,
            end: Life::<R>::end,
            start: Life::<R>::start,
            on_message: Life::<R>::on_message,
            on_request: Life::<R>::on_request,
            on_timer: Life::<R>::on_timer,
            on_io: Life::<R>::on_io,
        }
    }
}

/// Exports `rejoin_on_transaction`, which calls [`Replica::on_transaction`].
#[macro_export]
macro_rules! export_transactions {
    ($replica:ty) => {
        #[no_mangle]
        unsafe extern "C" fn rejoin_on_transaction(
            life: *mut std::ffi::c_void,
            request: &$crate::rejoin::RawRequest,
            ops: *const $crate::rejoin::RawMicroOp,
            count: usize,
        ) {
            let ops = std::slice::from_raw_parts(ops, count);
            $crate::rejoin::deliver_transaction::<$replica>(life, request, ops);
        }
    };
}

/// # Safety
/// The arguments must be those of a call from rejoin, in a library whose replica is `R`.
pub unsafe fn deliver_transaction<R: Replica>(
    life: *mut c_void,
    request: &RawRequest,
    ops: &[RawMicroOp],
) {
    let copy = |op: &RawMicroOp| MicroOp {
        function: CStr::from_ptr(op.function).to_string_lossy().into_owned(),
        key: op.key.copy(),
        input: op.input.copy(),
    };
    Life::<R>::tell(life, |replica| {
        replica.on_transaction(Transaction {
            ticket: request.ticket(),
            model: request.key.text(),
            ops: ops.iter().map(copy).collect(),
        });
    });
}

/// The state that `make` returns and every other callback receives.
struct Life<R> {
    machine: Raw,
    replica: Option<R>, // none before `start`
}

impl<R: Replica> Life<R> {
    extern "C" fn make(machine: Raw) -> *mut c_void {
        Box::into_raw(Box::new(Life::<R> {
            machine,
            replica: None,
        }))
        .cast()
    }

    extern "C" fn end(life: *mut c_void) {
        drop(unsafe { Box::from_raw(life.cast::<Life<R>>()) });
    }

    /// Delivers an event. A panic must not unwind through C, so it is caught and fails the run.
    fn tell(life: *mut c_void, event: impl FnOnce(&mut R)) {
        let Life { machine, replica } = unsafe { &mut *life.cast::<Life<R>>() };
        let machine = *machine;
        let told = catch_unwind(AssertUnwindSafe(|| {
            event(replica.get_or_insert_with(|| R::new(Machine(machine))));
        }));
        if let Err(panic) = told {
            let text = panic.downcast_ref::<String>().map(String::as_str);
            let text = text.or_else(|| panic.downcast_ref::<&str>().copied());
            Machine(machine).fail(&format!(
                "it panicked: {}",
                text.unwrap_or("without a message")
            ));
        }
    }

    extern "C" fn start(life: *mut c_void) {
        Self::tell(life, R::start);
    }

    extern "C" fn on_message(life: *mut c_void, from: u32, kind: Name, body: Text) {
        Self::tell(life, |replica| {
            let kind = unsafe { CStr::from_ptr(kind) }
                .to_str()
                .expect("kinds are text");
            replica.on_message(from, kind, unsafe { body.bytes() });
        });
    }

    extern "C" fn on_request(life: *mut c_void, request: *const RawRequest) {
        Self::tell(life, |replica| {
            let request = unsafe { &*request };
            let value = unsafe { request.value.text() };
            replica.on_request(Request {
                ticket: request.ticket(),
                operation: match request.operation {
                    0 => Operation::Write(value),
                    1 => Operation::Delete,
                    2 => Operation::Read,
                    4 => Operation::Increment(value),
                    5 => Operation::Add(value),
                    6 => Operation::Discard(value),
                    other => panic!("rejoin_system.h has no operation {other}"),
                },
                key: unsafe { request.key.text() },
                direct: request.direct != 0,
            });
        });
    }

    extern "C" fn on_timer(life: *mut c_void, timer: u64) {
        Self::tell(life, |replica| replica.on_timer(timer));
    }

    extern "C" fn on_io(life: *mut c_void, token: u64, status: c_int, data: Text) {
        Self::tell(life, |replica| {
            let status = match status {
                0 => Status::Done,
                1 => Status::NoFile,
                _ => Status::Failed,
            };
            replica.on_io(token, status, unsafe { data.bytes() });
        });
    }
}
