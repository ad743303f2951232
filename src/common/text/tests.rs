use crate::{
    Language::{En, Zh},
    generate,
};

#[test]
fn an_incomplete_entry_fails_the_build() {
    for (entry, error) in [
        ("en = 'a'", "`zh` is missing"),
        ("en = 'a {x}', zh = 'b'", "`b` lacks {x}"),
        ("en = 'a {x}', zh = 'b {y}'", "`a {x}` lacks {y}"),
        ("en = 'a {x} {y}', zh = 'b', optional = 'x'", "`b` lacks {y}"),
        ("en.one = 'a', zh = 'b'", "`en.other` is missing"),
        ("en.one = 'a', en.other = '{n} {x}', zh = '{n} {x}'", "`a` lacks {x}"),
        ("en.one = 'a', en.other = '{n} a', zh = 'b'", "`b` lacks {n}"),
        ("en = 'a {x', zh = 'b'", "`a {x` has a stray brace"),
        ("en = 'a {}', zh = 'b {}'", "`a {}` has a stray brace"),
    ] {
        let source = format!("key = {{ {entry} }}");
        assert_eq!(generate::module("area", &source), Err(format!("key: {error}")));
    }
    let page = generate::pages("WK-1234.title.en = 'a'");
    assert_eq!(page.unwrap_err(), "WK-1234: `meaning.en` is missing");
}

#[test]
fn a_value_stays_text() {
    let filled = t!(En, common.with_text, subject = "{text}", text = "{subject} {{");
    assert_eq!(filled, "{text}: {subject} {{");
}

#[test]
fn a_doubled_brace_is_one() {
    assert!(t!(En, notice.receiver_template_advice).contains("`{{ labels.NAME"));
}

#[test]
fn only_one_takes_the_singular() {
    let alerts = [0_u64, 1, 2].map(|n| t!(En, message.alerts, n));
    assert_eq!(alerts, ["0 alerts", "1 alert", "2 alerts"]);
    assert_eq!(t!(Zh, message.alerts, n = 1_usize), "1 条告警");
}
