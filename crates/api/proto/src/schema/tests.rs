//! Checks that the options in the .proto files are complete.

use prost_reflect::Kind;

use super::*;

fn fields() -> impl Iterator<Item = FieldDescriptor> {
    let messages = pool().all_messages().filter(|message| message.package_name() == PACKAGE);
    messages.flat_map(|message| message.fields().collect::<Vec<_>>())
}

#[test]
fn every_numeric_field_has_exactly_one_meaning() {
    let mut faulty = Vec::new();
    for field in fields() {
        let is_numeric =
            !matches!(field.kind(), Kind::Bool | Kind::String | Kind::Bytes | Kind::Enum(_) | Kind::Message(_));
        let options = field.options();
        let meanings = options.extensions().filter_map(|(option, value)| Meaning::from_option(option.name(), value));
        if is_numeric && meanings.count() != 1 {
            faulty.push(field.full_name().to_owned());
        }
    }
    assert!(faulty.is_empty(), "set one of unit, amount_of, price_in, refers_to and creates on {faulty:#?}");
}

#[test]
fn every_method_states_its_effect_and_its_pages() {
    for method in methods() {
        assert!(option(&method.options(), "effect").is_some(), "{} has no effect", method.name());
        let is_paged = method.output().get_field_by_name("next_page_token").is_some();
        assert_eq!(pages(&method).is_some_and(|field| field.is_list()), is_paged, "the pages of {}", method.name());
    }
}
