// `greeter serve` greets each client over TLS, and `greeter ask HOST` prints that greeting. Both use
// the default provider of rustls, AWS-LC.
#![allow(deprecated)] // `builder` is how most programs get that provider

use std::error::Error;
use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::Arc;

use rustls::pki_types::{pem::PemObject, CertificateDer, PrivateKeyDer};
use rustls::{ClientConfig, ClientConnection, RootCertStore, ServerConfig, ServerConnection, StreamOwned};

fn serve() -> Result<(), Box<dyn Error>> {
    let chain = vec![CertificateDer::from_pem_file("tls.pem")?];
    let key = PrivateKeyDer::from_pem_file("tls.key")?;
    let config = Arc::new(ServerConfig::builder().with_no_client_auth().with_single_cert(chain, key)?);
    for socket in TcpListener::bind("0.0.0.0:8443")?.incoming() {
        let mut stream = StreamOwned::new(ServerConnection::new(config.clone())?, socket?);
        if let Err(error) = stream.write_all(b"hello over TLS\n").and_then(|_| stream.flush()) {
            eprintln!("{error}");
        }
    }
    Ok(())
}

fn ask(host: String) -> Result<(), Box<dyn Error>> {
    let mut roots = RootCertStore::empty();
    roots.add(CertificateDer::from_pem_file("tls.pem")?)?;
    let config = ClientConfig::builder().with_root_certificates(roots).with_no_client_auth();
    let socket = TcpStream::connect((host.as_str(), 8443))?;
    let connection = ClientConnection::new(Arc::new(config), host.try_into()?)?;
    let mut line = String::new();
    BufReader::new(StreamOwned::new(connection, socket)).read_line(&mut line)?;
    print!("{line}");
    Ok(())
}

fn main() -> Result<(), Box<dyn Error>> {
    match std::env::args().nth(2) {
        Some(host) => ask(host),
        None => serve(),
    }
}
