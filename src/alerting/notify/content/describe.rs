//! The hook by which a message gets the titles of its monitors, their reasons, and texts in its readers' language.

use crate::audience::language;
use futures_util::future::BoxFuture;
use std::sync::{Arc, OnceLock};
use watchkeep_channel::message::{Message, Notification};
use watchkeep_model::{cluster::DeclaredState, language::Language, spec::ChannelKind};

/// Programs read the messages of these kinds, unless the channel names a language.
const FOR_PROGRAMS: [ChannelKind; 4] =
    [ChannelKind::Webhook, ChannelKind::Exec, ChannelKind::Syslog, ChannelKind::Pagerduty];

/// Rewrites the texts of alerts. It must not take longer than about a second.
pub trait Describe: Send + Sync {
    /// Without a `language`, each text keeps its own.
    fn describe<'a>(
        &'a self,
        notification: &'a mut Notification,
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

    pub(crate) async fn apply(
        &self,
        message: &mut Message,
        state: &DeclaredState,
        kind: ChannelKind,
        reader_language: Option<Language>,
    ) {
        let Some(describe) = self.0.get() else { return };
        let language = reader_language
            .or_else(|| language::of_channel(state, &message.data.channel))
            .or_else(|| (!FOR_PROGRAMS.contains(&kind)).then(Language::default));
        describe.describe(&mut message.data, state, language).await;
    }
}
