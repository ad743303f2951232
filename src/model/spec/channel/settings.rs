//! The fields that the settings of all kinds have, written once.

/// Declares the settings of a kind: its own fields between those that all kinds have. One that is
/// `speaking` writes messages, in a language; one that is `drawing` shows pictures in them, too. One that is
/// `calling` lets people sleep when an alert is over, unless somebody wants to hear of it.
macro_rules! settings {
    ($(#[$about:meta])* drawing $Name:ident { $($own:tt)* }) => {
        settings! {
            $(#[$about])*
            speaking $Name {
                $($own)*
                /// Whether messages have a picture of the graph of what the alert watches.
                #[serde(
                    default = "crate::spec::yes",
                    skip_serializing_if = "crate::spec::is_yes"
                )]
                pub picture: bool,
            }
        }
    };
    ($(#[$about:meta])* speaking $Name:ident { $($own:tt)* }) => {
        settings! { speaks "crate::spec::yes" $(#[$about])* $Name { $($own)* } }
    };
    ($(#[$about:meta])* calling $Name:ident { $($own:tt)* }) => {
        settings! { speaks "crate::spec::channel::no" $(#[$about])* $Name { $($own)* } }
    };
    ($(#[$about:meta])* $Name:ident { $($own:tt)* }) => {
        settings! { told "crate::spec::yes" $(#[$about])* $Name { $($own)* } }

        impl $Name {
            pub(super) const fn location(&self) -> Option<&str> {
                None
            }
        }
    };
    (speaks $resolved:tt $(#[$about:meta])* $Name:ident { $($own:tt)* }) => {
        settings! {
            told $resolved
            $(#[$about])*
            $Name {
                $($own)*
                /// What the message is written in, around the alerts' own texts.
                #[serde(
                    default,
                    skip_serializing_if = "crate::language::Language::is_default"
                )]
                pub language: crate::language::Language,
                /// Time zone of those who read it: `Europe/Berlin`. None = UTC, and in Chinese China's time.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                pub location: Option<String>,
            }
        }

        impl $Name {
            pub(super) fn location(&self) -> Option<&str> {
                self.location.as_deref()
            }
        }
    };
    (told $resolved:tt $(#[$about:meta])* $Name:ident { $($own:tt)* }) => {
        $(#[$about])*
        #[derive(
            Debug, Clone, PartialEq, serde::Serialize, serde::Deserialize, schemars::JsonSchema,
        )]
        #[serde(deny_unknown_fields)]
        pub struct $Name {
            /// For people.
            #[serde(default, skip_serializing_if = "String::is_empty")]
            pub title: String,
            /// Name of the project it belongs to: its own people change it, and only its own routes
            /// and policies use it. None = shared.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            pub project: Option<String>,
            $($own)*
            /// Whether resolved alerts are sent too.
            #[serde(default = $resolved)]
            pub send_resolved: bool,
            /// Whole exchange, in seconds: 1 to 120.
            #[serde(default = "crate::spec::channel::thirty")]
            pub timeout_seconds: u32,
            /// The most messages or calls that this channel sends in 24 hours; for channels that
            /// cost money, 100 unless set.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            pub daily_limit: Option<u32>,
        }

        impl $Name {
            pub(super) fn common(&self) -> crate::spec::channel::Common<'_> {
                crate::spec::channel::Common {
                    title: &self.title,
                    project: self.project.as_deref(),
                    send_resolved: self.send_resolved,
                    timeout_seconds: self.timeout_seconds,
                    daily_limit: self.daily_limit,
                }
            }
        }
    };
}
