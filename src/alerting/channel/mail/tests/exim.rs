//! A real Exim with TLS and accounts, as `scripts/daemons` unpacks it. Its daemon needs root.

use super::scripted::{channel, message};
use crate::mail::*;
use serde_json::{Value, json};
use std::{
    fs,
    net::{IpAddr, SocketAddr, TcpListener},
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
    process::{Child, Stdio},
    time::Instant,
};
use tempfile::TempDir;
use watchkeep_base::{atomic_file, eventually::PATIENCE};
use watchkeep_peer::testing::own_loopback;

const CONFIG: &str = r"
spool_directory = @DIR@/spool
log_file_path = @DIR@/log/%slog
pid_file_path = @DIR@/exim.pid
primary_hostname = mail.test
local_interfaces = @ADDRESS@
daemon_smtp_ports = @PORT@ : @WRAPPED@
tls_on_connect_ports = @WRAPPED@
tls_advertise_hosts = *
tls_certificate = @DIR@/cert.pem
tls_privatekey = @DIR@/key.pem
auth_advertise_hosts = ${if eq{$tls_in_cipher}{}{}{*}}
domainlist local_domains = example.org
acl_smtp_rcpt = rcpt
acl_smtp_data = data
host_lookup =
rfc1413_query_timeout = 0s
keep_environment =
begin acl
rcpt:
  deny local_parts = refused
       message = no such user here
  defer local_parts = grey
       message = greylisted
  accept authenticated = *
         domains = +local_domains
  deny message = sign in first
data:
  accept
begin routers
local:
  driver = accept
  domains = +local_domains
  local_parts = anna : bert : grey
  transport = folder
begin transports
folder:
  driver = appendfile
  maildir_format
  directory = @DIR@/mail/$local_part_data
  create_directory
  user = Debian-exim
  group = Debian-exim
begin authenticators
plain:
  driver = plaintext
  public_name = @MECHANISM@
  server_prompts = @PROMPTS@
  server_condition = ${if and{{eq{$auth@USER@}{watchkeep}}{eq{$auth@PASSWORD@}{hunter2}}}}
  server_set_id = $auth@USER@
";

/// Exim's own path and the name of its user are compiled in, so it gets a mount namespace in which both exist.
const START: &str = r#"
mount -t overlay overlay -o "lowerdir=$1/usr:/usr" /usr
{ cat /etc/passwd; echo Debian-exim:x:64001:64001::/:/bin/false; } >"$2/passwd"
{ cat /etc/group; echo Debian-exim:x:64001:; } >"$2/group"
for file in passwd group; do chmod 644 "$2/$file"; mount --bind "$2/$file" "/etc/$file"; done
exec /usr/sbin/exim4 -C "$2/exim.conf" -bdf -q30m
"#;

struct Exim {
    dir: TempDir,
    daemon: Child,
    address: SocketAddr,
    implicit_tls: SocketAddr,
    ca: String,
}

impl Drop for Exim {
    fn drop(&mut self) {
        let _ = self.daemon.kill();
        let _ = self.daemon.wait();
    }
}

impl Exim {
    #[expect(clippy::disallowed_methods, reason = "a test; there is no supervisor here")]
    fn start(mechanism: &str) -> Self {
        let unpacked = watchkeep_base::testing::required_path("WATCHKEEP_TEST_DAEMONS");
        if !rustix::process::geteuid().is_root() {
            watchkeep_base::testing::skip("root");
        }
        let dir = tempfile::tempdir().unwrap();
        // A private loopback address, so that no other test takes the ports before the daemon binds them.
        let own = own_loopback();
        let one = free(own);
        let two = free(own);
        let address = one.local_addr().unwrap();
        let implicit_tls = two.local_addr().unwrap();
        drop((one, two));
        let ca = certificate(dir.path());
        // Prompts and variables of the two ways to sign in.
        let (prompts, user, password) = match mechanism {
            "LOGIN" => ("Username:: : Password::", "1", "2"),
            _ => (":", "2", "3"),
        };
        let config = CONFIG
            .replace("@DIR@", dir.path().to_str().unwrap())
            .replace("@ADDRESS@", &own.to_string())
            .replace("@PORT@", &address.port().to_string())
            .replace("@WRAPPED@", &implicit_tls.port().to_string())
            .replace("@MECHANISM@", mechanism)
            .replace("@PROMPTS@", prompts)
            .replace("@USER@", user)
            .replace("@PASSWORD@", password);
        let path = dir.path().join("exim.conf");
        atomic_file::write(&path, config.as_bytes(), 0o644).unwrap();
        for folder in ["spool", "log", "mail"] {
            fs::create_dir(dir.path().join(folder)).unwrap();
        }
        // The daemon gives up root once it has its ports.
        for own in ["", "spool", "log", "mail", "key.pem"] {
            let path = dir.path().join(own);
            fs::set_permissions(&path, fs::Permissions::from_mode(0o777)).unwrap();
        }
        let daemon = std::process::Command::new("unshare")
            .args(["--mount", "sh", "-ec", START, "sh"])
            .args([&unpacked, dir.path()])
            .stdout(Stdio::null())
            .spawn()
            .unwrap();
        Self { dir, daemon, address, implicit_tls, ca }
    }

    async fn ready(&self) {
        self.until("exim answers", || {
            std::net::TcpStream::connect(self.address).is_ok()
                && std::net::TcpStream::connect(self.implicit_tls).is_ok()
        })
        .await;
    }

    async fn until(&self, what: &str, condition: impl Fn() -> bool) {
        let until = Instant::now() + PATIENCE;
        while !condition() {
            let log = fs::read_to_string(self.dir.path().join("log/mainlog")).unwrap_or_default();
            assert!(Instant::now() < until, "{what}: {log}");
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    fn mails(&self, user: &str) -> Vec<PathBuf> {
        let folder = self.dir.path().join("mail").join(user).join("new");
        fs::read_dir(folder).into_iter().flatten().map(|entry| entry.unwrap().path()).collect()
    }

    /// Waits for the only mail to `user`.
    async fn mail(&self, user: &str) -> String {
        self.until("a mail arrives", || !self.mails(user).is_empty()).await;
        let mails = self.mails(user);
        assert_eq!(mails.len(), 1, "{mails:?}");
        fs::read_to_string(&mails[0]).unwrap()
    }

    fn channel(&self, host: &str, more: Value) -> Mail {
        let mut settings = json!({"username": "watchkeep", "password_secret": "smtp",
                                  "tls": "starttls", "ca": self.ca, "timeout_seconds": 120});
        settings.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        let address = match settings["tls"].as_str() {
            Some("tls") => self.implicit_tls,
            _ => self.address,
        };
        channel(host, address, settings)
    }
}

fn free(address: IpAddr) -> TcpListener {
    TcpListener::bind((address, 0)).unwrap()
}

/// Writes a self-signed certificate for `localhost`, and returns it as PEM.
fn certificate(dir: &Path) -> String {
    let key = rcgen::KeyPair::generate().unwrap();
    let mut params = rcgen::CertificateParams::new(vec!["localhost".to_owned()]).unwrap();
    // As `openssl req -x509` makes it.
    params.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
    let cert = params.self_signed(&key).unwrap();
    atomic_file::write(&dir.join("key.pem"), key.serialize_pem().as_bytes(), 0o644).unwrap();
    atomic_file::write(&dir.join("cert.pem"), cert.pem().as_bytes(), 0o644).unwrap();
    cert.pem()
}

#[tokio::test]
#[ignore = "needs Exim: run scripts/test"]
async fn mail_arrives_over_starttls_and_over_tls_signed_in_with_the_secret() {
    let exim = Exim::start("PLAIN");
    exim.ready().await;
    for (tls, to) in [("starttls", "anna"), ("tls", "bert")] {
        let outcome = exim
            .channel("localhost", json!({"tls": tls}))
            .send(&message(&format!("{to}@example.org")))
            .await;
        assert_eq!(outcome.class, Class::Accepted, "{tls}: {}", outcome.reason);
        assert!(outcome.reason.contains("OK id="), "{}", outcome.reason);
        let mail = exim.mail(to).await;
        assert!(mail.contains("Subject: [critical] DiskFull: db-01 is full (shop)"), "{mail}");
        assert!(mail.contains("Message-ID: <msg_1@example.org>"), "{mail}");
        assert!(mail.contains("db-01 is full") && mail.contains("text/html"), "{mail}");
    }
}

#[tokio::test]
#[ignore = "needs Exim: run scripts/test"]
async fn sign_in_works_with_a_server_that_only_offers_login() {
    let exim = Exim::start("LOGIN");
    exim.ready().await;
    let outcome = exim.channel("localhost", json!({})).send(&message("anna@example.org")).await;
    assert_eq!(outcome.class, Class::Accepted, "{}", outcome.reason);
    exim.mail("anna").await;
}

#[tokio::test]
#[ignore = "needs Exim: run scripts/test"]
async fn a_refused_recipient_a_greylisted_one_and_a_wrong_password_are_told_apart() {
    let exim = Exim::start("PLAIN");
    exim.ready().await;
    let good = exim.channel("localhost", json!({}));
    let refused = good.send(&message("refused@example.org")).await;
    assert_eq!((refused.class, refused.status), (Class::Rejected, Some(550)));
    assert!(refused.reason.contains("no such user here"), "{}", refused.reason);
    let grey = good.send(&message("grey@example.org")).await;
    assert_eq!((grey.class, grey.status), (Class::Retry, Some(451)), "{}", grey.reason);
    let fine = good.send(&message("anna@example.org")).await;
    assert_eq!(fine.class, Class::Accepted, "{}", fine.reason);
    exim.mail("anna").await;
    let wrong = exim.channel("localhost", json!({"username": "somebody"}));
    let wrong = wrong.send(&message("anna@example.org")).await;
    assert_eq!((wrong.class, wrong.status), (Class::Rejected, Some(535)), "{}", wrong.reason);
    assert!(!wrong.reason.contains("hunter2"));
    let nobody = exim.channel("localhost", json!({"username": null, "password_secret": null}));
    let nobody = nobody.send(&message("anna@example.org")).await;
    assert_eq!(nobody.class, Class::Retry, "{}", nobody.reason);
    assert!(nobody.reason.contains("sign in first"), "{}", nobody.reason);
}

#[tokio::test]
#[ignore = "needs Exim: run scripts/test"]
async fn a_server_under_another_name_than_its_certificates_gets_nothing() {
    let exim = Exim::start("PLAIN");
    exim.ready().await;
    for tls in ["starttls", "tls"] {
        let channel = exim.channel(&exim.address.ip().to_string(), json!({"tls": tls}));
        let outcome = channel.send(&message("anna@example.org")).await;
        assert_eq!(outcome.class, Class::Retry, "{tls}: {}", outcome.reason);
        assert!(outcome.reason.contains("certificate"), "{tls}: {}", outcome.reason);
    }
    assert!(exim.mails("anna").is_empty());
}

#[tokio::test]
#[ignore = "needs Exim: run scripts/test"]
async fn a_server_whose_ca_the_channel_does_not_know_gets_nothing() {
    let exim = Exim::start("PLAIN");
    exim.ready().await;
    let other = rcgen::generate_simple_self_signed(vec!["localhost".to_owned()]).unwrap();
    for ca in [Value::Null, other.cert.pem().into()] {
        let channel = exim.channel("localhost", json!({ "ca": ca }));
        let outcome = channel.send(&message("anna@example.org")).await;
        assert_eq!(outcome.class, Class::Retry, "{}", outcome.reason);
        assert!(outcome.reason.contains("certificate"), "{}", outcome.reason);
    }
    assert!(exim.mails("anna").is_empty());
    // One matching certificate among several is enough.
    let both = other.cert.pem() + &exim.ca;
    let channel = exim.channel("localhost", json!({"ca": both, "language": "zh"}));
    let outcome = channel.send(&message("anna@example.org")).await;
    assert_eq!(outcome.class, Class::Accepted, "{}", outcome.reason);
    let mail = exim.mail("anna").await;
    assert!(mail.contains("DiskFull") && !mail.contains("FIRING"), "{mail}");
}
