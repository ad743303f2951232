//! Reads the non-empty rows of Excel files. It goes cell by cell, because a tiny file can claim
//! dimensions of a million rows and columns.

use super::{encoding::composed, targets::Row};
use calamine::{DataRef, Dimensions, ExcelDateTime, Reader as _, Xlsx, XlsxError};
use std::{
    collections::BTreeMap,
    io::{Cursor, Read as _},
};

/// Largest content once unpacked, in bytes.
const UNPACKED_MAX: u64 = 128 << 20;
/// Further columns are ignored.
const COLUMNS_MAX: u32 = 512;
/// Limit on the cells that are filled from merged cells.
const MERGED_MAX: usize = 1 << 20;

/// Rows by their number from 0, each with its cells by their column.
type Cells = BTreeMap<u32, BTreeMap<u32, String>>;

/// Whether the bytes are a ZIP archive, as XLSX files are.
pub(super) fn is_zip(bytes: &[u8]) -> bool {
    bytes.starts_with(b"PK\x03\x04")
}

/// The sheets that have rows, each with its name.
///
/// # Errors
/// A message for the user.
pub(super) fn sheets(bytes: &[u8]) -> Result<Vec<(String, Vec<Row>)>, String> {
    check_size(bytes)?;
    let broken = |error: XlsxError| format!("this spreadsheet cannot be read: {error}");
    let mut book: Xlsx<_> = Xlsx::new(Cursor::new(bytes)).map_err(broken)?;
    let mut sheets = Vec::new();
    for name in book.sheet_names() {
        let mut rows = Cells::new();
        {
            // Charts are sheets, too.
            let Ok(mut cells) = book.worksheet_cells_reader(&name) else { continue };
            while let Some(cell) = cells.next_cell().map_err(broken)? {
                let (row, column) = cell.get_position();
                let text = composed(text(cell.get_value()));
                if !text.is_empty() && column < COLUMNS_MAX {
                    rows.entry(row).or_default().insert(column, text);
                }
            }
        }
        if !rows.is_empty() {
            fill_merged(&mut rows, &book.merge_cells_by_sheet_name(&name).unwrap_or_default());
            sheets.push((name, rows.into_iter().map(row).collect()));
        }
    }
    Ok(sheets)
}

/// Copies the value of each merged cell, which only its first row has, to all rows that it spans.
fn fill_merged(rows: &mut Cells, merged: &[Dimensions]) {
    let mut left = MERGED_MAX;
    for Dimensions { start: (first, column), end: (last, _) } in merged {
        let value = rows.get(first).and_then(|row| row.get(column)).cloned();
        let Some(value) = value.filter(|_| first < last) else { continue };
        for (_, row) in rows.range_mut(first + 1..=*last).take(left) {
            row.entry(*column).or_insert_with(|| value.clone());
            left -= 1;
        }
    }
}

/// Checks the unpacked size by unpacking, because an archive's declared sizes may be false.
fn check_size(bytes: &[u8]) -> Result<(), String> {
    let broken = |error: zip::result::ZipError| format!("this archive cannot be read: {error}");
    let mut archive = zip::ZipArchive::new(Cursor::new(bytes)).map_err(broken)?;
    if archive.index_for_name("xl/workbook.xml").is_none() {
        let message = match archive.index_for_name("content.xml") {
            Some(_) => "this is a LibreOffice file: save it as .xlsx or CSV",
            None => "this is an archive, not an Excel file: unpack it and import its contents",
        };
        return Err(message.to_owned());
    }
    let mut left = UNPACKED_MAX;
    for at in 0..archive.len() {
        let file = archive.by_index(at).map_err(broken)?;
        let size = std::io::copy(&mut file.take(left + 1), &mut std::io::sink());
        let size = size.map_err(|error| format!("this archive cannot be read: {error}"))?;
        left = left.checked_sub(size).ok_or("this spreadsheet is too large once unpacked")?;
    }
    Ok(())
}

fn row((at, cells): (u32, BTreeMap<u32, String>)) -> Row {
    let last = cells.keys().next_back().copied().unwrap_or(0);
    let cells = (0..=last).map(|column| cells.get(&column).cloned().unwrap_or_default());
    Row { line: at.saturating_add(1), cells: cells.collect() }
}

/// A cell as text. Whole numbers have no decimal point, so that ports parse.
fn text(value: &DataRef<'_>) -> String {
    match value {
        DataRef::Int(number) => number.to_string(),
        DataRef::Float(number) => number.to_string(),
        DataRef::String(text) | DataRef::DateTimeIso(text) | DataRef::DurationIso(text) => {
            text.trim().to_owned()
        }
        DataRef::SharedString(text) => text.trim().to_owned(),
        DataRef::Bool(truth) => truth.to_string(),
        DataRef::DateTime(moment) => date(moment),
        DataRef::Error(_) | DataRef::Empty => String::new(),
    }
}

/// Formats a date, which Excel stores as days since 1900.
fn date(moment: &ExcelDateTime) -> String {
    let (year, month, day, hour, minute, second, _) = moment.to_ymd_hms_milli();
    let date = format!("{year}-{month:02}-{day:02}");
    let time = format!("{hour:02}:{minute:02}:{second:02}");
    match moment.as_f64() {
        // `[h]:mm` is a duration, not a point in time.
        _ if moment.is_duration() => moment.to_string(),
        days if days < 1.0 => time,
        _ if time == "00:00:00" => date,
        _ => format!("{date} {time}"),
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use calamine::ExcelDateTimeType::{DateTime, TimeDelta};
    use std::io::Write as _;

    /// A workbook with one sheet of these rows of XML.
    pub(crate) fn book(rows: &str) -> Vec<u8> {
        // Merged cells come behind the rows.
        let (rows, merged) = rows.find("<mergeCells").map_or((rows, ""), |at| rows.split_at(at));
        let main = "http://schemas.openxmlformats.org/spreadsheetml/2006/main";
        let relations = "http://schemas.openxmlformats.org/package/2006/relationships";
        let office = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
        let parts = [
            (
                "_rels/.rels",
                format!(
                    r#"<Relationships xmlns="{relations}"><Relationship Id="r" Type="{office}/officeDocument" Target="xl/workbook.xml"/></Relationships>"#
                ),
            ),
            (
                "xl/workbook.xml",
                format!(
                    r#"<workbook xmlns="{main}" xmlns:r="{office}"><sheets><sheet name="Hosts" sheetId="1" r:id="s"/></sheets></workbook>"#
                ),
            ),
            (
                "xl/_rels/workbook.xml.rels",
                format!(
                    r#"<Relationships xmlns="{relations}"><Relationship Id="s" Type="{office}/worksheet" Target="worksheets/sheet1.xml"/></Relationships>"#
                ),
            ),
            (
                "xl/worksheets/sheet1.xml",
                format!(
                    r#"<worksheet xmlns="{main}"><sheetData>{rows}</sheetData>{merged}</worksheet>"#
                ),
            ),
        ];
        let mut writer = zip::ZipWriter::new(Cursor::new(Vec::new()));
        let stored = zip::write::SimpleFileOptions::default()
            .compression_method(zip::CompressionMethod::Stored);
        for (name, text) in parts {
            writer.start_file(name, stored).unwrap();
            writer.write_all(text.as_bytes()).unwrap();
        }
        writer.finish().unwrap().into_inner()
    }

    pub(crate) const HOSTS: &str = r#"<row r="2"><c r="A2" t="inlineStr"><is><t>IP地址</t></is></c><c r="C2" t="inlineStr"><is><t>端口</t></is></c></row>
        <row r="4"><c r="A4" t="inlineStr"><is><t>10.0.0.5</t></is></c><c r="C4"><v>9100</v></c></row>"#;

    #[test]
    fn rows_keep_their_numbers_and_empty_cells() {
        let sheets = sheets(&book(HOSTS)).unwrap();
        assert_eq!(sheets[0].0, "Hosts");
        let lines: Vec<(u32, String)> =
            sheets[0].1.iter().map(|row| (row.line, row.cells.join("|"))).collect();
        assert_eq!(lines, [(2, "IP地址||端口".to_owned()), (4, "10.0.0.5||9100".to_owned())]);
    }

    #[test]
    fn merged_cells_hold_for_each_of_their_rows() {
        let cell = |at: &str, text: &str| {
            format!(r#"<c r="{at}" t="inlineStr"><is><t>{text}</t></is></c>"#)
        };
        let rows = [
            [cell("A1", "Hosts of 2026"), String::new()],
            [cell("A2", "rack"), cell("B2", "ip")],
            [cell("A3", "a1"), cell("B3", "10.0.0.5")],
            [String::new(), cell("B4", "10.0.0.6")],
            [String::new(), cell("B5", "10.0.0.7")],
        ];
        let rows =
            rows.iter().zip(1..).map(|(row, n)| format!(r#"<row r="{n}">{}</row>"#, row.concat()));
        let merged = r#"<mergeCells count="2"><mergeCell ref="A1:B1"/><mergeCell ref="A3:A4"/></mergeCells>"#;
        let sheets = sheets(&book(&(rows.collect::<String>() + merged))).unwrap();
        let lines = sheets[0].1.iter().map(|row| row.cells.join("|"));
        assert_eq!(
            lines.collect::<Vec<_>>(),
            ["Hosts of 2026", "rack|ip", "a1|10.0.0.5", "a1|10.0.0.6", "|10.0.0.7"]
        );
    }

    #[test]
    fn a_sheet_of_notes_differs_from_one_of_hosts() {
        let is_prose = |rows: &str| crate::targets::is_prose(&sheets(&book(rows)).unwrap()[0].1);
        let row = |n: u8, text: &str| {
            format!(r#"<row r="{n}"><c r="A{n}" t="inlineStr"><is><t>{text}</t></is></c></row>"#)
        };
        assert!(is_prose(
            &[row(1, "Ask Ann before you edit"), row(2, "Last checked in May")].concat()
        ));
        assert!(!is_prose(&[row(1, "web-1"), row(2, "web-2")].concat()) && !is_prose(HOSTS));
    }

    #[test]
    fn a_date_is_what_the_cell_shows() {
        for (days, kind, shown) in [
            (45_356.0, DateTime, "2024-03-05"),
            (45_943.5, DateTime, "2025-10-13 12:00:00"),
            (0.75, DateTime, "18:00:00"),
            (1.5, TimeDelta, "1.5"),
        ] {
            let cell = DataRef::DateTime(ExcelDateTime::new(days, kind, false));
            assert_eq!(text(&cell), shown);
        }
    }

    #[test]
    fn a_far_cell_is_cheap_and_a_broken_archive_is_rejected() {
        let far = r#"<row r="1048576"><c r="XFD1048576"><v>1</v></c></row>"#;
        assert_eq!(sheets(&book(far)).unwrap(), []);
        assert!(sheets(b"PK\x03\x04rubbish").is_err());
    }
}
