//! Adds what follows from a request, before it is authorised.

use super::{Author, refused};
use crate::{
    deps::{Deps, WRITE_DEADLINE, off_runtime},
    error::Problem,
};
use watchkeep_admission::{Request, address_passwords, packs, recipients};
use watchkeep_model::Kind;

pub(super) async fn complete(
    deps: &Deps,
    author: &Author,
    mut request: Request,
    notes: &mut Vec<String>,
) -> Result<Request, Problem> {
    notes.extend(add_pack_upgrades(deps, author, &mut request).await?);
    if request.puts.iter().any(|it| matches!(it.declared.kind, Kind::ScrapeJob | Kind::Dashboard)) {
        request
            .supplied
            .extend(packs::supplied_with_targets(&deps.unconfined_state(), &request.puts));
    }
    let request = move_passwords(deps, request, notes).await?;
    add_choices(deps, request).await
}

/// Needs the right to change pack definitions, since the added objects and notes name services of all projects.
async fn add_pack_upgrades(
    deps: &Deps,
    author: &Author,
    request: &mut Request,
) -> Result<Vec<String>, Problem> {
    let kinds = request.puts.iter().map(|it| it.declared.kind);
    let mut kinds = kinds.chain(request.deletes.iter().map(|it| it.key.kind));
    if !kinds.any(|kind| kind == Kind::PackDefinition) {
        return Ok(Vec::new());
    }
    author.identity.must_change(Kind::PackDefinition, "changing the definition of a pack")?;
    deps.store.barrier(WRITE_DEADLINE).await?;
    packs::add_upgrades(&deps.unconfined_state(), request).map_err(|error| refused(&[error]))
}

async fn move_passwords(
    deps: &Deps,
    mut request: Request,
    notes: &mut Vec<String>,
) -> Result<Request, Problem> {
    if !address_passwords::applies(&request) {
        return Ok(request);
    }
    deps.store.barrier(WRITE_DEADLINE).await?;
    let state = deps.unconfined_state();
    let vault = deps.vault();
    let giver = request.actor.clone();
    let work = move || {
        address_passwords::move_to_secrets(&state, &vault, &giver, &mut request)
            .map(|warnings| (request, warnings))
    };
    let (request, warnings) = off_runtime(work).await?.map_err(Problem::internal)?;
    notes.extend(warnings);
    Ok(request)
}

async fn add_choices(deps: &Deps, mut request: Request) -> Result<Request, Problem> {
    if request.choices.is_empty() {
        return Ok(request);
    }
    deps.store.barrier(WRITE_DEADLINE).await?;
    let state = deps.unconfined_state();
    let visible = deps.visible.clone();
    let add = move || recipients::add_choices(&state, &visible, &mut request).map(|()| request);
    off_runtime(add).await?.map_err(|error| refused(&[error]))
}
