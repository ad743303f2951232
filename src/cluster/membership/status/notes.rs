//! The part of a node's status that is not about a component: its own faults, until they are cleared, and
//! its downloads.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, PoisonError},
};
use tokio::sync::watch;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{
    UnixMs,
    observed::{Downloads, Fault},
};

/// Notes by object (`bundle/NAME`). Cheap to clone.
#[derive(Debug, Clone)]
pub struct Notes {
    faults: Arc<Mutex<BTreeMap<String, Fault>>>,
    downloads: Arc<Mutex<Downloads>>,
    changed: watch::Sender<u64>,
}

impl Default for Notes {
    fn default() -> Self {
        Self { faults: Arc::default(), downloads: Arc::default(), changed: watch::Sender::new(0) }
    }
}

impl Notes {
    /// Sets or clears the fault of `object`. `since` is kept as long as the code stays the same.
    pub fn set(&self, object: &str, code_and_message: Option<(&str, String)>) {
        let mut faults = self.faults.lock().unwrap_or_else(PoisonError::into_inner);
        let before = faults.remove(object);
        let after = code_and_message.map(|(code, message)| Fault {
            code: code.to_owned(),
            object: object.to_owned(),
            message,
            since: before
                .as_ref()
                .filter(|before| before.code == code)
                .map_or_else(|| UnixMs(now_unix_ms()), |before| before.since),
        });
        let same = before == after;
        faults.extend(after.map(|fault| (object.to_owned(), fault)));
        drop(faults);
        if !same {
            self.changed.send_modify(|count| *count += 1);
        }
    }

    /// A function that sets the message of one fault, or clears it.
    pub fn reporter(
        &self,
        object: &str,
        code: &'static str,
    ) -> impl Fn(Option<String>) + Clone + use<> {
        let notes = self.clone();
        let object = object.to_owned();
        move |message| notes.set(&object, message.map(|message| (code, message)))
    }

    /// Clears the faults of objects that begin with `prefix` and are not in `kept`.
    pub fn clear_except(&self, prefix: &str, kept: &[String]) {
        let gone: Vec<String> = {
            let faults = self.faults.lock().unwrap_or_else(PoisonError::into_inner);
            faults.keys().filter(|o| o.starts_with(prefix) && !kept.contains(o)).cloned().collect()
        };
        gone.iter().for_each(|object| self.set(object, None));
    }

    /// All faults, sorted by object.
    #[must_use]
    pub fn all(&self) -> Vec<Fault> {
        self.faults.lock().unwrap_or_else(PoisonError::into_inner).values().cloned().collect()
    }

    /// What is being downloaded.
    #[must_use]
    pub fn downloads(&self) -> Downloads {
        self.downloads.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Progress alone notifies no watcher: it is sent with the next heartbeat.
    pub fn update_downloads(&self, change: impl FnOnce(&mut Downloads)) {
        let mut downloads = self.downloads.lock().unwrap_or_else(PoisonError::into_inner);
        let before = (downloads.active.len(), downloads.offered.len());
        change(&mut downloads);
        if before != (downloads.active.len(), downloads.offered.len()) {
            self.changed.send_modify(|count| *count += 1);
        }
    }

    /// Notifies when a fault or the number of downloads changes.
    #[must_use]
    pub fn watch(&self) -> watch::Receiver<u64> {
        self.changed.subscribe()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fault_keeps_its_time_until_its_code_changes_or_it_is_cleared() {
        let notes = Notes::default();
        let mut changed = notes.watch();
        notes.set("bundle/a", Some(("WK-3020", "one of ten".into())));
        let since = notes.all()[0].since;
        changed.mark_unchanged();
        notes.set("bundle/a", Some(("WK-3020", "one of ten".into())));
        assert!(!changed.has_changed().unwrap(), "nothing new");
        notes.set("bundle/a", Some(("WK-3020", "two of ten".into())));
        assert_eq!((notes.all()[0].since, changed.has_changed().unwrap()), (since, true));
        notes.set("upstream", Some(("WK-3021", "no answer".into())));
        notes.clear_except("bundle/", &[]);
        assert_eq!(notes.all().len(), 1);
        notes.set("upstream", None);
        assert!(notes.all().is_empty());
    }
}
