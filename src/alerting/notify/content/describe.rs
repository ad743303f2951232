//! The hook by which a message gets the titles of its monitors, their reasons, and texts in its readers' language.

use futures_util::future::BoxFuture;
use std::sync::{Arc, OnceLock};
use watchkeep_channel::message::{AlertView, Message};
use watchkeep_model::{Kind, cluster::DeclaredState, language::Language};

/// Programs read the messages of these kinds, unless the channel names a language.
const FOR_PROGRAMS: [&str; 4] = ["webhook", "exec", "syslog", "pagerduty"];

/// Rewrites the texts of alerts. It must not take longer than about a second.
pub trait Describe: Send + Sync {
    /// Without a `language`, each text keeps its own.
    fn describe<'a>(
        &'a self,
        alerts: &'a mut [AlertView],
        state: &'a DeclaredState,
        language: Option<Language>,
    ) -> BoxFuture<'a, ()>;
}

/// Until it is set, messages have the texts of their rules.
#[derive(Clone, Default)]
pub struct Describer(Arc<OnceLock<Box<dyn Describe>>>);

impl Describer {
    pub fn set(&self, describe: Box<dyn Describe>) {
        let _ = self.0.set(describe);
    }

    pub(crate) async fn apply(&self, message: &mut Message, state: &DeclaredState) {
        let Some((describe, channel)) =
            self.0.get().zip(state.get(Kind::Channel, &message.data.channel))
        else {
            return;
        };
        let is_for_programs = FOR_PROGRAMS.iter().any(|kind| channel.spec["type"] == *kind);
        let language = serde_json::from_value(channel.spec["language"].clone()).ok();
        let language = language.or_else(|| (!is_for_programs).then(Language::default));
        describe.describe(&mut message.data.alerts, state, language).await;
    }
}
