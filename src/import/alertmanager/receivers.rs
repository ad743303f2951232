//! `receivers`: each with its channels.

use super::{
    super::{SecretValue, passwords},
    channels::{self, Global},
    names::Names,
    reader::{Reader, below, put},
    services::{self, SERVICES},
};
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;
use watchkeep_admission::request::Put;
use watchkeep_base::redact::Secret;
use watchkeep_model::{Kind, Name};

/// Services that there is no channel for.
const OTHERS: [&str; 9] = [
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

/// The receivers of a file under the names that routes know them by.
#[derive(Default)]
pub(super) struct Receivers {
    /// `None`: it has no channel that can be said here, so it tells nobody.
    by_name: BTreeMap<String, Option<Name>>,
    /// The channels that the file has for each receiver.
    in_file: BTreeMap<String, Vec<FileChannel>>,
    /// For each service with a webhook in `global`, the first chat channel that is named with it.
    first_rooms: BTreeMap<&'static str, String>,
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
    /// Its value, or what it opens: whoever needs the same gets the same one. Shown nowhere.
    pub(super) of: String,
    /// What it is to be called.
    pub(super) name: String,
    /// For people.
    pub(super) title: String,
    /// What has to be in it.
    pub(super) what: String,
}

pub(super) fn read(reader: &mut Reader, value: Option<&Value>, global: &Global) -> Receivers {
    let mut receivers = Receivers::default();
    for (n, item) in reader.list("receivers", value).iter().enumerate() {
        receivers.read_one(reader, &below("receivers", n), item, global);
    }
    receivers
}

impl Receivers {
    pub(super) fn has(&self, name: &str) -> bool {
        self.by_name.contains_key(name)
    }

    /// The object for a name in the file; `None` where it tells nobody.
    pub(super) fn object(&self, name: &str) -> Option<&Name> {
        self.by_name.get(name)?.as_ref()
    }

    /// Any of them, for a route that names one only for form's sake.
    pub(super) fn any(&self) -> Option<&Name> {
        self.by_name.values().flatten().next()
    }

    /// Every receiver of the file by its name there.
    pub(super) const fn in_file(&self) -> &BTreeMap<String, Vec<FileChannel>> {
        &self.in_file
    }

    /// Whether `room` is the first chat channel that is named with the service's common webhook.
    pub(super) fn is_first_room(&mut self, list: &'static str, room: &str) -> bool {
        self.first_rooms.entry(list).or_insert_with(|| room.to_owned()) == room
    }

    pub(super) fn into_puts(self) -> Vec<Put> {
        self.puts
    }

    fn read_one(&mut self, reader: &mut Reader, path: &str, item: &Value, global: &Global) {
        let Some(fields) = reader.map(path, Some(item)) else { return };
        let services = SERVICES.iter().map(|service| service.list);
        let known = ["name", "webhook_configs", "email_configs"].into_iter().chain(services);
        let known: Vec<&str> = known.chain(OTHERS).collect();
        reader.known_fields(path, fields, &known);
        let name = reader.text(&below(path, "name"), fields.get("name")).unwrap_or_default();
        if name.is_empty() {
            reader.bad(path, "missing name in receiver");
            return;
        }
        if self.has(&name) {
            reader.bad(path, format!("notification config name `{name}` is not unique"));
            return;
        }
        let mut channels = self.channels_of(reader, (path, &name), fields, global);
        for field in OTHERS {
            let path = below(path, field);
            for n in 0..reader.list(&path, fields.get(field)).len() {
                let message = match field.trim_end_matches("_configs") {
                    "msteams" => OLD_TEAMS.to_owned(),
                    service => format!("there is no channel for {service} yet"),
                };
                reader.left_out(&below(&path, n), message);
                channels.push(FileChannel::new(&name, field, None, false));
            }
        }
        let imported: Vec<Name> = channels.iter().filter_map(|it| it.imported.clone()).collect();
        let object = (!imported.is_empty()).then(|| self.receiver(&name, &imported));
        self.in_file.insert(name.clone(), channels);
        self.by_name.insert(name, object);
    }

    /// What it tells people over.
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
            let path = below(path, list);
            for (n, item) in reader.list(&path, fields.get(list)).iter().enumerate() {
                let path = below(&path, n);
                let Some(fields) = reader.map(&path, Some(item)) else { continue };
                let (at, omissions) = ((path.as_str(), receiver), reader.left_out.len());
                let spec = match service {
                    Some(service) => services::channel(service, reader, at, fields, global, self),
                    None if list == "email_configs" => {
                        channels::mail(reader, &path, fields, global, self)
                    }
                    None => channels::webhook(reader, at, fields, self),
                };
                let imported = spec.map(|spec| {
                    let channel = self.channels.give(receiver, "channel");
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
        let given = self.names.give(name, "receiver");
        let mut spec = json!({ "channels": channels });
        if given.as_str() != name {
            spec["title"] = json!(name);
        }
        self.puts.push(put(Kind::Receiver, given.clone(), spec));
        given
    }

    /// The secret that is wanted, with its value where the file has it.
    pub(super) fn secret(
        &mut self,
        reader: &mut Reader,
        path: &str,
        wanted: ChannelSecret,
        value: Option<Secret<String>>,
    ) -> Name {
        let ChannelSecret { of, name, title, what } = wanted;
        if let Some(known) = self.secrets.get(&of) {
            return known.clone();
        }
        let name = self.secret_names.give(&name, "secret");
        let is_there = |value: &Secret<String>| {
            !value.expose().is_empty() && !passwords::is_hidden(value.expose())
        };
        match value.filter(is_there) {
            Some(value) => {
                reader.values.push(SecretValue { secret: name.clone(), line: None, value })
            }
            None => reader.note(
                path,
                format!("{what} is not in this file: set it with `watchkeep secret set {name}`"),
            ),
        }
        self.puts.push(put(Kind::Secret, name.clone(), json!({ "title": title })));
        self.secrets.insert(of, name.clone());
        name
    }
}
