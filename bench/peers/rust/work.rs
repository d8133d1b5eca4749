//! The work that every simulator does, and its tally. ../work.hpp is the same.
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

pub const LATENCY: Duration = Duration::from_millis(10);
pub const PERIOD: Duration = Duration::from_millis(30);
pub const PORT: u16 = 1;

/// From, to, round, and whether it is an answer.
pub type Message = [u32; 4];

pub fn first_timer(host: u32) -> Duration {
    PERIOD + host % 3 * LATENCY
}

pub fn address(host: u32) -> SocketAddr {
    (Ipv4Addr::from(0x0a00_0001 + host), PORT).into()
}

#[derive(Default)]
pub struct Work {
    pub hosts: u32,
    pub rounds: u32,
    timers: AtomicU64,
    requests: AtomicU64,
    answers: AtomicU64,
    checksum: AtomicU64,
    began_us: AtomicU64,
    ended_us: AtomicU64,
}

impl Work {
    /// Takes HOSTS and ROUNDS from the command line; exits with 64 when they are out of range.
    pub fn from_args() -> &'static Work {
        let number = |n| std::env::args().nth(n)?.parse().ok();
        let (Some(hosts @ 2..), Some(rounds @ 1..)) = (number(1), number(2)) else {
            eprintln!("usage: HOSTS ROUNDS (at least 2 and 1)");
            std::process::exit(64);
        };
        Box::leak(Box::new(Work {
            hosts,
            rounds,
            ..Work::default()
        }))
    }

    /// Virtual time that is enough for the last answer to arrive.
    pub fn duration(&self) -> Duration {
        (self.rounds + 3) * PERIOD
    }

    /// Returns the request to send. The first timer starts the stopwatch.
    pub fn on_timer(&self, host: u32, round: u32) -> Message {
        if add(&self.timers, 1) == 1 {
            self.began_us.store(processor_us(), Relaxed);
        }
        let hash = (round * self.hosts + host).wrapping_mul(0x9e37_79b1) >> 8;
        let to = (host + 1 + hash % (self.hosts - 1)) % self.hosts;
        [host, to, round, 0]
    }

    /// Returns the answer to send, if any. The last answer stops the stopwatch.
    pub fn on_message(&self, host: u32, [from, _, round, is_answer]: Message) -> Option<Message> {
        let product = u64::from(host + 1) * u64::from(from + 1) * u64::from(round + 1);
        add(&self.checksum, product);
        if is_answer != 0 {
            if add(&self.answers, 1) == u64::from(self.hosts) * u64::from(self.rounds) {
                self.ended_us.store(processor_us(), Relaxed);
            }
            return None;
        }
        add(&self.requests, 1);
        Some([host, from, round, 1])
    }

    /// The line that `run` reads: processor time in microseconds, then the tally.
    pub fn report(&self) {
        let took_us = self.ended_us.load(Relaxed) - self.began_us.load(Relaxed);
        println!(
            "{took_us} {:?} {:?} {:?} {:?}",
            self.timers, self.requests, self.answers, self.checksum
        );
    }
}

/// madsim wants tasks to be `Send`, but runs them on one thread: no locked instruction is needed.
fn add(counter: &AtomicU64, amount: u64) -> u64 {
    let sum = counter.load(Relaxed).wrapping_add(amount);
    counter.store(sum, Relaxed);
    sum
}

/// Uses `getrusage`, because madsim replaces `clock_gettime` with virtual time.
fn processor_us() -> u64 {
    // SAFETY: `rusage` holds only integers, and the call writes to nothing else.
    let usage = unsafe {
        let mut usage: libc::rusage = std::mem::zeroed();
        libc::getrusage(libc::RUSAGE_SELF, &mut usage);
        usage
    };
    let us = |time: libc::timeval| time.tv_sec as u64 * 1_000_000 + time.tv_usec as u64;
    us(usage.ru_utime) + us(usage.ru_stime)
}
