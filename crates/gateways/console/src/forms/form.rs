//! A form that submits one command.

use counterfoil_proto::{schema, v1 as pb};
use maud::{Html, html};
use prost_reflect::{DynamicMessage, Kind, MessageDescriptor, Value};
use tonic::Status;

use super::field::Field;
use super::parse::{self, Values};
use crate::api::client::ApiClient;
use crate::http::query::Query;

/// A command, and the fields that a user enters for it.
#[derive(Debug)]
pub struct Form {
    /// The form is submitted to `/enter/NAME`.
    pub name: &'static str,
    pub title: &'static str,
    /// The field of the message `Command`.
    pub command: &'static str,
    pub fields: &'static [Field],
    /// Renders the sentence that the user confirms.
    pub describe: fn(&Values) -> Html,
}

impl Form {
    /// Returns the message of the form's command.
    pub fn message(&self) -> MessageDescriptor {
        match schema::descriptor::<pb::Command>().get_field_by_name(self.command).map(|field| field.kind()) {
            Some(Kind::Message(message)) => message,
            _ => panic!("{} is not a command", self.command),
        }
    }

    /// Renders the form. The fields that have a value in `fixed` are hidden.
    pub fn render(&self, fixed: &Query) -> Html {
        let message = self.message();
        self.frame(&html! {
            @for field in self.fields {
                @match fixed.get(field.name) {
                    "" => { (field.input(&message, None)) }
                    value => { input type="hidden" name=(field.name) value=(value); }
                }
            }
        })
    }

    /// Renders the form's title and button around its input elements.
    pub fn frame(&self, inputs: &Html) -> Html {
        html! {
            h2 { (self.title) }
            form.sheet action=(format!("/enter/{}", self.name)) {
                (inputs)
                button { "Review" }
            }
        }
    }

    /// Returns the command that a submitted form specifies, and its description.
    ///
    /// # Errors
    /// Returns an error if a field is invalid, a name is unknown or an API call fails.
    pub async fn read(&self, client: &ApiClient, form: &Query) -> Result<(pb::command::Body, Html), Status> {
        let mut body = DynamicMessage::new(self.message());
        let values = parse::fill(client, &mut body, self.fields, form).await?;
        let mut command = DynamicMessage::new(schema::descriptor::<pb::Command>());
        command.set_field_by_name(self.command, Value::Message(body));
        let command: pb::Command = command.transcode_to().expect("a message matches its descriptor");
        Ok((command.body.expect("the body was set"), (self.describe)(&values)))
    }
}
