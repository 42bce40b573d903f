//! A form field, and the input element that its protobuf field calls for.

use counterfoil_client::format::enum_name;
use counterfoil_proto::schema::{Entity, Meaning};
use maud::{Html, html};
use prost_reflect::{EnumDescriptor, FieldDescriptor, Kind, MessageDescriptor};

use super::units::Notation;
use crate::view::accounts::ACCOUNT_HINT;
use crate::view::filter::Choices;

const YES_OR_NO: &Choices<i32> = &[(0, "no", "No"), (1, "yes", "Yes")];

/// A form field and the field of the command that it sets.
#[derive(Debug, Clone, Copy)]
pub struct Field {
    /// The name in the form.
    pub name: &'static str,
    /// The protobuf field, such as `quantity` or `bands.static_band`.
    pub path: &'static str,
    pub label: &'static str,
    /// Whether the field may be empty, which leaves the protobuf field unset.
    pub is_optional: bool,
    /// The values of an enum or a boolean, if the form restricts or renames them. The first one is the default.
    pub choices: Option<&'static Choices<i32>>,
}

/// An entry of a drop-down field.
#[derive(Debug)]
pub struct Choice {
    pub number: i32,
    /// The value in the form.
    pub text: String,
    pub label: String,
}

impl Field {
    pub const fn required(name: &'static str, path: &'static str, label: &'static str) -> Self {
        Self { name, path, label, is_optional: false, choices: None }
    }

    pub const fn optional(name: &'static str, path: &'static str, label: &'static str) -> Self {
        Self { is_optional: true, ..Self::required(name, path, label) }
    }

    pub const fn one_of(self, choices: &'static Choices<i32>) -> Self {
        Self { choices: Some(choices), ..self }
    }

    /// Returns the protobuf field in `message`.
    pub fn descriptor(&self, message: &MessageDescriptor) -> FieldDescriptor {
        find(message, self.path).unwrap_or_else(|| panic!("{} has no field {}", message.name(), self.path))
    }

    /// Returns the entries of the field, if it is a drop-down field.
    pub fn drop_down(&self, descriptor: &FieldDescriptor) -> Option<Vec<Choice>> {
        let choices = match (self.choices, descriptor.kind()) {
            (Some(choices), _) => choices,
            (None, Kind::Bool) => YES_OR_NO,
            (None, Kind::Enum(values)) => return Some(enum_choices(&values)),
            _ => return None,
        };
        Some(
            choices
                .iter()
                .map(|&(number, text, label)| Choice { number, text: text.into(), label: label.into() })
                .collect(),
        )
    }

    /// Renders the input element. An account field suggests the entries of the `datalist` with the id `accounts`.
    pub fn input(&self, message: &MessageDescriptor, accounts: Option<&str>) -> Html {
        let descriptor = self.descriptor(message);
        let meaning = Meaning::of(&descriptor);
        let is_decimal = matches!(meaning, Some(Meaning::Amount(_) | Meaning::Price(_)));
        let list = accounts.filter(|_| meaning == Some(Meaning::Reference(Entity::Account)));
        let hint = match meaning {
            Some(Meaning::Reference(Entity::Account)) => Some(ACCOUNT_HINT),
            Some(Meaning::Reference(Entity::Asset)) => Some("Code"),
            Some(Meaning::Unit(unit)) => Notation::of(unit).map(|notation| notation.example),
            _ => None,
        };
        html! {
            label {
                (self.label) @if self.is_optional { " (optional)" }
                @if let Some(choices) = self.drop_down(&descriptor) {
                    select name=(self.name) {
                        @if self.is_optional { option value="" {} }
                        @for choice in choices { option value=(choice.text) { (choice.label) } }
                    }
                } @else {
                    input name=(self.name) placeholder=[hint] inputmode=[is_decimal.then_some("decimal")] list=[list]
                        required[!self.is_optional];
                }
            }
        }
    }
}

fn find(message: &MessageDescriptor, path: &str) -> Option<FieldDescriptor> {
    match path.split_once('.') {
        Some((first, rest)) => find(message.get_field_by_name(first)?.kind().as_message()?, rest),
        None => message.get_field_by_name(path),
    }
}

fn enum_choices(values: &EnumDescriptor) -> Vec<Choice> {
    let unspecified = values.default_value();
    let prefix = unspecified.name().trim_end_matches("_UNSPECIFIED");
    let mut choices = Vec::new();
    for value in values.values().filter(|value| *value != unspecified) {
        let text = enum_name(value.name(), prefix);
        choices.push(Choice { number: value.number(), label: text.replace('-', " "), text });
    }
    choices
}
