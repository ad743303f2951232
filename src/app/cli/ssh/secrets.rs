//! Asks once for each password or passphrase, and tries it on the other machines.

use crate::output;
use std::{collections::BTreeMap, io};
use tokio::sync::{Mutex, MutexGuard};
use watchkeep_base::redact::Secret;

type ByPurpose = BTreeMap<String, Secret<String>>;
type Ask = fn(&str) -> io::Result<Secret<String>>;

pub(super) struct Secrets {
    accepted: Mutex<ByPurpose>,
    ask: Ask,
}

/// One sign-in. From its first prompt on, the others wait with theirs: a typing error that reached all machines at once
/// could lock the account.
pub(super) struct Attempt<'a> {
    secrets: &'a Secrets,
    accepted: Option<MutexGuard<'a, ByPurpose>>,
    tried: ByPurpose,
}

impl Secrets {
    pub(super) fn new(ask: Ask) -> Self {
        Self { accepted: Mutex::default(), ask }
    }

    pub(super) const fn attempt(&self) -> Attempt<'_> {
        Attempt { secrets: self, accepted: None, tried: BTreeMap::new() }
    }
}

impl Attempt<'_> {
    /// The secret that was accepted for one of `purposes`, or else what the user types. It is remembered for the first.
    /// `None` without a terminal.
    pub(super) async fn get(
        &mut self,
        purposes: &[String],
        prompt: String,
    ) -> Option<Secret<String>> {
        let secrets = self.secrets;
        if self.accepted.is_none() {
            self.accepted = Some(secrets.accepted.lock().await);
        }
        let accepted = self.accepted.as_ref()?;
        let was_refused = purposes.first().is_some_and(|it| self.tried.contains_key(it));
        if was_refused {
            output::note("That was not accepted.");
        }
        let ask = secrets.ask;
        let copy = |it: &Secret<String>| Secret::new(it.expose().clone());
        let secret = match purposes.iter().find_map(|it| accepted.get(it)) {
            Some(known) if !was_refused => copy(known),
            _ => tokio::task::spawn_blocking(move || ask(&prompt)).await.ok()?.ok()?,
        };
        self.tried.extend(purposes.first().map(|it| (it.clone(), copy(&secret))));
        Some(secret)
    }

    pub(super) fn succeed(mut self) {
        if let Some(accepted) = &mut self.accepted {
            accepted.append(&mut self.tried);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn get(attempt: &mut Attempt<'_>, typed: &str) -> String {
        attempt.get(&["sudo".into()], typed.into()).await.unwrap().expose().clone()
    }

    #[tokio::test]
    async fn only_an_accepted_secret_is_tried_on_the_next_machine_and_only_once() {
        let secrets = Secrets::new(|prompt| Ok(Secret::new(prompt.to_owned())));
        get(&mut secrets.attempt(), "typo").await;
        let mut second = secrets.attempt();
        assert_eq!(get(&mut second, "right").await, "right");
        second.succeed();
        let mut third = secrets.attempt();
        assert_eq!(get(&mut third, "not asked").await, "right");
        assert_eq!(get(&mut third, "its own").await, "its own");
    }
}
