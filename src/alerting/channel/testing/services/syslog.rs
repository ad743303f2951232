//! A syslog server that records valid RFC 5424 messages, and the reason why any other was dropped. A datagram is cut
//! after 2,048 bytes; over a connection, each message is preceded by its length.

use serde_json::{Map, Value, json};
use std::{future::pending, net::SocketAddr};
use tokio::{
    io::{
        AsyncBufReadExt as _, AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _,
        BufReader,
    },
    net::{TcpListener, UdpSocket},
    sync::watch,
    task::JoinHandle,
};
use tokio_rustls::TlsAcceptor;
use watchkeep_base::eventually::PATIENCE;

/// Each message or its parse error, in order.
type Kept = watch::Sender<Vec<Result<Value, String>>>;

pub struct Server {
    pub addr: SocketAddr,
    kept: Kept,
    task: JoinHandle<()>,
}

impl Drop for Server {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl Server {
    /// Starts a UDP server.
    pub async fn udp() -> Self {
        let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let addr = socket.local_addr().unwrap();
        let kept = Kept::default();
        let keeps = kept.clone();
        let task = tokio::spawn(async move {
            let mut datagram = [0; 2_048];
            loop {
                let (length, _) = socket.recv_from(&mut datagram).await.unwrap();
                keeps.send_modify(|kept| kept.push(read(&datagram[..length])));
            }
        });
        Self { addr, kept, task }
    }

    /// Starts a TCP server, with TLS if `tls` is given.
    pub async fn tcp(tls: Option<TlsAcceptor>) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let addr = listener.local_addr().unwrap();
        let kept = Kept::default();
        let keeps = kept.clone();
        let task = tokio::spawn(async move {
            loop {
                let (stream, _) = listener.accept().await.unwrap();
                match &tls {
                    None => listen(stream, &keeps).await,
                    Some(tls) => {
                        // A client that does not trust the certificate disconnects.
                        if let Ok(stream) = tls.accept(stream).await {
                            listen(stream, &keeps).await;
                        }
                    }
                }
            }
        });
        Self { addr, kept, task }
    }

    /// Accepts a connection, and drops it without reading.
    pub async fn dying() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let addr = listener.local_addr().unwrap();
        let kept = Kept::default();
        let task = tokio::spawn(async move {
            let (stream, _) = listener.accept().await.unwrap();
            stream.readable().await.unwrap();
            drop(stream);
            pending::<()>().await;
        });
        Self { addr, kept, task }
    }

    /// The first `n` messages, as soon as they are there.
    pub async fn messages(&self, n: usize) -> Vec<Value> {
        let mut kept = self.kept.subscribe();
        let received = kept.wait_for(|kept| kept.len() >= n);
        let received = tokio::time::timeout(PATIENCE, received).await;
        let received = received.unwrap_or_else(|_| panic!("{n} messages are not there")).unwrap();
        received.iter().map(|message| message.clone().unwrap()).collect()
    }
}

/// Reads all messages of a connection, and closes it after the client has.
async fn listen(stream: impl AsyncRead + AsyncWrite + Unpin, keeps: &Kept) {
    let mut stream = BufReader::new(stream);
    loop {
        let mut length = Vec::new();
        if stream.read_until(b' ', &mut length).await.unwrap_or(0) == 0 {
            break;
        }
        let length = String::from_utf8(length).ok();
        let Some(length) = length.and_then(|it| it.trim_end().parse().ok()) else {
            keeps.send_modify(|kept| kept.push(Err("there is no length".to_owned())));
            break;
        };
        let mut message = vec![0; length];
        stream.read_exact(&mut message).await.unwrap();
        keeps.send_modify(|kept| kept.push(read(&message)));
    }
    let _ = stream.shutdown().await;
}

/// One message in its parts: `priority`, `at`, `host`, `program`, `process`, `sort`, the values of each
/// element below its id, and `text`.
pub(crate) fn read(message: &[u8]) -> Result<Value, String> {
    let message = std::str::from_utf8(message).map_err(|error| error.to_string())?;
    let (priority, rest) = message
        .strip_prefix('<')
        .and_then(|rest| rest.split_once(">1 "))
        .ok_or("it does not begin with a priority and version 1")?;
    let priority: u8 = priority.parse().map_err(|_| "the priority is no number")?;
    let mut fields = rest.splitn(6, ' ');
    let mut head = Map::new();
    for (name, longest) in
        [("at", 32), ("host", 255), ("program", 48), ("process", 128), ("sort", 32)]
    {
        let field = fields.next().unwrap_or_default();
        let is_visible = field.bytes().all(|byte| (33..=126).contains(&byte));
        if field.is_empty() || field.len() > longest || !is_visible {
            return Err(format!("`{name}` is `{field}`"));
        }
        head.insert(name.to_owned(), field.into());
    }
    let at = head["at"].as_str().unwrap_or_default();
    at.parse::<jiff::Timestamp>().map_err(|error| error.to_string())?;
    let (elements, text) = structured(fields.next().ok_or("there is no structured data")?)?;
    let text = text.strip_prefix(" \u{feff}").ok_or("there is no UTF-8 text")?;
    if priority > 191 || text.chars().any(char::is_control) {
        return Err("the priority is too high, or the text has several lines".to_owned());
    }
    head.extend(elements);
    head.insert("priority".to_owned(), priority.into());
    head.insert("text".to_owned(), text.into());
    Ok(Value::Object(head))
}

/// Parses the structured data; returns its elements and the rest of the text.
fn structured(text: &str) -> Result<(Map<String, Value>, &str), String> {
    let mut elements = Map::new();
    if let Some(rest) = text.strip_prefix('-') {
        return Ok((elements, rest));
    }
    let mut rest = text;
    while let Some(element) = rest.strip_prefix('[') {
        let end = element.find([' ', ']']).ok_or("an element has no end")?;
        let (id, mut inside) = element.split_at(end);
        let mut values = Map::new();
        while let Some(value) = inside.strip_prefix(' ') {
            let (name, value) = value.split_once("=\"").ok_or("a value is not in quotes")?;
            let is_name = |c: char| c.is_ascii_graphic() && !"=]\"".contains(c);
            if name.is_empty() || name.len() > 32 || !name.chars().all(is_name) {
                return Err(format!("`{name}` is no name"));
            }
            let (value, after) = quoted(value)?;
            values.insert(name.to_owned(), value.into());
            inside = after;
        }
        rest = inside.strip_prefix(']').ok_or("an element does not end with a bracket")?;
        if elements.insert(id.to_owned(), json!(values)).is_some() {
            return Err(format!("element `{id}` is there twice"));
        }
    }
    Ok((elements, rest))
}

/// Parses a value up to its closing quote; returns it and the rest of the text.
fn quoted(text: &str) -> Result<(String, &str), String> {
    let mut value = String::new();
    let mut chars = text.char_indices();
    while let Some((at, c)) = chars.next() {
        match c {
            '"' => return Ok((value, &text[at + 1..])),
            ']' => return Err("a bracket is not escaped".to_owned()),
            '\\' => value.extend(chars.next().map(|(_, escaped)| escaped)),
            other => value.push(other),
        }
    }
    Err("a value has no end".to_owned())
}
