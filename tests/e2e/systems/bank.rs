//! Serves the model bank on one node. With the setting `leaks`, a transfer credits nothing.

#[path = "../../../sim/init/templates/rust/src/rejoin.rs"]
mod rejoin;

use rejoin::{Datum, Machine, Replica, Request, Status, Transaction};
use std::collections::BTreeMap;

struct Bank {
    machine: Machine,
    balances: BTreeMap<i64, i64>,
}

fn member(map: &[(Datum, Datum)], name: &str) -> i64 {
    match map.iter().find(|(key, _)| *key == Datum::Text(name.into())) {
        Some((_, Datum::Integer(value))) => *value,
        other => panic!("{name} is {other:?}"),
    }
}

impl Replica for Bank {
    fn new(machine: Machine) -> Self {
        let balances = BTreeMap::new();
        Bank { machine, balances }
    }
    fn start(&mut self) {}
    fn on_message(&mut self, _: u32, _: &str, _: &[u8]) {}
    fn on_request(&mut self, _: Request) {}
    fn on_timer(&mut self, _: u64) {}
    fn on_io(&mut self, _: u64, _: Status, _: &[u8]) {}

    fn on_transaction(&mut self, transaction: Transaction) {
        let op = &transaction.ops[0];
        let output = match (transaction.model, op.function.as_str(), &op.input) {
            ("bank", "transfer", Datum::Map(input)) => {
                let amount = member(input, "amount");
                *self.balances.entry(member(input, "from")).or_default() -= amount;
                if self.machine.setting("leaks").is_none() {
                    *self.balances.entry(member(input, "to")).or_default() += amount;
                }
                Datum::Null
            }
            ("bank", "read", Datum::Null) => {
                let pair = |(k, v): (&i64, &i64)| (Datum::Integer(*k), Datum::Integer(*v));
                Datum::Map(self.balances.iter().map(pair).collect())
            }
            other => panic!("unexpected request {other:?}"),
        };
        self.machine.answer_outputs(transaction.ticket, &[output]);
    }
}

export_transactions!(Bank);

#[no_mangle]
pub extern "C" fn rejoin_system() -> &'static rejoin::Functions {
    static FUNCTIONS: rejoin::Functions = rejoin::Functions::of::<Bank>();
    &FUNCTIONS
}
