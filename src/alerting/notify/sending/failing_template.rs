//! Reports templates that fail to render. Each is a fault of the cluster until it is changed, and its owner is
//! notified once.
//!
//! ```text
//! wording, channel ─► Failed ─► a row ─► faults of the cluster
//!                                └─► a message to the owner, in the same write
//! ```
//!
//! The message is one of ours: no receiver's template has a part in it, and it never goes over a channel whose own
//! template it is about. So it cannot fail for the same reason, and no loop begins.

use super::{notice::Notice, push::NoticeText, term::SendingTerm};
use crate::{
    audience::{destination::Destination, on_call, recipients},
    cluster::{Rows, decode, encode},
    content::{link, template::TemplateFailure},
};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{
    Kind, NodeId, Revision, UnixMs,
    cluster::DeclaredState,
    language::Language,
    observed,
    person::contact_of,
    spec::{Project, Team},
    wording::Fault,
};
use watchkeep_store::{
    StoreError,
    command::{Change, Precondition, Space},
};
use watchkeep_text::t;

/// A template fails.
const CODE: &str = "WK-5005";
/// Lies before `KIND/NAME` in the keys of the rows: among the leases, where a binary that does not know them
/// leaves them alone.
const PREFIX: &str = "notify/template/";
/// The most rows that are read; far more than anyone will look at.
const MAX_ROWS: usize = 1_000;

/// The stored failure of a template.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Row {
    /// Format of this row. Level 4.
    v: u8,
    /// The template that its owner was notified about. Level 4.
    template: String,
    /// What is wrong and what to do. Level 4.
    message: String,
    /// When it was seen first. Level 4.
    since: UnixMs,
}

impl TemplateFailure {
    /// The failure of the channel's template, if a message had to be sent without it.
    pub(crate) fn of_channel(
        state: &DeclaredState,
        name: &str,
        fault: Option<Fault>,
    ) -> Option<Self> {
        let fault = fault?;
        let template = declared(state, Kind::Channel, name)?.to_owned();
        Some(Self { kind: Kind::Channel, name: name.to_owned(), template, fault, alert: None })
    }

    /// The note in the receipt of a message that was sent with the default texts.
    pub(crate) fn in_receipt(&self) -> String {
        format!("the usual text was sent: the receiver's template failed ({})", self.fault)
    }

    fn object(&self) -> String {
        format!("{}/{}", self.kind, self.name)
    }

    /// Among the faults of the cluster.
    fn message(&self) -> String {
        let after = self.alert.as_ref().map(|alert| format!(" for alert {alert}"));
        let advice = self.advice(Language::En);
        format!("the template failed{} in {}. {advice}", after.unwrap_or_default(), self.fault)
    }

    /// Title and text for the owner.
    fn text(&self, language: Language) -> NoticeText {
        let Fault { line, reason } = &self.fault;
        let advice = self.advice(language);
        let title = match self.kind {
            Kind::Channel => t!(language, notice.channel_template_title, name = self.name),
            _ => t!(language, notice.receiver_template_title, name = self.name),
        };
        let text = match &self.alert {
            Some(alert) => t!(language, notice.template_for_alert, line, alert, reason, advice),
            None => t!(language, notice.template, line, reason, advice),
        };
        NoticeText { title, text }
    }

    const fn advice(&self, language: Language) -> &'static str {
        match self.kind {
            Kind::Channel => t!(language, notice.channel_template_advice),
            _ => t!(language, notice.receiver_template_advice),
        }
    }
}

/// Records a template failure and notifies its owner, unless the same template has failed before. `receiver` is
/// the receiver of the original message.
pub(crate) async fn report(sending: &SendingTerm, receiver: &str, failed: &TemplateFailure) {
    let cluster = &*sending.cluster;
    let now = UnixMs(now_unix_ms());
    let state = cluster.state();
    let is_declared = declared(&state, failed.kind, &failed.name) == Some(failed.template.as_str());
    // A node without quorum leaves this to the cluster, where templates are changed.
    if cluster.is_spool() || !is_declared {
        return;
    }
    let object = failed.object();
    let key = Bytes::from(format!("{PREFIX}{object}"));
    let (revision, known) = match cluster.row(Space::Lease, &key) {
        Ok(found) => found.unzip(),
        Err(error) => {
            tracing::warn!(object, %error, "a failing template is not reported");
            return;
        }
    };
    let known = known.and_then(|row| decode::<Row>(&row, "failing template"));
    if known.is_some_and(|known| known.template == failed.template) {
        return;
    }
    tracing::warn!(object, reason = %failed.fault, "a template failed");
    let template = failed.template.clone();
    let message = failed.message();
    let row = Row { v: 1, template, message, since: now };
    let (n_queued, notice) = notice_rows(&state, cluster.node(), receiver, failed, now);
    let unchanged = Precondition::Row(Space::Lease, key.clone(), revision);
    let mut changes = vec![Change::PutRow(Space::Lease, key, encode(&row))];
    changes.extend(notice);
    let deadline = sending.tuning.write_deadline;
    match cluster.write("a template failed", vec![unchanged], changes, deadline).await {
        Ok(_) => sending.metrics.enqueued(n_queued),
        // The next message that needs it finds it, too.
        Err(error) => tracing::debug!(%error, "a failing template is reported later"),
    }
}

/// The templates that fail as they are declared now.
///
/// # Errors
/// The store cannot be read.
pub fn faults(rows: &dyn Rows, state: &DeclaredState) -> Result<Vec<observed::Fault>, StoreError> {
    let fault = |(object, _, row): (String, Revision, Row)| observed::Fault {
        code: CODE.to_owned(),
        object,
        message: row.message,
        since: row.since,
    };
    let stored = stored(rows)?.into_iter();
    Ok(stored.filter(|(object, _, row)| is_current(state, object, row)).map(fault).collect())
}

/// Keys of rows about templates that were changed or are gone.
pub(crate) fn past(
    rows: &dyn Rows,
    state: &DeclaredState,
) -> Result<Vec<(Bytes, Revision)>, StoreError> {
    let stored = stored(rows)?.into_iter();
    let past = stored.filter(|(object, _, row)| !is_current(state, object, row));
    Ok(past.map(|(object, revision, _)| (format!("{PREFIX}{object}").into(), revision)).collect())
}

/// By object.
fn stored(rows: &dyn Rows) -> Result<Vec<(String, Revision, Row)>, StoreError> {
    let rows = rows.rows(Space::Lease, PREFIX.as_bytes(), MAX_ROWS)?.into_iter();
    let object = |key: &[u8]| Some(std::str::from_utf8(key).ok()?.strip_prefix(PREFIX)?.to_owned());
    let ours = rows.map_while(|(key, revision, row)| Some((object(&key)?, revision, row)));
    let read = ours.filter_map(|(object, revision, row)| {
        Some((object, revision, decode::<Row>(&row, "failing template")?))
    });
    Ok(read.collect())
}

fn is_current(state: &DeclaredState, object: &str, row: &Row) -> bool {
    let named =
        object.split_once('/').and_then(|(kind, name)| Some((kind.parse::<Kind>().ok()?, name)));
    named.and_then(|(kind, name)| declared(state, kind, name)) == Some(row.template.as_str())
}

fn declared<'a>(state: &'a DeclaredState, kind: Kind, name: &str) -> Option<&'a str> {
    state.get(kind, name)?.spec.get("template")?.as_str()
}

/// The rows of a message to the owner, once for each language that its readers have chosen, and how many
/// deliveries there are.
fn notice_rows(
    state: &DeclaredState,
    node: NodeId,
    receiver: &str,
    failed: &TemplateFailure,
    now: UnixMs,
) -> (usize, Vec<Change>) {
    let Some((owner, destinations)) = owner(state, receiver, failed, now) else {
        return (0, Vec::new());
    };
    let notice = Notice {
        receiver: &owner,
        destinations: &destinations,
        text: &|language| failed.text(language),
        link: page(state, node, failed),
        project: project(state, failed),
        key: None,
    };
    (destinations.len(), notice.rows(state, now))
}

/// The portal page on which the template is edited.
fn page(state: &DeclaredState, node: NodeId, failed: &TemplateFailure) -> Option<String> {
    let page = if failed.kind == Kind::Channel { "channels" } else { "people/receiver" };
    let portal = link::portal(state, node)?;
    Some(format!("{portal}/{page}/{}", failed.name))
}

/// A template's owner and their destinations. The first reachable of: the last editor of its object, the project's
/// owner, the project's team, the default receiver, and the receiver of the original message.
fn owner(
    state: &DeclaredState,
    receiver: &str,
    failed: &TemplateFailure,
    now: UnixMs,
) -> Option<(String, Vec<Destination>)> {
    let by =
        contact_of(state, &state.get(failed.kind, &failed.name)?.by).map(|it| it.name.to_string());
    let project = project(state, failed).and_then(|name| state.spec::<Project>(name));
    let team = project.and_then(|project| state.spec::<Team>(project.team.as_ref()?));

    let avoids_failed_channel = |destination: &Destination| {
        failed.kind != Kind::Channel || destination.channel != failed.name
    };
    let person = |name: String| {
        let destination =
            on_call::own_destinations(state, &name, now).into_iter().find(avoids_failed_channel)?;
        Some((format!("{}/{name}", Kind::Contact), vec![destination]))
    };
    let readers = |name: String| {
        let mut destinations = recipients::destinations(state, &name, now);
        destinations.retain(avoids_failed_channel);
        (!destinations.is_empty()).then_some((name, destinations))
    };
    let people = [by, project.and_then(|it| it.owner.clone())].into_iter().flatten();
    let default = state.settings().alertmanager.default_receiver.clone();
    let receivers =
        [team.and_then(|team| team.receiver.clone()), default, Some(receiver.to_owned())];
    people.filter_map(person).chain(receivers.into_iter().flatten().filter_map(readers)).next()
}

fn project<'a>(state: &'a DeclaredState, failed: &TemplateFailure) -> Option<&'a str> {
    state.get(failed.kind, &failed.name)?.spec.get("project")?.as_str()
}

#[cfg(test)]
mod tests;
