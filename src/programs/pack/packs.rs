//! The packs of one cluster.

use super::{MonitorType, Pack, Translations, built_in};
use std::{collections::BTreeMap, sync::Arc};
use watchkeep_model::{Kind, cluster::DeclaredState, language::Text, monitor::MACHINE_JOBS};

/// The built-in packs and the declared ones. A declared one replaces the built-in one of its name.
#[derive(Debug, Clone)]
pub struct Packs {
    all: Vec<Arc<Pack>>,
    /// By the label `job` of their series. It is looked up for every monitor.
    by_job: BTreeMap<String, Arc<Pack>>,
}

impl Default for Packs {
    fn default() -> Self {
        let all = built_in::all().to_vec();
        Self { by_job: by_job(&all), all }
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
        match self.all.iter_mut().find(|it| it.name == pack.name) {
            Some(replaced) => *replaced = pack,
            None => self.all.push(pack),
        }
        self.by_job = by_job(&self.all);
    }

    /// In the order in which they are shown.
    pub fn iter(&self) -> impl Iterator<Item = &Arc<Pack>> + Clone {
        self.all.iter()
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
            false => self.by_job.get(job),
        }
    }
}

/// Of several packs with one job, the first has it.
fn by_job(packs: &[Arc<Pack>]) -> BTreeMap<String, Arc<Pack>> {
    packs.iter().rev().filter_map(|it| Some((it.job()?.to_owned(), Arc::clone(it)))).collect()
}
