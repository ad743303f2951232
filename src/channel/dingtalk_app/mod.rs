//! An application of a company in DingTalk (钉钉企业内部应用), which writes to people one by one: by its number
//! as a work notification (工作通知), by the code of its robot in the chat that each has with that. The two
//! interfaces are of different ages: servers, tokens and the ways to refuse differ. Only what a robot sends can be
//! changed later.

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

/// Somebody is shown 500 work notifications a day: what comes within half a minute goes out together.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 2, gap_ms: 30_000, alerts_at_once: notice::ROOM.alerts };

/// An application, with what is known of its robot.
pub(super) struct App {
    app: DingtalkApp,
    cards: card::Permission,
}

impl App {
    pub(super) fn new(app: DingtalkApp) -> Self {
        Self { app, cards: card::Permission::default() }
    }

    /// `None` when it is not an answer of DingTalk's.
    fn judge_robot(&self, reply: &Reply) -> Option<SendResult> {
        // A deployment without cards has no such address.
        let is_nowhere =
            matches!(reply.status, StatusCode::NOT_FOUND | StatusCode::METHOD_NOT_ALLOWED);
        let nowhere = || {
            SendResult::Garbled(Outcome::unrecognized(format!("HTTP {}", reply.status.as_u16())))
        };
        let judged = card::classify(reply).or_else(|| chat::classify(reply));
        let judged = judged.or_else(|| is_nowhere.then(nowhere));
        let may_not = is_nowhere || reply.status == StatusCode::FORBIDDEN;
        if may_not && matches!(judged, Some(SendResult::Garbled(_))) {
            self.cards.refuse();
        }
        judged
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

    fn granted(&self, reply: &Reply) -> Option<Result<TokenGrant, Outcome>> {
        match self.app.agent_id {
            Some(_) => notice::granted(reply),
            None => chat::granted(reply),
        }
    }

    fn call(
        &self,
        message: &Message,
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        if message.data.to.is_empty() {
            return Err("the channel has no recipient".to_owned());
        }
        let app = &self.app;
        match (app.agent_id, &app.robot_code) {
            (Some(agent_id), _) => notice::call(app, agent_id, message, manner, secrets),
            (None, Some(robot)) if manner.plain || !self.cards.is_likely() => {
                chat::call(app, robot, message, manner, secrets)
            }
            (None, Some(robot)) => card::call(app, robot, message, manner, secrets),
            (None, None) => Err("the channel has neither agent_id nor robot_code".to_owned()),
        }
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        match self.app.agent_id {
            Some(_) => notice::classify(reply),
            None => self.judge_robot(reply),
        }
    }

    fn message_id(&self, reply: &Reply) -> Option<String> {
        card::named(reply)
    }

    fn change(
        &self,
        named: &str,
        message: &Message,
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        card::change(&self.app, named, message, manner, secrets)
    }

    fn ask_status(&self, _: &Message, queued: &Reply, secrets: &OpenSecrets) -> Option<Call> {
        notice::follow(&self.app, self.app.agent_id?, queued, secrets)
    }

    fn status(&self, message: &Message, _: &Reply, reply: &Reply) -> Option<Outcome> {
        notice::became(&message.data.to, reply)
    }

    fn number(&self, taken: &Reply) -> Option<String> {
        notice::number_of(taken).or_else(|| chat::number_of(taken))
    }
}

#[cfg(test)]
mod tests;
