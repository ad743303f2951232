//! Tries whether ports accept connections. Nothing is sent.

use futures_util::future::join_all;
use std::{io, net::SocketAddr, time::Duration};
use tokio::{net::TcpStream, time::timeout};

/// Longer than the kernel's ARP timeout.
const TIMEOUT: Duration = Duration::from_secs(4);

/// # Errors
/// Why there was no connection.
pub async fn connect(address: SocketAddr) -> io::Result<()> {
    timeout(TIMEOUT, TcpStream::connect(address)).await?.map(drop)
}

/// Those of `addresses` that accept no connection.
pub async fn closed(addresses: &[SocketAddr]) -> Vec<SocketAddr> {
    let attempts: Vec<_> = addresses.iter().copied().map(connect).collect();
    let outcomes = join_all(attempts).await;
    addresses.iter().zip(outcomes).filter(|it| it.1.is_err()).map(|it| *it.0).collect()
}
