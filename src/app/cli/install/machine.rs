//! A machine that is being installed: this one, or another over SSH.

use super::{CONF_FILE, setup::Setup, step::Step};
use crate::{
    output,
    ssh::{Logins, OwnBinary, Route, quoted, session::Session, targets::Target},
};
use serde::de::DeserializeOwned;
use std::path::Path;
use tokio::sync::Mutex;
use watchkeep_base::dns;
use watchkeep_peer::resolve;

pub(super) struct Machine {
    /// The host that ssh connects to.
    pub(super) name: String,
    pub(super) is_local: bool,
    /// With the program that runs the steps; on another machine first with a shell.
    session: Mutex<Session>,
}

impl Machine {
    pub(super) fn local(name: String) -> Result<Self, String> {
        let line = [OwnBinary::path(), "service".into(), "step".into()];
        let session = Session::start(&line, &std::env::vars().collect())?;
        Ok(Self { name, is_local: true, session: Mutex::new(session) })
    }

    /// Root needs no key to sign in to its own machine.
    pub(super) async fn at(target: &Target, logins: &Logins) -> Result<Self, String> {
        let route = Route::to(target).await.map_err(|error| format!("{target}: {error}"))?;
        let name = route.host.clone();
        let is_own = dns::lookup(&name).await.is_ok_and(|all| all.into_iter().any(resolve::is_own));
        if is_own && route.is_direct() && rustix::process::geteuid().is_root() {
            return Self::local(name);
        }
        let shell = logins.root_shell(&route).await.map_err(|error| format!("{name}: {error}"))?;
        Ok(Self { name, is_local: false, session: Mutex::new(shell) })
    }

    pub(super) fn show(&self, text: &str) {
        output::note(&self.named(text));
    }

    /// Whether it has neither a conf file nor a data directory. Call it before [`Self::prepare`].
    pub(super) async fn is_bare(&self, setup: &Setup) -> Result<bool, String> {
        let data_dir = setup.data_dir.as_deref().unwrap_or(Path::new("/var/lib/watchkeep"));
        if self.is_local {
            return Ok(!Path::new(CONF_FILE).exists() && !data_dir.exists());
        }
        let data_dir = quoted(&data_dir.to_string_lossy());
        let script = format!("[ -e {CONF_FILE} ] || [ -e {data_dir} ] || echo bare");
        let output = self.session.lock().await.run(&script).await;
        Ok(output.map_err(|error| self.named(&error))? == "bare")
    }

    /// Call it before the first step.
    pub(super) async fn prepare(&self, binary: &OwnBinary) -> Result<(), String> {
        let mut session = self.session.lock().await;
        if !self.is_local {
            let megabytes = binary.bytes.div_ceil(1_000_000);
            let announce = || self.show(&format!("sending the program ({megabytes} MB)"));
            binary.provide(&mut session, announce).await.map_err(|error| self.named(&error))?;
            session.send_line(r#"exec "$program" service step"#).await;
        }
        session.output().await.map(drop).map_err(|error| self.named(&error))
    }

    pub(super) async fn run<T: DeserializeOwned>(&self, step: &Step) -> Result<T, String> {
        let request = serde_json::to_string(step).map_err(|error| error.to_string())?;
        let mut session = self.session.lock().await;
        session.send_line(&request).await;
        let output = session.output().await.map_err(|error| self.named(&error))?;
        // Warnings may precede it. The parser's own error could quote a secret.
        let response: Result<T, String> =
            serde_json::from_str(output.lines().next_back().unwrap_or_default())
                .map_err(|_| self.named("its response cannot be read"))?;
        response.map_err(|error| self.named(&error))
    }

    pub(super) async fn close(self) {
        self.session.into_inner().close().await;
    }

    fn named(&self, text: &str) -> String {
        format!("{}: {text}", self.name)
    }
}
