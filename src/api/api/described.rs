//! Generates the OpenAPI document from the routes' annotations, the kinds' schemas and each route's policy. Only for
//! tests, which compare the committed document with it.

use schemars::{SchemaGenerator, generate::SchemaSettings};
use serde_json::{Value, json};
use utoipa::{OpenApi as _, openapi::OpenApi};
use watchkeep_access::{
    Policy,
    policy::{self, Ownership},
    role_text,
};
use watchkeep_api_config::operations::pascal;
use watchkeep_model::{
    Kind,
    spec::{self, RoleName},
};
use watchkeep_protocol::problem::ProblemBody;
use watchkeep_web::{error_format::ErrorFormat, router::RoutePolicy};

#[derive(utoipa::OpenApi)]
#[openapi(
    info(
        title = "Watchkeep",
        description = "A highly available monitoring platform in one file. Errors are \
                       `application/problem+json`; changes with a session cookie need the header \
                       `X-WK-Request: 1` and an Origin of our own, bearer tokens need neither."
    ),
    components(schemas(ProblemBody))
)]
struct Api;

/// The document without any routes.
pub(crate) fn frame() -> OpenApi {
    let mut api = Api::openapi();
    // The version of the contract, not of the binary: the document changes with the contract only.
    api.info.version = "v1".into();
    api.info.license = None;
    api.info.contact = None;
    api
}

/// Adds what the routes' types do not describe: the kinds, the policies and the error responses.
pub(crate) fn complete(api: &OpenApi, declared: &[RoutePolicy]) -> Value {
    let mut document = serde_json::to_value(api).unwrap_or_default();
    add_kinds(&mut document);
    add_security(&mut document);
    for route in declared {
        let pointer = ["paths", &escape(&route.path), &route.method.to_lowercase()].join("/");
        if let Some(operation) = document.pointer_mut(&format!("/{pointer}")) {
            operation["x-wk-policy"] = policy_text(route.policy).into();
            add_problems(&mut operation["responses"]);
            if operation["requestBody"].is_object() {
                operation["responses"]["408"] = json!({
                    "description": "The body did not come in time (WK-2013)",
                    "content": {"application/problem+json":
                        {"schema": {"$ref": "#/components/schemas/Problem"}}},
                });
            }
            set_error_format(&mut operation["responses"], ErrorFormat::of(&route.path));
            if matches!(route.policy, Policy::Open | Policy::Link) {
                operation["security"] = json!([]);
            }
        }
    }
    crate::proxy_document::expand(&mut document);
    plain_wildcards(&mut document);
    document
}

/// Adds the errors that every route may return: 4XX and 503. Any other is a bug, and so is not documented.
fn add_problems(responses: &mut Value) {
    let problem = json!({"schema": {"$ref": "#/components/schemas/Problem"}});
    for (status, description) in [
        ("4XX", "A problem: the request cannot be done"),
        ("503", "A problem: not now; repeat it after `Retry-After`"),
    ] {
        let response = &mut responses[status];
        if response.is_null() {
            *response = json!({ "description": description });
        }
        response["content"]["application/problem+json"] = problem.clone();
    }
}

/// Replaces the problem document where errors have the format of another program.
pub(crate) fn set_error_format(responses: &mut Value, format: ErrorFormat) {
    let content = match format {
        ErrorFormat::Problem => return,
        ErrorFormat::Consul => json!({"text/plain": {"schema": {"type": "string"}}}),
        ErrorFormat::Prometheus | ErrorFormat::Alertmanager => json!({"application/json": {}}),
    };
    for status in ["4XX", "408", "503"] {
        if let Some(response) = responses.get_mut(status) {
            response["content"] = content.clone();
        }
    }
}

fn escape(path: &str) -> String {
    path.replace('~', "~0").replace('/', "~1")
}

fn policy_text(policy: Policy) -> String {
    match policy {
        Policy::Open => "open".into(),
        Policy::Link => "signed link".into(),
        Policy::SignedIn => "signed-in".into(),
        Policy::Role(role) => role_text(role).into(),
        Policy::Within(role) => format!("{} (in scope)", role_text(role)),
        Policy::Read(kind) => {
            let role = policy::read_role(kind, Ownership::Projects);
            policy_text(if policy::is_scoped(kind) {
                Policy::Within(role)
            } else {
                Policy::Role(role)
            })
        }
        Policy::Write(kind) => {
            let role = policy::write_role(kind, Ownership::Projects);
            policy_text(if policy::is_written_in_scope(kind) {
                Policy::Within(role)
            } else {
                Policy::Role(role)
            })
        }
        Policy::WriteSome => policy_text(Policy::Within(RoleName::Developer)),
        Policy::Program(role) => format!("{} (bearer)", role_text(role)),
    }
}

fn add_kinds(document: &mut Value) {
    let settings = SchemaSettings::draft2020_12()
        .with(|settings| settings.definitions_path = "/components/schemas".into());
    let mut generator = settings.into_generator();
    let schemas = &mut document["components"]["schemas"];
    for kind in Kind::ALL.iter().copied() {
        let spec = spec_schema(kind, &mut generator).to_value();
        let name = pascal(kind);
        schemas[format!("{name}Input")] = json!({
            "type": "object",
            "description": kind.about(),
            "required": ["spec"],
            "properties": {
                "kind": {"const": kind.singular()},
                "name": {"type": "string"},
                "labels": {"type": "object", "additionalProperties": {"type": "string"}},
                "spec": spec.clone(),
            },
        });
        schemas[format!("{name}Resource")] = json!({
            "type": "object",
            "description": kind.about(),
            "required": ["kind", "name", "labels", "spec", "revision", "created", "updated", "by"],
            "properties": {
                "kind": {"const": kind.singular()},
                "name": {"type": "string"},
                "labels": {"type": "object", "additionalProperties": {"type": "string"}},
                "spec": spec,
                "revision": {"type": "string"},
                "created": {"type": "string", "format": "date-time"},
                "updated": {"type": "string", "format": "date-time"},
                "by": {"type": "string"},
            },
        });
        schemas[format!("{name}Page")] = json!({
            "type": "object",
            "required": ["items", "total"],
            "properties": {
                "items": {"type": "array",
                    "items": {"$ref": format!("#/components/schemas/{name}Resource")}},
                "total": {"type": "integer"},
                "next": {"type": ["string", "null"]},
            },
        });
    }
    let observed = generator.subschema_for::<watchkeep_api_hosts::hosts::ObservedHost>().to_value();
    schemas["HostResource"]["properties"]["observed"] = observed;
    let observed = generator.subschema_for::<watchkeep_api_hosts::exporters::OnHosts>().to_value();
    schemas["ExporterResource"]["properties"]["observed"] = observed;
    schemas["SecretResource"]["properties"]["observed"] = json!({
        "type": "object",
        "required": ["has_value"],
        "properties": {"has_value": {"type": "boolean", "description": "Its value has been set."}},
    });
    for (name, schema) in generator.take_definitions(true) {
        schemas[name] = schema;
    }
}

fn add_security(document: &mut Value) {
    document["components"]["securitySchemes"] = json!({
        "session": {"type": "apiKey", "in": "cookie", "name": "__Host-wk"},
        "token": {"type": "http", "scheme": "bearer"},
    });
    document["security"] = json!([{"session": []}, {"token": []}]);
}

/// `{*path}` is the router's way to write a parameter that spans slashes.
fn plain_wildcards(document: &mut Value) {
    let Some(paths) = document["paths"].as_object_mut() else { return };
    let wild: Vec<String> = paths.keys().filter(|path| path.contains("{*")).cloned().collect();
    for path in wild {
        let Some(mut item) = paths.remove(&path) else { continue };
        for parameter in item
            .as_object_mut()
            .into_iter()
            .flat_map(|item| item.values_mut())
            .filter_map(|operation| operation["parameters"].as_array_mut())
            .flatten()
        {
            let plain = parameter["name"].as_str().map(|name| name.trim_start_matches('*').into());
            parameter["name"] = plain.unwrap_or(Value::Null);
        }
        paths.insert(path.replace("{*", "{"), item);
    }
}

/// The schema of a kind's spec; named types go into the generator's definitions.
fn spec_schema(kind: Kind, generator: &mut SchemaGenerator) -> schemars::Schema {
    match kind {
        Kind::Department => generator.subschema_for::<spec::Department>(),
        Kind::Contact => generator.subschema_for::<spec::Contact>(),
        Kind::Project => generator.subschema_for::<spec::Project>(),
        Kind::Host => generator.subschema_for::<spec::Host>(),
        Kind::Exporter => generator.subschema_for::<spec::Exporter>(),
        Kind::ScrapeJob => generator.subschema_for::<spec::ScrapeJob>(),
        Kind::Target => generator.subschema_for::<spec::Target>(),
        Kind::Source => generator.subschema_for::<spec::Source>(),
        Kind::Region => generator.subschema_for::<spec::Region>(),
        Kind::RemoteStorage => generator.subschema_for::<spec::RemoteStorage>(),
        Kind::RuleGroup => generator.subschema_for::<spec::RuleGroup>(),
        Kind::Dashboard => generator.subschema_for::<spec::Dashboard>(),
        Kind::Channel => generator.subschema_for::<spec::Channel>(),
        Kind::Rotation => generator.subschema_for::<spec::Rotation>(),
        Kind::Receiver => generator.subschema_for::<spec::Receiver>(),
        Kind::Route => generator.subschema_for::<spec::Route>(),
        Kind::Silence => generator.subschema_for::<spec::Silence>(),
        Kind::Settings => generator.subschema_for::<spec::Settings>(),
        Kind::Role => generator.subschema_for::<spec::Role>(),
        Kind::User => generator.subschema_for::<spec::User>(),
        Kind::Team => generator.subschema_for::<spec::Team>(),
        Kind::RuleTest => generator.subschema_for::<spec::RuleTest>(),
        Kind::Secret => generator.subschema_for::<spec::Secret>(),
        Kind::TimeInterval => generator.subschema_for::<spec::TimeInterval>(),
        Kind::Policy => generator.subschema_for::<spec::Policy>(),
        Kind::Inhibition => generator.subschema_for::<spec::Inhibition>(),
        Kind::Threshold => generator.subschema_for::<spec::Threshold>(),
        Kind::StatusPage => generator.subschema_for::<spec::StatusPage>(),
        Kind::Maintenance => generator.subschema_for::<spec::Maintenance>(),
        Kind::PackDefinition => generator.subschema_for::<spec::PackDefinition>(),
        Kind::Job => generator.subschema_for::<spec::Job>(),
        Kind::Dependency => generator.subschema_for::<spec::Dependency>(),
        Kind::Pause => generator.subschema_for::<spec::Pause>(),
        Kind::Token => generator.subschema_for::<spec::Token>(),
    }
}

/// The generated document.
pub(crate) fn document(built: watchkeep_web::router::ApiRouter) -> Value {
    let mut api = frame();
    built.descriptions.into_iter().for_each(|describe| describe(&mut api));
    complete(&api, &built.declared)
}
