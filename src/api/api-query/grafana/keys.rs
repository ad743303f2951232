//! The secrets that the nodes share with Grafana, derived from the cluster's data key.

use axum::http::HeaderName;
use data_encoding::HEXLOWER;
use watchkeep_base::redact::Secret;
use watchkeep_peer::data_key::DataKey;
use watchkeep_render::grafana::{KEY_FILE, USER_HEADER_FILE};
use watchkeep_web::error::Problem;

/// The files from which Grafana reads them, by name. They are beside the folders of the components.
#[must_use]
pub fn files(key: &DataKey) -> [(&'static str, Secret<String>); 2] {
    let sealing = HEXLOWER.encode(key.derive("grafana: passwords in its database").expose());
    [(KEY_FILE, Secret::new(sealing)), (USER_HEADER_FILE, user_header_text(key))]
}

/// The auth proxy header with the user's name. The header's name is the secret: Grafana trusts any request that has it.
pub(super) fn user_header(key: &DataKey) -> Result<HeaderName, Problem> {
    let name = HeaderName::try_from(user_header_text(key).expose().as_str());
    name.map_err(|error| Problem::internal(error.to_string()))
}

fn user_header_text(key: &DataKey) -> Secret<String> {
    let name = HEXLOWER.encode(key.derive("grafana: header with the person").expose());
    Secret::new(format!("x-wk-{name}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn grafana_reads_the_header_that_is_sent() {
        let key = DataKey::mint().unwrap();
        let other = DataKey::mint().unwrap();
        let [(_, sealing), (file, header)] = files(&key);
        assert_eq!(
            (file, header.expose().as_str()),
            (USER_HEADER_FILE, user_header(&key).unwrap().as_str())
        );
        assert_ne!(user_header(&key).unwrap(), user_header(&other).unwrap());
        assert!(!header.expose().contains(sealing.expose().as_str()));
    }
}
