//! Parses `multipart/form-data` (RFC 7578), in which browsers submit forms that contain files.

use memchr::memmem;

/// The maximum number of fields in a form.
const FIELDS_MAX: usize = 64;

/// A field of a form.
#[derive(Debug, PartialEq, Eq)]
pub struct Field<'a> {
    pub name: &'a str,
    /// The name of the file, if the field is a file input. It is empty if the user chose no file.
    pub file_name: Option<&'a str>,
    pub content: &'a [u8],
}

/// Returns the boundary in a `Content-Type` header, or `None` if the body is not a multipart form.
pub fn boundary(content_type: &str) -> Option<&str> {
    let mut parameters = content_type.strip_prefix("multipart/form-data")?.split(';');
    let boundary = parameters.find_map(|it| it.trim().strip_prefix("boundary="))?.trim_matches('"');
    (!boundary.is_empty()).then_some(boundary)
}

/// Returns the fields of a form, or `None` if it is malformed, incomplete or has too many fields.
pub fn fields<'a>(body: &'a [u8], boundary: &str) -> Option<Vec<Field<'a>>> {
    let delimiter = format!("\r\n--{boundary}");
    let mut rest = body.strip_prefix(&delimiter.as_bytes()[2..])?;
    let mut fields = Vec::new();
    while !rest.starts_with(b"--") {
        let (part, after) = rest.split_at(memmem::find(rest, delimiter.as_bytes())?);
        let (headers, content) = part.split_at(memmem::find(part, b"\r\n\r\n")?);
        let is_disposition = |line: &&str| line.to_ascii_lowercase().starts_with("content-disposition:");
        let disposition = std::str::from_utf8(headers).ok()?.split("\r\n").find(is_disposition)?;
        // Browsers percent-encode the quotes in a name, so the next quote ends it.
        let parameter = |start: &str| Some(disposition.split_once(start)?.1.split_once('"')?.0);
        fields.push(Field {
            name: parameter(" name=\"")?,
            file_name: parameter(" filename=\""),
            content: &content[4..],
        });
        if fields.len() > FIELDS_MAX {
            return None;
        }
        rest = &after[delimiter.len()..];
    }
    Some(fields)
}

#[cfg(test)]
mod tests {
    use super::*;

    const FORM: &[u8] = b"--B\r\nContent-Disposition: form-data; name=\"plant\"\r\n\r\n\r\n\
        --B\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a; b.csv\"\r\nContent-Type: text/csv\r\n\r\n\
        \xff,--B\r\n\r\n1\r\n\r\n--B--\r\n";

    #[test]
    fn files_keep_every_byte() {
        assert_eq!(boundary("multipart/form-data; boundary=\"B\""), Some("B"));
        let expected = vec![
            Field { name: "plant", file_name: None, content: b"" },
            Field { name: "file", file_name: Some("a; b.csv"), content: b"\xff,--B\r\n\r\n1\r\n" },
        ];
        assert_eq!(fields(FORM, "B"), Some(expected));
    }

    #[test]
    fn a_truncated_or_oversized_form_is_invalid() {
        for length in 0..FORM.len() - 2 {
            assert_eq!(fields(&FORM[..length], "B"), None, "{length}");
        }
        let many = "--B\r\nContent-Disposition: form-data; name=\"a\"\r\n\r\n\r\n".repeat(FIELDS_MAX + 1) + "--B--";
        assert_eq!(fields(many.as_bytes(), "B"), None);
    }
}
