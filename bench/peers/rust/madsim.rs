//! The work in madsim: two tasks and an endpoint a node. Raw messages skip serialisation.
use madsim::net::Endpoint;
use madsim::runtime::Runtime;
use madsim::time::{sleep, sleep_until, Duration, Instant};
use peers::{address, first_timer, Message, Work, LATENCY, PERIOD};

const TAG: u64 = 0;

async fn send(endpoint: &Endpoint, message @ [_, to, ..]: Message) {
    let sending = endpoint.send_to_raw(address(to), TAG, Box::new(message));
    sending.await.unwrap();
}

async fn ask(work: &Work, host: u32, endpoint: Endpoint) {
    let first = Instant::now() + first_timer(host);
    for round in 0..work.rounds {
        sleep_until(first + round * PERIOD).await;
        send(&endpoint, work.on_timer(host, round)).await;
    }
}

async fn serve(work: &'static Work, host: u32) {
    let endpoint = Endpoint::bind(address(host)).await.unwrap();
    madsim::task::spawn(ask(work, host, endpoint.clone()));
    loop {
        let (payload, _) = endpoint.recv_from_raw(TAG).await.unwrap();
        if let Some(answer) = work.on_message(host, *payload.downcast().unwrap()) {
            send(&endpoint, answer).await;
        }
    }
}

fn main() {
    let work = Work::from_args();
    let mut config = madsim::Config::default();
    config.net.send_latency = LATENCY..LATENCY + Duration::from_nanos(1);
    let runtime = Runtime::with_seed_and_config(1, config);
    for host in 0..work.hosts {
        let node = runtime.create_node().ip(address(host).ip()).build();
        node.spawn(serve(work, host));
    }
    runtime.block_on(async { sleep(work.duration()).await });
    work.report();
}
