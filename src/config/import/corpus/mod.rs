//! `tests/corpus`: files that the programs' own checkers accept (`valid`) or refuse (`invalid`),
//! and our verdict on each, given without them. Where the two differ the file is a row of
//! `tests/corpus/differences.md` with the reason; a row that is no longer true fails, too.
//!
//! The real promtool and amtool verify that each file is in the right folder.

mod alertmanager;
mod rules;
mod verdicts;
