//! Pagination of reports. A token holds the pinned sequence, the end of the previous page, and a digest of both and of
//! the query. The digest detects mistakes, not forgery, so the numbers in a token remain untrusted.

use prost::Message;

use counterfoil_core::digest::hash64;
use counterfoil_core::types::Sequence;
use counterfoil_proto::convert::{Invalid, Reason, request};
use counterfoil_proto::v1 as pb;

/// The number of hexadecimal digits per number in a token.
const WORD_DIGITS: usize = 16;
/// The count of numbers in a token: the pinned sequence, the cursor and the digest.
const TOKEN_WORDS: usize = 5;

/// The content of a page token.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Bookmark {
    /// The ledger's sequence when the first page was read.
    pub pinned: Sequence,
    /// The end of the previous page. Each report defines the meaning of the numbers.
    pub cursor: [u64; 3],
}

/// A validated request for a page of a report.
#[derive(Debug, Clone, Copy)]
pub struct ReportPage {
    /// The maximum number of items.
    pub size: usize,
    /// Whether to list the items in reverse order.
    pub descending: bool,
    /// `None` for the first page.
    pub after: Option<Bookmark>,
    /// A digest of the report's name and filters.
    query: u64,
}

impl ReportPage {
    /// Validates a page request. `filters` is the report's request without its page and consistency.
    pub fn of(
        wire: Option<&pb::Page>,
        report: &str,
        filters: &impl Message,
        (size_default, size_max): (usize, usize),
    ) -> Result<Self, Invalid> {
        let wire = wire.cloned().unwrap_or_default();
        let size = request::size(wire.size, "page.size", size_default, size_max)?;
        let query = hash64(&[report.as_bytes(), &filters.encode_to_vec()].concat());
        let page = Self { size, descending: wire.descending, after: None, query };
        let after = (!wire.token.is_empty()).then(|| page.read_token(&wire.token)).transpose()?;
        Ok(Self { after, ..page })
    }

    /// Returns the token for the page that follows `end`.
    pub fn token(&self, end: Bookmark) -> String {
        let Bookmark { pinned: Sequence(pinned), cursor: [first, second, third] } = end;
        let digest = [self.query, self.descending.into(), pinned, first, second, third].map(u64::to_le_bytes);
        [pinned, first, second, third, hash64(digest.as_flattened())].map(|word| format!("{word:016x}")).concat()
    }

    fn read_token(&self, text: &str) -> Result<Bookmark, Invalid> {
        let malformed = || Invalid::new("page.token", Reason::Malformed, "is not a valid page token");
        if text.len() != TOKEN_WORDS * WORD_DIGITS || !text.bytes().all(|byte| byte.is_ascii_hexdigit()) {
            return Err(malformed());
        }
        let word =
            |index| u64::from_str_radix(&text[index * WORD_DIGITS..][..WORD_DIGITS], 16).map_err(|_| malformed());
        let bookmark = Bookmark { pinned: Sequence(word(0)?), cursor: [word(1)?, word(2)?, word(3)?] };
        if self.token(bookmark) != text {
            return Err(Invalid::not_allowed("page.token", "belongs to another report, filter or direction"));
        }
        Ok(bookmark)
    }
}
