//! Forms with a file in them (`multipart/form-data`, RFC 7578): what services take pictures in.

use bytes::Bytes;
use serde_json::Value;
use watchkeep_base::random::next_u64;

/// What the picture is called there.
pub(super) const FILE: &str = "graph.png";

/// The fields of an object, texts as they are and all else as JSON, and a PNG as `name`; with the type that
/// the form is of.
pub(super) fn write(fields: &Value, name: &str, png: &Bytes) -> (String, Vec<u8>) {
    // Drawn anew each time: nothing that alerts say can end a part.
    let border = format!("{:016x}{:016x}", next_u64(), next_u64());
    let part =
        |name: &str| format!("--{border}\r\nContent-Disposition: form-data; name=\"{name}\"");
    let mut form = String::new();
    for (name, value) in fields.as_object().into_iter().flatten() {
        let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        form.push_str(&format!("{}\r\n\r\n{text}\r\n", part(name)));
    }
    let head = format!("{}; filename=\"{FILE}\"\r\nContent-Type: image/png\r\n\r\n", part(name));
    let end = format!("\r\n--{border}--\r\n");
    let form = [form.as_bytes(), head.as_bytes(), &png[..], end.as_bytes()].concat();
    (format!("multipart/form-data; boundary={border}"), form)
}
