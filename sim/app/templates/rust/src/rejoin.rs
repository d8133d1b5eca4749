//! The C interface of rejoin (`rejoin_system.h`) for Rust. It has all that a node may ask of its
//! machine, so that a system of your own needs no change in here.
//!
//! - Several nodes live in one process, and one node has several lives: keep everything in your
//!   [`Replica`], nothing in statics.
//! - Nothing blocks, and nothing is called back from inside a call: what was asked for comes later.
//! - Clocks, timers and random numbers come from the [`Machine`] alone. Start no threads. A `HashMap`
//!   draws random numbers of its own: take a `BTreeMap`.
#![allow(dead_code)] // what the example does not use

use std::ffi::{c_void, CStr, CString};
use std::os::raw::{c_char, c_int};
use std::panic::{catch_unwind, AssertUnwindSafe};
use std::time::Duration;

/// One life of a node. A crash ends it, and a restart makes another one on the same files.
pub trait Replica: Sized {
    fn new(machine: Machine) -> Self;
    fn start(&mut self);
    fn on_message(&mut self, from: u32, kind: &str, body: &[u8]);
    fn on_request(&mut self, request: Request);
    fn on_timer(&mut self, timer: u64);
    /// A file operation has ended. `data`: what a read found.
    fn on_io(&mut self, token: u64, status: Status, data: &[u8]);
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    Done,
    NoFile,
    Failed,
}

/// What a client asks for.
#[derive(Clone, Copy, Debug)]
pub struct Request<'a> {
    pub ticket: Ticket,
    pub operation: Operation<'a>,
    pub key: &'a str,
    /// A read of this node's own copy, whatever it holds.
    pub direct: bool,
}

/// Any node may answer a request that has its ticket. One that comes again has the same `client`
/// and `number`, and another `attempt`.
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
    /// Nothing has changed, and nothing will.
    Refused,
    /// The client is to ask this node.
    Ask(u32),
}

/// One node, as its own code sees it.
pub struct Machine(*mut RawMachine);

impl Machine {
    pub fn node(&self) -> u32 {
        self.raw().node
    }

    /// All of the cluster, this one too, in order.
    pub fn nodes(&self) -> &[u32] {
        unsafe { std::slice::from_raw_parts(self.raw().nodes, self.raw().node_count) }
    }

    /// Since the run began; never goes back.
    pub fn now(&self) -> Duration {
        Duration::from_nanos((self.raw().now)(self.0) as u64)
    }

    /// In nanoseconds since 1970. It may be wrong, and jump.
    pub fn wall_now(&self) -> i64 {
        (self.raw().wall_now)(self.0)
    }

    /// 64 random bits. What is drawn for one purpose moves no other draw.
    pub fn random(&self, purpose: &str) -> u64 {
        (self.raw().random)(self.0, c_string(purpose).as_ptr())
    }

    /// Of `settings` in the scenario.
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

    /// In order to each node, or lost. `kind` is what traces call the message.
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
        };
        let request = RawRequest {
            client: ticket.client,
            attempt: ticket.attempt,
            number: ticket.number,
            operation: 0,
            direct: 0,
            key: Text::of(b""),
            value: Text::of(b""),
        };
        (self.raw().answer)(self.0, &request, result, Text::of(value.as_bytes()), node);
    }

    /// [`Replica::on_timer`], once. Arming one that is armed moves it.
    pub fn arm(&self, timer: u64, after: Duration) {
        (self.raw().arm)(self.0, timer, after.as_nanos() as i64);
    }

    pub fn disarm(&self, timer: u64) {
        (self.raw().disarm)(self.0, timer);
    }

    /// Survives a crash once a later sync has ended well.
    pub fn append(&self, file: &str, data: impl AsRef<[u8]>) {
        (self.raw().append)(self.0, c_string(file).as_ptr(), Text::of(data.as_ref()));
    }

    /// One that failed is never tried again: [`Machine::halt`].
    pub fn sync(&self, file: &str, token: u64) {
        (self.raw().sync)(self.0, c_string(file).as_ptr(), token);
    }

    /// The whole file.
    pub fn read(&self, file: &str, token: u64) {
        (self.raw().read)(self.0, c_string(file).as_ptr(), token);
    }

    /// The whole file, at once or not at all.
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

    /// The same, for what may never be: the run has failed.
    pub fn fail(&self, what: &str) {
        (self.raw().fail)(self.0, c_string(what).as_ptr());
    }

    // ---- Optional: what judges, tables and traces see ----

    /// Whoever claims something of `what` claims the same: the leader of a term.
    pub fn claim(&self, what: &str, value: &str) {
        (self.raw().claim)(self.0, c_string(what).as_ptr(), Text::of(value.as_bytes()));
    }

    pub fn show_leading(&self, leads: bool) {
        (self.raw().show_leading)(self.0, leads.into());
    }

    /// Of a key, once it is on disk for good; after a start, what was read back.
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
        // It outlives the Replica that was made of it.
        unsafe { &*self.0 }
    }
}

fn c_string(text: &str) -> CString {
    CString::new(text.replace('\0', "\u{fffd}")).expect("it has no zeros")
}

// ---- As C has it: rejoin_system.h -----------------------------------------------------------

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
    /// Only for the time of the call that brought it.
    unsafe fn bytes<'a>(self) -> &'a [u8] {
        if self.size == 0 {
            return &[];
        }
        std::slice::from_raw_parts(self.data, self.size)
    }

    /// # Safety
    /// As `bytes`.
    unsafe fn text<'a>(self) -> &'a str {
        std::str::from_utf8(self.bytes()).expect("keys and values are text")
    }
}

#[repr(C)]
struct RawRequest {
    client: u32,
    attempt: u32,
    number: u64,
    operation: c_int,
    direct: c_int,
    key: Text,
    value: Text,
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
}

/// What a library exports: see `rejoin_system` in lib.rs.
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

/// What `make` returns, and all others get.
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

    /// A panic fails the run, and may not pass through C.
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
                ticket: Ticket {
                    client: request.client,
                    number: request.number,
                    attempt: request.attempt,
                },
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
