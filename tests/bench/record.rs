//! What 400 days of availability add to a real store's file, and to the snapshot that a backup encrypts.

use super::print;
use crate::harness::home;
use serde_json::json;
use std::{fs, os::unix::fs::MetadataExt as _, path::Path};
use watchkeep_base::clock::now;
use watchkeep_health::monitor::record::{KEPT_MS, KEY_BYTES, Page, Span};
use watchkeep_model::{UnixMs, maintenance::Window};
use watchkeep_store::{
    Store,
    command::{Change, Command, Space},
    testing::{PATIENCE, single},
};

const MONITORS: u64 = 10_000;
const DAY_MS: u64 = 86_400_000;

pub async fn sizes() {
    let end = UnixMs(now().0 / DAY_MS * DAY_MS);
    // With 80 outages a row is nearly full.
    for n_outages in [0, 4, 80] {
        let dir = home();
        let store = single(dir.path()).await;
        let before = measure(&store, dir.path()).await;
        let mut row_bytes = 0;
        for (number, page) in (0..).zip(Page::all(Window { start: UnixMs(end.0 - KEPT_MS), end })) {
            let mut rows: Vec<_> =
                (0..MONITORS).map(|it| (key(number, it), row(page, end, it, n_outages))).collect();
            // The recorder writes in this order, which decides how full the file's pages get.
            rows.sort();
            row_bytes += rows.iter().map(|(key, row)| key.len() + row.len()).sum::<usize>();
            let changes = rows
                .into_iter()
                .map(|(key, row)| Change::PutRow(Space::Availability, key.into(), row.into()));
            let command = Command::new("system", "", Vec::new(), changes.collect()).unwrap();
            store.write(command, PATIENCE).await.unwrap();
        }
        let after = measure(&store, dir.path()).await;
        let [file, on_disk, backup] =
            [0, 1, 2].map(|at: usize| after[at].saturating_sub(before[at]));
        print(json!({
            "figure": "availability_record_bytes", "monitors": MONITORS, "days": KEPT_MS / DAY_MS,
            "outages_in_32_days": n_outages, "rows": row_bytes, "file": file, "on_disk": on_disk, "backup": backup,
        }));
        store.close().await.unwrap();
    }
}

/// The length of the state's file, its allocated bytes, and the length of a backup.
async fn measure(store: &Store, dir: &Path) -> [u64; 3] {
    let backup = store.backup().await.unwrap().metadata().unwrap();
    let file = fs::metadata(dir.join("state.redb")).unwrap();
    [file.len(), file.blocks() * 512, backup.len()]
}

/// Like the recorder's, with ten monitors in a project.
fn key(page: u8, monitor: u64) -> Vec<u8> {
    let hashes = [monitor / 10, monitor + MONITORS, monitor + 2 * MONITORS].map(scramble);
    let key: Vec<u8> =
        [b'p', 0, page].into_iter().chain(hashes.into_iter().flat_map(u64::to_be_bytes)).collect();
    assert_eq!(key.len(), KEY_BYTES);
    key
}

/// Outages differ in time and length, since equal rows would compress to nothing.
fn row(page: Page, watermark: UnixMs, monitor: u64, n_outages: u64) -> Vec<u8> {
    let mean_up_s = (32 * DAY_MS / 1_000).checked_div(n_outages).unwrap_or(KEPT_MS / 1_000);
    let mut rest = page.until(watermark);
    let mut spans = Vec::new();
    while rest.start < rest.end {
        let is_down = spans.len() % 2 == 1;
        let mean_s = if is_down { 300 } else { mean_up_s };
        let seconds = mean_s / 2 + scramble(rest.start.0 + monitor) % mean_s;
        let end = rest.end.min(UnixMs(rest.start.0 + seconds * 1_000));
        spans.push(Span::steady(Window { end, ..rest }, is_down));
        rest.start = end;
    }
    page.encode(spans, watermark, |at| UnixMs((at.0 / DAY_MS + 1) * DAY_MS))
}

fn scramble(number: u64) -> u64 {
    let mixed = number.wrapping_mul(0x9e37_79b9_7f4a_7c15);
    (mixed ^ (mixed >> 31)).wrapping_mul(0xbf58_476d_1ce4_e5b9).rotate_left(32)
}
