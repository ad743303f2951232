//! Builds against a server on loopback that stands for the projects' download sites.

use super::*;
use crate::{
    Trust,
    pack::{self, PackFile},
};
use axum::{
    Router,
    body::Body,
    extract::{Path as UrlPath, State},
    http::{HeaderMap, StatusCode},
    response::{IntoResponse as _, Response},
};
use futures_util::{StreamExt as _, stream};
use std::sync::Arc;

/// Serves bodies by the last part of the path; any other is a 404. The first `broken` requests get a 503.
#[derive(Clone, Default)]
struct Site {
    files: Arc<Mutex<BTreeMap<String, Vec<u8>>>>,
    /// Path and first byte of each request.
    requests: Arc<Mutex<Vec<(String, usize)>>>,
    broken: usize,
    /// The connection breaks after so many bytes of a body.
    cut_after: Option<usize>,
    ignores_ranges: bool,
}

impl Site {
    async fn start(&self) -> String {
        let app = Router::new().route("/{*path}", axum::routing::get(Self::respond));
        let app = app.with_state(self.clone());
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let base = format!("http://{}", listener.local_addr().unwrap());
        tokio::spawn(async move { axum::serve(listener, app).await });
        base
    }

    async fn respond(
        State(site): State<Self>,
        UrlPath(path): UrlPath<String>,
        headers: HeaderMap,
    ) -> Result<Response, StatusCode> {
        let range = headers.get("range").filter(|_| !site.ignores_ranges);
        let digits =
            range.map(|it| it.to_str().unwrap().replace(|c: char| !c.is_ascii_digit(), ""));
        let from: usize = digits.map_or(0, |digits| digits.parse().unwrap());
        site.requests.lock().unwrap().push((path.clone(), from));
        if site.requests() <= site.broken {
            return Err(StatusCode::SERVICE_UNAVAILABLE);
        }
        let file = site.files.lock().unwrap().get(path.rsplit('/').next().unwrap()).cloned();
        let rest = file.ok_or(StatusCode::NOT_FOUND)?.split_off(from);
        let length = rest.len();
        let sent = rest.len().min(site.cut_after.unwrap_or(usize::MAX));
        // Yield before the error, so that the bytes before it are flushed.
        let cut = stream::iter((sent < length).then_some(())).then(async |()| {
            tokio::task::yield_now().await;
            Err(std::io::Error::other("cut"))
        });
        let body = Body::from_stream(stream::iter([Ok(rest[..sent].to_vec())]).chain(cut));
        let status = if range.is_some() { StatusCode::PARTIAL_CONTENT } else { StatusCode::OK };
        Ok((status, [("content-length", length)], body).into_response())
    }

    fn put(&self, name: &str, body: Vec<u8>) {
        self.files.lock().unwrap().insert(name.to_owned(), body);
    }

    fn requests(&self) -> usize {
        self.requests.lock().unwrap().len()
    }
}

/// A release archive with one top directory, as the projects make them.
fn release(dir: &Path) -> Vec<u8> {
    let program = dir.join("hello");
    watchkeep_base::atomic_file::write(&program, b"#!/bin/sh\n", 0o755).unwrap();
    let files = BTreeMap::from([(
        "hello-1.0.linux/hello".to_owned(),
        PackFile { from: program, executable: true },
    )]);
    let archive = dir.join("release.tar.gz");
    pack::tar_gz(&archive, &files).unwrap();
    std::fs::read(archive).unwrap()
}

fn entry(base: &str, archive: &str) -> Entry {
    let arch = Arch::current();
    let text = format!(
        "name = \"hello\"\ntitle = \"Hello\"\nkind = \"component\"\nlicence = \"MIT\"\n\
         [upstream]\nversion = \"1.0\"\nstrip = 1\nprograms = {{ hello = \"hello\" }}\n\
         url = \"{base}/hello-{{version}}.{{arch}}.tar.gz\"\nsums = \"{base}/sums\"\n\
         [[upstream.archives]]\nversion = \"1.0\"\narch = \"{arch}\"\n{archive}\n"
    );
    catalog::parse("hello.toml", text.as_bytes()).unwrap()
}

struct Fixture {
    dir: tempfile::TempDir,
    site: Site,
    base: String,
    sha256: String,
}

impl Fixture {
    async fn open(broken: usize) -> Self {
        Self::of(Site { broken, ..Site::default() }).await
    }

    async fn of(site: Site) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let archive = release(dir.path());
        let sha256 = sum::of_bytes(&archive);
        let file = format!("hello-1.0.{}.tar.gz", Arch::current());
        site.put("sums", format!("{sha256}  {file}\n").into_bytes());
        site.put(&file, archive);
        let base = site.start().await;
        Self { dir, site, base, sha256 }
    }

    async fn build(&self, archive: &str) -> Result<Vec<Built>> {
        let cache = self.dir.path().join("cache");
        let context = BuildContext::new(Arch::current(), &cache, Network::default(), &|_| {})?;
        upstream::build(&context, &[entry(&self.base, archive)], &BTreeMap::new()).await
    }

    fn request(&self, entry: Entry) -> DownloadRequest {
        let cache = self.dir.path().join("cache");
        let network = Network::default();
        DownloadRequest { entry, arch: Arch::current(), recorded: Vec::new(), cache, network }
    }

    fn library(&self) -> Library {
        Library::open(&self.dir.path().join("data"), Trust::default()).unwrap()
    }

    /// Names of what lies in the download cache.
    fn cached(&self) -> Vec<String> {
        let entries = std::fs::read_dir(self.dir.path().join("cache")).unwrap().flatten();
        entries.map(|entry| entry.file_name().into_string().unwrap()).collect()
    }
}

#[tokio::test]
async fn a_pinned_archive_is_fetched_once_and_needs_no_list_of_sums() {
    let fixture = Fixture::open(0).await;
    let pinned = format!("sha256 = \"{}\"", fixture.sha256);
    let built = fixture.build(&pinned).await.unwrap();
    assert_eq!(built[0].item.sha256, fixture.sha256);
    assert_eq!(fixture.site.requests(), 1, "the release's own sums are not needed");
    fixture.build(&pinned).await.unwrap();
    assert_eq!(fixture.site.requests(), 1, "the second build comes from the cache");
}

#[tokio::test]
async fn an_unverified_archive_needs_the_releases_own_sum_to_agree() {
    let fixture = Fixture::open(0).await;
    assert!(fixture.build("unverified = true").await.is_ok());
    let agreeing = format!("unverified = true\nsha256 = \"{}\"", fixture.sha256);
    assert!(fixture.build(&agreeing).await.is_ok());
    let other = format!("unverified = true\nsha256 = \"{}\"", "0".repeat(64));
    let error = fixture.build(&other).await.err().unwrap();
    assert!(matches!(error, BundleError::WrongSum { .. }), "{error}");
}

#[tokio::test]
async fn a_wrong_archive_is_refused_and_not_kept() {
    let fixture = Fixture::open(0).await;
    let pinned = format!("sha256 = \"{}\"", "0".repeat(64));
    let error = fixture.build(&pinned).await.err().unwrap();
    assert!(matches!(error, BundleError::WrongSum { .. }), "{error}");
    assert!(fixture.cached().is_empty(), "{:?}", fixture.cached());
}

#[tokio::test]
async fn a_server_error_is_retried_and_a_missing_file_is_not() {
    let fixture = Fixture::open(1).await;
    let pinned = format!("sha256 = \"{}\"", fixture.sha256);
    assert!(fixture.build(&pinned).await.is_ok());
    assert_eq!(fixture.site.requests(), 2);

    let fixture = Fixture::open(0).await;
    fixture.site.files.lock().unwrap().clear();
    let error = fixture.build(&pinned).await.err().unwrap();
    assert!(matches!(error, BundleError::Fetch { not_found: true, .. }), "{error}");
    assert_eq!(fixture.site.requests(), 1);
}

#[tokio::test]
async fn a_download_that_breaks_continues_where_it_ended() {
    let fixture = Fixture::of(Site { cut_after: Some(30), ..Site::default() }).await;
    fixture.build(&format!("sha256 = \"{}\"", fixture.sha256)).await.unwrap();
    let starts: Vec<usize> = fixture.site.requests.lock().unwrap().iter().map(|it| it.1).collect();
    assert_eq!(starts[..4], [0, 30, 60, 90], "more attempts than without progress");
    assert_eq!(fixture.cached(), [fixture.sha256.as_str()]);
}

#[tokio::test]
async fn a_server_without_ranges_is_given_up_and_a_later_run_continues() {
    let fixture =
        Fixture::of(Site { cut_after: Some(30), ignores_ranges: true, ..Site::default() }).await;
    let pinned = format!("sha256 = \"{}\"", fixture.sha256);
    assert!(matches!(fixture.build(&pinned).await, Err(BundleError::Fetch { .. })));
    let site = Site { files: Arc::clone(&fixture.site.files), ..Site::default() };
    let fixture = Fixture { base: site.start().await, site, ..fixture };
    fixture.build(&pinned).await.unwrap();
    assert_eq!(fixture.site.requests.lock().unwrap()[0].1, 30);
}

#[tokio::test]
async fn the_sum_of_an_entry_without_one_comes_from_upstream_and_never_from_the_mirror() {
    let upstream = Fixture::open(0).await;
    let mirror = Fixture::open(0).await;
    let library = mirror.library();
    let mut request = mirror.request(entry(&upstream.base, "unverified = true"));
    let with_login = mirror.base.replace("://", "://ann:horse@");
    request.network.mirror = Some(format!("{with_login}/files/").try_into().unwrap());
    let item = download(&library, request.clone(), &|_, _| {}).await.unwrap();
    assert!(item.origin().starts_with(&upstream.base) && item.origin().ends_with("(not pinned)"));
    assert!(library.install("hello").unwrap().unwrap().programs["hello"].is_file());
    let paths = |fixture: &Fixture| -> Vec<String> {
        fixture.site.requests.lock().unwrap().iter().map(|it| it.0.clone()).collect()
    };
    let host = upstream.base.trim_start_matches("http://");
    assert_eq!(paths(&upstream), ["sums"]);
    assert_eq!(paths(&mirror), [format!("files/{host}/hello-1.0.{}.tar.gz", Arch::current())]);
    assert!(mirror.cached().is_empty(), "{:?}", mirror.cached());

    upstream.site.files.lock().unwrap().clear();
    let error = download(&library, request.clone(), &|_, _| {}).await.unwrap_err();
    assert!(matches!(error, BundleError::NoSum { .. }), "{error}");
    // The cluster's record takes the place of the release's list.
    request.recorded = vec![item];
    download(&library, request.clone(), &|_, _| {}).await.unwrap();
    mirror.site.files.lock().unwrap().clear();
    let error = download(&library, request, &|_, _| {}).await.unwrap_err().to_string();
    assert!(error.contains("404") && !error.contains("horse"), "{error}");
}

#[tokio::test]
async fn sums_are_not_read_over_plain_http_from_another_machine() {
    let fixture = Fixture::open(0).await;
    let request = fixture.request(entry("http://releases.invalid", "unverified = true"));
    let error = download(&fixture.library(), request, &|_, _| {}).await.unwrap_err();
    assert!(error.to_string().contains("only read over HTTPS"), "{error}");
}

#[tokio::test]
async fn a_proxy_gets_the_request_for_upstream() {
    let proxy = Fixture::open(0).await;
    let pinned = format!("sha256 = \"{}\"", proxy.sha256);
    let mut request = proxy.request(entry("http://releases.invalid", &pinned));
    request.network.proxy = Some(proxy.base.clone().try_into().unwrap());
    download(&proxy.library(), request, &|_, _| {}).await.unwrap();
    assert_eq!(proxy.site.requests(), 1);
}

#[tokio::test]
async fn a_release_that_is_the_program_itself_is_packed() {
    let fixture = Fixture::open(0).await;
    fixture.site.put("hello", b"#!/bin/sh\n".to_vec());
    let archive =
        format!("sha256 = \"{}\"\nurl = \"{}/hello\"", sum::of_bytes(b"#!/bin/sh\n"), fixture.base);
    let mut entry = entry(&fixture.base, &archive);
    (entry.upstream.is_program, entry.upstream.strip) = (true, 0);
    download(&fixture.library(), fixture.request(entry), &|_, _| {}).await.unwrap();
    let program = fixture.library().install("hello").unwrap().unwrap().programs["hello"].clone();
    assert_eq!(std::fs::read(program).unwrap(), b"#!/bin/sh\n");
}
