//! `multipart/form-data` (RFC 7578), for uploading pictures.

use bytes::Bytes;
use serde_json::Value;
use watchkeep_base::random::next_u64;

/// The file name of the picture.
pub(super) const FILE: &str = "graph.png";

/// Encodes the fields of an object (strings as they are, other values as JSON) and a PNG as field `name`.
/// Returns the content type and the body.
pub(super) fn write(fields: &Value, name: &str, png: &Bytes) -> (String, Vec<u8>) {
    // Random each time, so that no text of an alert can end a part.
    let boundary = format!("{:016x}{:016x}", next_u64(), next_u64());
    let part =
        |name: &str| format!("--{boundary}\r\nContent-Disposition: form-data; name=\"{name}\"");
    let mut form = String::new();
    for (name, value) in fields.as_object().into_iter().flatten() {
        let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        form.push_str(&format!("{}\r\n\r\n{text}\r\n", part(name)));
    }
    let head = format!("{}; filename=\"{FILE}\"\r\nContent-Type: image/png\r\n\r\n", part(name));
    let end = format!("\r\n--{boundary}--\r\n");
    let form = [form.as_bytes(), head.as_bytes(), &png[..], end.as_bytes()].concat();
    (format!("multipart/form-data; boundary={boundary}"), form)
}
