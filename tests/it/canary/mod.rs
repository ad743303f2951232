//! Checks that secrets do not leak. Three real nodes with real programs use recognisable secrets (canaries) in every
//! feature that takes one, against servers that echo them in their errors. Then everything that can be read is
//! searched for the canaries, in every encoding that they could have.

mod everywhere;
mod nasty;
mod outside;
mod places;
mod search;

use crate::harness::{
    network::SERVER,
    node::{Node, TIMEOUT},
    program, shared_http,
    site::{Site, program::ALL_PROGRAMS},
    wait::eventually,
};
use nasty::{EchoServer, mail, web};
use search::{Canary, Found};
use serde_json::{Value, json};
use std::{
    fs,
    path::Path,
    process::{Command, Output},
    sync::{Arc, Mutex},
};

const SMTP: &str = "canary-smtp-Qk7vT2mZ9x";
const SMTP_OLD: &str = "canary-smtp-old-B4hJ8s";
const PASSWORD: &str = "canary password wR5-nL3";
const WRONG: &str = "canary wrong password uE8";
/// It has no characters that would be percent-encoded.
const OIDC: &str = "canaryOidcClientzP5dL1xR";
const LDAP: &str = "canary-ldap-bind-hS8qY4nB";
const PASSPHRASE: &str = "canary passphrase tY6-bN1";
/// The password that Prometheus sends to the targets of a scrape job.
const SCRAPED: &str = "canaryScrapezW8kT3vQ";
/// Operators write these two into a declared object, so they are allowed to read them back.
const HEADER: &str = "canary-header-Ff3gW0pK";
const IN_URL: &str = "canary-in-url-m2Xc7Vd5";

/// The secrets that a site uses, and where they were sent.
struct Secrets {
    site: Site,
    canaries: Vec<Canary>,
    /// The responses to invalid requests.
    errors: Vec<String>,
    /// What each node's event stream has sent so far.
    streams: Vec<Arc<Mutex<Vec<u8>>>>,
    /// The mail server's certificate.
    certificate: String,
    mail: EchoServer,
    web: EchoServer,
    oidc: EchoServer,
    ldap: EchoServer,
    ldap_certificate: String,
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_secret_is_found_where_it_need_not_be() {
    let mut secrets = Secrets::begin().await;
    secrets.uses_every_secret().await;
    secrets.site.restart(0);
    secrets.is_ready().await;
    secrets.delivers_to_echo_servers().await;
    secrets.signs_in_through_echo_servers().await;
    let mut found = secrets.searches_the_machine();
    found.extend(secrets.searches_every_response().await);
    found.extend(secrets.searches_errors_and_events());
    let unwanted: Vec<&Found> = found.iter().filter(|it| !places::is_allowed(it)).collect();
    assert!(unwanted.is_empty(), "{unwanted:#?}");
    // Shows that the search works at all.
    for declared in [HEADER, IN_URL] {
        assert!(found.iter().any(|it| it.canary == declared), "{declared} must be in its channel");
    }
    let sent = [
        (&secrets.mail, SMTP),
        (&secrets.oidc, OIDC),
        (&secrets.ldap, LDAP),
        (&secrets.web, SCRAPED),
    ];
    for (server, secret) in sent {
        let received = server.received();
        assert!(
            nasty::contains_secret(&received, secret),
            "a server was never told {secret}: {received:?}"
        );
    }
}

impl Secrets {
    async fn begin() -> Self {
        let (mail, certificate) = mail(SERVER).await;
        let web = web(SERVER).await;
        let (oidc, (ldap, ldap_certificate)) = outside::servers(SERVER).await;
        let site = Site::builder()
            .nodes(3)
            .programs(ALL_PROGRAMS)
            .fast_elections()
            .real_timers()
            .start()
            .await;
        let known =
            [SMTP, SMTP_OLD, PASSWORD, WRONG, PASSPHRASE, HEADER, IN_URL, OIDC, LDAP, SCRAPED];
        let mut canaries: Vec<Canary> =
            known.into_iter().map(|text| Canary::new(text, text)).collect();
        let formation = fs::read_to_string(site.dir().join("token")).unwrap();
        canaries.push(Canary::new("formation token", formation.trim()));
        canaries.push(Canary::new("admin token", secret_of(&site.token)));
        let password = |node: &Node| {
            fs::read_to_string(node.config.data().join("initial-admin-password")).ok()
        };
        let first = site.nodes.iter().find_map(password).unwrap();
        canaries.push(Canary::new("first password", first.trim()));
        for node in &site.nodes {
            let login = node.config.data().join(watchkeep_model::process::LOGIN_FILE);
            let login = fs::read_to_string(login).unwrap();
            canaries.push(Canary::new("programs' password", login.trim()));
        }
        let mut streams = Vec::new();
        for node in &site.nodes {
            streams.push(outside::listen_to_events(node, &site.token).await);
        }
        let errors = Vec::new();
        Self {
            site,
            canaries,
            errors,
            streams,
            certificate,
            mail,
            web,
            oidc,
            ldap,
            ldap_certificate,
        }
    }

    async fn is_ready(&self) {
        eventually("the programs to be ready again", TIMEOUT, || async {
            let mut n_ready = 0;
            for node in &self.site.nodes {
                let (_, status) =
                    node.call(&self.site.token, "GET", "/api/v1/status", Value::Null).await?;
                let all = status["components"].as_array().cloned().unwrap_or_default();
                n_ready += all
                    .iter()
                    .filter(|it| it["name"] == "alertmanager" && it["state"] == "ready")
                    .count();
            }
            // Each node knows them all.
            if n_ready == 9 { Ok(()) } else { Err(format!("{n_ready} seen ready, 9 are due")) }
        })
        .await;
    }

    async fn uses_every_secret(&mut self) {
        self.is_ready().await;
        let mail = self.mail.address;
        let web = self.web.address;
        let allowed = [mail, web, self.oidc.address, self.ldap.address];
        for (path, spec) in [
            ("settings/default", json!({"outgoing": {"allow": allowed.map(|to| to.to_string())}})),
            ("secrets/oidc", json!({})),
            ("secrets/ldap", json!({})),
            ("secrets/smtp", json!({"title": "of the mail server"})),
            (
                "channels/mail",
                json!({"type": "mail", "host": SERVER, "port": mail.port(), "tls": "tls",
                       "ca": self.certificate,
                       "username": "watch", "password_secret": "smtp", "from": "w@example.org",
                       "to": ["ops@example.org"]}),
            ),
            (
                "channels/web",
                json!({"type": "webhook", "url": format!("http://{web}/{IN_URL}"),
                       "headers": {"x-key": HEADER}}),
            ),
            ("receivers/ops", json!({"channels": ["mail", "web"]})),
            ("secrets/scraped", json!({})),
            ("projects/shop", json!({})),
            (
                "scrape-jobs/told",
                json!({"scrape_interval": "1s", "scrape_timeout": "1s",
                       "basic_auth": {"username": "prom", "password_secret": "scraped"}}),
            ),
            (
                "targets/told",
                json!({"job": "told", "project": "shop", "targets": [web.to_string()]}),
            ),
            ("users/eve", json!({"role": "admin"})),
        ] {
            self.site
                .request("PUT", &format!("/api/v1/{path}"), json!({ "spec": spec }))
                .await
                .unwrap();
        }
        for (name, value) in [
            ("smtp", SMTP_OLD),
            ("smtp", SMTP),
            ("oidc", OIDC),
            ("ldap", LDAP),
            ("scraped", SCRAPED),
        ] {
            let path = format!("/api/v1/secrets/{name}/value");
            self.site.request("POST", &path, json!({ "value": value })).await.unwrap();
        }
        let body = json!({ "password": PASSWORD });
        self.site.request("POST", "/api/v1/users/eve/password", body).await.unwrap();
        self.signs_in().await;
        self.makes_tokens().await;
        self.sends_invalid_requests().await;
        self.takes_a_backup();
    }

    /// Signs in with wrong and right passwords, and adds the session's cookie to the canaries.
    async fn signs_in(&mut self) {
        let http = shared_http();
        let url = format!("{}/api/v1/session", self.site.nodes[0].config.url());
        for (user, password) in [("eve", WRONG), (WRONG, "x"), ("eve", PASSWORD)] {
            let form = json!({ "user": user, "password": password });
            let response = http.post(&url).json(&form).send().await.unwrap();
            let cookie =
                response.headers().get("set-cookie").map(|it| it.to_str().unwrap().to_owned());
            assert_eq!(cookie.is_some(), password == PASSWORD);
            if let Some(cookie) = cookie {
                let id = cookie.split(['=', ';']).nth(1).unwrap();
                self.canaries.push(Canary::new("session", id));
            }
        }
    }

    async fn makes_tokens(&mut self) {
        let body = json!({"name": "ci", "role": "admin"});
        let created = self.site.request("POST", "/api/v1/tokens", body).await.unwrap();
        let token = created["token"].as_str().unwrap().to_owned();
        self.canaries.push(Canary::new("API token", secret_of(&token)));
        let used =
            self.site.with_token(&token).call("GET", "/api/v1/status", Value::Null).await.unwrap();
        assert_eq!(used.0, 200);
        let wrong = format!("{token}x");
        assert_eq!(
            self.site
                .with_token(&wrong)
                .call("GET", "/api/v1/status", Value::Null)
                .await
                .unwrap()
                .0,
            401
        );
        let created = self
            .site
            .request("POST", "/api/v1/join-tokens", json!({"role": "node"}))
            .await
            .unwrap();
        self.canaries
            .push(Canary::new("join token", secret_of(created["token"].as_str().unwrap())));
    }

    /// Errors are where secrets leak: bodies that are not JSON, unknown fields, wrong types.
    async fn sends_invalid_requests(&mut self) {
        let http = shared_http();
        for (path, body) in [
            ("secrets/smtp/value", format!("{{\"value\": \"{SMTP}\", \"{SMTP}\": 1}}")),
            ("secrets/smtp/value", format!("{{\"value\": [\"{SMTP}\"]}}")),
            ("secrets/none/value", format!("{{\"value\": \"{SMTP}\"}}")),
            ("users/eve/password", format!("{{\"password\": [\"{PASSWORD}\"]}}")),
            ("users/nobody/password", format!("{{\"password\": \"{PASSWORD}\"}}")),
            ("users/eve/password", format!("\"{PASSWORD}\" is what")),
            ("session", format!("{{\"user\": \"eve\", \"password\": [\"{PASSWORD}\"]}}")),
            ("session", format!("{{\"user\": \"eve\", \"pasword\": \"{PASSWORD}\"}}")),
        ] {
            let request = http.post(format!("{}/api/v1/{path}", self.site.nodes[0].config.url()));
            let request =
                request.bearer_auth(&self.site.token).header("content-type", "application/json");
            let response = request.body(body.clone()).send().await.unwrap();
            assert!(response.status().is_client_error(), "{path} {body}: {}", response.status());
            self.errors.push(response.text().await.unwrap());
        }
    }

    fn takes_a_backup(&self) {
        let file = self.site.dir().join("passphrase");
        watchkeep_base::atomic_file::write(&file, PASSPHRASE.as_bytes(), 0o600).unwrap();
        let to = self.site.dir().join("backup");
        let words = ["snapshot", "save", to.to_str().unwrap(), "--passphrase-file"];
        let saved = self.run(&words, Some(&file));
        assert!(saved.status.success(), "{}", String::from_utf8_lossy(&saved.stderr));
        // The file of the passphrase is the operator's own.
        fs::remove_file(file).unwrap();
    }

    fn run(&self, words: &[&str], file: Option<&Path>) -> Output {
        let mut command = Command::new(program());
        command.args(words);
        command.args(file).arg("--data-dir").arg(self.site.nodes[0].config.data());
        command.output().unwrap()
    }

    async fn delivers_to_echo_servers(&self) {
        eventually("a scrape with its password", TIMEOUT, || async {
            match nasty::contains_secret(&self.web.received(), SCRAPED) {
                true => Ok(()),
                false => Err(format!("{:?}", self.web.received().last())),
            }
        })
        .await;
        for channel in ["mail", "web"] {
            let path = format!("/api/v1/channels/{channel}/test");
            let result = eventually("an answer of the server", TIMEOUT, || {
                self.site.request("POST", &path, json!({}))
            })
            .await;
            assert_eq!(result["results"][0]["ok"], false, "{result}");
        }
    }
}

/// The part of a token that is secret.
fn secret_of(token: &str) -> &str {
    token.rsplit('.').next().unwrap()
}
