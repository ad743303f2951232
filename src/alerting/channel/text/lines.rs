//! Fits the lines of a list. A line is left out rather than cut so far that it no longer identifies its alert.

use super::{AlertText, Room, severity};
use crate::{
    list::{Line, Role},
    text_format::TextFormat,
};

/// The room that a line is sure to get, if it is that long.
const MIN_SINGLE: usize = 40;
const MIN_HEADING: usize = 100;
const ELLIPSIS: usize = '…'.len_utf8();

/// The first `lines` that fit into `room`, and how many alerts they name.
pub(super) fn fit(
    lines: &[Line<'_>],
    text_format: TextFormat,
    room: Room,
) -> (Vec<AlertText>, usize) {
    let mut kept = Vec::new();
    let mut spare = room.all;
    let mut n_alerts = 0;
    for line in lines {
        let size = min_size(line, text_format);
        if n_alerts == room.alerts || size + room.line > spare {
            break;
        }
        spare -= size + room.line;
        n_alerts += usize::from(line.role != Role::Heading);
        kept.push((line, size));
    }
    let mut texts = Vec::new();
    for (at, &(line, size)) in kept.iter().enumerate() {
        let n_sharing = kept.len() - at;
        // A heading speaks for many lines, so it may take more than its share.
        let share = spare / if line.role == Role::Heading { n_sharing.min(4) } else { n_sharing };
        let text = cut(line, text_format, size + share);
        spare = spare + size - text_format.size_of(&text.name) - text_format.size_of(&text.about);
        texts.push(text);
    }
    (texts, n_alerts)
}

fn min_size(line: &Line<'_>, text_format: TextFormat) -> usize {
    let size = |text: &str| text_format.size_of(&text_format.whole(text));
    let enough = match &line.role {
        Role::Single => MIN_SINGLE,
        Role::Heading => MIN_HEADING,
        Role::Member(essential) => size(essential) + ELLIPSIS,
    };
    enough.min(size(line.name) + size(&line.brief))
}

pub(super) fn cut(line: &Line<'_>, text_format: TextFormat, room: usize) -> AlertText {
    // The name has priority, but some room is reserved for what distinguishes the alert from others of its name.
    let kept = text_format.size_of(&line.brief).min(room * 2 / 5);
    let name = text_format.cut(line.name, room - kept);
    let room = room.saturating_sub(text_format.size_of(&name));
    let full = text_format.whole(&line.full);
    let about =
        if text_format.size_of(&full) <= room { full } else { text_format.cut(&line.brief, room) };
    AlertText { severity: severity(line.alert), name, about, texts: Vec::new(), links: Vec::new() }
}
