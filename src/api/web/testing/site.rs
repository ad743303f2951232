//! A formed node with a real store, accounts and a fake cluster.

use super::{fake_cluster::FakeCluster, *};
use crate::deps::{Deps, Installer, Program};
use futures_util::{FutureExt as _, future::BoxFuture};
use std::{any::Any, io, sync::Arc};
use watchkeep_admission::{Admission, CheckFailure, Checker};
use watchkeep_base::redact::Secret;
use watchkeep_egress::outgoing::{Lookup, LookupError};
use watchkeep_model::{
    Kind, NodeId,
    label::Labels,
    secret::ReadSecretError,
    spec::RoleName,
    trial::{Trial, TrialResult},
};
use watchkeep_peer::data_key::DataKey;
use watchkeep_region::Regions;
use watchkeep_scope::{Projects, ScopeCache};
use watchkeep_store::{
    Store,
    command::{Change, Space},
    testing,
};
use watchkeep_tsdb::replicas::{LocalBlocks, ReplicaBlocks};

pub const PASSWORD: &str = "correct horse battery";

/// Every server accepts only what begins with [`PASSWORD`].
fn fake_trial(_: NodeId, trial: &Trial) -> BoxFuture<'static, TrialResult> {
    let result = match trial.secrets.values().any(|it| it.expose().starts_with(PASSWORD)) {
        true => TrialResult::Up,
        false => TrialResult::Failed("Access denied".to_owned()),
    };
    std::future::ready(result).boxed()
}

/// No component is installed, so admission runs only the checks that need none.
struct NoBuilds;

impl Checker for NoBuilds {
    fn node_facts(&self) -> Option<(NodeId, watchkeep_render::NodeFacts)> {
        None
    }

    fn check<'a>(
        &'a self,
        _: &'a watchkeep_render::Component,
    ) -> BoxFuture<'a, Result<(), CheckFailure>> {
        async { Ok(()) }.boxed()
    }
}

/// Gives machines a program of three bytes.
struct FakeInstaller;

impl Installer for FakeInstaller {
    fn program(&self) -> BoxFuture<'_, std::io::Result<Program>> {
        async {
            let mut file = tempfile::tempfile()?;
            std::io::Write::write_all(&mut file, b"ELF and a bundle")?;
            std::io::Seek::rewind(&mut file)?;
            let sha256 = watchkeep_bundle::sum::of_bytes(b"ELF");
            Ok(Program { file: file.into(), bytes: 3, sha256, arch: "amd64" })
        }
        .boxed()
    }

    fn pin(&self) -> Option<String> {
        Some("sha256//AbC=".into())
    }

    fn cluster_certificate(&self) -> Option<crate::deps::ClusterCertificate> {
        None
    }

    fn certificate_pin(&self) -> Option<String> {
        Some("DeF=".into())
    }

    fn for_windows(&self) -> BoxFuture<'_, std::io::Result<Option<(Program, String)>>> {
        async { Ok(Some((self.program().await?, "0.31.8".into()))) }.boxed()
    }
}

fn lookup() -> Lookup {
    Arc::new(|name| {
        let error = io::Error::other(format!("{name} is not looked up"));
        Box::pin(async move { Err(LookupError::Failed(Arc::new(error))) })
    })
}

pub struct Site {
    pub _dir: tempfile::TempDir,
    pub store: Store,
    pub state: AppState,
    pub router: Router,
    pub cluster: Arc<FakeCluster>,
}

/// One formed node with the accounts `admin`, `olga` (operator) and `vera` (viewer).
pub async fn site_with(
    routes: fn(&AppState) -> Router,
    notifier: Arc<dyn Any + Send + Sync>,
) -> Site {
    let dir = tempfile::tempdir().unwrap();
    let store = testing::single(dir.path()).await;
    let cluster = Arc::new(FakeCluster::default());
    let rows = store.clone();
    let deps = Deps {
        node: NodeId(1),
        store: store.clone(),
        admission: Admission::new(store.clone(), Arc::new(NoBuilds)),
        cluster: cluster.clone(),
        notifier,
        metadata: watchkeep_observe::metadata::Metadata::default(),
        metrics: Arc::new(|| "watchkeep_build_info 1\n".into()),
        ca_hash: Arc::new(|| "cahash".into()),
        data_key: DataKey::mint().unwrap(),
        secret_value: Arc::new(move |name| match name {
            "oidc" => Ok(Secret::new("client secret".to_owned())),
            _ => {
                let row = rows.row(Space::Secret, name.as_bytes()).unwrap();
                let (_, row) = row.ok_or_else(|| ReadSecretError::Missing(name.to_owned()))?;
                let row: Value = serde_json::from_slice(&row).unwrap_or_default();
                let sealed = row["sealed"].as_str().unwrap_or("sealed");
                Ok(Secret::new(sealed.chars().rev().collect()))
            }
        }),
        seal_secret: Arc::new(|secret, created, value, actor| {
            let sealed: String = value.expose().chars().rev().collect();
            let row = serde_json::json!({"v": 1, "created": created, "sealed": sealed, "actor": actor,
                "project": secret.spec["project"]});
            Ok(Change::PutRow(
                Space::Secret,
                secret.name.to_string().into(),
                row.to_string().into(),
            ))
        }),
        run_trial: Arc::new(fake_trial),
        installer: Arc::new(FakeInstaller),
        upgrades: watchkeep_upgrade::testing::intake(dir.path()),
        blocks: ReplicaBlocks {
            me: NodeId(1),
            local: LocalBlocks::open(dir.path().join("components")).unwrap(),
            transport: testing::MemoryNetwork::default().transport(NodeId(1)),
        },
        backups: watchkeep_backup::copies::Copies {
            me: NodeId(1),
            local: watchkeep_backup::copies::LocalCopies::new(dir.path().join("backups")),
            transport: testing::MemoryNetwork::default().transport(NodeId(1)),
        },
        lookup: lookup(),
        regions: Arc::new(Regions::new(
            store.clone(),
            Arc::new(|name| Err(ReadSecretError::Missing(name.to_owned()))),
            lookup(),
        )),
        tasks: watchkeep_task::TaskHealth::default(),
        visible: Projects::All,
        scope_cache: ScopeCache::default(),
    };
    let accounts =
        [("admin", RoleName::Admin), ("olga", RoleName::Operator), ("vera", RoleName::Viewer)];
    let hash = watchkeep_access::password::hash(&Secret::new(PASSWORD.to_owned())).unwrap();
    let mut changes = Vec::new();
    for (user, role) in accounts {
        let name = user.parse().unwrap();
        let spec = serde_json::json!({ "role": role });
        changes.push(Change::Put { kind: Kind::User, name, labels: Labels::new(), spec });
        changes.push(Change::PutRow(Space::Credential, user.into(), hash.clone().into()));
    }
    deps.write("system", "accounts", Vec::new(), changes).await.unwrap();
    let state = closed();
    state.open(deps);
    let router = routes(&state);
    Site { _dir: dir, store, state, router, cluster }
}

/// The same without routes or a notifier.
pub async fn bare_site() -> Site {
    site_with(|_| Router::new(), Arc::new(())).await
}

impl Site {
    /// Writes an object directly, bypassing admission.
    pub async fn put(&self, kind: Kind, name: &str, spec: Value) -> u64 {
        let change = Change::Put { kind, name: name.parse().unwrap(), labels: Labels::new(), spec };
        let deps = self.state.deps().unwrap();
        deps.write("system", "seed", Vec::new(), vec![change]).await.unwrap().index
    }

    /// Registers the node as a member, at 10.9.8.7.
    pub async fn register_member(&self) {
        let mut member = watchkeep_peer::testing::member(1, "10.9.8.7:8421".parse().unwrap());
        member.url = "https://10.9.8.7:8420".into();
        let row = watchkeep_membership::rows::put_member(&member).unwrap();
        let deps = self.state.deps().unwrap();
        deps.write("system", "member", Vec::new(), vec![row]).await.unwrap();
    }

    /// Signs in and returns the cookie.
    pub async fn cookie(&self, user: &str) -> String {
        let response = self.sign_in(user, PASSWORD, "10.0.0.1").await;
        assert_eq!(
            response.status,
            StatusCode::CREATED,
            "{}",
            String::from_utf8_lossy(&response.body)
        );
        response.header("set-cookie").split(';').next().unwrap().to_owned()
    }

    pub async fn sign_in(&self, user: &str, password: &str, from: &str) -> TestResponse {
        let body = serde_json::json!({ "user": user, "password": password });
        self.sign_in_with(&body, from).await
    }

    /// Deletes the counters of failed sign-ins.
    pub async fn clear_failed_sign_ins(&self) {
        let rows = self.store.rows(Space::Login, &[], 1000).unwrap();
        let changes = rows.into_iter().map(|(key, ..)| Change::DeleteRow(Space::Login, key));
        let deps = self.state.deps().unwrap();
        deps.write("test", "a minute later", Vec::new(), changes.collect()).await.unwrap();
    }

    /// Restarts the window of the failed sign-ins, which could otherwise expire during a test on a busy machine.
    pub async fn renew_failed_sign_ins(&self) {
        let rows = self.store.rows(Space::Login, &[], 1000).unwrap();
        let changes = rows.into_iter().map(|(key, _, row)| {
            let mut row: Value = serde_json::from_slice(&row).unwrap();
            row["from"] = serde_json::to_value(watchkeep_base::clock::now()).unwrap();
            Change::PutRow(Space::Login, key, serde_json::to_vec(&row).unwrap().into())
        });
        let deps = self.state.deps().unwrap();
        deps.write("test", "no time passes", Vec::new(), changes.collect()).await.unwrap();
    }

    /// Signs in with a form of any content.
    pub async fn sign_in_with(&self, body: &Value, from: &str) -> TestResponse {
        self.sign_in_as("", body, from).await
    }

    /// Signs in with a browser that has a cookie.
    pub async fn sign_in_from(
        &self,
        cookie: &str,
        user: &str,
        password: &str,
        from: &str,
    ) -> TestResponse {
        let body = serde_json::json!({ "user": user, "password": password });
        self.sign_in_as(cookie, &body, from).await
    }

    async fn sign_in_as(&self, cookie: &str, body: &Value, from: &str) -> TestResponse {
        let mut request = Request::post("/api/v1/session")
            .header("content-type", "application/json")
            .header("cookie", cookie)
            .body(Body::from(body.to_string()))
            .unwrap();
        let from = crate::auth::RemoteAddress(from.parse().unwrap());
        request.extensions_mut().insert(from);
        send(&self.router, request).await
    }

    /// A request with a session, as the portal sends it.
    pub async fn call(&self, cookie: &str, method: &str, path: &str, body: Value) -> TestResponse {
        let request = Request::builder()
            .method(method)
            .uri(path)
            .header("host", "mon1:8420")
            .header("origin", "http://mon1:8420")
            .header("cookie", cookie)
            .header("x-wk-request", "1")
            .header("content-type", "application/json");
        let body = if body.is_null() { Body::empty() } else { Body::from(body.to_string()) };
        send(&self.router, request.body(body).unwrap()).await
    }

    /// As [`Site::call`] without a body, from an address.
    pub async fn call_from(
        &self,
        from: &str,
        cookie: &str,
        method: &str,
        path: &str,
    ) -> TestResponse {
        let request = Request::builder()
            .method(method)
            .uri(path)
            .header("host", "mon1:8420")
            .header("origin", "http://mon1:8420")
            .header("cookie", cookie)
            .header("x-wk-request", "1");
        let mut request = request.body(Body::empty()).unwrap();
        let from = crate::auth::RemoteAddress(from.parse().unwrap());
        request.extensions_mut().insert(from);
        send(&self.router, request).await
    }

    pub async fn bearer(&self, token: &str, method: &str, path: &str, body: Value) -> TestResponse {
        let request = Request::builder()
            .method(method)
            .uri(path)
            .header("authorization", format!("Bearer {token}"))
            .header("content-type", "application/json");
        let body = if body.is_null() { Body::empty() } else { Body::from(body.to_string()) };
        send(&self.router, request.body(body).unwrap()).await
    }
}
