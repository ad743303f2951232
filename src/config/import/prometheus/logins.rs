//! Credentials of scrape jobs and remote storage. Passwords and tokens become secrets. Other secret
//! fields, and those that name files on the old machine, are left out.

use super::{
    super::{SecretValue, names, passwords::Credential},
    Reader, pairs, plain, text,
};
use serde_json::{Map, Value, json};
use watchkeep_admission::{
    code::Code,
    document::{
        Positions,
        raw::{Raw, RawValue},
    },
    validate,
};
use watchkeep_model::{Kind, Name, reference::references};

/// Names of URL parameters that hold a secret.
const SECRET_PARAMS: [&str; 7] =
    ["access_token", "api_key", "apikey", "passwd", "password", "secret", "token"];

pub(crate) fn is_secret_param(name: &str) -> bool {
    SECRET_PARAMS.contains(&name.to_lowercase().as_str())
}

/// Where a job names the secret with the key of its client certificate.
const KEY_FIELD: &str = "tls_config/key_secret";

/// The object that credentials belong to.
pub(super) struct Holder<'a> {
    /// A scrape job or a remote storage.
    pub(super) kind: Kind,
    /// Its object name.
    pub(super) name: &'a Name,
    /// Its name in the file.
    pub(super) original_name: &'a str,
}

impl Holder<'_> {
    /// Title and default name of its secret.
    fn secret(&self) -> (String, String) {
        let Self { name, original_name, .. } = self;
        match self.kind {
            Kind::RemoteStorage => {
                (format!("Remote storage {original_name}"), format!("remote-{name}"))
            }
            _ => (format!("Scrape job {original_name}"), format!("scrape-{name}")),
        }
    }
}

impl std::fmt::Display for Holder<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let what = if self.kind == Kind::RemoteStorage { "remote_write" } else { "job" };
        write!(f, "{what} {}", self.original_name)
    }
}

impl Reader<'_> {
    /// Converts credentials to our key and value, with the password or token moved to a secret.
    pub(super) fn login(
        &mut self,
        holder: &Holder<'_>,
        key: String,
        value: Raw,
    ) -> (String, Value) {
        let place = value.place;
        let (field, pairs) = match (key.as_str(), value.value) {
            ("basic_auth", RawValue::Map(pairs)) => ("password", pairs),
            ("authorization", RawValue::Map(pairs)) => ("credentials", pairs),
            ("basic_auth" | "authorization", other) => {
                return (key, plain(&Raw { value: other, place }));
            }
            // `bearer_token` is the older form of `authorization`.
            (_, token) => {
                let field = key.replace("bearer_token", "credentials");
                ("credentials", vec![(field, Raw { value: token, place })])
            }
        };
        let mut login = Map::new();
        for (name, value) in pairs {
            if !name.starts_with(field) || name.ends_with("_ref") {
                login.insert(name, plain(&value));
            } else if let Some(credential) =
                text(&value).and_then(|text| self.options.upload.credentials.resolve(&name, text))
            {
                let secret = self.secret(holder, credential, value.place, false);
                login.insert(format!("{field}_secret"), json!(secret));
            }
        }
        let key = if field == "password" { "basic_auth" } else { "authorization" };
        (key.to_owned(), Value::Object(login))
    }

    /// A job's `tls_config`: uploaded certificates become texts, and the client's key a secret.
    pub(super) fn client_tls(&mut self, holder: &Holder<'_>, config: &Raw) -> Value {
        let Value::Object(mut tls) = plain(config) else { return plain(config) };
        let credentials = &self.options.upload.credentials;
        let content = |name: &str| {
            let (key, value) =
                pairs(config).iter().find(|(key, _)| key.trim_end_matches("_file") == name)?;
            match credentials.resolve(key, text(value)?)? {
                Credential::Value(content) => Some((key, content, value.place)),
                Credential::Elsewhere(_) => None,
            }
        };
        for name in ["ca", "cert"] {
            let Some((key, pem, _)) = content(name) else { continue };
            // One file may have both; everybody who sees the job can read its certificates.
            let blocks = pem.expose().split_inclusive("-----END CERTIFICATE-----");
            let blocks = blocks.filter(|block| block.ends_with("-----END CERTIFICATE-----"));
            let blocks = blocks.filter_map(|it| {
                Some(format!("{}\n", &it[it.rfind("-----BEGIN CERTIFICATE-----")?..]))
            });
            let certificates: String = blocks.collect();
            if !certificates.is_empty() {
                tls.remove(key);
                tls.insert(name.to_owned(), certificates.into());
            }
        }
        if let Some((key, pem, place)) = content("key").filter(|_| tls.contains_key("cert")) {
            tls.remove(key);
            let secret = self.secret(holder, Credential::Value(pem), place, true);
            tls.insert("key_secret".to_owned(), json!(secret));
        }
        if let Some(path) = tls.get("ca_file").and_then(Value::as_str) {
            let note =
                format!("{holder}: every node needs the file {path}, unless you import it, too");
            self.file.note(config.place.0, note);
        }
        Value::Object(tls)
    }

    /// The secret for a credential: one from this file with the same value, else the one that `holder`
    /// already uses, else a new one.
    fn secret(
        &mut self,
        holder: &Holder<'_>,
        credential: Credential,
        place: (u32, u32),
        is_key: bool,
    ) -> Name {
        let value = match &credential {
            Credential::Value(value) => Some(value),
            Credential::Elsewhere(_) => None,
        };
        let is_same =
            |given: &&SecretValue| value.is_some_and(|it| it.expose() == given.value.expose());
        if let Some(same) = self.file.values.iter().find(is_same) {
            return same.secret.clone();
        }
        let stored = self.state.get(holder.kind, holder.name.as_str());
        let stored = stored.map(|it| references(it.kind, &it.spec));
        let stored = stored
            .into_iter()
            .flatten()
            .find(|it| it.kind == Kind::Secret && (it.path == KEY_FIELD) == is_key);
        let stored = stored.and_then(|reference| reference.key()).map(|key| key.name);
        let line = place.0;
        let is_new = stored.is_none();
        let (title, default_name) = holder.secret();
        let name = stored.unwrap_or_else(|| {
            let is_free = |text: &str| self.options.is_free(&self.state, Kind::Secret, text);
            names::free(
                &[if is_key { format!("{default_name}-key") } else { default_name }],
                is_free,
            )
        });
        if is_new {
            self.file.declare(Kind::Secret, name.clone(), json!({ "title": title }), place);
            self.file.puts.last().into_iter().for_each(|it| self.state.suppose(&it.declared));
        }
        match credential {
            Credential::Value(value) => {
                let line = Some(line).filter(|line| *line > 0);
                self.file.values.push(SecretValue { secret: name.clone(), line, value });
            }
            Credential::Elsewhere(place) => {
                let message = format!(
                    "{holder}: its password or token is in {place}: set it with `watchkeep secret set \
                     {name}`"
                );
                self.file.note(line, message);
            }
        }
        name
    }

    /// Removes and reports fields that are secret or name files on the old machine.
    pub(super) fn remove_forbidden(
        &mut self,
        job: &str,
        spec: &mut Map<String, Value>,
        places: &Positions,
    ) {
        let mut found = Vec::new();
        take_forbidden(spec, "", &mut found);
        for path in found {
            let field = path.split('/').next().unwrap_or_default();
            let line = places.at(&format!("spec/{field}")).map_or(0, |place| place.0);
            let why = match path.as_str() {
                "tls_config/cert_file" | "tls_config/key_file" => {
                    "import the certificate and its key together with this file"
                }
                _ => "secrets and files of a machine cannot be part of a job",
            };
            let message = format!("job {job}: {path} is not imported: {why}");
            self.file.problem(line, Code::NotSupported, message);
        }
    }
}

/// Removes the fields that a job may not have, and appends their paths to `found`.
fn take_forbidden(fields: &mut Map<String, Value>, path: &str, found: &mut Vec<String>) {
    let child_path =
        |key: &str| if path.is_empty() { key.to_owned() } else { format!("{path}/{key}") };
    let is_forbidden = |key: &String, value: &Value| match path {
        "params" => is_secret_param(key),
        "http_headers" => false,
        _ => validate::is_forbidden_in_job(key) || (key == "proxy_url" && has_login(value)),
    };
    fields.retain(|key, value| {
        let is_forbidden = is_forbidden(key, value);
        if is_forbidden {
            found.push(child_path(key));
        }
        !is_forbidden
    });
    for (key, value) in fields.iter_mut() {
        if let Value::Object(inner) = value {
            take_forbidden(inner, &child_path(key), found);
        }
    }
    fields.retain(|key, value| {
        !(["basic_auth", "authorization", "oauth2", "tls_config"].contains(&key.as_str())
            && value.as_object().is_some_and(Map::is_empty))
    });
}

fn has_login(url: &Value) -> bool {
    url.as_str().is_some_and(|url| url.contains('@'))
}
