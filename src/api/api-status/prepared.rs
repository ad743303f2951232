//! The finished responses of each page, and how long they are valid.

use crate::{render, view::Page};
use axum::body::Bytes;
use data_encoding::HEXLOWER;
use flate2::{Compression, write::GzEncoder};
use sha2::{Digest as _, Sha256};
use std::{collections::HashMap, io::Write as _, sync::Arc};
use tokio::sync::watch;
use watchkeep_model::{
    Kind, Revision, UnixMs, cluster::DeclaredState, language::Language, monitor, spec::StatusPage,
};
use watchkeep_text::LANGUAGES;

/// Five minutes, less the one for which a browser shows the page before it reloads.
const MAX_AGE_MS: u64 = 4 * 60_000;
const MIN_GZIP_BYTES: usize = 1024;
const SVG: &str = "image/svg+xml";

pub(crate) type Pages = HashMap<String, Arc<PreparedPage>>;

/// The pages of this node, by name.
#[derive(Default)]
pub(crate) struct Published(pub(crate) watch::Sender<Pages>);

#[derive(Debug, PartialEq, Eq, Hash)]
pub(crate) enum File {
    Html(Language),
    Feed(Language),
    /// By the service's public name.
    Badge(Language, String),
    Json,
    Icon,
    Logo,
}

pub(crate) struct Content {
    pub(crate) mime: &'static str,
    pub(crate) hash: String,
    pub(crate) plain: Bytes,
    pub(crate) gzip: Option<Bytes>,
}

impl Content {
    fn new(mime: &'static str, body: impl Into<Bytes>) -> Self {
        let plain: Bytes = body.into();
        let hash = HEXLOWER.encode(&Sha256::digest(&plain)[..12]);
        let gzip = if plain.len() < MIN_GZIP_BYTES { None } else { compress(&plain) };
        Self { mime, hash, plain, gzip }
    }
}

fn compress(plain: &[u8]) -> Option<Bytes> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    encoder.write_all(plain).ok()?;
    encoder.finish().ok().map(Bytes::from)
}

pub(crate) struct PreparedPage {
    /// The page, and the objects that decide which project its monitors are in.
    sources: Vec<(Kind, String, Revision)>,
    as_of: Option<UnixMs>,
    fresh: HashMap<File, Content>,
    /// Made in advance, since they are needed when the publisher hangs.
    outdated: HashMap<File, Content>,
    logo: Option<Content>,
}

impl PreparedPage {
    pub(crate) fn new(page: Page, spec: &StatusPage, declared: &DeclaredState) -> Self {
        let all = monitor::all(declared);
        let mut objects = vec![declared.get(Kind::StatusPage, &page.name)];
        for monitor in spec.services().filter_map(|it| spec.monitor(it, &all)) {
            objects.push(declared.get(monitor.source.kind, monitor.source.name.as_str()));
            objects.push(
                declared
                    .get(Kind::Host, monitor.machine.as_deref().unwrap_or(monitor.label("host"))),
            );
        }
        let sources =
            objects.into_iter().flatten().map(|it| (it.kind, it.name.to_string(), it.revision));
        Self {
            sources: sources.collect(),
            as_of: page.as_of,
            fresh: files(&page),
            outdated: files(&page.outdated()),
            logo: spec.logo_file().map(|(mime, bytes)| Content::new(mime, bytes)),
        }
    }

    /// Whether all that it shows may still be shown.
    pub(crate) fn is_valid(&self, declared: &DeclaredState) -> bool {
        self.sources.iter().all(|(kind, name, revision)| {
            declared.get(*kind, name).is_some_and(|it| it.revision == *revision)
        })
    }

    pub(crate) fn get(&self, file: &File, now: UnixMs) -> Option<&Content> {
        // The clock may also have been set back.
        let is_fresh = self.as_of.is_some_and(|at| now.0.abs_diff(at.0) < MAX_AGE_MS);
        match file {
            File::Logo => self.logo.as_ref(),
            _ if is_fresh => self.fresh.get(file),
            _ => self.outdated.get(file),
        }
    }
}

fn files(page: &Page) -> HashMap<File, Content> {
    let mut files = HashMap::new();
    let mut add = |file: File, mime: &'static str, text: String| {
        files.insert(file, Content::new(mime, text));
    };
    add(File::Json, "application/json", render::document(page));
    add(File::Icon, SVG, render::favicon(page.state()));
    for language in LANGUAGES {
        add(File::Html(language), "text/html; charset=utf-8", render::html(page, language));
        add(File::Feed(language), "application/atom+xml", render::feed(page, language));
        for service in page.services() {
            add(File::Badge(language, service.name.clone()), SVG, render::badge(service, language));
        }
    }
    files
}
