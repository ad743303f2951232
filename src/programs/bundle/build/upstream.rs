//! Items from the projects' own releases, whose archives are taken as they are.

use super::{BuildContext, Built, OnProgress, as_archive, built, upstream_install};
use crate::{
    catalog::{Archive, Entry},
    error::{BundleError, Result},
    manifest::{Item, NOT_PINNED, Source},
    sum,
};
use reqwest::Url;
use std::{collections::BTreeMap, net::IpAddr};
use watchkeep_base::error_chain::ErrorChain;

const SUMS_MAX_BYTES: u64 = 1 << 20;

/// Downloads all it can before reporting failures, so that the next run finds those in the cache.
pub(super) async fn build(
    context: &BuildContext<'_>,
    entries: &[Entry],
    versions: &BTreeMap<String, String>,
) -> Result<Vec<Built>> {
    let mut items = Vec::new();
    let mut errors = Vec::new();
    for entry in entries {
        let version = versions.get(entry.name.as_str()).map(String::as_str);
        let label = format!("{} {}", entry.name, version.unwrap_or(&entry.upstream.version));
        (context.report)(&label);
        match item(context, entry, version, &[], &context.progress_lines(&label)).await {
            Ok(item) => items.push(item),
            // Without any connection, each of the others would only fail in the same way.
            Err(error @ BundleError::Unreachable { .. }) if items.is_empty() => {
                return Err(BundleError::Build(format!("{error}. {}", super::UPSTREAM_HOSTS)));
            }
            Err(error) => errors.push((label.clone(), error)),
        }
    }
    if errors.len() > 1 {
        let lines =
            errors.iter().map(|(label, error)| format!("\n  {label}: {}", ErrorChain(error)));
        return Err(BundleError::Build(format!(
            "{} programs could not be downloaded; another run continues where this one ended:{}",
            errors.len(),
            lines.collect::<String>()
        )));
    }
    errors.pop().map_or(Ok(items), |(_, error)| Err(error))
}

/// `recorded` are items that a cluster has run. The sum of one of them counts like that of the catalogue.
pub(super) async fn item(
    context: &BuildContext<'_>,
    entry: &Entry,
    version: Option<&str>,
    recorded: &[Item],
    on_progress: OnProgress<'_>,
) -> Result<Built> {
    let (archive, url, sums_url) = entry.archive(version, context.arch)?;
    let source = Source::Upstream { url: url.clone() };
    let recorded = recorded.iter().find(|item| item.source == source && !entry.upstream.is_program);
    let sha256 = match (&archive.sha256, recorded) {
        (Some(sha256), _) if !archive.unverified => sha256.clone(),
        (_, Some(item)) => item.sha256.clone(),
        _ => sum_of_release(context, entry, archive, &url, sums_url).await?,
    };
    let urls = [context.network.source_of(&url)];
    let file = context.downloads.pinned(&urls, &sha256, None, on_progress).await?;
    let file = as_archive(context, entry, &archive.version, file)?;
    let mut install = upstream_install(entry);
    install.traits.extend(archive.sha256.is_none().then(|| NOT_PINNED.to_owned()));
    built(entry, &archive.version, archive.arch, source, install, &file)
}

/// Never from the mirror, which could then serve any file with a sum that fits it.
async fn sum_of_release(
    context: &BuildContext<'_>,
    entry: &Entry,
    archive: &Archive,
    url: &str,
    sums_url: Option<String>,
) -> Result<String> {
    let sums_url = sums_url.ok_or_else(|| no_sum_error(entry, &archive.version, url))?;
    if !is_authenticated(&sums_url) {
        return Err(BundleError::Build(format!(
            "sums are only read over HTTPS, not from {sums_url}"
        )));
    }
    let sums =
        context.downloads.small(&sums_url, SUMS_MAX_BYTES).await.map_err(|error| match context
            .network
            .mirror
        {
            Some(_) => BundleError::NoSum { name: entry.name.to_string(), source: Box::new(error) },
            None => error,
        })?;
    let file = url.rsplit('/').next().unwrap_or_default();
    released_sum(&String::from_utf8_lossy(&sums), file, &sums_url, archive.sha256.as_deref())
}

/// HTTPS, or loopback, where nobody can intercept the connection.
fn is_authenticated(url: &str) -> bool {
    let is_loopback = |host: &str| host.parse::<IpAddr>().is_ok_and(|it| it.is_loopback());
    Url::parse(url)
        .is_ok_and(|url| url.scheme() == "https" || url.host_str().is_some_and(is_loopback))
}

/// The error for a release that has no sum to verify it with.
fn no_sum_error(entry: &Entry, version: &str, url: &str) -> BundleError {
    let name = &entry.name;
    BundleError::Build(format!(
        "no sum of this {name} is known or published: download {url} yourself into a folder, and build with \
         --from path --dir FOLDER --only {name} --component-version {name}={version}"
    ))
}

/// The sum that the release itself names for `file`; it must agree with `known`.
fn released_sum(sums: &str, file: &str, url: &str, known: Option<&str>) -> Result<String> {
    let bare = sums.trim();
    let listed = sums.lines().find_map(|line| {
        let (sha256, name) = line.split_once(char::is_whitespace)?;
        (name.trim_start().trim_start_matches('*').trim_end() == file).then_some(sha256)
    });
    let found = listed
        .or_else(|| sum::is_sum(bare).then_some(bare))
        .filter(|sha256| sum::is_sum(sha256))
        .ok_or_else(|| BundleError::Build(format!("{url} has no sum of {file}")))?;
    match known {
        Some(known) if known != found => Err(BundleError::WrongSum {
            what: format!("{file}, according to {url},"),
            expected: known.to_owned(),
            found: found.to_owned(),
        }),
        _ => Ok(found.to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sums_are_found_by_the_exact_file_name_and_must_agree() {
        let a = "a".repeat(64);
        let b = "b".repeat(64);
        let sums = format!("{b}  other-x.tar.gz\n{a} *x.tar.gz\n{b}  x.tar.gz.sig\n");
        assert_eq!(released_sum(&sums, "x.tar.gz", "u", None).unwrap(), a);
        assert_eq!(released_sum(&sums, "x.tar.gz", "u", Some(&a)).unwrap(), a);
        assert!(released_sum(&sums, "x.tar.gz", "u", Some(&b)).is_err());
        assert!(released_sum(&sums, "tar.gz", "u", None).is_err());
        assert_eq!(released_sum(&format!("{b}\n"), "any", "u", None).unwrap(), b);
        assert!(released_sum("<html>", "any", "u", None).is_err());
    }
}
