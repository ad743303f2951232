//! Parses the addresses in a list: hosts, ranges and URLs.

use super::range::{expand_brackets, ip_range, network};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

/// A host, with a port if the text has one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Endpoint {
    /// Without brackets.
    pub(super) host: String,
    pub(super) port: Option<u16>,
}

/// The parts of a URL that matter for a scrape.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Url {
    pub(super) endpoint: Endpoint,
    pub(super) is_https: bool,
    /// It has an explicit scheme; otherwise the job's applies.
    pub(super) has_scheme: bool,
    /// Empty where there is none.
    pub(super) path: String,
    pub(super) query: Vec<(String, String)>,
    pub(super) has_user: bool,
}

impl Endpoint {
    pub(super) fn ip(&self) -> Option<IpAddr> {
        self.host.parse().ok()
    }

    /// `host:port`, with brackets around IPv6.
    pub(super) fn with(&self, port: u16) -> String {
        let port = self.port.unwrap_or(port);
        match self.host.parse::<Ipv6Addr>() {
            Ok(ip) => format!("[{ip}]:{port}"),
            Err(_) => format!("{}:{port}", self.host),
        }
    }
}

/// Replaces the similar characters that keyboards and spreadsheets produce with ASCII: full-width characters,
/// special spaces, dashes and quotes. Removes zero-width characters.
pub(super) fn tidy(text: &str) -> String {
    let ascii = text.chars().filter_map(|c| match c {
        '\u{ff01}'..='\u{ff5e}' => char::from_u32(u32::from(c) - 0xfee0),
        '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}' | '\u{ad}' => None,
        '\u{a0}' | '\u{3000}' | '\u{2000}'..='\u{200a}' | '\u{202f}' => Some(' '),
        '。' => Some('.'),
        '\u{2010}'..='\u{2015}' | '\u{2212}' => Some('-'),
        '\u{301c}' => Some('~'),
        '“' | '”' | '„' => Some('"'),
        '‘' | '’' => Some('\''),
        c => Some(c),
    });
    ascii.collect::<String>().trim().to_owned()
}

/// Expands a text without a scheme, which may be a range, to its endpoints.
pub(super) fn endpoints(text: &str) -> Result<Vec<Endpoint>, String> {
    let text = tidy(text);
    if let Some(list) = network(&text).or_else(|| ip_range(&text)) {
        return list;
    }
    let expanded = expand_brackets(&text)?;
    expanded.iter().map(|text| endpoint(text)).collect()
}

/// Parses a single endpoint.
fn endpoint(text: &str) -> Result<Endpoint, String> {
    let shown = || text.chars().take(80).collect::<String>();
    if let Some(rest) = text.strip_prefix('[') {
        let (host, after) =
            rest.split_once(']').ok_or_else(|| format!("`{}` has no closing bracket", shown()))?;
        let ip: Ipv6Addr =
            host.parse().map_err(|_| format!("`{}` is not an IPv6 address", shown()))?;
        let port = match after.strip_prefix(':') {
            Some(port) => Some(
                port_of(port).ok_or_else(|| format!("the port of `{}` is not valid", shown()))?,
            ),
            None if after.is_empty() => None,
            None => return Err(format!("`{}` is not an address", shown())),
        };
        return Ok(Endpoint { host: ip.to_string(), port });
    }
    if let Some((ip, bits)) = text.split_once('/')
        && let (Ok(ip), Ok(bits @ 0..=128)) = (ip.parse::<Ipv6Addr>(), bits.parse::<u8>())
    {
        if bits < 128 && u128::from(ip) << bits == 0 {
            return Err(format!("`{}` is a network, not a host", shown()));
        }
        return Ok(Endpoint { host: ip.to_string(), port: None });
    }
    if let Ok(ip) = text.parse::<Ipv6Addr>() {
        // `2001:db8::11:9100` is an address, and perhaps was meant as one with a port.
        let last = text.rsplit(':').next().unwrap_or_default();
        if ["9090", "9093", "9100", "9104", "9113", "9115", "9121", "9182", "9187", "9256", "8080"]
            .contains(&last)
        {
            let head = text.trim_end_matches(last).trim_end_matches(':');
            return Err(format!(
                "`{}` could be an address with or without a port; write [{head}]:{last} or \
                 [{text}]",
                shown()
            ));
        }
        return Ok(Endpoint { host: ip.to_string(), port: None });
    }
    let (host, port) = match text.rsplit_once(':') {
        Some((host, port)) => {
            let wrong = || format!("`{}` needs a port from 1 to 65535 after its colon", shown());
            (host, Some(port_of(port).ok_or_else(wrong)?))
        }
        None => (text, None),
    };
    Ok(Endpoint { host: host_of(host)?, port })
}

/// Validates a host name or IPv4 address. International names are converted to punycode.
fn host_of(text: &str) -> Result<String, String> {
    let shown = || text.chars().take(80).collect::<String>();
    let text = text.strip_suffix('.').unwrap_or(text);
    let is_numeric = text.bytes().all(|b| b.is_ascii_digit() || b == b'.');
    if is_numeric && text.parse::<Ipv4Addr>().is_err() {
        return Err(format!("`{}` is not an IPv4 address: four numbers from 0 to 255", shown()));
    }
    if text.is_ascii() {
        let allowed = |b: u8| b.is_ascii_alphanumeric() || matches!(b, b'.' | b'-' | b'_');
        let is_valid = (1..=253).contains(&text.len())
            && text.bytes().all(allowed)
            && text.bytes().any(|b| b.is_ascii_alphanumeric());
        return if is_valid {
            Ok(text.to_owned())
        } else {
            Err(format!("`{}` is not a host", shown()))
        };
    }
    let is_plausible = text.contains('.') && !text.contains(char::is_whitespace);
    let ascii = is_plausible.then(|| idna::domain_to_ascii(text).ok()).flatten();
    ascii.filter(|ascii| !ascii.is_empty()).ok_or_else(|| format!("`{}` is not a host", shown()))
}

/// Whether a text is certainly an address and not a word: an IP, anything with a port, or a URL.
pub(super) fn looks_like_address(text: &str) -> bool {
    let is_sure = |endpoint: &Endpoint| endpoint.ip().is_some() || endpoint.port.is_some();
    url(text).is_some() || endpoints(text).is_ok_and(|endpoints| endpoints.iter().any(is_sure))
}

/// A port as spreadsheets write it: `9,100`, `9100.0`, `9100/tcp`.
pub(super) fn port_of(text: &str) -> Option<u16> {
    let text = tidy(text).to_ascii_lowercase();
    let text = text.trim_start_matches(':').trim_end_matches("/tcp").replace([' ', '\''], ",");
    let digits = match text.split_once([',', '.']) {
        None => text,
        // A thousands separator is followed by three digits; a decimal point only by zeros.
        Some((head, tail)) if !head.is_empty() && tail.len() == 3 && head.len() <= 2 => {
            format!("{head}{tail}")
        }
        Some((head, tail)) if !tail.is_empty() && tail.bytes().all(|b| b == b'0') => {
            head.to_owned()
        }
        Some(_) => return None,
    };
    let is_plain = !digits.is_empty() && digits.bytes().all(|b| b.is_ascii_digit());
    digits.parse().ok().filter(|port| is_plain && *port != 0)
}

/// The ports in one cell. Fails if there are none, or if the text is ambiguous.
pub(super) fn ports_of(text: &str) -> Result<Vec<u16>, String> {
    let tidied = tidy(text);
    if let Some((one, other)) = one_or_two(&tidied) {
        return Err(format!(
            "`{text}` could be the ports {one} and {other}, or the port {one}{other}: write \
             `{one}/{other}` or `{one}{other}`"
        ));
    }
    if let Some(port) = port_of(&tidied) {
        return Ok(vec![port]);
    }
    let parts = tidied.split([',', ';', ' ', '/', '|', '、', '\n']).filter(|part| !part.is_empty());
    let ports = parts.map(port_of).collect::<Option<Vec<u16>>>().filter(|ports| !ports.is_empty());
    ports.ok_or_else(|| format!("`{text}` is not a port from 1 to 65535"))
}

/// Detects ambiguity: `22,443` is two ports, or one with a thousands separator. `80,443` cannot be one, `10,050` cannot be two,
/// and nobody monitors the port 9 of `9,100`.
fn one_or_two(text: &str) -> Option<(&str, &str)> {
    let (one, other) = text.trim_end_matches("/tcp").split_once([',', ' '])?;
    let is_number = |part: &str| {
        part.bytes().all(|b| b.is_ascii_digit()) && !part.starts_with('0') && !part.is_empty()
    };
    let is_either = (one.len(), other.len()) == (2, 3) && is_number(one) && is_number(other);
    (is_either && format!("{one}{other}").parse::<u16>().is_ok()).then_some((one, other))
}

/// `10.0.0.5:9100/metrics`, as browsers show it.
fn has_path(text: &str) -> bool {
    text.split_once('/').is_some_and(|(host, path)| {
        path.starts_with(|c: char| c.is_ascii_alphabetic())
            && !["tcp", "udp"].contains(&path)
            && endpoint(host).is_ok_and(|endpoint| endpoint.port.is_some())
    })
}

/// Reads `http://…` and `https://…`, and what has a port and a path; `None` for everything else.
pub(super) fn url(text: &str) -> Option<Result<Url, String>> {
    let text = tidy(text);
    let named = text.split_once("://");
    let (scheme, rest) = named.or_else(|| has_path(&text).then_some(("http", text.as_str())))?;
    let is_https = match scheme.to_ascii_lowercase().as_str() {
        "http" => false,
        "https" => true,
        _ => return Some(Err(format!("`{scheme}://` cannot be scraped: use http or https"))),
    };
    let rest = rest.split('#').next().unwrap_or_default();
    let end = rest.find(['/', '?']).unwrap_or(rest.len());
    let (authority, tail) = rest.split_at(end);
    let (path, query) = tail.split_once('?').unwrap_or((tail, ""));
    let (user, host) =
        authority.rsplit_once('@').map_or((None, authority), |(user, host)| (Some(user), host));
    let decode = |text: &str| {
        percent_encoding::percent_decode_str(&text.replace('+', " "))
            .decode_utf8_lossy()
            .into_owned()
    };
    let pairs = query.split('&').filter(|pair| !pair.is_empty());
    let query = pairs.map(|pair| {
        let (name, value) = pair.split_once('=').unwrap_or((pair, ""));
        (decode(name), decode(value))
    });
    let port = if is_https { 443 } else { 80 };
    Some(endpoint(host).map(|endpoint| Url {
        endpoint: Endpoint { port: endpoint.port.or(Some(port)), ..endpoint },
        is_https,
        has_scheme: named.is_some(),
        path: path.to_owned(),
        query: query.collect(),
        has_user: user.is_some(),
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Vec<String> {
        endpoints(text)
            .unwrap_or_else(|e| panic!("{text}: {e}"))
            .iter()
            .map(|it| it.with(9100))
            .collect()
    }

    #[test]
    fn one_address_in_every_spelling() {
        for (text, expected) in [
            ("10.0.0.5", "10.0.0.5:9100"),
            ("10.0.0.5:9104", "10.0.0.5:9104"),
            ("web-1.lan.", "web-1.lan:9100"),
            ("2001:db8::11", "[2001:db8::11]:9100"),
            ("[2001:DB8:0::11]:80", "[2001:db8::11]:80"),
            ("[::1]", "[::1]:9100"),
            ("１０．０．０．５：９１０４", "10.0.0.5:9104"),
            ("\u{200b}10.0.0.5\u{a0}", "10.0.0.5:9100"),
            ("bücher.example:80", "xn--bcher-kva.example:80"),
            ("例子.测试", "xn--fsqu00a.xn--0zwm56d:9100"),
            ("10.0.0.5/24", "10.0.0.5:9100"),
            ("10.0.0.5/8:9104", "10.0.0.5:9104"),
            ("2001:db8::11/64", "[2001:db8::11]:9100"),
        ] {
            assert_eq!(read(text), [expected], "{text}");
        }
        for bad in [
            "",
            "10.0.0.300",
            "a:0",
            "a:99999",
            "a b",
            "a/b",
            "[x]:1",
            "[::1",
            "2001:db8::11:9100",
            "李娜",
            "---",
            "2001:db8::/64",
            "10.0.0.5-",
            "10.0.0.5-300",
            "10.0.0.5-9100",
        ] {
            assert!(endpoints(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn ranges_are_expanded() {
        assert_eq!(read("10.0.0.8-10:1"), ["10.0.0.8:1", "10.0.0.9:1", "10.0.0.10:1"]);
        assert_eq!(read("10.0.0.255-10.0.1.0"), ["10.0.0.255:9100", "10.0.1.0:9100"]);
        assert_eq!(read("10．0．0．8～9"), ["10.0.0.8:9100", "10.0.0.9:9100"]);
        assert_eq!(read("10.0.0.5-gw"), ["10.0.0.5-gw:9100"]);
        assert_eq!(read("10.0.0.4/30:9256"), ["10.0.0.5:9256", "10.0.0.6:9256"]);
        assert_eq!(read("192.168.255.254/31").len(), 2);
        assert_eq!(read("db[08-10].lan"), ["db08.lan:9100", "db09.lan:9100", "db10.lan:9100"]);
        assert_eq!(read("r{1..2}n[1:2]:80"), ["r1n1:80", "r1n2:80", "r2n1:80", "r2n2:80"]);
        for bad in
            ["10.0.0.9-5", "10.0.0.0/8", "db[20-01]", "db[1-99999]", "db[1-]", "10.0.0.1-10.9.0.0"]
        {
            assert!(endpoints(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn ports_come_from_spreadsheets_too() {
        for text in
            ["9100", "9,100", "9.100", "9100.0", "9100,00", " 9100 ", "9100/tcp", ":9100", "9 100"]
        {
            assert_eq!(ports_of(text), Ok(vec![9100]), "{text}");
        }
        for (text, ports) in [
            ("9100,9104", vec![9100, 9104]),
            ("9100/9104", vec![9100, 9104]),
            ("80,8080", vec![80, 8080]),
            ("80,443", vec![80, 443]),
            ("22, 443", vec![22, 443]),
            ("22/443", vec![22, 443]),
            ("22,443,8080", vec![22, 443, 8080]),
            ("10,050", vec![10050]),
        ] {
            assert_eq!(ports_of(text), Ok(ports), "{text}");
        }
        for either in ["22,443", "22 443", "10,250"] {
            assert!(ports_of(either).unwrap_err().contains("could be the ports"), "{either}");
        }
        for bad in ["", "0", "65536", "9.10E+03", "x", "9100.5", "-1"] {
            assert!(ports_of(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn a_url_is_split_into_its_parts() {
        let url = url("https://u:p@10.0.0.5/probe?target=a%20b&x").unwrap().unwrap();
        assert_eq!(
            (url.endpoint.with(1), url.is_https, url.path.as_str()),
            ("10.0.0.5:443".into(), true, "/probe")
        );
        assert_eq!(
            url.query,
            [("target".to_owned(), "a b".to_owned()), ("x".into(), String::new())]
        );
        assert!(
            url.has_user && super::url("a:1").is_none() && super::url("ftp://a").unwrap().is_err()
        );
        let url = super::url("web01:9100/metrics").unwrap().unwrap();
        assert_eq!((url.endpoint.with(1), url.path.as_str()), ("web01:9100".into(), "/metrics"));
        assert!(!url.has_scheme && super::url("web01:9100/tcp").is_none());
    }
}
