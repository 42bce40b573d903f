//! Symmetric signatures, as the Standard Webhooks specification defines them.

use std::ops::RangeInclusive;

use base64::Engine as _;
use base64::prelude::{BASE64_STANDARD, BASE64_STANDARD_NO_PAD};
use ring::hmac;

const SECRET_PREFIX: &str = "whsec_";

/// The lengths of a secret that the specification allows.
const SECRET_BYTES: RangeInclusive<usize> = 24..=64;

/// The maximum number of secrets. It is limited because each secret adds a signature to the request's headers.
const SECRETS_MAX: usize = 8;

/// The signing secrets. Each signs every request, so a receiver can switch to a new one at any time.
pub struct Secrets(Vec<hmac::Key>);

impl Secrets {
    /// Parses one secret per line, and ignores empty lines.
    ///
    /// # Errors
    ///
    /// Returns the reason if the text is invalid. The reason never contains a secret.
    pub fn parse(text: &str) -> Result<Self, String> {
        let mut keys = Vec::new();
        for (number, line) in (1..).zip(text.lines().map(str::trim)).filter(|(_, line)| !line.is_empty()) {
            let secret = line
                .strip_prefix(SECRET_PREFIX)
                .and_then(|encoded| BASE64_STANDARD_NO_PAD.decode(encoded.trim_end_matches('=')).ok())
                .filter(|secret| SECRET_BYTES.contains(&secret.len()))
                .ok_or_else(|| {
                    let (min, max) = SECRET_BYTES.into_inner();
                    format!("line {number} must be {SECRET_PREFIX} followed by {min} to {max} random bytes in base64")
                })?;
            keys.push(hmac::Key::new(hmac::HMAC_SHA256, &secret));
        }
        if !(1..=SECRETS_MAX).contains(&keys.len()) {
            return Err(format!("the file must contain 1 to {SECRETS_MAX} secrets"));
        }
        Ok(Self(keys))
    }

    /// Returns the value of the `webhook-signature` header.
    pub(super) fn sign(&self, id: &str, timestamp: u64, body: &str) -> String {
        let content = format!("{id}.{timestamp}.{body}");
        let signature = |key| format!("v1,{}", BASE64_STANDARD.encode(hmac::sign(key, content.as_bytes())));
        self.0.iter().map(signature).collect::<Vec<_>>().join(" ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_secrets_are_rejected_without_being_quoted() {
        let secret = |bytes| format!("{SECRET_PREFIX}{}\r\n", BASE64_STANDARD.encode(vec![0; bytes]));
        assert_eq!(Secrets::parse(&format!("{}\n{}", secret(24), secret(64))).map(|it| it.0.len()), Ok(2));
        for (text, reason) in [
            (String::new(), "1 to 8 secrets"),
            (secret(32).repeat(9), "1 to 8 secrets"),
            (secret(23), "line 1"),
            (secret(32) + &secret(65), "line 2"),
            (secret(32).replace(SECRET_PREFIX, ""), "line 1"),
            (secret(32).replace('=', "!"), "line 1"),
        ] {
            let error = Secrets::parse(&text).err().expect(&text);
            assert!(error.contains(reason) && !error.contains("AAAA"), "{error}");
        }
    }
}
