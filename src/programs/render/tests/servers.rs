//! Real programs and small HTTP servers on loopback, for tests.

use std::{
    io::{BufRead as _, BufReader, Read as _, Write as _},
    net::{SocketAddr, TcpListener, TcpStream},
    process::{Child, Command, Stdio},
    sync::mpsc,
    thread,
};

/// A program that ends with the test.
pub(super) struct Program {
    child: Child,
    pub(super) address: SocketAddr,
}

impl Program {
    /// Returns once it listens, on a port of its own choice.
    #[expect(
        clippy::disallowed_methods,
        reason = "a test of pure code; there is no supervisor here"
    )]
    pub(super) fn start(name: &str, args: &[String]) -> Self {
        let mut command = Command::new(crate::checkers::programs().join(name));
        command.args(args).args(["--web.listen-address=127.0.0.1:0", "--log.format=json"]);
        let mut child = command.env_clear().stderr(Stdio::piped()).spawn().unwrap();
        let mut lines = BufReader::new(child.stderr.take().unwrap()).lines().map(Result::unwrap);
        let mut log = Vec::new();
        let line = lines
            .by_ref()
            .inspect(|line| log.push(line.clone()))
            .find(|line| line.contains("\"Listening on\""));
        let line = line.unwrap_or_else(|| panic!("{name} ended: {log:#?}"));
        let line: serde_json::Value = serde_json::from_str(&line).unwrap();
        thread::spawn(move || lines.count());
        Self { child, address: line["address"].as_str().unwrap().parse().unwrap() }
    }

    /// The whole response.
    pub(super) fn get(&self, path: &str) -> String {
        let mut stream = TcpStream::connect(self.address).unwrap();
        write!(stream, "GET {path} HTTP/1.0\r\n\r\n").unwrap();
        let mut response = String::new();
        stream.read_to_string(&mut response).unwrap();
        response
    }
}

impl Drop for Program {
    fn drop(&mut self) {
        self.child.kill().unwrap();
        self.child.wait().unwrap();
    }
}

/// Serves what `respond` makes of each request: status with headers, and body. Passes the requests on.
pub(super) fn serve(
    ip: [u8; 4],
    respond: impl Fn(&str) -> (String, &'static str) + Send + 'static,
) -> (SocketAddr, mpsc::Receiver<String>) {
    let listener = TcpListener::bind(SocketAddr::from((ip, 0))).unwrap();
    let address = listener.local_addr().unwrap();
    let (sender, requests) = mpsc::channel();
    thread::spawn(move || {
        for stream in listener.incoming() {
            let mut stream = BufReader::new(stream.unwrap());
            let mut request = String::new();
            while stream.read_line(&mut request).unwrap() > 2 {}
            let length = request.lines().find_map(|line| line.strip_prefix("Content-Length: "));
            let length = length.map_or(0, |length| length.parse().unwrap());
            stream.by_ref().take(length).read_to_string(&mut request).unwrap();
            let (head, body) = respond(&request);
            let _ = sender.send(request);
            let length = body.len();
            let response = format!("HTTP/1.0 {head}\r\nContent-Length: {length}\r\n\r\n{body}");
            let _ = stream.get_mut().write_all(response.as_bytes());
        }
    });
    (address, requests)
}
