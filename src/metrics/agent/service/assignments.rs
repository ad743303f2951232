//! Turns a declared exporter into a host's assignment.

use super::address_secrets;
use crate::plan::Assignment;
use std::sync::Arc;
use watchkeep_base::redact::Secret;
use watchkeep_model::{
    Kind, Resource,
    address_login::Login,
    cluster::DeclaredState,
    secret::ReadSecretError,
    spec::{Exporter, ExporterSecret},
};
use watchkeep_render::host_probes;
use watchkeep_scope::Owner;

/// Reads the value of a secret by its name.
pub type OpenSecret = Arc<dyn Fn(&str) -> Result<Secret<String>, ReadSecretError> + Send + Sync>;

/// The same for every host; the build is chosen later, per machine.
pub(super) fn assignment(
    resource: &Resource,
    spec: &Exporter,
    state: &DeclaredState,
    open: &OpenSecret,
) -> Assignment {
    let owner = Owner::of(Kind::Exporter, resource.name.as_str(), &resource.spec, state);
    // Admission refuses this, but two separately validated writes may have combined to allow it.
    let open = |secret: &str| match owner.may_use(state, Kind::Secret, secret) {
        true => open(secret).map_err(|error| error.to_string()),
        false => Err(format!("secret `{secret}` cannot be used by this exporter")),
    };
    with_secrets(spec, &open)
}

pub(super) fn with_secrets(
    spec: &Exporter,
    open: &dyn Fn(&str) -> Result<Secret<String>, String>,
) -> Assignment {
    let mut assignment = Assignment {
        program: spec.program.clone(),
        port: spec.port,
        parameters: spec.parameters.clone(),
        environment: spec.environment.clone(),
        probe_path: spec.asks.as_ref().map(|probes| probes.path.clone()),
        ..Assignment::default()
    };
    if let Some(address) =
        assignment.environment.get_mut("REDIS_ADDR").filter(|_| spec.program == "redis_exporter")
    {
        *address = without_redis_scheme(address);
    }
    match spec.asks.as_ref().map_or(Ok(None), |remote| host_probes::config(remote, open)) {
        Ok(config) => assignment
            .files
            .extend(config.map(|it| (host_probes::CONFIG_FLAG.to_owned(), it.into()))),
        Err(reason) => assignment.error = Some(reason),
    }
    for ExporterSecret { secret, parameter, variable } in &spec.secrets {
        match open(secret) {
            Ok(value) => {
                let value = value.expose().clone();
                let targets =
                    [(parameter, &mut assignment.files), (variable, &mut assignment.variables)];
                for (name, target) in targets {
                    target.extend(name.iter().map(|name| (name.clone(), value.clone().into())));
                }
            }
            Err(reason) => assignment.error = Some(reason),
        }
    }
    // While nodes of an earlier release also send plans, they must be the same, or the exporter would keep restarting.
    if spec.settings().flat_map(Login::all).any(|it| it.secret().is_some()) {
        address_secrets::fill_in(&mut assignment, open);
        address_secrets::move_out_of_flags(&mut assignment);
    }
    assignment
}

/// `host:port` means the same to the exporter as `redis://host:port`, but only then does it say why a login fails.
fn without_redis_scheme(address: &str) -> String {
    let rest = address.strip_prefix("redis://");
    rest.filter(|it| it.contains(':') && !it.contains(['@', '/', '?']))
        .unwrap_or(address)
        .to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::fixture;

    #[test]
    fn an_exporter_gets_its_secrets_and_nobody_elses() {
        let mut state = fixture::empty();
        for project in ["shop", "bank"] {
            fixture::put(&mut state, Kind::Project, project, json!({}));
            fixture::put(&mut state, Kind::Secret, project, json!({"project": project}));
        }
        fixture::put(&mut state, Kind::Secret, "new", json!({"project": "shop"}));
        let open: OpenSecret = Arc::new(|name| match name {
            "new" => Err(ReadSecretError::NoValue(name.to_owned())),
            name => Ok(Secret::new(format!("value of {name}"))),
        });
        let mut of = |secret: &str| {
            let spec = json!({"program": "mysqld_exporter", "project": "shop", "hosts": ["db-1"],
                "secrets": [{"secret": secret, "parameter": "config.my-cnf"}]});
            fixture::put(&mut state, Kind::Exporter, "mysql", spec);
            let resource = state.get(Kind::Exporter, "mysql").unwrap();
            let assignment = assignment(resource, resource.spec().unwrap(), &state, &open);
            (
                assignment.files.get("config.my-cnf").map(|it| it.0.expose().clone()),
                assignment.error,
            )
        };
        assert_eq!(of("shop"), (Some("value of shop".into()), None));
        assert_eq!(of("new"), (None, Some("secret `new` has no value yet".into())));
        let (value, error) = of("bank");
        assert!(value.is_none() && error.unwrap().contains("cannot be used by this exporter"));
    }
}
