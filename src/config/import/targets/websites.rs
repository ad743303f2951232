//! Declares the URLs of a list as websites, each a monitor of its own.

use super::{address, declare::Declarer, entry::Entry};
use std::ops::RangeInclusive;
use watchkeep_model::{Kind, Name, label::Labels, spec::Target, title};
use watchkeep_pack::{PACK, SERVICE, built_in};
use watchkeep_render::host_probes::WEBSITE_JOB;

const WEBSITE_PACK: &str = "http";
/// Where Prometheus, its companions and most exporters listen by default.
const METRICS_PORTS: RangeInclusive<u16> = 9090..=9999;
const METRICS_PATHS: [&str; 4] = ["metric", "prometheus", "federate", "probe"];

impl Declarer<'_> {
    pub(super) fn has_only_websites(&mut self, entry: &Entry) -> bool {
        let is_list = self.options.with_websites && !entry.is_group && !entry.addresses.is_empty();
        is_list
            && entry.addresses.iter().all(|text| {
                let Some(Ok(url)) = address::url(text) else { return false };
                // A list that is imported again keeps what it has declared as a target to scrape.
                let scraped = Target { targets: vec![url.endpoint.with(0)], ..Target::default() };
                let sharing = self.watched.sharing(&scraped);
                let has_path = |name: &Name| {
                    self.watched
                        .get(name)
                        .is_some_and(|it| it.spec.labels.get("__metrics_path__") == Some(&url.path))
                };
                url.has_scheme
                    && !url.endpoint.port.is_some_and(|it| METRICS_PORTS.contains(&it))
                    && !METRICS_PATHS.iter().any(|it| url.path.to_lowercase().contains(it))
                    && !sharing.iter().any(has_path)
            })
    }

    pub(super) fn declare_websites(&mut self, entry: &Entry) -> Result<(), String> {
        // The import's report shows each address.
        if entry.addresses.iter().filter_map(|it| address::url(it)).flatten().any(|it| it.has_user)
        {
            return Err(
                "a user or password in a URL is not imported: add this website with its form"
                    .to_owned(),
            );
        }
        let project = self.project(entry.project.as_deref(), entry.line)?;
        self.add_website_job(entry.line)?;
        self.note_once(
            entry.line,
            "URLs are checked as websites; name a job to scrape them for metrics instead",
        );
        for address in &entry.addresses {
            self.n_addresses += 1;
            let spec = Target {
                title: entry.name.clone().unwrap_or_else(|| {
                    address::tidy(address).chars().take(title::MAX_CHARS).collect()
                }),
                job: WEBSITE_JOB.to_owned(),
                project: project.to_string(),
                targets: vec![address::tidy(address)],
                labels: entry.labels.clone(),
                ..Target::default()
            };
            self.put(spec, entry.name.as_deref(), entry.line);
        }
        Ok(())
    }

    /// With the pack's dashboard. The leader adds its alerts.
    fn add_website_job(&mut self, line: u32) -> Result<(), String> {
        if std::mem::replace(&mut self.has_websites, true) {
            return Ok(());
        }
        let pack = built_in::get(WEBSITE_PACK).ok_or("the pack of websites is missing")?;
        let language = self.state.settings().language.unwrap_or_default();
        for object in pack.shared(language).map_err(|error| error.to_string())? {
            if object.kind != Kind::RuleGroup
                && self.options.is_free(self.state, object.kind, object.name.as_str())
            {
                self.add(object, line);
            }
        }
        Ok(())
    }

    /// The labels of a new target. Those of a website let the pack's form edit it.
    pub(super) fn website_labels(&self, name: &Name, spec: &Target) -> Labels {
        if !self.has_websites || spec.job != WEBSITE_JOB {
            return Labels::new();
        }
        Labels::from([
            (PACK.to_owned(), WEBSITE_PACK.to_owned()),
            (SERVICE.to_owned(), name.to_string()),
        ])
    }
}
