//! `receivers`: each with its channels.

use super::{
    super::{SecretValue, passwords},
    channels::{self, Global},
    names::Names,
    reader::{Reader, child_path},
    services::{self, SERVICES},
};
use crate::report::put;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;
use watchkeep_admission::request::Put;
use watchkeep_base::redact::Secret;
use watchkeep_model::{Kind, Name};

/// Services for which we have no channel.
const UNSUPPORTED: [&str; 9] = [
    "incidentio_configs",
    "jira_configs",
    "msteams_configs",
    "opsgenie_configs",
    "pushover_configs",
    "rocketchat_configs",
    "sns_configs",
    "victorops_configs",
    "webex_configs",
];

const OLD_TEAMS: &str = "Microsoft has ended these connectors: make a workflow that takes webhooks, \
                         and a channel of the type `teams`";

/// The file's receivers, by the names that its routes use.
#[derive(Default)]
pub(super) struct Receivers {
    /// `None` if it has no supported channel, and so notifies nobody.
    by_name: BTreeMap<String, Option<Name>>,
    /// The channels that the file has for each receiver.
    in_file: BTreeMap<String, Vec<FileChannel>>,
    names: Names,
    channels: Names,
    secrets: BTreeMap<String, Name>,
    secret_names: Names,
    puts: Vec<Put>,
}

/// One entry of a receiver's `…_configs`.
#[derive(Debug, Clone)]
pub(crate) struct FileChannel {
    /// Receiver and service: `pager (opsgenie)`.
    pub(crate) title: String,
    /// The channel that it becomes, if any.
    pub(crate) imported: Option<Name>,
    /// Settings that may decide whether messages arrive were left out.
    pub(crate) is_incomplete: bool,
}

impl FileChannel {
    fn new(receiver: &str, list: &str, imported: Option<Name>, is_incomplete: bool) -> Self {
        let title = format!("{receiver} ({})", list.trim_end_matches("_configs"));
        Self { title, imported, is_incomplete }
    }
}

/// A secret that a channel needs.
pub(super) struct ChannelSecret {
    /// Identifies it, by its value or its account: channels with the same identity share a secret. Never shown.
    pub(super) identity: String,
    /// The preferred object name.
    pub(super) name: String,
    /// Display name.
    pub(super) title: String,
    /// What the value must be, for the note that asks the user to set it.
    pub(super) description: String,
}

pub(super) fn read(reader: &mut Reader, value: Option<&Value>, global: &Global) -> Receivers {
    let mut receivers = Receivers {
        names: reader.names(&[Kind::Receiver]),
        channels: reader.names(&[Kind::Channel]),
        secret_names: reader.names(&[Kind::Secret]),
        ..Receivers::default()
    };
    for (n, item) in reader.list("receivers", value).iter().enumerate() {
        receivers.read_one(reader, &child_path("receivers", n), item, global);
    }
    receivers
}

impl Receivers {
    pub(super) fn has(&self, name: &str) -> bool {
        self.by_name.contains_key(name)
    }

    /// The object for a receiver of the file; `None` if it notifies nobody.
    pub(super) fn object(&self, name: &str) -> Option<&Name> {
        self.by_name.get(name)?.as_ref()
    }

    pub(super) fn any(&self) -> Option<&Name> {
        self.by_name.values().flatten().next()
    }

    /// The channels of each receiver, by the receiver's name in the file.
    pub(super) const fn in_file(&self) -> &BTreeMap<String, Vec<FileChannel>> {
        &self.in_file
    }

    pub(super) fn into_puts(self) -> Vec<Put> {
        self.puts
    }

    fn read_one(&mut self, reader: &mut Reader, path: &str, item: &Value, global: &Global) {
        let Some(fields) = reader.map(path, Some(item)) else { return };
        let services = SERVICES.iter().map(|service| service.list);
        let known = ["name", "webhook_configs", "email_configs"].into_iter().chain(services);
        let known: Vec<&str> = known.chain(UNSUPPORTED).collect();
        reader.known_fields(path, fields, &known);
        let name = reader.text(&child_path(path, "name"), fields.get("name")).unwrap_or_default();
        if name.is_empty() {
            reader.bad(path, "missing name in receiver");
            return;
        }
        if self.has(&name) {
            reader.bad(path, format!("notification config name `{name}` is not unique"));
            return;
        }
        let mut channels = self.channels_of(reader, (path, &name), fields, global);
        for field in UNSUPPORTED {
            let path = child_path(path, field);
            for n in 0..reader.list(&path, fields.get(field)).len() {
                let message = match field.trim_end_matches("_configs") {
                    "msteams" => OLD_TEAMS.to_owned(),
                    service => format!("there is no channel for {service} yet"),
                };
                reader.left_out(&child_path(&path, n), message);
                channels.push(FileChannel::new(&name, field, None, false));
            }
        }
        let imported: Vec<Name> = channels.iter().filter_map(|it| it.imported.clone()).collect();
        let object = (!imported.is_empty()).then(|| self.receiver(&name, &imported));
        self.in_file.insert(name.clone(), channels);
        self.by_name.insert(name, object);
    }

    /// Converts the channels of one receiver.
    fn channels_of(
        &mut self,
        reader: &mut Reader,
        (path, receiver): (&str, &str),
        fields: &Map<String, Value>,
        global: &Global,
    ) -> Vec<FileChannel> {
        let services = SERVICES.iter().map(|service| (service.list, Some(service)));
        let lists =
            [("webhook_configs", None), ("email_configs", None)].into_iter().chain(services);
        let mut channels = Vec::new();
        for (list, service) in lists {
            let path = child_path(path, list);
            for (n, item) in reader.list(&path, fields.get(list)).iter().enumerate() {
                let path = child_path(&path, n);
                let Some(fields) = reader.map(&path, Some(item)) else { continue };
                let at = (path.as_str(), receiver);
                let omissions = reader.left_out.len();
                let spec = match service {
                    Some(service) => services::channel(service, reader, at, fields, global, self),
                    None if list == "email_configs" => {
                        channels::mail(reader, &path, fields, global, self)
                    }
                    None => channels::webhook(reader, at, fields, self),
                };
                let imported = spec.map(|spec| {
                    let channel = self.channels.allocate(receiver, "channel");
                    self.puts.push(put(Kind::Channel, channel.clone(), spec));
                    channel
                });
                let is_incomplete = reader.left_out.len() > omissions;
                channels.push(FileChannel::new(receiver, list, imported, is_incomplete));
            }
        }
        channels
    }

    fn receiver(&mut self, name: &str, channels: &[Name]) -> Name {
        let object_name = self.names.allocate(name, "receiver");
        let mut spec = json!({ "channels": channels });
        if object_name.as_str() != name {
            spec["title"] = json!(name);
        }
        self.puts.push(put(Kind::Receiver, object_name.clone(), spec));
        object_name
    }

    /// Declares the requested secret unless it exists, with its value if the file has it.
    pub(super) fn secret(
        &mut self,
        reader: &mut Reader,
        path: &str,
        request: ChannelSecret,
        value: Option<Secret<String>>,
    ) -> Name {
        let ChannelSecret { identity, name, title, description } = request;
        if let Some(known) = self.secrets.get(&identity) {
            return known.clone();
        }
        let name = self.secret_names.allocate(&name, "secret");
        let is_present = |value: &Secret<String>| {
            !value.expose().is_empty() && !passwords::is_hidden(value.expose())
        };
        match value.filter(is_present) {
            Some(value) => {
                reader.values.push(SecretValue { secret: name.clone(), line: None, value })
            }
            None => reader.note(
                path,
                format!(
                    "{description} is not in this file: set it with `watchkeep secret set {name}`"
                ),
            ),
        }
        self.puts.push(put(Kind::Secret, name.clone(), json!({ "title": title })));
        self.secrets.insert(identity, name.clone());
        name
    }
}
