//! Requests of remote write 1.0.

use prost::encoding::{bytes, double, string, uint64};
use watchkeep_base::clock::now_unix_ms;

/// One sample of now for each set of labels.
pub fn request<const N: usize>(
    all: impl IntoIterator<Item = [(&'static str, String); N]>,
    value: f64,
) -> Vec<u8> {
    let mut sample = Vec::new();
    double::encode(1, &value, &mut sample);
    uint64::encode(2, &now_unix_ms(), &mut sample);
    let mut request = Vec::new();
    for labels in all {
        let mut series = Vec::new();
        for (name, value) in labels {
            let mut label = Vec::new();
            string::encode(1, &name.to_owned(), &mut label);
            string::encode(2, &value, &mut label);
            bytes::encode(1, &label, &mut series);
        }
        bytes::encode(2, &sample, &mut series);
        bytes::encode(1, &series, &mut request);
    }
    snap::raw::Encoder::new().compress_vec(&request).unwrap()
}
