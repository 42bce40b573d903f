//! The `Idempotency-Key` header (draft-ietf-httpapi-idempotency-key-header).
//!
//! The header is another way to write the text key of a request that carries one command or one operation. The gateway
//! copies it into the message, so the services see the same request in either form.

use bytes::Bytes;
use counterfoil_proto::convert::Reason;
use counterfoil_proto::keys::command_id;
use hyper::header::HeaderMap;
use prost::Message as _;
use prost_reflect::{DynamicMessage, Value};

use crate::decode::key_name;
use crate::error::HttpError;
use crate::method::Method;

/// The header's name, for documents and errors.
pub const HEADER: &str = "Idempotency-Key";
/// The header's name in a [`HeaderMap`].
pub const HEADER_LOWERCASE: &str = "idempotency-key";

/// The field that holds the key of a command or an operation.
const ID: &str = "id";
/// The request field that holds a single command.
const COMMAND: &str = "command";
/// The request field that holds a batch.
const COMMANDS: &str = "commands";

/// What the header applies to in the requests of an RPC.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KeyTarget {
    /// The request's only command.
    Command,
    /// The request itself.
    Operation,
    /// Nothing, because each command of the request has its own key.
    Batch,
}

impl KeyTarget {
    /// Returns `None` for an RPC that only reads or has no key. Such an RPC ignores the header.
    pub fn of(method: &Method) -> Option<Self> {
        let request = method.descriptor.input();
        if method.reads() {
            None
        } else if request.get_field_by_name(COMMAND).is_some() {
            Some(Self::Command)
        } else if request.get_field_by_name(COMMANDS).is_some() {
            Some(Self::Batch)
        } else {
            request.get_field_by_name(ID).and_then(|field| key_name(&field)).map(|_| Self::Operation)
        }
    }
}

/// The header of one request.
#[derive(Debug)]
pub struct KeyHeader {
    target: KeyTarget,
    /// The text key, or the reason why the header is invalid.
    key: Result<Bytes, HttpError>,
}

impl KeyHeader {
    /// Returns the header, if the request has one and its RPC does not ignore it.
    pub fn of(method: &Method, headers: &HeaderMap) -> Option<Self> {
        let mut values = headers.get_all(HEADER_LOWERCASE).iter();
        let first = values.next()?;
        let key = if values.next().is_some() { Err(malformed("specified twice")) } else { parse(first.as_bytes()) };
        Some(Self { target: KeyTarget::of(method)?, key })
    }

    /// Returns the encoded request with the header's key.
    ///
    /// # Errors
    /// Returns an error if the header is invalid, differs from the body's key, or accompanies a batch.
    pub fn apply(self, method: &Method, encoded: Vec<u8>) -> Result<Vec<u8>, HttpError> {
        if self.target == KeyTarget::Batch {
            return Err(not_allowed("is not allowed with a batch: remove the header, and keep each command's key"));
        }
        let request = DynamicMessage::decode(method.descriptor.input(), encoded.as_slice());
        let mut request = request.map_err(|error| HttpError::malformed("", &error.to_string()))?;
        let Some(Value::Bytes(id)) = id_field(&mut request, self.target) else { return Ok(encoded) };
        if id.is_empty() {
            *id = self.key?;
            return Ok(request.encode_to_vec());
        }
        if *id != self.key? {
            // The request may be a retry, whose first attempt was executed with the body's key.
            return Err(not_allowed(
                "differs from the key or id in the body: remove the header, and keep the body's key",
            ));
        }
        Ok(encoded)
    }
}

fn id_field(request: &mut DynamicMessage, target: KeyTarget) -> Option<&mut Value> {
    if target == KeyTarget::Command {
        request.get_field_by_name_mut(COMMAND)?.as_message_mut()?.get_field_by_name_mut(ID)
    } else {
        request.get_field_by_name_mut(ID)
    }
}

/// Parses a structured field string, as the draft specifies, or an unquoted value, as Stripe's clients send it.
fn parse(value: &[u8]) -> Result<Bytes, HttpError> {
    let value = value.trim_ascii();
    if !value.iter().all(|byte| (b' '..=b'~').contains(byte)) {
        return Err(malformed("must be printable ASCII: send any other key in the body"));
    }
    let key = match value.strip_prefix(b"\"") {
        Some(quoted) => unquote(quoted).ok_or_else(|| malformed("is not a single quoted string"))?,
        // A proxy may join repeated headers with commas.
        None if value.contains(&b',') => return Err(malformed("must be quoted if it contains a comma")),
        None => value.to_vec(),
    };
    match command_id(&key, "") {
        Ok(_) => Ok(key.into()),
        Err(invalid) => Err(malformed(&invalid.message).with_reason(invalid.reason.as_str())),
    }
}

/// Decodes what follows the opening quote of a string (RFC 9651, section 4.2.5). Nothing may follow the closing quote.
fn unquote(quoted: &[u8]) -> Option<Vec<u8>> {
    let (mut rest, mut text) = (quoted.iter().copied(), Vec::new());
    loop {
        match rest.next()? {
            b'"' => return rest.next().is_none().then_some(text),
            b'\\' => text.push(rest.next().filter(|byte| matches!(byte, b'"' | b'\\'))?),
            byte => text.push(byte),
        }
    }
}

fn malformed(why: &str) -> HttpError {
    HttpError::malformed(HEADER, why)
}

fn not_allowed(why: &str) -> HttpError {
    malformed(why).with_reason(Reason::NotAllowed.as_str())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::method::find;

    #[test]
    fn a_key_is_quoted_or_bare() {
        for (value, key) in [("a-1", "a-1"), (r#" "a-1" "#, "a-1"), (r#""a,\"\\ ""#, r#"a,"\ "#), ("a b;c", "a b;c")] {
            assert_eq!(parse(value.as_bytes()), Ok(Bytes::from(key)), "{value}");
        }
        let long = "k".repeat(129);
        for value in ["", r#""""#, r#""a"#, r#""a";v=1"#, r#""a", "a""#, "a, a", r#""\n""#, "é", "a\tb", &long] {
            assert!(parse(value.as_bytes()).is_err(), "{value}");
        }
    }

    #[test]
    fn the_header_applies_to_one_command_or_operation() {
        let target = |path: &str| KeyTarget::of(find(path).expect("an RPC"));
        assert_eq!(target("CommandService/Execute"), Some(KeyTarget::Command));
        assert_eq!(target("CommandService/Submit"), Some(KeyTarget::Batch));
        assert_eq!(target("OperationService/RefundTransfer"), Some(KeyTarget::Operation));
        assert_eq!(target("QueryService/GetCommandResult"), None);
        assert_eq!(target("ClusterService/UpgradeCluster"), None);
    }
}
