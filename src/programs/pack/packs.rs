//! The packs of one cluster.

use super::{MonitorType, Pack, Translations, built_in};
use std::sync::Arc;
use watchkeep_model::{Kind, cluster::DeclaredState, language::Text, monitor::MACHINE_JOBS};

/// The built-in packs and the declared ones. A declared one replaces the built-in one of its name.
#[derive(Debug, Clone)]
pub struct Packs(Vec<Arc<Pack>>);

impl Default for Packs {
    fn default() -> Self {
        Self(built_in::all().to_vec())
    }
}

impl Packs {
    #[must_use]
    pub fn of(state: &DeclaredState) -> Arc<Self> {
        state.cached(&[Kind::PackDefinition], |_| {
            let mut packs = Self::default();
            let definitions = state.of(Kind::PackDefinition);
            for pack in definitions.filter_map(|it| Pack::from_spec(&it.name, &it.spec).ok()) {
                packs.insert(Arc::new(pack));
            }
            packs
        })
    }

    pub fn insert(&mut self, pack: Arc<Pack>) {
        match self.0.iter_mut().find(|it| it.name == pack.name) {
            Some(replaced) => *replaced = pack,
            None => self.0.push(pack),
        }
    }

    /// In the order in which they are shown.
    pub fn iter(&self) -> impl Iterator<Item = &Arc<Pack>> + Clone {
        self.0.iter()
    }

    #[must_use]
    pub fn get(&self, name: &str) -> Option<&Arc<Pack>> {
        self.iter().find(|pack| pack.name.as_str() == name)
    }

    /// The texts of all their alerts.
    #[must_use]
    pub fn translations(&self) -> Translations {
        let mut translations = Translations::default();
        for rule in self.iter().flat_map(|pack| pack.rules()) {
            let texts = rule["annotations"].as_object().into_iter().flatten();
            for text in texts.filter_map(|(_, text)| Text::try_from(text.clone()).ok()) {
                translations.add(rule["alert"].as_str().unwrap_or_default(), &text);
            }
        }
        translations
    }

    /// The pack whose series have this `job`.
    #[must_use]
    pub fn of_job(&self, job: &str) -> Option<&Arc<Pack>> {
        match MACHINE_JOBS.contains(&job) {
            true => self.iter().find(|pack| pack.monitor.monitor_type == MonitorType::Machine),
            false => self.iter().find(|pack| pack.job() == Some(job)),
        }
    }
}
