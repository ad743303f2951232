//! External sign-in: an OpenID provider and an LDAP directory that refuse everyone, and echo the request in their
//! errors.

use super::{
    LDAP, Secrets,
    nasty::{self, EchoServer},
};
use crate::harness::{
    node::{Node, TIMEOUT},
    shared_http,
    wait::eventually,
};
use data_encoding::BASE64;
use futures_util::StreamExt as _;
use serde_json::json;
use std::{
    net::SocketAddr,
    sync::{Arc, Mutex},
};
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::TcpStream,
};

/// The OpenID provider; the directory and its certificate as PEM.
pub(super) async fn servers(address: &str) -> (EchoServer, (EchoServer, String)) {
    (provider(address).await, directory(address).await)
}

/// Subscribes to a node's events. The returned buffer collects them, and remains after the node has stopped.
pub(super) async fn listen_to_events(node: &Node, token: &str) -> Arc<Mutex<Vec<u8>>> {
    let events = Arc::new(Mutex::new(Vec::new()));
    let http = shared_http();
    let response = eventually("the stream of events", TIMEOUT, || async {
        let request = http.get(format!("{}/api/v1/events", node.config.url())).bearer_auth(token);
        let response = request.send().await.map_err(|error| error.to_string())?;
        response.error_for_status().map_err(|error| error.to_string())
    })
    .await;
    let into = Arc::clone(&events);
    tokio::spawn(async move {
        let mut parts = response.bytes_stream();
        while let Some(Ok(part)) = parts.next().await {
            into.lock().unwrap().extend_from_slice(&part);
        }
    });
    events
}

/// A provider that behaves normally until an authorisation code is redeemed.
async fn provider(address: &str) -> EchoServer {
    let (listener, nasty) = nasty::listen(address).await;
    let received = Arc::clone(&nasty.received);
    let own = nasty.address;
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            tokio::spawn(respond(stream, own, Arc::clone(&received)));
        }
    });
    nasty
}

async fn respond(mut stream: TcpStream, own: SocketAddr, received: Arc<Mutex<Vec<String>>>) {
    let mut request = Vec::new();
    let mut part = vec![0; 64 << 10];
    // The form may arrive in a later read than the head.
    while let Ok(n @ 1..) = stream.read(&mut part).await {
        request.extend_from_slice(&part[..n]);
        let text = String::from_utf8_lossy(&request);
        if text.starts_with("GET ") && text.ends_with("\r\n\r\n") || text.contains("grant_type") {
            break;
        }
    }
    let request = String::from_utf8_lossy(&request).into_owned();
    let (status, body) = match request.split(' ').nth(1).unwrap_or_default() {
        "/.well-known/openid-configuration" => (
            200,
            json!({
                "issuer": format!("http://{own}"),
                "authorization_endpoint": format!("http://{own}/authorize"),
                "token_endpoint": format!("http://{own}/token"),
                "jwks_uri": format!("http://{own}/keys"),
                "response_types_supported": ["code"],
            })
            .to_string(),
        ),
        "/keys" => (200, json!({"keys": []}).to_string()),
        _ => {
            let basic =
                request.split_whitespace().filter_map(|word| BASE64.decode(word.as_bytes()).ok());
            let plain: String =
                basic.map(|bytes| String::from_utf8_lossy(&bytes).into_owned()).collect();
            let diagnostic = format!("you said {request} which is {plain}");
            (400, json!({"error": diagnostic.clone(), "error_description": diagnostic}).to_string())
        }
    };
    received.lock().unwrap().push(request);
    let head = format!(
        "HTTP/1.1 {status} X\r\ncontent-type: application/json\r\ncontent-length: {}\r\nconnection: close\r\n\r\n",
        body.len()
    );
    let _ = stream.write_all(format!("{head}{body}").as_bytes()).await;
}

/// A directory that refuses every bind.
async fn directory(address: &str) -> (EchoServer, String) {
    let (listener, nasty) = nasty::listen(address).await;
    let received = Arc::clone(&nasty.received);
    let (tls, certificate) = nasty::tls_of(address);
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            let received = Arc::clone(&received);
            let tls = tls.clone();
            tokio::spawn(async move {
                let Ok(mut stream) = tls.accept(stream).await else { return };
                let mut part = vec![0; 4096];
                while let Ok(n @ 1..) = stream.read(&mut part).await {
                    let request = String::from_utf8_lossy(&part[..n]).into_owned();
                    let diagnostic = format!("you said {request}");
                    received.lock().unwrap().push(request);
                    if stream.write_all(&refusal(part[4], &diagnostic)).await.is_err() {
                        return;
                    }
                }
            });
        }
    });
    (nasty, certificate)
}

/// An `invalidCredentials` response to a bind, with this message. It uses only the short form of BER lengths.
fn refusal(id: u8, diagnostic: &str) -> Vec<u8> {
    let diagnostic: Vec<u8> = diagnostic.bytes().take(100).collect();
    let n = u8::try_from(diagnostic.len()).unwrap();
    let mut bind = vec![0x0a, 1, 49, 4, 0, 4, n];
    bind.extend(diagnostic);
    let mut message = vec![0x30, n + 12, 2, 1, id, 0x61, n + 7];
    message.extend(bind);
    message
}

impl Secrets {
    /// Signs in through each of the two, since each gets its secret during a sign-in.
    pub(super) async fn signs_in_through_echo_servers(&mut self) {
        let grants = json!([{"group": "ops", "role": "viewer"}]);
        let settings = self.site.get("/api/v1/settings/default").await.unwrap();
        let mut spec = settings["spec"].clone();
        spec["sign_in"] = json!({
            "oidc": {"issuer": format!("http://{}", self.oidc.address), "client_id": "watchkeep",
                     "client_secret": "oidc", "grants": grants},
            "ldap": {"url": format!("ldaps://{}", self.ldap.address), "ca": self.ldap_certificate,
                     "base": "dc=example",
                     "bind_dn": "cn=reader,dc=example", "bind_password": "ldap", "grants": grants},
        });
        self.site
            .request("PUT", "/api/v1/settings/default", json!({ "spec": spec }))
            .await
            .unwrap();
        for n in 0..self.site.nodes.len() {
            self.signs_in_by_the_provider(n).await;
            self.signs_in_by_the_directory(n).await;
        }
    }

    async fn signs_in_by_the_provider(&mut self, n: usize) {
        let http = crate::harness::http();
        let http = http.redirect(reqwest::redirect::Policy::none()).build().unwrap();
        let url = format!("{}/api/v1/session/oidc", self.site.nodes[n].config.url());
        // A node does not redirect to the provider until it has the new settings.
        let (cookie, to) = eventually("the way to the provider", TIMEOUT, || async {
            let response = http.get(&url).send().await.map_err(|error| error.to_string())?;
            let header =
                |name: &str| response.headers().get(name)?.to_str().ok().map(str::to_owned);
            let to = header("location").filter(|to| to.contains("/authorize?"));
            let to = to.ok_or_else(|| format!("{response:?}"))?;
            Ok((header("set-cookie").unwrap(), to))
        })
        .await;
        let state = to.split(['?', '&']).find(|field| field.starts_with("state=")).unwrap();
        let back = format!("{url}/callback?code=some&{state}");
        let cookie = cookie.split(';').next().unwrap();
        let response = http.get(back).header("cookie", cookie).send().await.unwrap();
        let to = response.headers()["location"].to_str().unwrap().to_owned();
        assert!(to.contains("refused=WK-2028"), "{to}");
        self.errors.push(format!(
            "{:?} {}",
            response.headers().clone(),
            response.text().await.unwrap()
        ));
    }

    async fn signs_in_by_the_directory(&mut self, n: usize) {
        let http = shared_http();
        let url = format!("{}/api/v1/session", self.site.nodes[n].config.url());
        let form = json!({"user": "ann", "password": "anything"});
        let response = http.post(url).json(&form).send().await.unwrap();
        assert!(!response.status().is_success(), "{}", response.status());
        self.errors.push(response.text().await.unwrap());
        assert!(nasty::contains_secret(&self.ldap.received(), LDAP), "{:?}", self.ldap.received());
    }
}
