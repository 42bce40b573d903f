//! Explains a rejection: a general sentence for its code, followed by the relevant numbers where they are available.
//!
//! The sentence is the comment on the `Rejection` value in the .proto file, so that `ctl` and the API reference agree.
//! The numbers come from [`crate::client::rejections`].

use crate::cli::{CliError, json};

/// Returns the error for a rejection. `summary` contains the rejection's code; the general sentence and `numbers` are
/// appended to it.
pub fn error(summary: &str, rejection: i32, numbers: Option<String>) -> CliError {
    let sentences: Vec<String> = json::enum_comment("Rejection", rejection).into_iter().chain(numbers).collect();
    if sentences.is_empty() {
        return CliError::Rejected(summary.to_owned());
    }
    CliError::Rejected(format!("{summary}. {}", sentences.join(" ")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::api::Rejection;

    fn text(error: CliError) -> String {
        assert_eq!(error.exit_code(), 3);
        let CliError::Rejected(text) = error else { panic!("not a rejection: {error}") };
        text
    }

    #[test]
    fn every_rejection_has_a_sentence() {
        let field = json::descriptor("CommandResult").get_field_by_name("rejection").expect("the rejection field");
        let prost_reflect::Kind::Enum(rejections) = field.kind() else { panic!("the field is not an enum") };
        for value in rejections.values() {
            let sentence = json::enum_comment("Rejection", value.number()).unwrap_or_default();
            let is_sentence = sentence.starts_with(char::is_uppercase) && sentence.ends_with('.');
            assert!(is_sentence && !sentence.contains('\n'), "{}: {sentence:?}", value.name());
        }
    }

    #[test]
    fn the_code_is_followed_by_the_sentence_and_the_numbers() {
        let frozen = i32::from(Rejection::AccountFrozen);
        assert_eq!(text(error("ACCOUNT_FROZEN", frozen, None)), "ACCOUNT_FROZEN. The account is frozen.");
        assert_eq!(text(error("CODE", frozen, Some("More.".to_owned()))), "CODE. The account is frozen. More.");
        assert_eq!(text(error("9999", 9_999, None)), "9999", "a newer node may send an unknown code");
    }
}
