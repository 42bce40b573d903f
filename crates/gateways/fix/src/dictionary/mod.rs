//! Validates incoming messages against the data dictionary that clients receive, so that the two cannot differ.

mod descriptive;
mod xml;

use std::collections::BTreeMap;
use std::iter::Peekable;
use std::sync::LazyLock;

use crate::codec::{Message, Timestamp, digits};
use crate::reject::Violation;
use crate::tags::MSG_TYPE;

/// The gateway's dictionary, in the XML format of QuickFIX.
pub const XML: &str = include_str!("../../counterfoil-FIX44.xml");

/// The parsed form of [`XML`].
pub static DICTIONARY: LazyLock<Dictionary> = LazyLock::new(|| {
    let dictionary = Dictionary::parse(XML).expect("the built-in dictionary is valid");
    Dictionary { is_ignored: descriptive::is_descriptive, ..dictionary }
});

/// The highest tag of FIX 4.4.
const STANDARD_TAG_MAX: u32 = 956;

/// The fields and messages of a FIX dialect.
#[derive(Debug)]
pub struct Dictionary {
    fields: BTreeMap<u32, Field>,
    header: Vec<Member>,
    trailer: Vec<Member>,
    messages: BTreeMap<String, Vec<Member>>,
    /// Returns whether a field is ignored. Such a field may be in any message, and its text may have any encoding.
    is_ignored: fn(u32, &[u8]) -> bool,
}

#[derive(Debug)]
struct Field {
    format: Format,
    /// The allowed values. If empty, any value is allowed.
    values: Vec<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Format {
    Integer,
    Unsigned,
    Decimal,
    Character,
    Boolean,
    Timestamp,
    Date,
    Text,
    /// Values separated by spaces.
    List,
    Data,
}

/// A field of a message or of a repeating group.
#[derive(Debug)]
struct Member {
    tag: u32,
    is_required: bool,
    /// If the field counts the entries of a repeating group: the members of each entry.
    group: Vec<Member>,
}

impl Dictionary {
    /// Returns a message's first violation. Only the header is checked if the type is standard but not in the dictionary,
    /// because such a message gets a BusinessMessageReject.
    pub fn validate(&self, message: &Message) -> Result<(), Violation> {
        let body = self.messages.get(message.msg_type());
        let is_checked = |&(tag, value): &(u32, &[u8])| {
            let is_ignored = || (self.is_ignored)(tag, value) || descriptive::repeats_order(message.msg_type(), tag);
            body.is_some_and(|body| has_member(body, tag)) || !is_ignored()
        };
        let mut fields = message.fields().filter(is_checked).peekable();
        let missing_in_header = self.section(&self.header, &mut fields, None)?;
        let missing = match body {
            Some(body) => {
                let missing_in_body = self.section(body, &mut fields, None)?;
                let missing_in_trailer = self.section(&self.trailer, &mut fields, None)?;
                if let Some((tag, _)) = fields.next() {
                    return Err(self.misplaced(tag, body));
                }
                missing_in_header.or(missing_in_body).or(missing_in_trailer)
            }
            None if is_standard(message.msg_type()) => missing_in_header,
            None => return Err(Violation::MsgType),
        };
        missing.map_or(Ok(()), |tag| Err(Violation::MissingTag(tag)))
    }

    fn misplaced(&self, tag: u32, body: &[Member]) -> Violation {
        if self.header.iter().chain(body).any(|member| member.tag == tag) {
            Violation::TagOrder(tag)
        } else if (1..=STANDARD_TAG_MAX).contains(&tag) || self.fields.contains_key(&tag) {
            Violation::TagNotInMessage(tag)
        } else {
            Violation::InvalidTag(tag)
        }
    }

    /// Consumes fields until one is not a member or `delimiter` repeats. Returns the first required tag that is missing.
    fn section<'a>(
        &self,
        members: &[Member],
        fields: &mut Peekable<impl Iterator<Item = (u32, &'a [u8])>>,
        delimiter: Option<u32>,
    ) -> Result<Option<u32>, Violation> {
        let mut present = vec![false; members.len()];
        while let Some(&(tag, value)) = fields.peek()
            && let Some(index) = members.iter().position(|member| member.tag == tag)
        {
            if std::mem::replace(&mut present[index], true) {
                if delimiter == Some(tag) {
                    break;
                }
                return Err(Violation::RepeatedTag(tag));
            }
            fields.next();
            self.check_value(tag, value)?;
            self.group(&members[index], value, fields)?;
        }
        Ok(members.iter().zip(present).find(|(member, present)| member.is_required && !present).map(|it| it.0.tag))
    }

    /// Consumes the entries of the repeating group that `counter` starts, if it starts one.
    fn group<'a>(
        &self,
        counter: &Member,
        count: &[u8],
        fields: &mut Peekable<impl Iterator<Item = (u32, &'a [u8])>>,
    ) -> Result<(), Violation> {
        let Some(delimiter) = counter.group.first().map(|member| member.tag) else { return Ok(()) };
        let mut entries = 0;
        while fields.peek().is_some_and(|field| field.0 == delimiter) {
            if let Some(tag) = self.section(&counter.group, fields, Some(delimiter))? {
                return Err(Violation::MissingTag(tag));
            }
            entries += 1;
        }
        if fields.peek().is_some_and(|field| counter.group.iter().any(|member| member.tag == field.0)) && entries == 0 {
            return Err(Violation::GroupDelimiter { group: counter.tag, delimiter });
        }
        if digits(count) == Some(entries) { Ok(()) } else { Err(Violation::GroupCount(counter.tag)) }
    }

    fn check_value(&self, tag: u32, value: &[u8]) -> Result<(), Violation> {
        let field = self.fields.get(&tag).ok_or(Violation::InvalidTag(tag))?;
        if value.is_empty() {
            return Err(Violation::EmptyValue(tag));
        }
        let is_free_text = field.format == Format::Text && field.values.is_empty() && (self.is_ignored)(tag, value);
        if field.format == Format::Data || tag == MSG_TYPE || is_free_text {
            return Ok(());
        }
        let text =
            str::from_utf8(value).ok().filter(|text| field.format.accepts(text)).ok_or(Violation::Format(tag))?;
        let is_allowed = |text: &str| field.values.is_empty() || field.values.iter().any(|allowed| allowed == text);
        let is_valid = if field.format == Format::List { text.split(' ').all(is_allowed) } else { is_allowed(text) };
        if is_valid { Ok(()) } else { Err(Violation::OutOfRange(Some(tag))) }
    }
}

fn has_member(members: &[Member], tag: u32) -> bool {
    members.iter().any(|member| member.tag == tag || has_member(&member.group, tag))
}

impl Format {
    fn accepts(self, text: &str) -> bool {
        let magnitude = text.strip_prefix('-').unwrap_or(text);
        match self {
            Self::Integer => digits(magnitude.as_bytes()).is_some(),
            Self::Unsigned => digits(text.as_bytes()).is_some(),
            Self::Decimal => {
                let (whole, fraction) = magnitude.split_once('.').unwrap_or((magnitude, ""));
                whole.len() + fraction.len() > 0 && whole.bytes().chain(fraction.bytes()).all(|it| it.is_ascii_digit())
            }
            Self::Character => text.len() == 1,
            Self::Boolean => matches!(text, "Y" | "N"),
            Self::Timestamp => Timestamp::parse(text).is_some(),
            Self::Date => Timestamp::parse_date(text).is_some(),
            Self::Text | Self::List | Self::Data => true,
        }
    }
}

/// Returns whether FIX 4.4 defines a message type.
fn is_standard(msg_type: &str) -> bool {
    match msg_type.as_bytes() {
        [single] => single.is_ascii_alphanumeric() && !b"IOU".contains(single),
        other => matches!(other, [b'A', b'A'..=b'Z'] | [b'B', b'A'..=b'H']),
    }
}
