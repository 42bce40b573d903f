//! The form that grants or revokes a role over a name prefix.

use counterfoil_proto::v1 as pb;
use maud::{Html, html};

use super::field::Field;
use super::form::Form;
use super::parse::Values;
use crate::api::viewer::Viewer;
use crate::http::query::Query;
use crate::view::filter::Choices;

const ROLES: &Choices<i32> = &[
    (pb::Role::Reader as i32, "reader", "reader"),
    (pb::Role::Trader as i32, "trader", "trader"),
    (pb::Role::Planner as i32, "planner", "planner"),
    (pb::Role::Operator as i32, "operator", "operator"),
    (pb::Role::Controller as i32, "controller", "controller"),
];

pub const PREFIX_ROLE: Form = Form {
    name: "role",
    title: "Grant or revoke a role over a name prefix",
    command: "set_prefix_role",
    fields: &[
        Field::required("change", "granted", "Change").one_of(&[(1, "grant", "Grant"), (0, "revoke", "Revoke")]),
        Field::required("principal", "principal", "Principal"),
        Field::required("role", "role", "Role").one_of(ROLES),
        Field::required("prefix", "name_prefix", "Name prefix"),
    ],
    describe,
};

fn describe(values: &Values) -> Html {
    html! {
        (values["principal"]) @if values["change"].clone().into_string() == "grant" { " will get" } @else { " will lose" }
        " the role " (values["role"]) " on the accounts at or below " (values["prefix"])
        ", including those that are created later."
    }
}

/// Renders the form, if the user is an administrator.
pub fn form(viewer: &Viewer) -> Option<Html> {
    viewer.administers().then(|| PREFIX_ROLE.render(&Query::default()))
}
