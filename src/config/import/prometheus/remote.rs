//! `remote_write` and `remote_read` → `remote-storage` objects.

use super::{
    super::{names, passwords::Credential},
    Reader,
    logins::Holder,
    plain, text,
};
use crate::{form::get, report::put};
use percent_encoding::percent_decode_str;
use serde_json::{Map, Value, json};
use watchkeep_admission::{
    code::Code,
    document::{
        Positions,
        raw::{Raw, RawValue},
    },
    request::Put,
    validate,
};
use watchkeep_model::{Kind, Name};

/// Fields that are the same here.
const SAME: [&str; 3] = ["remote_timeout", "write_relabel_configs", "queue_config"];
/// Fields that appear in Prometheus' displayed configuration. Watchkeep always uses their defaults.
const IGNORED: [&str; 4] =
    ["enable_http2", "follow_redirects", "metadata_config", "send_native_histograms"];
/// Prometheus' placeholder for a password in a URL.
const REDACTED: &str = "xxxxx";

impl Reader<'_> {
    pub(super) fn storages(&mut self, writes: Vec<Raw>, reads: &[Raw]) {
        let mut puts = Vec::new();
        for write in writes {
            let put = self.storage(write, &puts);
            puts.extend(put);
        }
        for read in reads {
            self.remote_read(read, &mut puts);
        }
        for put in puts {
            self.state.suppose(&put.declared);
            self.file.puts.push(put);
        }
    }

    /// Converts one entry of `remote_write`. `before` has the earlier entries, whose names are taken.
    fn storage(&mut self, write: Raw, before: &[Put]) -> Option<Put> {
        let Some(url) = get(&write, "url") else {
            self.file.problem(write.place.0, Code::Malformed, "this remote_write has no `url`");
            return None;
        };
        let (url, login) = without_login(&url);
        let url = self.reachable(&url, "remote_write", write.place.0)?;
        let original_name = get(&write, "name").unwrap_or_else(|| authority(&url).to_owned());
        let name = self.storage_name(&url, &original_name, before);
        let holder =
            Holder { kind: Kind::RemoteStorage, name: &name, original_name: &original_name };
        let RawValue::Map(pairs) = write.value else { return None };
        let mut spec = Map::new();
        let mut places = Positions::default();
        places.set("", write.place);
        spec.insert("url".to_owned(), json!(url));
        if let Some((user, password)) = login {
            let part = |text| Raw { value: RawValue::Text(text), place: write.place };
            let pairs =
                vec![("username".to_owned(), part(user)), ("password".to_owned(), part(password))];
            let login = Raw { value: RawValue::Map(pairs), place: write.place };
            let (key, login) = self.login(&holder, "basic_auth".to_owned(), login);
            spec.insert(key, login);
        }
        for (key, value) in pairs {
            let place = value.place;
            let (key, value) = match key.as_str() {
                "url" | "name" => {
                    places.set(&format!("spec/{key}"), place);
                    continue;
                }
                "basic_auth" | "authorization" | "bearer_token" | "bearer_token_file" => {
                    self.login(&holder, key, value)
                }
                "headers" => (key, self.headers(&holder, value)),
                "tls_config" => (key, self.tls(&holder, value)),
                "protobuf_message" => {
                    let is_second = text(&value).is_some_and(|text| text.contains("write.v2"));
                    ("protocol".to_owned(), json!(if is_second { 2 } else { 1 }))
                }
                known if SAME.contains(&known) => (key, plain(&value)),
                known if IGNORED.contains(&known) => {
                    self.file
                        .note(place.0, format!("{holder}: {key} is as Prometheus has it usually"));
                    continue;
                }
                _ => {
                    self.left_out(place.0, &holder, &key);
                    continue;
                }
            };
            places.set(&format!("spec/{key}"), place);
            if !value.as_object().is_some_and(Map::is_empty) {
                spec.insert(key, value);
            }
        }
        Some(Put { places, ..put(Kind::RemoteStorage, name, spec.into()) })
    }

    /// Reuses the name of a declared storage with the same URL.
    fn storage_name(&self, url: &str, original_name: &str, before: &[Put]) -> Name {
        let is_new = |name: &str| before.iter().all(|put| put.declared.name.as_str() != name);
        let mut declared = self.state.of(Kind::RemoteStorage);
        if let Some(known) = declared.find(|it| it.spec["url"] == url && is_new(it.name.as_str())) {
            return known.name.clone();
        }
        let is_free = |text: &str| {
            is_new(text) && self.options.is_free(&self.state, Kind::RemoteStorage, text)
        };
        let slug = names::slug(original_name);
        names::free(&[if slug.is_empty() { "storage".to_owned() } else { slug }], is_free)
    }

    fn headers(&mut self, holder: &Holder<'_>, value: Raw) -> Value {
        let RawValue::Map(pairs) = value.value else { return plain(&value) };
        let mut headers = Map::new();
        for (name, value) in pairs {
            if validate::is_secretive_header(&name) {
                self.left_out(value.place.0, holder, &format!("headers/{name}"));
            } else {
                headers.insert(name, json!(text(&value).unwrap_or_default()));
            }
        }
        Value::Object(headers)
    }

    fn tls(&mut self, holder: &Holder<'_>, value: Raw) -> Value {
        let RawValue::Map(pairs) = value.value else { return plain(&value) };
        let mut tls = Map::new();
        for (field, value) in pairs {
            let line = value.place.0;
            let value_text = text(&value).unwrap_or_default();
            match field.as_str() {
                "server_name" => drop(tls.insert(field, json!(value_text))),
                "insecure_skip_verify" if value_text == "false" => {}
                "ca" | "ca_file" => {
                    match self.options.upload.credentials.resolve(&field, value_text) {
                        Some(Credential::Value(pem)) if !pem.expose().contains("PRIVATE KEY") => {
                            tls.insert("ca".to_owned(), json!(pem.expose()));
                        }
                        _ => {
                            let message = format!(
                                "{holder}: the certificate in tls_config/{field} was not included: \
                             import its file together with this one"
                            );
                            self.file.problem(line, Code::NotSupported, message);
                        }
                    }
                }
                _ => self.left_out(line, holder, &format!("tls_config/{field}")),
            }
        }
        Value::Object(tls)
    }

    fn left_out(&mut self, line: u32, holder: &Holder<'_>, field: &str) {
        let message = format!("{holder}: {field}: not supported yet");
        self.file.problem(line, Code::NotSupported, message);
    }

    /// Attaches an entry of `remote_read` to the storage that writes to the same host.
    fn remote_read(&mut self, read: &Raw, puts: &mut [Put]) {
        let line = read.place.0;
        let url = get(read, "url").map(|url| without_login(&url).0).unwrap_or_default();
        let Some(url) = self.reachable(&url, "remote_read", line) else { return };
        let is_same = |put: &&mut Put| {
            let written = put.declared.spec["url"].as_str().unwrap_or_default();
            !url.is_empty() && authority(written) == authority(&url)
        };
        let Some(Put { declared, .. }) = puts.iter_mut().find(is_same) else {
            let message = "remote_read: reading from a storage that nothing is written to is not \
                           supported yet";
            self.file.problem(line, Code::NotSupported, message);
            return;
        };
        let mut config = Map::new();
        config.insert("url".to_owned(), json!(url));
        for (field, non_default) in [("read_recent", "true"), ("filter_external_labels", "false")] {
            if get(read, field).as_deref() == Some(non_default) {
                config.insert(field.to_owned(), json!(non_default == "true"));
            }
        }
        declared.spec["read"] = Value::Object(config);
        let name = &declared.name;
        let message = format!(
            "remote-storage/{name} is read with the login, headers and TLS of remote_write"
        );
        self.file.note(line, message);
    }
}

/// The host of an address, with its port and login.
pub(super) fn authority(url: &str) -> &str {
    let rest = url.split_once("://").map_or(url, |(_, rest)| rest);
    rest.split(['/', '?', '#']).next().unwrap_or_default()
}

/// Splits a URL into the URL without credentials, and the user and password.
fn without_login(url: &str) -> (String, Option<(String, String)>) {
    let Some((login, _)) = authority(url).rsplit_once('@') else { return (url.to_owned(), None) };
    let decoded = |text: &str| percent_decode_str(text).decode_utf8_lossy().into_owned();
    let (user, password) = login.split_once(':').unwrap_or((login, ""));
    let password = if password == REDACTED { "<secret>".to_owned() } else { decoded(password) };
    (url.replacen(&format!("{login}@"), "", 1), Some((decoded(user), password)))
}
