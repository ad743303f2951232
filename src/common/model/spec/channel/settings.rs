//! The fields that the settings of all kinds have, written once.

/// Declares the settings of a kind: its own fields, and those that all kinds have. A `localized` kind also has `language`
/// and `location`, and one `with_pictures` has these and `picture`. A `voice` kind is `localized`, but by default does not
/// call anybody when an alert ends.
macro_rules! settings {
    ($(#[$about:meta])* with_pictures $Name:ident { $($own:tt)* }) => {
        settings! {
            $(#[$about])*
            localized $Name {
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
    ($(#[$about:meta])* localized $Name:ident { $($own:tt)* }) => {
        settings! { with_language "crate::spec::yes" $(#[$about])* $Name { $($own)* } }
    };
    ($(#[$about:meta])* voice $Name:ident { $($own:tt)* }) => {
        settings! { with_language "crate::spec::channel::no" $(#[$about])* $Name { $($own)* } }
    };
    ($(#[$about:meta])* $Name:ident { $($own:tt)* }) => {
        settings! { common "crate::spec::yes" $(#[$about])* $Name { $($own)* } }

        impl $Name {
            pub(super) const fn location(&self) -> Option<&str> {
                None
            }
        }
    };
    (with_language $resolved:tt $(#[$about:meta])* $Name:ident { $($own:tt)* }) => {
        settings! {
            common $resolved
            $(#[$about])*
            $Name {
                $($own)*
                /// The language of the message, apart from the alerts' own texts.
                #[serde(
                    default,
                    skip_serializing_if = "crate::language::Language::is_default"
                )]
                pub language: crate::language::Language,
                /// The readers' time zone: `Europe/Berlin`. By default UTC, or China's time for messages in Chinese.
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
    (common $resolved:tt $(#[$about:meta])* $Name:ident { $($own:tt)* }) => {
        $(#[$about])*
        #[derive(
            Debug, Clone, PartialEq, serde::Serialize, serde::Deserialize, schemars::JsonSchema,
        )]
        #[serde(deny_unknown_fields)]
        pub struct $Name {
            /// Display name.
            #[serde(default, skip_serializing_if = "String::is_empty")]
            pub title: String,
            /// The project that owns it: its members may change it, and only its routes and policies may use it.
            /// None = shared.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            pub project: Option<String>,
            $($own)*
            /// Whether resolved alerts are sent too.
            #[serde(default = $resolved)]
            pub send_resolved: bool,
            /// Timeout for a whole request with its response, in seconds: 1 to 120.
            #[serde(default = "crate::spec::channel::thirty")]
            pub timeout_seconds: u32,
            /// The most messages or calls that this channel sends in 24 hours; for channels that
            /// cost money, 100 unless set.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            pub daily_limit: Option<u32>,
            /// What its messages say of what has grown or changed on a machine. Unless set, `paths`; in a channel from
            /// before that feature, `names`.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            pub findings: Option<crate::spec::channel::FindingDetail>,
        }

        impl $Name {
            pub(super) fn common(&self) -> crate::spec::channel::Common<'_> {
                crate::spec::channel::Common {
                    title: &self.title,
                    project: self.project.as_deref(),
                    send_resolved: self.send_resolved,
                    timeout_seconds: self.timeout_seconds,
                    daily_limit: self.daily_limit,
                    findings: self.findings,
                }
            }
        }
    };
}
