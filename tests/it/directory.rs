//! Sign-in through LDAP, against Debian's real `slapd`, over TLS and StartTLS.

use crate::harness::{needs, network::SERVER, node::TIMEOUT, site::Site, wait::eventually};
use serde_json::{Value, json};
use std::{
    fs,
    net::{IpAddr, Ipv4Addr},
    path::Path,
    process::{Child, Command, Stdio},
    time::Duration,
};

/// The ports for TLS and for StartTLS.
const PORTS: [u16; 2] = [6360, 3890];
/// The addresses that sign-ins come from. The second is used once the first is rate limited.
const CLIENT_ADDRESSES: [Ipv4Addr; 2] =
    [Ipv4Addr::new(127, 0, 10, 11), Ipv4Addr::new(127, 0, 10, 12)];

/// A directory with `ann` (shop), `bob` (no mapped group) and two people called `twin`.
const PEOPLE: &str = "\
dn: dc=example
objectClass: dcObject
objectClass: organization
dc: example
o: Example

dn: ou=people,dc=example
objectClass: organizationalUnit
ou: people

dn: ou=others,dc=example
objectClass: organizationalUnit
ou: others

dn: ou=groups,dc=example
objectClass: organizationalUnit
ou: groups

dn: uid=ann,ou=people,dc=example
objectClass: inetOrgPerson
uid: ann
cn: Ann Example
sn: Example
displayName: Ann
userPassword: the password of ann

dn: uid=bob,ou=people,dc=example
objectClass: inetOrgPerson
uid: bob
cn: Bob Example
sn: Example
userPassword: the password of bob

dn: uid=twin,ou=people,dc=example
objectClass: inetOrgPerson
uid: twin
cn: Twin One
sn: One
userPassword: the password of twin

dn: uid=twin,ou=others,dc=example
objectClass: inetOrgPerson
uid: twin
cn: Twin Two
sn: Two
userPassword: the password of twin

dn: cn=reader,dc=example
objectClass: organizationalRole
objectClass: simpleSecurityObject
cn: reader
userPassword: the password of reader

dn: cn=shop,ou=groups,dc=example
objectClass: groupOfNames
cn: shop
member: uid=ann,ou=people,dc=example
member: uid=twin,ou=people,dc=example
member: uid=twin,ou=others,dc=example
";

struct Directory {
    child: Child,
    ca: String,
}

/// The address without TLS, and with it.
fn urls() -> [String; 2] {
    let [tls, plain] = PORTS;
    [format!("ldap://{SERVER}:{plain}"), format!("ldaps://{SERVER}:{tls}")]
}

impl Directory {
    fn start(dir: &Path) -> Self {
        needs::installed("slapd");
        needs::installed("ldapadd");
        let ca = certificate(dir);
        fs::create_dir_all(dir.join("db")).unwrap();
        let folder = dir.display();
        let daemons = needs::daemons().display().to_string();
        let conf = format!(
            "include {daemons}/etc/ldap/schema/core.schema\ninclude {daemons}/etc/ldap/schema/cosine.schema\n\
             include {daemons}/etc/ldap/schema/inetorgperson.schema\n\
             modulepath {daemons}/usr/lib/ldap\nmoduleload back_mdb\nmoduleload memberof\n\
             pidfile {folder}/slapd.pid\n\
             TLSCACertificateFile {folder}/cert.pem\nTLSCertificateFile {folder}/cert.pem\n\
             TLSCertificateKeyFile {folder}/key.pem\n\
             database mdb\nsuffix \"dc=example\"\nrootdn \"cn=root,dc=example\"\n\
             rootpw root-password\ndirectory {folder}/db\n\
             access to attrs=userPassword by anonymous auth by * none\n\
             access to * by dn.exact=\"cn=reader,dc=example\" read by * none\n\
             overlay memberof\n"
        );
        fs::write(dir.join("slapd.conf"), conf).unwrap();
        let listen = urls().map(|url| format!("{url}/")).join(" ");
        let child = Command::new("slapd")
            .arg("-f")
            .arg(dir.join("slapd.conf"))
            .args(["-d", "none", "-h", &listen])
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(fs::File::create(dir.join("slapd.log")).unwrap())
            .spawn()
            .unwrap();
        Self { child, ca }
    }

    async fn fill(dir: &Path) {
        let ldif = dir.join("people.ldif");
        fs::write(&ldif, PEOPLE).unwrap();
        let [uri, _] = urls();
        eventually("slapd to take its people", TIMEOUT, || async {
            let mut add = Command::new("ldapadd");
            add.args(["-c", "-x", "-H", &uri, "-D", "cn=root,dc=example", "-w", "root-password"]);
            let done = add.arg("-f").arg(&ldif).output().map_err(|error| error.to_string())?;
            let text = String::from_utf8_lossy(&done.stderr).into_owned();
            if done.status.success() || text.contains("Already exists") {
                Ok(())
            } else {
                Err(text)
            }
        })
        .await;
    }

    fn settings(&self, url: &str, more: Value) -> Value {
        let mut ldap = json!({
            "url": url, "ca": self.ca, "base": "dc=example",
            "bind_dn": "cn=reader,dc=example", "bind_password": "ldap-reader",
            "grants": [{"group": "cn=shop,ou=groups,dc=example", "role": "developer",
                        "scope": ["project=\"shop\""]}],
        });
        ldap.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        let allow = PORTS.map(|port| format!("{SERVER}:{port}"));
        json!({"outgoing": {"allow": allow}, "sign_in": {"ldap": ldap}})
    }
}

impl Drop for Directory {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Writes the directory's key and certificate, self-signed as by `openssl req -x509`. Returns the certificate as PEM.
fn certificate(dir: &Path) -> String {
    let key = rcgen::KeyPair::generate().unwrap();
    let mut params = rcgen::CertificateParams::new(vec![SERVER.to_owned()]).unwrap();
    params.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
    let certificate = params.self_signed(&key).unwrap().pem();
    fs::write(dir.join("cert.pem"), &certificate).unwrap();
    fs::write(dir.join("key.pem"), key.serialize_pem()).unwrap();
    certificate
}

/// Checks these settings, and returns each step with its result.
async fn check(site: &Site, sign_in: &Value) -> Vec<String> {
    let path = "/api/v1/sign-in/check";
    let (status, response) = site.call("POST", path, sign_in.clone()).await.unwrap();
    assert_eq!(status, 200, "{response}");
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let steps = response["steps"].as_array().unwrap().iter();
    steps.map(|it| [&it["step"], &it["went"]].map(text).join(" ")).collect()
}

/// Returns status, body and session cookie.
async fn sign_in(
    site: &Site,
    from: Ipv4Addr,
    user: &str,
    password: &str,
) -> (u16, Value, Option<String>) {
    let client = crate::harness::http().timeout(TIMEOUT);
    let client = client.local_address(IpAddr::V4(from)).build().unwrap();
    let url = format!("{}/api/v1/session", site.nodes[0].config.url());
    let body = json!({"user": user, "password": password});
    let response = client.post(url).json(&body).send().await.unwrap();
    let status = response.status().as_u16();
    let cookie = response.headers().get("set-cookie").map(|set| set.to_str().unwrap().to_owned());
    (status, response.json().await.unwrap(), cookie)
}

/// Settings that are not yet declared are checked only as far as is possible without the password of `bind_dn`.
async fn undeclared_settings_are_sent_no_password(site: &Site, directory: &Directory, url: &str) {
    let draft = |more| directory.settings(url, more)["sign_in"].clone();
    let later = ["connect good", "bind later", "search later"];
    // The declared settings still have the other address.
    assert_eq!(check(site, &draft(json!({}))).await, later);
    site.put("settings/default", directory.settings(url, json!({}))).await;
    let nobody = draft(json!({"base": "ou=nobody,dc=example"}));
    assert_eq!(check(site, &nobody).await, ["connect good", "bind good", "search bad"]);
    let other = draft(json!({"bind_dn": "cn=root,dc=example"}));
    assert_eq!(check(site, &other).await, later);
    let unset = draft(json!({"bind_password": "never-made"}));
    assert_eq!(check(site, &unset).await, ["secret bad"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn people_of_a_directory_sign_in_with_the_roles_of_their_groups() {
    let dir = tempfile::tempdir().unwrap();
    let mut directory = Directory::start(dir.path());
    Directory::fill(dir.path()).await;
    let site = Site::builder().start().await;
    let [first, second] = CLIENT_ADDRESSES;
    site.put("projects/shop", json!({})).await;
    site.put("projects/bank", json!({})).await;
    site.put_secret("ldap-reader", "the password of reader").await;

    let [start_tls, ldaps] = urls();
    let searched = json!({"group_base": "ou=groups,dc=example"});
    for (url, more) in [(&ldaps, json!({})), (&start_tls, searched)] {
        site.put("settings/default", directory.settings(url, more)).await;
        let (status, me, cookie) = sign_in(&site, first, "Ann", "the password of ann").await;
        assert_eq!(status, 201, "{url}: {me}");
        assert_eq!((&me["user"], &me["title"]), (&json!("ldap/ann"), &json!("Ann")));
        assert_eq!((&me["role"], &me["projects"]), (&json!("developer"), &json!(["shop"])));
        assert!(cookie.unwrap().contains("HttpOnly"));
        let declared = directory.settings(url, json!({}))["sign_in"].clone();
        let good = ["connect good", "bind good", "search good"];
        assert_eq!(check(&site, &declared).await, good, "{url}");
    }
    undeclared_settings_are_sent_no_password(&site, &directory, &ldaps).await;

    for (why, user, password, wanted) in [
        ("a wrong password", "ann", "the password of bob", 401),
        ("an unknown name", "nobody", "the password of ann", 401),
        ("a filter in the name", "*)(uid=*", "the password of ann", 401),
        ("every name", "*", "the password of ann", 401),
        ("no password: a bind with a name alone proves nothing", "ann", "", 401),
        ("a name that two people have", "twin", "the password of twin", 401),
        ("nobody of a mapped group", "bob", "the password of bob", 403),
    ] {
        let (status, response, cookie) = sign_in(&site, first, user, password).await;
        assert_eq!((status, cookie), (wanted, None), "{why}: {response}");
    }
    // Those attempts count towards the rate limit, which this address soon reaches.
    let shared = &site;
    let mut n_guesses = 0;
    eventually("the tries of a minute to be used up", TIMEOUT, || {
        n_guesses += 1;
        let name = format!("guess-{n_guesses}");
        async move {
            let (status, response, _) = sign_in(shared, first, &name, "the password of ann").await;
            if status == 429 { Ok(()) } else { Err(format!("{status} {response}")) }
        }
    })
    .await;

    // Another certificate than the one that is trusted.
    let other = tempfile::tempdir().unwrap();
    let wrong_ca = json!({"ca": certificate(other.path())});
    site.put("settings/default", directory.settings(&ldaps, wrong_ca)).await;
    let (status, response, _) = sign_in(&site, second, "ann", "the password of ann").await;
    assert_eq!((status, &response["code"]), (503, &json!("WK-2028")), "{response}");
    let wrong = json!({"ca": certificate(other.path())});
    let wrong = directory.settings(&ldaps, wrong)["sign_in"].clone();
    assert_eq!(check(&site, &wrong).await, ["connect bad"]);
    site.put("settings/default", directory.settings(&ldaps, json!({}))).await;
    let user = json!({"role": "viewer"});
    site.put("users/carl", user).await;
    let set = json!({"password": "the password of carl"});
    let path = "/api/v1/users/carl/password";
    let (status, response) = site.call("POST", path, set).await.unwrap();
    assert_eq!(status, 204, "{response}");
    // The time that a refusal takes does not reveal which names are local accounts.
    let began = std::time::Instant::now();
    assert_eq!(sign_in(&site, second, "carl", "not the password").await.0, 401);
    assert!(began.elapsed() >= Duration::from_secs(1));

    directory.child.kill().unwrap();
    directory.child.wait().unwrap();
    let (status, response, _) = sign_in(&site, second, "ann", "the password of ann").await;
    assert_eq!((status, &response["code"]), (503, &json!("WK-2028")), "{response}");
    assert!(site.nodes[0].config.log().contains("the directory could not be reached"));
    // A local account does not need the directory, and a wrong password does not reveal that it is local.
    let (status, same, _) = sign_in(&site, second, "carl", "not the password").await;
    let code_and_detail = |it: &Value| (it["code"].clone(), it["detail"].clone());
    assert_eq!((status, code_and_detail(&same)), (503, code_and_detail(&response)));
    assert_eq!(sign_in(&site, second, "carl", "the password of carl").await.0, 201);
    let log = site.nodes[0].config.log();
    for secret in ["the password of ann", "the password of reader"] {
        assert!(!log.contains(secret), "a password is in the log");
    }
}
