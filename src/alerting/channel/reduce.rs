//! Retries a message without a part that the service rejects: its picture, its mentions, its texts and links, or
//! some of the length of its variables. Each step removes something, so the retries terminate.

use super::dialect::{SendOptions, SendResult};
use crate::{
    cause::Cause,
    message::Message,
    outcome::{Class, Outcome},
};
use std::borrow::Cow;

/// A message with the parts removed that a service has rejected.
pub(super) struct ReducedMessage<'a> {
    pub(super) message: Cow<'a, Message>,
    pub(super) options: SendOptions,
    /// For the receipt: what the channel's owner should correct.
    note: Option<String>,
}

impl<'a> ReducedMessage<'a> {
    pub(super) const fn new(message: &'a Message, options: SendOptions) -> Self {
        Self { message: Cow::Borrowed(message), options, note: None }
    }

    /// Removes the parts that may have caused `result`. False if that leaves nothing new to try.
    pub(super) fn reduce(&mut self, result: &SendResult, has_variables: bool) -> bool {
        let before = self.options.clone();
        let options = &mut self.options;
        let refusal = result.clone().outcome();
        let mut note = None;
        match result {
            SendResult::TooLong(_) => {
                options.shortest = options.short && has_variables;
                options.short = true;
            }
            SendResult::Garbled(_) => {
                options.plain = true;
                let is_content = matches!(refusal.cause, Some(Cause::Content | Cause::Template));
                note = is_content.then_some("by name alone");
            }
            SendResult::BadMention(_) => {
                options.no_mentions = true;
                note = Some("without mentions");
            }
            SendResult::Ended(_) | SendResult::Moved(..) | SendResult::Expired(_) => {}
        }
        if *options == before {
            if !is_about_message(&refusal) {
                return false;
            }
            if self.message.picture().is_some() {
                options.picture = None;
                self.message = Cow::Owned(self.message.as_ref().clone().without_picture());
                return true;
            }
            // An unknown code may be a rate limit, so the first attempt keeps its mentions and texts. Only the
            // second is reduced, since our rate limit does not count the extra request.
            if refusal.is_soft_refusal() && self.message.data.tries == 1 {
                (options.short, options.plain, options.no_mentions) = (true, true, true);
                note = Some("by name alone, without mentions");
            }
        }
        let is_reduced = *options != before;
        if let Some(note) = note.filter(|_| is_reduced) {
            self.note = Some(format!("{note}: {}", refusal.reason));
        }
        is_reduced
    }

    /// Switches to the new ID of the chat. Only once, since two chats could redirect to each other.
    pub(super) fn redirect(&mut self, to: &str, refusal: &Outcome) -> bool {
        self.note = Some(refusal.reason.clone());
        self.options.to.replace(to.to_owned()).is_none()
    }

    /// Adds to a successful outcome what had to be changed.
    pub(super) fn annotate(&self, outcome: Outcome) -> Outcome {
        match self.note.as_ref().filter(|_| outcome.class.is_success()) {
            Some(note) => Outcome { reason: format!("{}; {note}", outcome.reason), ..outcome },
            None => outcome,
        }
    }
}

/// Whether a part of the message may be the reason, rather than the account, the recipient or the service's state.
pub(super) fn is_about_message(outcome: &Outcome) -> bool {
    matches!(outcome.class, Class::Rejected | Class::Retry)
        && matches!(
            outcome.cause,
            Some(Cause::Refused | Cause::Content | Cause::TooLong | Cause::Permission)
        )
}
