//! Writes the values of secrets to the files that programs read them from. The files are on a file system in
//! memory, only the program's user can read them, and they are rewritten whenever a value changes. Like the
//! program, they outlive the control plane. They are emptied once the program no longer needs them.

use std::{
    collections::BTreeSet,
    fs,
    io::{self, ErrorKind},
    path::Path,
    sync::Arc,
};
use watchkeep_base::{clock::now_unix_ms, private_file, redact::Secret};
use watchkeep_model::{Kind, UnixMs, observed::Fault, secret::ReadSecretError};
use watchkeep_render::{Component, SecretWrapper, known};
use watchkeep_store::Store;

/// Decrypts a secret by its name. Errors are shown to users, and never contain the value.
pub type OpenSecret = Arc<dyn Fn(&str) -> Result<Secret<String>, ReadSecretError> + Send + Sync>;

/// Writes the files. Cheap to clone.
#[derive(Clone)]
pub struct SecretFiles {
    store: Store,
    open: OpenSecret,
}

impl SecretFiles {
    #[must_use]
    pub fn new(store: Store, open: OpenSecret) -> Self {
        Self { store, open }
    }

    /// Writes the current value of every secret that `component` needs, and returns a fault for each that is not
    /// available. A fault that is already in `before` keeps its start time. Blocking.
    #[must_use]
    pub fn fill(&self, component: &Component, before: &[Fault]) -> Vec<Fault> {
        let Some(dir) = &component.secrets_dir else { return Vec::new() };
        let mut faults = Vec::new();
        for name in &component.secrets {
            let (value, missing) = match self.value(name, component.secret_projects.get(name)) {
                Ok(value) => (value, None),
                Err(reason) => (Secret::default(), Some(reason)),
            };
            let value = match component.secret_wrappers.get(name) {
                Some(SecretWrapper { before, after }) => {
                    Secret::new([before.as_str(), value.expose().trim(), after.as_str()].concat())
                }
                None => value,
            };
            let bytes = value.expose().as_bytes();
            let written = private_file::write(&dir.join(name), bytes, reader(component));
            let reason = written.err().map(|error| format!("{}: {error}", dir.display()));
            let reason = reason.or(missing);
            faults.extend(reason.map(|reason| fault(component, name, &reason, before)));
        }
        faults
    }

    /// A project's secret is only used for that project. Admission checks this too, but two concurrent writes can
    /// each pass its check.
    fn value(&self, name: &str, project: Option<&String>) -> Result<Secret<String>, String> {
        let state = self.store.state();
        let object = state.get(Kind::Secret, name);
        let owner = object.and_then(|object| object.spec["project"].as_str());
        if owner.is_some() && owner != project.map(String::as_str) {
            return Err(format!(
                "secret `{name}` belongs to a project, and what needs it does not"
            ));
        }
        (self.open)(name).map_err(|error| error.to_string())
    }
}

fn fault(component: &Component, secret: &str, reason: &str, before: &[Fault]) -> Fault {
    let object = format!("secret/{secret}");
    let since = before.iter().find(|fault| fault.object == object).map(|fault| fault.since);
    let consequence = match component.secret_wrappers.contains_key(secret) {
        true => format!("{} is refused where it shows it", component.name),
        false if component.secret_projects.contains_key(secret) => {
            "the monitors that need it cannot log in".to_owned()
        }
        false => "scrape jobs and remote storages that need it are refused".to_owned(),
    };
    Fault {
        code: "WK-3022".into(),
        object,
        message: format!("{reason}: {consequence}"),
        since: since.unwrap_or_else(|| UnixMs(now_unix_ms())),
    }
}

/// Creates the missing files, empty: a checker needs them to exist before the change is accepted. Blocking.
///
/// # Errors
/// The folder belongs to another user, or cannot be written.
pub fn ensure(component: &Component) -> io::Result<()> {
    let Some(dir) = &component.secrets_dir else { return Ok(()) };
    let paths = component.secrets.iter().map(|name| dir.join(name));
    let mut missing = paths.filter(|path| !path.exists());
    missing.try_for_each(|path| private_file::ensure(&path, reader(component)))
}

/// Empties the files of all secrets that are not `needed`. They are not deleted, since a checker may be about to
/// look for one. Failures are left for the next call. Blocking.
pub fn sweep(dir: &Path, needed: &BTreeSet<String>) {
    for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
        let is_needed = entry.file_name().to_str().is_some_and(|name| needed.contains(name));
        if !is_needed
            && entry.metadata().is_ok_and(|metadata| metadata.is_file() && metadata.len() > 0)
        {
            let _ = fs::File::create(entry.path());
        }
    }
}

/// Removes the files of all components, once no program is running. Blocking.
pub fn remove(dir: &Path) {
    let names = known::ALL.iter().flat_map(|known| known.names);
    for dir in names.map(|name| dir.with_extension(name)).chain([dir.to_owned()]) {
        if let Err(error) = fs::remove_dir_all(&dir)
            && error.kind() != ErrorKind::NotFound
        {
            tracing::warn!(dir = %dir.display(), %error, "values of secrets cannot be removed");
        }
    }
}

fn reader(component: &Component) -> private_file::Reader {
    component.process.run_as.map(|user| (user.uid, user.gid))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{
        collections::BTreeMap,
        os::unix::fs::{MetadataExt as _, PermissionsExt as _},
    };
    use watchkeep_model::NodeId;
    use watchkeep_render::{fixture, render};
    use watchkeep_store::{
        command::{Change, Command},
        testing,
    };

    fn prometheus(dir: &Path, secrets: &[&str]) -> Component {
        let facts = watchkeep_render::NodeFacts { secrets_dir: dir.into(), ..fixture::facts() };
        let mut rendered = render(&fixture::cluster(1), NodeId(1), &facts).unwrap();
        let mut component = rendered.components.remove("prometheus").unwrap();
        component.secrets = secrets.iter().map(|name| (*name).to_owned()).collect();
        component
    }

    #[tokio::test]
    async fn files_have_the_current_values_and_unused_ones_are_emptied() {
        let home = tempfile::tempdir().unwrap();
        let store = testing::single(&home.path().join("store")).await;
        let values = BTreeMap::from([("db", "hush"), ("api", "token")]);
        let open = move |name: &str| match values.get(name) {
            Some(value) => Ok(Secret::new((*value).to_owned())),
            None => Err(ReadSecretError::NoValue(name.to_owned())),
        };
        let files = SecretFiles::new(store.clone(), Arc::new(open));
        let dir = home.path().join("secrets");
        let read = |name: &str| fs::read_to_string(dir.join(name)).unwrap();

        let component = prometheus(&dir, &["db", "api", "unset"]);
        ensure(&component).unwrap();
        assert_eq!(read("db"), "");
        let faults = files.fill(&component, &[]);
        assert_eq!([read("db"), read("api"), read("unset")], ["hush", "token", ""]);
        assert_eq!((faults.len(), faults[0].object.as_str()), (1, "secret/unset"));
        assert_eq!(fs::metadata(dir.join("db")).unwrap().mode() & 0o777, 0o600);
        assert_eq!(files.fill(&component, &faults), faults, "the same fault keeps its time");

        sweep(&dir, &prometheus(&dir, &["api"]).secrets);
        assert_eq!([read("db"), read("api")], ["", "token"]);
        remove(&dir);
        assert!(!dir.exists());
        store.close().await.unwrap();
    }

    #[tokio::test]
    async fn a_projects_secret_is_written_for_that_project_alone() {
        let home = tempfile::tempdir().unwrap();
        let store = testing::single(&home.path().join("store")).await;
        let name = "db".parse().unwrap();
        let spec = serde_json::json!({"project": "shop"});
        let changes = vec![Change::Put { kind: Kind::Secret, name, labels: BTreeMap::new(), spec }];
        let command = Command {
            request: 1,
            actor: "ann".into(),
            why: String::new(),
            at: UnixMs(1),
            preconditions: Vec::new(),
            changes,
        };
        store.write(command, std::time::Duration::from_secs(30)).await.unwrap();
        let files =
            SecretFiles::new(store.clone(), Arc::new(|_: &str| Ok(Secret::new("hush".to_owned()))));
        let dir = home.path().join("secrets");
        for (project, expected) in [(None, ""), (Some("shop"), "hush"), (Some("bank"), "")] {
            let mut component = prometheus(&dir, &["db"]);
            component.secret_projects.extend(project.map(|it| ("db".to_owned(), it.to_owned())));
            assert_eq!(files.fill(&component, &[]).is_empty(), !expected.is_empty());
            assert_eq!(fs::read_to_string(dir.join("db")).unwrap(), expected);
        }
        store.close().await.unwrap();
    }

    #[tokio::test]
    async fn a_value_is_written_inside_its_wrapper() {
        let home = tempfile::tempdir().unwrap();
        let store = testing::single(&home.path().join("store")).await;
        let open = |_: &str| Ok(Secret::new("hush\n".to_owned()));
        let files = SecretFiles::new(store.clone(), Arc::new(open));
        let dir = home.path().join("secrets");
        let mut component = prometheus(&dir, &["db"]);
        let wrapper = SecretWrapper { before: "key = `".to_owned(), after: "`\n".to_owned() };
        component.secret_wrappers.insert("db".to_owned(), wrapper);
        assert_eq!(files.fill(&component, &[]), []);
        assert_eq!(fs::read_to_string(dir.join("db")).unwrap(), "key = `hush`\n");
        store.close().await.unwrap();
    }

    #[test]
    fn a_world_writable_folder_or_a_link_is_refused() {
        let home = tempfile::tempdir().unwrap();
        let dir = home.path().join("secrets");
        fs::create_dir(&dir).unwrap();
        fs::set_permissions(&dir, fs::Permissions::from_mode(0o777)).unwrap();
        assert!(ensure(&prometheus(&dir, &["db"])).is_err());
        let link = home.path().join("link");
        std::os::unix::fs::symlink(home.path(), &link).unwrap();
        assert!(ensure(&prometheus(&link, &["db"])).is_err());
        assert!(!home.path().join("db").exists() && !dir.join("db").exists());
    }
}
