//! Links in messages: one to an alert's page, and one that lets the recipient acknowledge the alert without signing in.
//!
//! The second is signed. It names one firing of one alert and the message that contains it, so it opens
//! nothing else, expires with that firing, and identifies the recipient. Chats have little room, so its token
//! has only 59 characters.

use crate::{
    cluster::Rows,
    record::{
        delivery::{Delivery, DeliveryId},
        handling,
    },
};
use data_encoding::BASE64URL_NOPAD;
use hmac::{Hmac, KeyInit as _, Mac as _};
use jiff::tz::TimeZone;
use sha2::Sha256;
use watchkeep_base::redact::Secret;
use watchkeep_channel::{
    alert::{Fingerprint, Status},
    message::{Item, Message},
};
use watchkeep_model::{NodeId, cluster::DeclaredState, spec::Settings, wall_clock};
use watchkeep_store::command::Space;

/// The purpose from which the signing key is derived.
pub const PURPOSE: &str = "links in messages";
/// The signature is truncated to 128 bits, which is still too many to guess.
const TAG_BYTES: usize = 16;
const TICKET_BYTES: usize = 28;

/// The content of a signed link.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Ticket {
    /// One firing of one alert.
    pub item: Item,
    /// The message that contains the link, which identifies the recipient.
    pub message: DeliveryId,
}

/// Signs links and reads them. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Signer(Secret<Vec<u8>>);

impl Signer {
    /// `key` must be derived for [`PURPOSE`].
    #[must_use]
    pub const fn new(key: Secret<Vec<u8>>) -> Self {
        Self(key)
    }

    /// Encodes and signs `ticket` as the token of a link.
    #[must_use]
    pub fn sign(&self, ticket: Ticket) -> String {
        let mut bytes = ticket.item.fingerprint.0.to_be_bytes().to_vec();
        bytes.extend(ticket.item.episode.to_be_bytes());
        bytes.extend(ticket.message.0.to_be_bytes());
        let tag = self.mac(&bytes).finalize().into_bytes();
        bytes.extend(&tag[..TAG_BYTES]);
        BASE64URL_NOPAD.encode(&bytes)
    }

    /// Verifies and decodes a token; `None` if the signature is not this cluster's.
    #[must_use]
    pub fn read(&self, text: &str) -> Option<Ticket> {
        let bytes = BASE64URL_NOPAD.decode(text.as_bytes()).ok()?;
        let (payload, tag) = bytes.split_at_checked(TICKET_BYTES)?;
        if tag.len() != TAG_BYTES {
            return None;
        }
        // A constant-time comparison.
        self.mac(payload).verify_truncated_left(tag).ok()?;
        let (fingerprint, rest) = payload.split_first_chunk()?;
        let (episode, message) = rest.split_first_chunk()?;
        let fingerprint = Fingerprint(u64::from_be_bytes(*fingerprint));
        let item = Item { fingerprint, episode: u32::from_be_bytes(*episode) };
        Some(Ticket { item, message: DeliveryId::from_key(message)? })
    }

    fn mac(&self, bytes: &[u8]) -> Hmac<Sha256> {
        let mac = Hmac::<Sha256>::new_from_slice(self.0.expose());
        mac.expect("HMAC takes keys of any length").chain_update(bytes)
    }
}

/// The portal's URL for messages sent by `node`, without a trailing slash.
#[must_use]
pub fn portal(state: &DeclaredState, node: NodeId) -> Option<String> {
    let Settings { public_url, sign_in, .. } = state.settings();
    let declared = public_url.as_ref().or_else(|| sign_in.oidc.as_ref()?.public_url.as_ref());
    let own = || Some(&state.members.get(&node)?.url);
    let address = declared.or_else(own)?.trim_end_matches('/').to_owned();
    (!address.is_empty()).then_some(address)
}

/// Whether an alert's link leads to the Prometheus of one of the nodes.
pub(crate) fn is_own(generator_url: &str, state: &DeclaredState) -> bool {
    state.members.values().any(|member| {
        let path = generator_url.strip_prefix(member.url.trim_end_matches('/'));
        path.is_some_and(|path| path.starts_with("/prometheus/"))
    })
}

/// The site's time zone, where it has one.
#[must_use]
pub fn zone(state: &DeclaredState) -> Option<TimeZone> {
    let name = Some(&state.settings().time_zone).filter(|name| !name.is_empty())?;
    wall_clock::zone(name).ok()
}

/// Adds to each alert its links, its holder and the site's time zone.
pub(crate) fn add(
    message: &mut Message,
    delivery: &Delivery,
    rows: &dyn Rows,
    state: &DeclaredState,
    node: NodeId,
    signer: &Signer,
) {
    if let Some(zone) = zone(state) {
        message
            .data
            .alerts
            .iter_mut()
            .for_each(|alert| alert.extras.time_zone = Some(zone.clone()));
    }
    let Some(portal) = portal(state, node) else { return };
    // Without quorum an alert cannot be acknowledged, and its episode will be renumbered at the hand-over.
    let can_be_acknowledged =
        !delivery.local && state.meta.feature_level >= Space::Care.since_level();
    for alert in message.data.alerts.iter_mut().filter(|alert| !alert.extras.is_message) {
        let Ok(fingerprint) = alert.fingerprint.parse() else { continue };
        alert.extras.page_url = Some(format!("{portal}/alerts/{fingerprint}"));
        alert.extras.is_own = is_own(&alert.generator_url, state);
        if alert.status == Status::Resolved || !can_be_acknowledged {
            continue;
        }
        alert.extras.comment =
            handling::comment(rows, fingerprint, alert.starts_at).unwrap_or_default();
        match handling::holder(rows, fingerprint, alert.starts_at) {
            Ok(Some(holder)) => alert.extras.acknowledged_by = Some(holder.person.name),
            Ok(None) => {
                let item = Item { fingerprint, episode: alert.episode };
                let text = signer.sign(Ticket { item, message: delivery.id });
                alert.extras.acknowledge_url = Some(format!("{portal}/ack?t={text}"));
            }
            Err(error) => tracing::error!(%error, "who has an alert cannot be read"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        record::handling::{Act, ActionRequest, Handling, Person},
        testing::{Memory, Shared},
    };
    use serde_json::json;
    use watchkeep_channel::{message::AlertView, testing::messages};
    use watchkeep_model::Kind;
    use watchkeep_model::{UnixMs, fixture::Declared};

    fn signer(key: &str) -> Signer {
        Signer::new(Secret::new(key.as_bytes().to_vec()))
    }

    fn ticket() -> Ticket {
        let item = Item { fingerprint: Fingerprint(0xf1), episode: 7 };
        Ticket { item, message: DeliveryId(9) }
    }

    #[test]
    fn a_token_is_invalid_with_another_key_or_any_change() {
        let text = signer("a").sign(ticket());
        assert_eq!(text.len(), 59);
        assert_eq!(signer("a").read(&text), Some(ticket()));
        assert_eq!(signer("b").read(&text), None);
        for at in 0..text.len() {
            let mut altered = text.clone().into_bytes();
            altered[at] = if altered[at] == b'A' { b'B' } else { b'A' };
            let altered = String::from_utf8(altered).unwrap();
            assert_eq!(signer("a").read(&altered), None, "{altered}");
            assert_eq!(signer("a").read(&text[..at]), None);
        }
        for bad in ["", "=", "é", &format!("{text}A"), &format!("{text}AAAA")] {
            assert_eq!(signer("a").read(bad), None, "{bad}");
        }
    }

    #[test]
    fn the_signature_matches_a_reference_hmac() {
        let signed = signer("watchkeep-ack-key-0123456789abcd")
            .mac(b"ack\n01HF7YAT00000000000000000\nuser-42\n1700003600");
        let wanted = "sJENoePySJMsnFz8BaLozF5SpAbx0l7cbUe2pItZZHg";
        assert_eq!(BASE64URL_NOPAD.encode(&signed.finalize().into_bytes()), wanted);
    }

    /// The URL of the alert's page, and the URL that acknowledges it.
    fn links(alert: &AlertView) -> (Option<&str>, Option<&str>) {
        (alert.extras.page_url.as_deref(), alert.extras.acknowledge_url.as_deref())
    }

    /// The alert in a message about one alert that fires, as node 1 would send it.
    fn sent(declared: Declared, status: Status, prepare: impl Fn(&Shared)) -> AlertView {
        let shared = Shared::new(declared);
        prepare(&shared);
        let memory = Memory::node(&shared, 1);
        let mut alert = messages::alert("DiskFull", "critical");
        alert.status = status;
        let mut message = messages::message(vec![alert]);
        let delivery: Delivery = serde_json::from_value(json!({
            "id": DeliveryId(9), "created": UnixMs(0), "receiver": "ops", "channel": "chat",
            "about": "firing", "items": [], "expires_at": UnixMs(0), "next_at": UnixMs(0),
        }))
        .unwrap();
        let state = shared.declared.lock().unwrap().state();
        add(&mut message, &delivery, &*memory, &state, NodeId(1), &signer("a"));
        message.data.alerts.remove(0)
    }

    fn site_with_url(url: &str, level: u32) -> Declared {
        let mut declared = Declared::new();
        declared.put(Kind::Settings, "default", json!({"public_url": url}));
        declared.at_level(level);
        declared
    }

    #[test]
    fn a_firing_alert_has_links_to_its_page_and_to_acknowledge_it() {
        let alert = sent(site_with_url("https://wk.example/", 3), Status::Firing, |_| ());
        let (page, take) = links(&alert);
        assert_eq!(page, Some("https://wk.example/alerts/00000000000000f1"));
        let text = take.unwrap().strip_prefix("https://wk.example/ack?t=").unwrap();
        let item = Item { episode: 1, ..ticket().item };
        assert_eq!(signer("a").read(text), Some(Ticket { item, ..ticket() }));
    }

    #[test]
    fn an_alert_that_cannot_be_acknowledged_links_only_to_its_page() {
        for (level, status) in [(3, Status::Resolved), (2, Status::Firing)] {
            let alert = sent(site_with_url("https://wk.example", level), status, |_| ());
            assert!(matches!(links(&alert), (Some(_), None)), "{level}");
        }
        let nowhere = sent(Declared::new(), Status::Firing, |_| ());
        assert_eq!(links(&nowhere), (None, None), "nobody says where the portal is");
    }

    #[test]
    fn the_holder_is_named_in_place_of_the_link() {
        let taken = |shared: &Shared| {
            let now = UnixMs(1_800_000_000_000);
            let by = Person { id: "ann".into(), name: "Ann Li".into() };
            let take = Act {
                by,
                at: now,
                request: ActionRequest::Take { over: false },
                text: String::new(),
            };
            let mut handling = Handling::of(None, now, now);
            handling.act(&take).unwrap();
            shared.put(handling.write(ticket().item.fingerprint, None).1);
        };
        let alert = sent(site_with_url("https://wk.example", 3), Status::Firing, taken);
        assert_eq!(links(&alert).1, None);
        assert_eq!(alert.extras.acknowledged_by.as_deref(), Some("Ann Li"));
    }
}
