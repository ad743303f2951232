//! An HTTP proxy between a host and the nodes. It cannot intercept the TLS, since both sides present certificates.

use crate::{ConnectionError, ProxyError, formation::channel, resolve::Endpoint};
use data_encoding::BASE64;
use tokio::{
    io::{AsyncRead, AsyncReadExt as _, AsyncWriteExt as _},
    net::TcpStream,
};
use watchkeep_base::redact::Secret;

const MAX_HEAD_BYTES: usize = 16 << 10;

#[derive(Debug, Clone)]
pub struct Proxy {
    pub address: Endpoint,
    /// `USER:PASSWORD`
    pub login: Option<Secret<String>>,
}

impl Proxy {
    /// Reads `http://HOST[:PORT]`, with or without the scheme.
    ///
    /// # Errors
    /// Why it is invalid. The text is not repeated, since it may hold a password.
    pub fn parse(text: &str) -> Result<Self, &'static str> {
        if text.contains('@') {
            return Err(
                "other users can read arguments: put USER:PASSWORD into a file, and pass --proxy-login-file",
            );
        }
        let bare = text.trim().trim_start_matches("http://").trim_end_matches('/');
        let address = Endpoint::parse(bare, 80).map_err(|_| "write it like http://proxy:3128")?;
        Ok(Self { address, login: None })
    }

    /// The proxy resolves the node's name.
    pub(crate) async fn connect(&self, node: &Endpoint) -> Result<TcpStream, ConnectionError> {
        self.open_tunnel(node).await.map_err(|cause| ConnectionError::Proxy {
            address: self.address.clone(),
            cause: Box::new(cause),
        })
    }

    async fn open_tunnel(&self, node: &Endpoint) -> Result<TcpStream, ProxyError> {
        let mut tcp = channel::dial(&self.address).await?;
        let authorization = self.login.as_ref().map(|login| {
            format!("Proxy-Authorization: Basic {}\r\n", BASE64.encode(login.expose().as_bytes()))
        });
        let authorization = authorization.unwrap_or_default();
        let request = format!("CONNECT {node} HTTP/1.1\r\nHost: {node}\r\n{authorization}\r\n");
        tcp.write_all(request.as_bytes()).await.map_err(ConnectionError::Io)?;
        match status(&mut tcp).await? {
            200..300 => Ok(tcp),
            code @ (401 | 407) => Err(ProxyError::Login(code)),
            403 => Err(ProxyError::Forbidden { port: node.port }),
            code => Err(ProxyError::Status(code)),
        }
    }
}

/// Byte by byte, since whatever follows the head belongs to TLS.
async fn status(stream: &mut (impl AsyncRead + Unpin)) -> Result<u16, ProxyError> {
    let mut head = Vec::new();
    while !(head.ends_with(b"\n\r\n") || head.ends_with(b"\n\n")) && head.len() < MAX_HEAD_BYTES {
        head.push(stream.read_u8().await.map_err(ConnectionError::Io)?);
    }
    let line = head.strip_prefix(b"HTTP/1.").filter(|_| head.len() < MAX_HEAD_BYTES);
    let code = line.and_then(|line| str::from_utf8(line.get(2..5)?).ok()?.parse().ok());
    code.ok_or(ProxyError::NotHttp)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_password_in_the_address_is_refused() {
        let address = |text| Proxy::parse(text).map(|proxy| proxy.address.to_string());
        assert_eq!(address("http://Proxy:3128/"), Ok("proxy:3128".to_owned()));
        assert_eq!(address("[::1]:8080"), Ok("[::1]:8080".to_owned()));
        assert!(address("http://ann:pw@proxy:3128").unwrap_err().contains("--proxy-login-file"));
        assert!(address("socks5://proxy:1080").is_err());
    }

    #[tokio::test]
    async fn only_the_head_of_a_response_is_read() {
        let mut stream = &b"HTTP/1.0 200 Connection established\r\nVia: x\r\n\r\ntls"[..];
        assert_eq!((status(&mut stream).await.unwrap(), stream), (200, &b"tls"[..]));
        let endless = [b"HTTP/1.1 200 OK\r\n".as_slice(), &[b'x'; 20_000]].concat();
        for bad in [&b"SSH-2.0-OpenSSH\r\n\r\n"[..], b"HTTP/1.1 200", b"HTTP/1.\n\n", &endless] {
            assert!(status(&mut &*bad).await.is_err());
        }
    }
}
