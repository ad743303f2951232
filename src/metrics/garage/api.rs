//! Client for Garage's administration API, version 2. Any Garage node responds for the whole cluster.

use bytes::Bytes;
use http::{HeaderValue, Method, Request, StatusCode, header::CONTENT_TYPE};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{Value, json};
use std::{collections::BTreeMap, time::Duration};
use tokio::time::timeout;
use watchkeep_model::NodeId;
use watchkeep_peer::cluster::Cluster;
use watchkeep_render::garage::{BUCKET, NAME};

/// Computing a layout takes seconds on a slow machine.
const TIMEOUT: Duration = Duration::from_secs(20);

#[derive(Debug, thiserror::Error)]
pub(super) enum GarageError {
    #[error("{0}")]
    Unreachable(String),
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

/// A Garage node as another one sees it.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Peer {
    pub(super) id: String,
    pub(super) is_up: bool,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Layout {
    pub(super) version: u64,
    pub(super) roles: Vec<Role>,
    #[serde(default)]
    pub(super) staged_role_changes: Vec<Value>,
}

/// One Garage node's role in the layout.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Role {
    pub(super) id: String,
    /// The Watchkeep node that it runs on. No zone holds two copies.
    pub(super) zone: String,
    /// In bytes; `None` = a gateway, which stores nothing.
    pub(super) capacity: Option<u64>,
    #[serde(default)]
    pub(super) tags: Vec<String>,
}

/// A role change in the layout.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub(super) enum Change {
    Set(Role),
    Remove { id: String, remove: bool },
}

#[derive(Debug, Deserialize)]
pub(super) struct Bucket {
    pub(super) id: String,
    #[serde(default)]
    pub(super) keys: Vec<BucketKey>,
    #[serde(default)]
    pub(super) quotas: Quotas,
}

/// A key with permissions on the bucket.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct BucketKey {
    pub(super) access_key_id: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Quotas {
    pub(super) max_size: Option<u64>,
}

impl Garage<'_> {
    /// The Garage node's id. It is created with the data, so it changes when the data is lost.
    pub(super) async fn id(&self) -> Result<String, GarageError> {
        #[derive(Deserialize)]
        struct NodeInfo {
            success: BTreeMap<String, Value>,
        }
        let path = "/v2/GetNodeInfo?node=self";
        let NodeInfo { success } = self.get(path).await?;
        let id = success.into_keys().next();
        id.ok_or_else(|| {
            GarageError::Unreachable(format!("Garage on node {} has no id yet", self.node))
        })
    }

    pub(super) async fn peers(&self) -> Result<Vec<Peer>, GarageError> {
        #[derive(Deserialize)]
        struct Status {
            nodes: Vec<Peer>,
        }
        let Status { nodes } = self.get("/v2/GetClusterStatus").await?;
        Ok(nodes)
    }

    /// Connects to other nodes, each given as `ID@ADDRESS:PORT`. Returns the errors for unreachable ones.
    pub(super) async fn connect(&self, others: &[String]) -> Result<Vec<String>, GarageError> {
        #[derive(Deserialize)]
        struct Connected {
            error: Option<String>,
        }
        let responses: Vec<Connected> =
            self.post("/v2/ConnectClusterNodes", &json!(others)).await?;
        let failed = others.iter().zip(responses).filter_map(|(other, response)| {
            let address = other.split_once('@').map_or("", |(_, address)| address);
            Some(format!("{address}: {}", response.error?))
        });
        Ok(failed.collect())
    }

    pub(super) async fn layout(&self) -> Result<Layout, GarageError> {
        self.get("/v2/GetClusterLayout").await
    }

    /// Applies `changes` as the next version after `layout`. Previously staged changes are dropped.
    pub(super) async fn apply_layout(
        &self,
        layout: &Layout,
        changes: &[Change],
    ) -> Result<(), GarageError> {
        if !layout.staged_role_changes.is_empty() {
            self.post::<Value>("/v2/RevertClusterLayout", &Value::Null).await?;
        }
        let roles = json!({"roles": changes});
        self.post::<Value>("/v2/UpdateClusterLayout", &roles).await?;
        let next = json!({"version": layout.version + 1});
        self.post::<Value>("/v2/ApplyClusterLayout", &next).await.map(drop)
    }

    /// Whether an older layout is still draining.
    pub(super) async fn is_draining(&self) -> Result<bool, GarageError> {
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

    /// Stops waiting for nodes that are permanently gone.
    pub(super) async fn skip_dead_nodes(&self, layout: &Layout) -> Result<(), GarageError> {
        let which = json!({"version": layout.version, "allowMissingData": false});
        self.post::<Value>("/v2/ClusterLayoutSkipDeadNodes", &which).await.map(drop)
    }

    /// Makes a Garage node fetch its blocks now. By itself it starts after ten minutes.
    pub(super) async fn refill(&self, id: &str) -> Result<(), GarageError> {
        let path = format!("/v2/LaunchRepairOperation?node={id}");
        self.post::<Value>(&path, &json!({"repairType": "blocks"})).await.map(drop)
    }

    pub(super) async fn has_key(&self, id: &str) -> Result<bool, GarageError> {
        let found = self.get::<Value>(&format!("/v2/GetKeyInfo?id={id}")).await;
        Ok(optional(found, "NoSuchAccessKey")?.is_some())
    }

    pub(super) async fn import_key(&self, id: &str, secret: &str) -> Result<(), GarageError> {
        let key = json!({"accessKeyId": id, "secretAccessKey": secret, "name": "thanos"});
        self.post::<Value>("/v2/ImportKey", &key).await.map(drop)
    }

    /// Thanos' bucket, which is created if it is missing.
    pub(super) async fn bucket(&self) -> Result<Bucket, GarageError> {
        let path = format!("/v2/GetBucketInfo?globalAlias={BUCKET}");
        match optional(self.get(&path).await, "NoSuchBucket")? {
            Some(bucket) => Ok(bucket),
            None => self.post("/v2/CreateBucket", &json!({"globalAlias": BUCKET})).await,
        }
    }

    pub(super) async fn allow(&self, bucket: &Bucket, key: &str) -> Result<(), GarageError> {
        let permissions = json!({"read": true, "write": true, "owner": false});
        let allowed =
            json!({"bucketId": bucket.id, "accessKeyId": key, "permissions": permissions});
        self.post::<Value>("/v2/AllowBucketKey", &allowed).await.map(drop)
    }

    /// Sets a quota, so that Garage reports being full before a disk is.
    pub(super) async fn set_quota(&self, bucket: &Bucket, bytes: u64) -> Result<(), GarageError> {
        let path = format!("/v2/UpdateBucket?id={}", bucket.id);
        let quotas = json!({"quotas": {"maxSize": bytes, "maxObjects": null}});
        self.post::<Value>(&path, &quotas).await.map(drop)
    }

    async fn get<T: DeserializeOwned>(&self, path: &str) -> Result<T, GarageError> {
        self.call(Method::GET, path, Bytes::new()).await
    }

    async fn post<T: DeserializeOwned>(&self, path: &str, body: &Value) -> Result<T, GarageError> {
        let body = if body.is_null() { Bytes::new() } else { body.to_string().into() };
        self.call(Method::POST, path, body).await
    }

    async fn call<T: DeserializeOwned>(
        &self,
        method: Method,
        path: &str,
        body: Bytes,
    ) -> Result<T, GarageError> {
        let node = self.node;
        let mut request = Request::new(body);
        *request.method_mut() = method;
        *request.uri_mut() =
            path.parse().map_err(|error| GarageError::Unreachable(format!("{path}: {error}")))?;
        let json = HeaderValue::from_static("application/json");
        request.headers_mut().insert(CONTENT_TYPE, json);
        let result = timeout(TIMEOUT, self.cluster.forward(node, NAME, request)).await;
        let response = result
            .map_err(|_| {
                GarageError::Unreachable(format!("Garage on node {node} does not answer in time"))
            })?
            .map_err(|error| GarageError::Unreachable(error.to_string()))?;
        // Drop the query, which may contain a key id.
        let path = path.split('?').next().unwrap_or_default().to_owned();
        if response.status() != StatusCode::OK {
            return Err(refusal(node, path, response.body()));
        }
        serde_json::from_slice(response.body()).map_err(|source| GarageError::Unreadable {
            node,
            path,
            source,
        })
    }
}

fn refusal(node: NodeId, path: String, body: &[u8]) -> GarageError {
    #[derive(Default, Deserialize)]
    #[serde(default)]
    struct ErrorResponse {
        code: String,
        message: String,
    }
    let ErrorResponse { code, message } = serde_json::from_slice(body).unwrap_or_default();
    GarageError::Refused { node, path, code, message }
}

/// Maps the error with this code to `None`.
fn optional<T>(
    response: Result<T, GarageError>,
    not_found_code: &str,
) -> Result<Option<T>, GarageError> {
    match response {
        Ok(found) => Ok(Some(found)),
        Err(GarageError::Refused { code, .. }) if code == not_found_code => Ok(None),
        Err(error) => Err(error),
    }
}
