//! `watchkeep token`.

use super::{
    Common,
    account::scope,
    api,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome, Stop},
    output::{self, Format, text_or},
    table::{Cell as _, cells},
};
use clap::{Args, Subcommand};
use reqwest::Method;
use serde_json::{Value, json};
use watchkeep_model::standing::{HOST_ROLE, NODE_ROLE};
use watchkeep_model::{Resource, duration::parse_duration, spec};
use watchkeep_peer::token::FormationToken;

/// Links of screens on a wall.
const SCREENS: &str = "/api/v1/wall-links";

/// `watchkeep token …`
#[derive(Debug, Args)]
pub(super) struct TokenArgs {
    #[command(subcommand)]
    command: TokenCommand,
}

#[derive(Debug, Subcommand)]
enum TokenCommand {
    /// Create a token; it is shown only once
    New(NewArgs),
    /// List API tokens and join tokens
    List(ListArgs),
    /// Revoke a token or the link of a screen; it stops working at once
    Revoke(RevokeArgs),
}

#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep token list
  watchkeep token list --screens
      who shows what on which wall, and when a screen last asked")]
struct ListArgs {
    /// Links of screens on a wall instead: your own, as admin everybody's
    #[arg(long)]
    screens: bool,
}

/// Flags of `token new`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep token new --formation > formation.token
      works without a cluster; copy the file to every machine
  watchkeep token new --role node --expires 24h --uses 2 > node.token
      lets two more machines join: `up --cluster … --token-file node.token`
  watchkeep token new --role host --uses 20 > host.token
      lets twenty machines enrol: `agent --server … --token-file host.token`
  watchkeep token new --role host --address 10.0.0.7 > db1.token
      works only on the machine with this address
  watchkeep token new --name ci --role operator
      an API token for WATCHKEEP_TOKEN or `Authorization: Bearer`
  watchkeep token new --name shop-ci --role developer --scope 'project=\"shop\"'
      one that sees and changes only what belongs to a project")]
struct NewArgs {
    /// For forming a cluster; works without one
    #[arg(long, conflicts_with_all = ["name", "role", "title", "expires"])]
    formation: bool,
    /// Name of the API token
    #[arg(long, value_name = "NAME", requires = "role")]
    name: Option<String>,
    /// What its holder may do: viewer, developer, operator, admin or a declared
    /// role; node = a machine joins the cluster with it, host = one is monitored
    #[arg(long, value_name = "ROLE", required_unless_present = "formation")]
    role: Option<String>,
    /// Where an API token holds: a matcher over the dimensions of projects; may be
    /// repeated, all must hold [default: everywhere]
    #[arg(long, value_name = "MATCHER", requires = "name")]
    #[arg(conflicts_with_all = ["formation", "uses", "address"])]
    scope: Vec<String>,
    /// What an API token is for
    #[arg(long, value_name = "TEXT", default_value = "", requires = "name")]
    #[arg(conflicts_with_all = ["uses", "address"])]
    title: String,
    /// When it expires: RFC 3339 for API tokens [default: never], 30m or 24h from
    /// now for those of machines [default: 24h]
    #[arg(long, value_name = "TIME")]
    expires: Option<String>,
    /// How many machines a token of role node or host lets in [default: 1]
    #[arg(long, value_name = "N", conflicts_with_all = ["formation", "name"])]
    uses: Option<u32>,
    /// Addresses of the machines that a token of role node or host is for
    /// [default: any]
    #[arg(long, value_name = "ADDRESSES", value_delimiter = ',',
        conflicts_with_all = ["formation", "name"])]
    address: Vec<String>,
}

#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep token revoke ci")]
struct RevokeArgs {
    /// Name of the API token or of the link, or id of the join token
    name: String,
}

pub(super) fn run(common: &Common, args: TokenArgs) -> Outcome {
    match args.command {
        TokenCommand::New(args) if args.formation => {
            let token = FormationToken::mint()?;
            show(common, token.reveal().expose())
        }
        TokenCommand::New(args) if args.role.as_deref() == Some(NODE_ROLE) => {
            new_join_token(common, NODE_ROLE, &args)
        }
        // With a name it is an API token, since a declared role may be called `host`.
        TokenCommand::New(args)
            if args.role.as_deref() == Some(HOST_ROLE) && args.name.is_none() =>
        {
            new_join_token(common, HOST_ROLE, &args)
        }
        TokenCommand::New(args) => new(common, &args),
        TokenCommand::List(ListArgs { screens: true }) => list_screens(common),
        TokenCommand::List(ListArgs { screens: false }) => list(common),
        TokenCommand::Revoke(args) => revoke(common, &args.name),
    }
}

fn revoke(common: &Common, name: &str) -> Outcome {
    let client = Client::new(common)?;
    client::run(async {
        // The creator of a screen's link may revoke it without being an admin, so links are tried first.
        let links = client.get(SCREENS, &[]).await.unwrap_or_default();
        if api::read::<api::WallLinks>(&links)?.items.iter().any(|link| link.name == name) {
            let path = format!("{SCREENS}/{}", encode_segment(name));
            return client.send(Method::DELETE, &path, |request| request).await;
        }
        // Ids of join tokens are random, so an API token with the same name is unlikely. If there is one, it wins.
        let joins = client.get("/api/v1/join-tokens", &[]).await?;
        let is_join = api::read::<api::JoinTokens>(&joins)?.items.iter().any(|it| it.id == name);
        let api = format!("/api/v1/tokens/{}", encode_segment(name));
        let named = match is_join {
            true => client.get(&api, &[]).await.is_ok(),
            false => true,
        };
        let path =
            if named { api } else { format!("/api/v1/join-tokens/{}", encode_segment(name)) };
        client.send(Method::DELETE, &path, |request| request).await
    })?;
    output::note(&format!("revoked {name}"));
    Ok(Exit::Done)
}

pub(crate) const NEW_NODE_NOTE: &str = "If databases or devices are monitored from the nodes, allow the new node's address in their accounts and firewalls.";

fn new_join_token(common: &Common, role: &str, args: &NewArgs) -> Outcome {
    if args.name.is_some() {
        return Err(Stop::Usage("a node token cannot have a --name: it gets an ID".into()));
    }
    let expires = args.expires.as_deref().unwrap_or("24h");
    let lasts = parse_duration(expires).map_err(|error| {
        Stop::Usage(format!("--expires {expires}: {error}; write it like 30m or 24h"))
    })?;
    let uses = args.uses.unwrap_or(1);
    let mut body = json!({ "role": role, "expires_in_s": lasts.as_secs(), "uses": uses });
    // Nodes of an older version refuse a field that they do not know.
    if !args.address.is_empty() {
        body["addresses"] = json!(args.address);
    }
    let client = Client::new(common)?;
    let created = client::run(client.change(Method::POST, "/api/v1/join-tokens", &body))?;
    let api::MadeJoinToken { id, token, expires: ends, .. } = api::read(&created)?;
    let only = match args.address.as_slice() {
        [] => String::new(),
        addresses => format!(" at {}", addresses.join(", ")),
    };
    output::note(&format!("{role} token {id}, valid for {uses} machine(s){only} until {ends}"));
    if role == NODE_ROLE {
        output::note(NEW_NODE_NOTE);
    }
    show(common, &token)
}

fn show(common: &Common, token: &str) -> Outcome {
    if token.is_empty() {
        return Err(Stop::Failed(anyhow::anyhow!("the server did not create a token")));
    }
    match common.output {
        Format::Table => output::line(token)?,
        Format::Json => output::json(&json!({ "token": token }))?,
    }
    Ok(Exit::Done)
}

fn new(common: &Common, args: &NewArgs) -> Outcome {
    if args.name.is_none() {
        return Err(Stop::Usage("an API token needs a --name".into()));
    }
    let body = json!({
        "name": args.name,
        "role": args.role,
        "title": args.title,
        "scope": args.scope,
        "expires": args.expires,
    });
    let client = Client::new(common)?;
    let created = client::run(client.change(Method::POST, "/api/v1/tokens", &body))?;
    show(common, &api::read::<api::MadeToken>(&created)?.token)
}

fn list_screens(common: &Common) -> Outcome {
    let client = Client::new(common)?;
    let links = client::run(client.get(SCREENS, &[]))?;
    if common.output == Format::Json {
        output::json(&links)?;
        return Ok(Exit::Done);
    }
    let api::WallLinks { items } = api::read(&links)?;
    let head = ["name", "screen", "page", "scope", "by", "expires", "last used"];
    output::line(&output::table_of(&head, &items, &|link| {
        let ends = if link.live { link.expires.as_deref() } else { Some("ended") };
        cells![link.name, link.title, link.page, scope(&link.scope), link.by, ends, link.last]
    }))?;
    Ok(Exit::Done)
}

fn list(common: &Common) -> Outcome {
    let client = Client::new(common)?;
    let mut tokens = client::run(client.all("/api/v1/tokens", &[]))?;
    let joins = client::run(client.get("/api/v1/join-tokens", &[]))?;
    let uses = client::run(client.get("/api/v1/token-uses", &[]))?;
    if common.output == Format::Json {
        tokens["join_tokens"] = Value::Array(api::items(&joins)?);
        tokens["uses"] = Value::Array(api::items(&uses)?);
        output::json(&tokens)?;
        return Ok(Exit::Done);
    }
    let uses: api::TokenUses = api::read(&uses)?;
    let mut rows = Vec::new();
    for object in api::items::<Resource>(&tokens)? {
        let token: spec::Token = api::spec(&object.spec)?;
        let used = uses.items.iter().find(|it| it.name == object.name.as_str()).map(|it| &it.last);
        rows.push(cells![
            object.name,
            token.role.name(),
            scope(&token.scope),
            token.expires,
            object.created,
            used,
            token.title
        ]);
    }
    output::line(&output::table(
        &["name", "role", "scope", "expires", "created", "last used", "title"],
        &rows,
    ))?;
    let joins: api::JoinTokens = api::read(&joins)?;
    if !joins.items.is_empty() {
        let head = ["join token", "role", "state", "uses left", "addresses", "expires", "by"];
        output::line(&output::table_of(&head, &joins.items, &|it| {
            let uses_left = text_or(&it.uses_left.cell(), "any").to_owned();
            let addresses = text_or(&it.addresses.join(", "), "any").to_owned();
            cells![it.id, it.role, it.state, uses_left, addresses, it.expires, it.by]
        }))?;
    }
    Ok(Exit::Done)
}
