//! The work in turmoil: two tasks and a UDP socket a host.
use peers::{address, first_timer, Message, Work, LATENCY, PERIOD, PORT};
use std::{net::Ipv4Addr, rc::Rc};
use tokio::time::{sleep_until, Instant};
use turmoil::net::UdpSocket;

fn send(socket: &UdpSocket, message @ [_, to, ..]: Message) {
    let words = message.map(u32::to_ne_bytes);
    socket
        .try_send_to(words.as_flattened(), address(to))
        .unwrap();
}

async fn ask(work: &Work, host: u32, socket: Rc<UdpSocket>) {
    let first = Instant::now() + first_timer(host);
    for round in 0..work.rounds {
        sleep_until(first + round * PERIOD).await;
        send(&socket, work.on_timer(host, round));
    }
}

async fn serve(work: &'static Work, host: u32) -> turmoil::Result {
    let socket = Rc::new(UdpSocket::bind((Ipv4Addr::UNSPECIFIED, PORT)).await?);
    tokio::task::spawn_local(ask(work, host, socket.clone()));
    let mut words = [[0; 4]; 4];
    loop {
        socket.recv_from(words.as_flattened_mut()).await?;
        if let Some(answer) = work.on_message(host, words.map(u32::from_ne_bytes)) {
            send(&socket, answer);
        }
    }
}

fn main() -> turmoil::Result {
    let work = Work::from_args();
    // Every tick visits every host, so the tick is as long as the work allows.
    let mut sim = turmoil::Builder::new()
        .tick_duration(LATENCY)
        .min_message_latency(LATENCY)
        .max_message_latency(LATENCY)
        .rng_seed(1)
        .build();
    for host in 0..work.hosts {
        sim.host(address(host).ip(), move || serve(work, host));
    }
    while sim.elapsed() < work.duration() {
        sim.step()?;
    }
    work.report();
    Ok(())
}
