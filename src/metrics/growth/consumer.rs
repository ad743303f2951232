//! Who or what uses a resource. Never a process id, so that a restart leaves it the same.

use serde::{Deserialize, Serialize};

/// Stored, and written into labels, as `KIND:NAME`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub enum Consumer {
    /// A unit of systemd.
    Service(String),
    Container(String),
    /// Processes of this name that belong to no service or container.
    Program(String),
    File(String),
    /// Deleted, but still open. The rule counts it as a file under its last name.
    DeletedFile(String),
    /// Its path ends with a slash.
    Folder(String),
    Kernel,
    /// System V segments whose creator has ended.
    SharedMemory,
}

impl Consumer {
    #[must_use]
    pub const fn kind(&self) -> &'static str {
        match self {
            Self::Service(_) => "service",
            Self::Container(_) => "container",
            Self::Program(_) => "program",
            Self::File(_) => "file",
            Self::DeletedFile(_) => "deleted_file",
            Self::Folder(_) => "folder",
            Self::Kernel => "kernel",
            Self::SharedMemory => "shared_memory",
        }
    }

    /// Empty for those of which there is only one.
    #[must_use]
    pub fn name(&self) -> &str {
        match self {
            Self::Service(name)
            | Self::Container(name)
            | Self::Program(name)
            | Self::File(name)
            | Self::DeletedFile(name)
            | Self::Folder(name) => name,
            Self::Kernel | Self::SharedMemory => "",
        }
    }

    pub(crate) const fn is_unit(&self) -> bool {
        matches!(self, Self::Service(_) | Self::Container(_))
    }

    pub(crate) fn is_within(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::File(path) | Self::Folder(path), Self::Folder(folder)) => {
                path != folder && path.starts_with(folder)
            }
            _ => false,
        }
    }
}

impl From<Consumer> for String {
    fn from(consumer: Consumer) -> Self {
        format!("{}:{}", consumer.kind(), consumer.name())
    }
}

impl TryFrom<String> for Consumer {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        let (kind, name) = text.split_once(':').ok_or("not KIND:NAME")?;
        let name = name.to_owned();
        Ok(match kind {
            "service" => Self::Service(name),
            "container" => Self::Container(name),
            "program" => Self::Program(name),
            "file" => Self::File(name),
            "deleted_file" => Self::DeletedFile(name),
            "folder" => Self::Folder(name),
            "kernel" => Self::Kernel,
            "shared_memory" => Self::SharedMemory,
            _ => return Err("unknown kind of consumer"),
        })
    }
}
