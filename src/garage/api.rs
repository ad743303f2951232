//! What we ask of Garage's administration API, version 2: one Garage answers for all.

use bytes::Bytes;
use http::{HeaderValue, Method, Request, StatusCode, header::CONTENT_TYPE};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{Value, json};
use std::{collections::BTreeMap, time::Duration};
use tokio::time::timeout;
use watchkeep_model::NodeId;
use watchkeep_peer::cluster::Cluster;
use watchkeep_render::garage::{BUCKET, NAME};

/// Making a layout takes seconds on a slow machine.
const PATIENCE: Duration = Duration::from_secs(20);

/// Why there is no answer that helps.
#[derive(Debug, thiserror::Error)]
pub(super) enum Trouble {
    #[error("{0}")]
    Silent(String),
    #[error("Garage on node {node} refuses {path}: {message}")]
    Refused { node: NodeId, path: String, code: String, message: String },
    #[error("Garage on node {node} answers {path} with something else: {source}")]
    Unreadable { node: NodeId, path: String, source: serde_json::Error },
}

/// The Garage of a node, through the forwarder.
#[derive(Clone, Copy)]
pub(super) struct Garage<'a> {
    pub(super) cluster: &'a dyn Cluster,
    pub(super) node: NodeId,
}

/// A Garage as another one sees it.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Peer {
    pub(super) id: String,
    pub(super) is_up: bool,
}

/// Who holds what.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Layout {
    pub(super) version: u64,
    pub(super) roles: Vec<Role>,
    #[serde(default)]
    pub(super) staged_role_changes: Vec<Value>,
}

/// The part of one Garage in it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Role {
    pub(super) id: String,
    /// The node that it runs on: no two copies are in one.
    pub(super) zone: String,
    /// In bytes; none = it holds nothing, and serves its node.
    pub(super) capacity: Option<u64>,
    #[serde(default)]
    pub(super) tags: Vec<String>,
}

/// Another part, or none any more.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub(super) enum Change {
    Set(Role),
    Remove { id: String, remove: bool },
}

/// The bucket, as far as we care.
#[derive(Debug, Deserialize)]
pub(super) struct Bucket {
    pub(super) id: String,
    #[serde(default)]
    pub(super) keys: Vec<Allowed>,
    #[serde(default)]
    pub(super) quotas: Quotas,
}

/// A key that may do something there.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Allowed {
    pub(super) access_key_id: String,
}

/// Part of [`Bucket`].
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Quotas {
    pub(super) max_size: Option<u64>,
}

impl Garage<'_> {
    /// Its own id: made with its data, and another one when that was lost.
    pub(super) async fn id(&self) -> Result<String, Trouble> {
        #[derive(Deserialize)]
        struct Answers {
            success: BTreeMap<String, Value>,
        }
        let path = "/v2/GetNodeInfo?node=self";
        let Answers { success } = self.get(path).await?;
        let id = success.into_keys().next();
        id.ok_or_else(|| Trouble::Silent(format!("Garage on node {} has no id yet", self.node)))
    }

    pub(super) async fn peers(&self) -> Result<Vec<Peer>, Trouble> {
        #[derive(Deserialize)]
        struct Status {
            nodes: Vec<Peer>,
        }
        let Status { nodes } = self.get("/v2/GetClusterStatus").await?;
        Ok(nodes)
    }

    /// Introduces others, each as `ID@ADDRESS:PORT`. Why not, for those that it does not reach.
    pub(super) async fn connect(&self, others: &[String]) -> Result<Vec<String>, Trouble> {
        #[derive(Deserialize)]
        struct Connected {
            error: Option<String>,
        }
        let answers: Vec<Connected> = self.post("/v2/ConnectClusterNodes", &json!(others)).await?;
        let failed = others.iter().zip(answers).filter_map(|(other, answer)| {
            let address = other.split_once('@').map_or("", |(_, address)| address);
            Some(format!("{address}: {}", answer.error?))
        });
        Ok(failed.collect())
    }

    pub(super) async fn layout(&self) -> Result<Layout, Trouble> {
        self.get("/v2/GetClusterLayout").await
    }

    /// Makes `changes` the next version after `layout`. What somebody has begun and not finished is
    /// dropped.
    pub(super) async fn lay_out(&self, layout: &Layout, changes: &[Change]) -> Result<(), Trouble> {
        if !layout.staged_role_changes.is_empty() {
            self.post::<Value>("/v2/RevertClusterLayout", &Value::Null).await?;
        }
        let roles = json!({"roles": changes});
        self.post::<Value>("/v2/UpdateClusterLayout", &roles).await?;
        let next = json!({"version": layout.version + 1});
        self.post::<Value>("/v2/ApplyClusterLayout", &next).await.map(drop)
    }

    /// Whether an older layout is still in use, since not everybody has what the newer one gives them.
    pub(super) async fn is_moving(&self) -> Result<bool, Trouble> {
        #[derive(Deserialize)]
        struct History {
            versions: Vec<Version>,
        }
        #[derive(Deserialize)]
        struct Version {
            status: String,
        }
        let History { versions } = self.get("/v2/GetClusterLayoutHistory").await?;
        Ok(versions.iter().any(|version| version.status == "Draining"))
    }

    /// Lets the others go on without waiting for who will never answer again.
    pub(super) async fn forget_dead(&self, layout: &Layout) -> Result<(), Trouble> {
        let which = json!({"version": layout.version, "allowMissingData": false});
        self.post::<Value>("/v2/ClusterLayoutSkipDeadNodes", &which).await.map(drop)
    }

    /// Has a Garage fetch at once what it should hold. By itself it begins after ten minutes.
    pub(super) async fn refill(&self, id: &str) -> Result<(), Trouble> {
        let path = format!("/v2/LaunchRepairOperation?node={id}");
        self.post::<Value>(&path, &json!({"repairType": "blocks"})).await.map(drop)
    }

    pub(super) async fn has_key(&self, id: &str) -> Result<bool, Trouble> {
        let found = self.get::<Value>(&format!("/v2/GetKeyInfo?id={id}")).await;
        Ok(unless(found, "NoSuchAccessKey")?.is_some())
    }

    pub(super) async fn import_key(&self, id: &str, secret: &str) -> Result<(), Trouble> {
        let key = json!({"accessKeyId": id, "secretAccessKey": secret, "name": "thanos"});
        self.post::<Value>("/v2/ImportKey", &key).await.map(drop)
    }

    /// The bucket of Thanos; made where there is none.
    pub(super) async fn bucket(&self) -> Result<Bucket, Trouble> {
        let path = format!("/v2/GetBucketInfo?globalAlias={BUCKET}");
        match unless(self.get(&path).await, "NoSuchBucket")? {
            Some(bucket) => Ok(bucket),
            None => self.post("/v2/CreateBucket", &json!({"globalAlias": BUCKET})).await,
        }
    }

    pub(super) async fn allow(&self, bucket: &Bucket, key: &str) -> Result<(), Trouble> {
        let permissions = json!({"read": true, "write": true, "owner": false});
        let allowed =
            json!({"bucketId": bucket.id, "accessKeyId": key, "permissions": permissions});
        self.post::<Value>("/v2/AllowBucketKey", &allowed).await.map(drop)
    }

    /// Full is said by Garage, before a disk is.
    pub(super) async fn limit(&self, bucket: &Bucket, bytes: u64) -> Result<(), Trouble> {
        let path = format!("/v2/UpdateBucket?id={}", bucket.id);
        let quotas = json!({"quotas": {"maxSize": bytes, "maxObjects": null}});
        self.post::<Value>(&path, &quotas).await.map(drop)
    }

    async fn get<T: DeserializeOwned>(&self, path: &str) -> Result<T, Trouble> {
        self.ask(Method::GET, path, Bytes::new()).await
    }

    async fn post<T: DeserializeOwned>(&self, path: &str, body: &Value) -> Result<T, Trouble> {
        let body = if body.is_null() { Bytes::new() } else { body.to_string().into() };
        self.ask(Method::POST, path, body).await
    }

    async fn ask<T: DeserializeOwned>(
        &self,
        method: Method,
        path: &str,
        body: Bytes,
    ) -> Result<T, Trouble> {
        let node = self.node;
        let mut request = Request::new(body);
        *request.method_mut() = method;
        *request.uri_mut() =
            path.parse().map_err(|error| Trouble::Silent(format!("{path}: {error}")))?;
        let json = HeaderValue::from_static("application/json");
        request.headers_mut().insert(CONTENT_TYPE, json);
        let asked = timeout(PATIENCE, self.cluster.forward(node, NAME, request)).await;
        let answer = asked
            .map_err(|_| Trouble::Silent(format!("Garage on node {node} does not answer in time")))?
            .map_err(|error| Trouble::Silent(error.to_string()))?;
        // Without what was asked for: it may name a key.
        let path = path.split('?').next().unwrap_or_default().to_owned();
        if answer.status() != StatusCode::OK {
            return Err(refusal(node, path, answer.body()));
        }
        serde_json::from_slice(answer.body()).map_err(|source| Trouble::Unreadable {
            node,
            path,
            source,
        })
    }
}

fn refusal(node: NodeId, path: String, said: &[u8]) -> Trouble {
    #[derive(Default, Deserialize)]
    #[serde(default)]
    struct ErrorResponse {
        code: String,
        message: String,
    }
    let ErrorResponse { code, message } = serde_json::from_slice(said).unwrap_or_default();
    Trouble::Refused { node, path, code, message }
}

/// None where it refuses with that code.
fn unless<T>(answer: Result<T, Trouble>, none: &str) -> Result<Option<T>, Trouble> {
    match answer {
        Ok(found) => Ok(Some(found)),
        Err(Trouble::Refused { code, .. }) if code == none => Ok(None),
        Err(trouble) => Err(trouble),
    }
}
