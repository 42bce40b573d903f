//! URL query strings, form bodies and path segments.

use counterfoil_proto::v1 as pb;

/// The fields of a query string or form. If a name is repeated, lookups return its first value.
#[derive(Debug, Clone, Default)]
pub struct Query(Vec<(String, String)>);

impl Query {
    /// Parses URL-encoded fields.
    pub fn read(text: &[u8]) -> Self {
        Self(form_urlencoded::parse(text).into_owned().collect())
    }

    /// Builds a query from names and values.
    pub fn of(fields: &[(&str, &str)]) -> Self {
        Self(fields.iter().map(|&(name, value)| (name.to_owned(), value.to_owned())).collect())
    }

    /// Returns a field's value without surrounding whitespace, or an empty string if the field is absent.
    pub fn get(&self, name: &str) -> &str {
        self.0.iter().find(|(other, _)| other == name).map_or("", |(_, value)| value.trim())
    }

    /// Parses a field as a number.
    pub fn number<T: std::str::FromStr>(&self, name: &str) -> Option<T> {
        self.get(name).parse().ok()
    }

    /// Returns the request for the page of a list whose token is in the field `name`.
    #[expect(clippy::unnecessary_wraps, reason = "the `page` field of an API list request is an `Option`")]
    pub fn page(&self, name: &str, size: u32) -> Option<pb::Page> {
        Some(pb::Page { size, token: self.get(name).to_owned(), descending: false })
    }

    /// Returns the URL of `path` with these fields, but with `name` set to `value`. Omits empty fields.
    pub fn with(&self, path: &str, name: &str, value: &str) -> String {
        let mut query = form_urlencoded::Serializer::new(String::new());
        for (other, value) in self.0.iter().filter(|(other, value)| other != name && !value.is_empty()) {
            query.append_pair(other, value);
        }
        if !value.is_empty() {
            query.append_pair(name, value);
        }
        let query = query.finish();
        if query.is_empty() { path.to_owned() } else { format!("{path}?{query}") }
    }
}

/// Percent-encodes text as a path segment.
pub fn in_path(text: &str) -> String {
    // `+` means a space only in a query string.
    form_urlencoded::byte_serialize(text.as_bytes()).collect::<String>().replace('+', "%20")
}

/// Decodes a percent-encoded path segment.
pub fn from_path(part: &str) -> String {
    // In a path, `+`, `&` and `=` are literal characters.
    let part = part.replace('+', "%2B").replace('&', "%26").replace('=', "%3D");
    form_urlencoded::parse(part.as_bytes()).next().map(|(text, _)| text.into_owned()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changing_a_field_keeps_the_others() {
        let query = Query::read(b"asset=7&page=a%2Bb&page=c");
        assert_eq!((query.get("page"), query.number::<u32>("asset"), query.get("none")), ("a+b", Some(7), ""));
        assert_eq!(query.with("/accounts/7", "page", "<&"), "/accounts/7?asset=7&page=%3C%26");
        assert_eq!(Query::default().with("/", "page", ""), "/");
    }

    #[test]
    fn path_segments_round_trip() {
        for text in ["L-1", "a b", "=1+1", "<script>", "50%/é&?#", "a=b&c"] {
            let part = in_path(text);
            assert!(!part.contains(['/', '?', '#', '<', ' ']), "{part}");
            assert_eq!(from_path(&part), text);
        }
    }
}
