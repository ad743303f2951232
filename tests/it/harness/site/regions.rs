//! Makes a site the centre of others.

use super::Site;
use serde_json::json;

impl Site {
    /// Each gives a token named after the centre's address, and they become the only allowed destinations.
    pub async fn add_regions(&self, regions: &[(&str, &Self)], federate: &[&str]) {
        let addresses =
            regions.iter().map(|(_, it)| format!("{}:8420", it.nodes[0].config.address));
        self.change_settings(json!({"outgoing": {"allow": addresses.collect::<Vec<_>>()}})).await;
        for (name, region) in regions {
            let created = region
                .post(
                    "/api/v1/tokens",
                    json!({"name": self.nodes[0].config.address, "role": "viewer"}),
                )
                .await;
            self.put_secret(name, created["token"].as_str().unwrap()).await;
            let spec = json!({"servers": [region.url], "token_secret": name, "interval": "2s",
                "federate": federate});
            self.put(&format!("regions/{name}"), spec).await;
        }
    }
}
