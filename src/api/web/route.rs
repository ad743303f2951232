//! Routes before they have a policy: handlers under the path and methods that they declare.
//!
//! A handler's `#[utoipa::path]` says both, and describes it for the OpenAPI document. Only tests
//! run the descriptions: a node serves the committed document, which they compare with the code.

use super::AppState;
use axum::{handler::Handler, routing::MethodRouter};
use utoipa::openapi::{
    Components, HttpMethod, OpenApi,
    path::{Operation, PathItem},
};
use utoipa_axum::{PathItemExt as _, router::UtoipaMethodRouter};

/// For [`routes!`].
pub use utoipa_axum;

/// Adds routes to an OpenAPI document.
pub type Description = Box<dyn FnOnce(&mut OpenApi)>;

/// Routes that share a policy, made by [`routes!`] or [`by_hand`].
#[derive(Default)]
pub struct Routes {
    pub(super) methods: MethodRouter<AppState>,
    /// Path → methods (`GET`, …).
    pub paths: Vec<(String, Vec<String>)>,
    pub description: Option<Description>,
}

impl Routes {
    /// Adds a handler at the path and methods of `P`, the type that `#[utoipa::path]` generated for it.
    pub fn with<P, H, T>(mut self, _: P, handler: H) -> Self
    where
        P: utoipa::Path,
        H: Handler<T, AppState>,
        T: 'static,
    {
        let methods = P::methods();
        for method in &methods {
            self.methods = self.methods.on(method.to_method_filter(), handler.clone());
        }
        self.at(&P::path(), &methods)
    }

    /// Sets the description to what utoipa generates for the same handlers.
    #[must_use]
    pub fn described_by(self, describe: fn() -> UtoipaMethodRouter<AppState>) -> Self {
        let description = move |document: &mut OpenApi| {
            let (schemas, paths, _) = describe();
            for (path, item) in paths.paths {
                add_path(document, path, item);
            }
            document.components.get_or_insert_with(Components::new).schemas.extend(schemas);
        };
        Self { description: Some(Box::new(description)), ..self }
    }

    fn at(mut self, path: &str, methods: &[HttpMethod]) -> Self {
        let names = methods.iter().map(|method| name(method).to_owned());
        match self.paths.iter_mut().find(|(known, _)| known == path) {
            Some((_, known)) => known.extend(names),
            None => self.paths.push((path.to_owned(), names.collect())),
        }
        self
    }
}

/// A route written out by hand, for those that exist once per kind or take any path.
/// `operation` describes it, for the document.
pub fn by_hand(
    method: HttpMethod,
    path: &str,
    operation: impl FnOnce() -> Operation + 'static,
    methods: MethodRouter<AppState>,
) -> Routes {
    let routes = Routes { methods, ..Routes::default() };
    let routes = routes.at(path, std::slice::from_ref(&method));
    let path = path.to_owned();
    let description = move |document: &mut OpenApi| {
        add_path(document, path, PathItem::new(method, operation()));
    };
    Routes { description: Some(Box::new(description)), ..routes }
}

const fn name(method: &HttpMethod) -> &'static str {
    match method {
        HttpMethod::Get => "GET",
        HttpMethod::Put => "PUT",
        HttpMethod::Post => "POST",
        HttpMethod::Delete => "DELETE",
        HttpMethod::Patch => "PATCH",
        HttpMethod::Head => "HEAD",
        HttpMethod::Options => "OPTIONS",
        HttpMethod::Trace => "TRACE",
    }
}

fn add_path(document: &mut OpenApi, path: String, item: PathItem) {
    match document.paths.paths.get_mut(&path) {
        Some(known) => known.merge_operations(item),
        None => drop(document.paths.paths.insert(path, item)),
    }
}

/// [`Routes`] of handlers that have a `#[utoipa::path]` in their module.
#[macro_export]
macro_rules! routes {
    (@path $handler:ident) => {
        $crate::route::utoipa_axum::paste! { [<__path_ $handler>] }
    };
    (@path $module:ident::$handler:ident) => {
        $crate::route::utoipa_axum::paste! { $module::[<__path_ $handler>] }
    };
    ($($($part:ident)::+),+ $(,)?) => {{
        let routes = $crate::route::Routes::default();
        $(
            let routes = routes.with($crate::routes!(@path $($part)::+), $($part)::+);
        )+
        routes.described_by(|| $crate::route::utoipa_axum::routes!($($($part)::+),+))
    }};
}
