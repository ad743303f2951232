//! A company's internal DingTalk application (钉钉企业内部应用), which messages people individually: with an
//! `agent_id` as a work notification (工作通知), with a `robot_code` in each user's chat with its robot. The two APIs
//! are of different generations, with different servers, tokens and error formats. Only a robot's messages can be
//! edited.

mod card;
mod chat;
mod notice;

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::Reply,
    token::TokenGrant,
};
use crate::{message::Message, outcome::Outcome, rate_limit::RateLimit};
use reqwest::StatusCode;
use std::time::Duration;
use watchkeep_model::spec::channel::DingtalkApp;

/// A user is shown only 500 work notifications a day, so alerts within half a minute are sent together.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 2, gap_ms: 30_000, alerts_at_once: notice::ROOM.alerts };

/// An application, and whether its robot may send cards.
pub(super) struct App {
    app: DingtalkApp,
    cards: card::Permission,
}

impl App {
    pub(super) fn new(app: DingtalkApp) -> Self {
        Self { app, cards: card::Permission::default() }
    }

    /// `None` if the response is not from DingTalk.
    fn classify_robot(&self, reply: &Reply) -> Option<SendResult> {
        // A deployment without cards does not have their endpoint.
        let is_unsupported =
            matches!(reply.status, StatusCode::NOT_FOUND | StatusCode::METHOD_NOT_ALLOWED);
        let unsupported = || {
            SendResult::Garbled(Outcome::unrecognized(format!("HTTP {}", reply.status.as_u16())))
        };
        let classified = card::classify(reply).or_else(|| chat::classify(reply));
        let classified = classified.or_else(|| is_unsupported.then(unsupported));
        let is_denied = is_unsupported || reply.status == StatusCode::FORBIDDEN;
        if is_denied && matches!(classified, Some(SendResult::Garbled(_))) {
            self.cards.refuse();
        }
        classified
    }
}

impl Dialect for App {
    fn service(&self) -> &'static str {
        "DingTalk"
    }

    fn tracked_for(&self) -> Duration {
        Duration::from_secs(6)
    }

    fn secrets(&self) -> Vec<&str> {
        vec![self.app.app_secret.as_str()]
    }

    fn sign_in(&self, secrets: &OpenSecrets, _refused: bool) -> Result<Option<Call>, String> {
        let secret = secrets.of(&self.app.app_secret);
        match self.app.agent_id {
            Some(_) => notice::sign_in(&self.app, secret).map(Some),
            None => chat::sign_in(&self.app, secret).map(Some),
        }
    }

    fn parse_token(&self, reply: &Reply) -> Option<Result<TokenGrant, Outcome>> {
        match self.app.agent_id {
            Some(_) => notice::parse_token(reply),
            None => chat::parse_token(reply),
        }
    }

    fn call(
        &self,
        message: &Message,
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        if message.data.to.is_empty() {
            return Err("the channel has no recipient".to_owned());
        }
        let app = &self.app;
        match (app.agent_id, &app.robot_code) {
            (Some(agent_id), _) => notice::call(app, agent_id, message, options, secrets),
            (None, Some(robot)) if options.plain || !self.cards.is_likely() => {
                chat::call(app, robot, message, options, secrets)
            }
            (None, Some(robot)) => card::call(app, robot, message, options, secrets),
            (None, None) => Err("the channel has neither agent_id nor robot_code".to_owned()),
        }
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        match self.app.agent_id {
            Some(_) => notice::classify(reply),
            None => self.classify_robot(reply),
        }
    }

    fn message_id(&self, reply: &Reply) -> Option<String> {
        card::message_id(reply)
    }

    fn change(
        &self,
        message_id: &str,
        message: &Message,
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        card::change(&self.app, message_id, message, options, secrets)
    }

    fn status_request(&self, _: &Message, queued: &Reply, secrets: &OpenSecrets) -> Option<Call> {
        notice::status_request(&self.app, self.app.agent_id?, queued, secrets)
    }

    fn status(&self, message: &Message, _: &Reply, reply: &Reply) -> Option<Outcome> {
        notice::status(&message.data.to, reply)
    }

    fn tracking_id(&self, accepted: &Reply) -> Option<String> {
        notice::tracking_id(accepted).or_else(|| chat::tracking_id(accepted))
    }
}

#[cfg(test)]
mod tests;
