//! The results of admission, as the API shows them.

use crate::error::Problem;
use axum::http::StatusCode;
use watchkeep_admission::{Action, Code, Conflict, Expect, FieldError, SubmitError};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_store::WriteError;

pub fn submit_problem(error: SubmitError) -> Problem {
    let chain = watchkeep_base::error_chain::ErrorChain(&error).to_string();
    match error {
        SubmitError::Write(error) => error.into(),
        // The node is ending.
        SubmitError::Planning(error) if error.is_cancelled() => WriteError::Closed.into(),
        SubmitError::Render(_) => Problem::new(StatusCode::UNPROCESSABLE_ENTITY, "WK-2010", chain),
        _ => Problem::internal(chain),
    }
}

pub fn conflict_problem(conflict: &Conflict) -> Problem {
    match conflict.expected {
        Expect::Absent => {
            let detail = format!("{} already exists", conflict.key);
            Problem::new(StatusCode::CONFLICT, "WK-2008", detail)
        }
        Expect::Revision(wanted) => {
            Problem::changed(&conflict.key.to_string(), &wanted.to_string(), conflict.found)
        }
        Expect::Any => Problem::internal(format!("a conflict without expectation: {conflict:?}")),
    }
}

/// 400 for what cannot be read, 409 for what others still refer to, 422 for the rest.
pub fn refused(errors: &[FieldError]) -> Problem {
    let items: Vec<ProblemItem> = errors.iter().map(item).collect();
    let only = |code: Code| errors.iter().all(|error| error.code == code);
    let (status, code) = if only(Code::StillReferenced) {
        (StatusCode::CONFLICT, "WK-1011")
    } else if only(Code::Malformed) {
        (StatusCode::BAD_REQUEST, "WK-1001")
    } else {
        (StatusCode::UNPROCESSABLE_ENTITY, "WK-2010")
    };
    Problem { status, code, ..Problem::invalid(items) }
}

/// An error of admission as the API shows it.
pub fn item(error: &FieldError) -> ProblemItem {
    ProblemItem {
        path: error.path.clone(),
        code: error.code.as_str().into(),
        message: error.message.clone(),
        line: error.line,
        column: error.column,
    }
}

/// An action as the API writes it.
pub const fn action_text(action: Action) -> &'static str {
    match action {
        Action::Create => "create",
        Action::Update => "update",
        Action::Delete => "delete",
        Action::Unchanged => "unchanged",
    }
}
