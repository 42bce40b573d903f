//! Idempotency keys: the options that set them, and how they are displayed.
//!
//! A binary id and a text key always have separate options, because a text key may look like a hexadecimal id.

use bytes::Bytes;

use super::context::Context;
use crate::cli::error::CliError;
use crate::client::{ClientError, accounting, id_from_hex, id_of_key, id_to_bytes, id_to_hex, key_to_bytes, random_id};
use crate::core::types::{CommandId, TextKey};

/// The idempotency key options shared by all commands.
#[derive(Debug, Clone, clap::Args)]
pub struct Key {
    /// Idempotency key, in hexadecimal or as a UUID; a retry with the same key returns the original result. It is also
    /// the id of a transfer and the client order id of an order [default: random]
    #[arg(long, value_name = "HEX", value_parser = command_id)]
    id: Option<CommandId>,
    /// Idempotency key as text of up to 128 bytes, instead of --id
    #[arg(long, value_name = "TEXT", value_parser = text_key, conflicts_with = "id")]
    key: Option<String>,
}

impl Key {
    /// Returns the id under which the ledger stores the command, if the user gave an id or a text key.
    pub fn id(&self) -> Option<CommandId> {
        self.id.or(self.key.as_deref().map(id_of_key))
    }

    /// Returns the bytes to send as the command's id: the user's id or text key, or else a new random id.
    pub fn or_random(&self) -> Bytes {
        id_or_key(self.id, self.key.as_deref()).unwrap_or_else(|| id_to_bytes(random_id()))
    }

    /// Converts the error of sending a command with the id `sent`. After a timeout the command may have been applied,
    /// so the message tells the user to retry with the same key: a new key could apply it twice.
    pub fn send_error(&self, error: ClientError, sent: &[u8]) -> CliError {
        let option = if self.key.is_some() { "the same --key".to_owned() } else { format!("--id {}", id_to_hex(sent)) };
        match error {
            ClientError::Deadline { .. } => CliError::Check(format!("{error}; retry the same command with {option}")),
            error => error.into(),
        }
    }
}

/// Parses a binary id.
pub fn command_id(text: &str) -> Result<CommandId, String> {
    id_from_hex(text).ok_or_else(|| "expected 1 to 32 hexadecimal digits, not all 0, or a UUID".to_owned())
}

/// Parses the value of `--user-data` into 16 bytes.
pub fn user_data(text: &str) -> Result<Bytes, &'static str> {
    id_from_hex(text).map(id_to_bytes).ok_or("expected 1 to 32 hexadecimal digits, not all 0")
}

/// Validates a text key.
pub fn text_key(text: &str) -> Result<String, String> {
    let error = || format!("expected a text key of 1 to {} bytes, but it has {}", TextKey::LEN_MAX, text.len());
    TextKey::new(text).map(|_| text.to_owned()).ok_or_else(error)
}

/// Encodes a reference to a command, from the values of its two alternative arguments.
pub fn id_or_key(id: Option<CommandId>, key: Option<&str>) -> Option<Bytes> {
    id.map(id_to_bytes).or(key.map(key_to_bytes))
}

/// Escapes line feeds and tabs. A key may contain them, and they would break the layout of the output.
pub fn one_line(text: &str) -> String {
    text.replace('\n', "\\n").replace('\t', "\\t")
}

/// Formats a command's text key for a terminal, or its id if it has no key.
pub fn key_or_id(key: &str, id: &[u8]) -> String {
    one_line(&accounting::key_or_id(key, id))
}

impl Context {
    /// Returns the cell for a command id. A table shows the text key instead, if there is one. CSV and XLSX output
    /// always has the id, and has the key in a column of its own.
    pub fn id_cell(&self, key: &str, id: &[u8]) -> String {
        if self.is_for_spreadsheet() { id_to_hex(id) } else { key_or_id(key, id) }
    }
}
