//! The traits that convert a value to and from protobuf, and the macros that implement them from a list of fields.
//!
//! A *core type* is the type that the ledger uses for a message. The vocabulary defines it.
//!
//! A mapping names a message and, after `as`, the core type if its name differs. Each field is written as
//! `wire_name: core_name = validator(arguments)`. The core name is omitted if it is the same, and the validator is
//! omitted if the rule of the field's type applies. `fields.rs` has those rules and the shared validators.
//!
//! ```text
//! two_way! {
//!     |wire, it|
//!     CancelAllAfter { account_id: account, seconds = at_most(CancelAllAfter::SECONDS_MAX) }
//!     unmapped { while_connected };
//! }
//! ```
//!
//! These clauses may follow the fields, in this order:
//!
//! | Clause | Content |
//! | --- | --- |
//! | `incoming { … }` | Core fields that are computed from the message, `wire` |
//! | `outgoing { … }` | Message fields that are computed from the core value, `it` |
//! | `unmapped { … }` | Message fields that other code reads or sets |
//! | `check function` | A rule about several fields of the converted value |
//!
//! Each direction expands to a complete struct literal, so a field that the mapping omits does not compile.

use super::Invalid;

pub(super) type Validated<T> = Result<T, Invalid>;

/// A core type that can be built from the protobuf value `W`.
pub trait FromWire<W>: Sized {
    /// Validates and converts a value. `field` starts the path of an error, and may be empty.
    ///
    /// # Errors
    /// Returns [`Invalid`] for the first invalid field.
    fn from_wire(wire: &W, field: &str) -> Result<Self, Invalid>;
}

/// A core type that converts to the protobuf value `W`.
pub trait ToWire<W> {
    /// Converts the value.
    fn to_wire(&self) -> W;
}

/// Declares the mappings of commands and their parts, for both directions.
macro_rules! two_way {
    (|$wire:ident, $it:ident| $(
        $message:ident $(as $core:ident)? {
            $($field:ident $(: $name:ident)? $(= $validator:ident $(($($argument:expr),*))?)?),* $(,)?
        }
        $(incoming { $($incoming:tt)* })?
        $(outgoing $outgoing:tt)?
        $(unmapped $unmapped:tt)?
        $(check $check:ident)?;
    )*) => {$(
        one_way! {
            |$it| $message $(as $core)? { $($field $(: $name)?),* } $(outgoing $outgoing)? $(unmapped $unmapped)?;
        }
        two_way! {
            @from_wire $wire, $message, first!($($core,)? $message),
            $([$($name)? $field] first!($($validator,)? FromWire::from_wire)(
                &$wire.$field, stringify!($field) $($($(, $argument)*)?)?
            ),)*
            { $($($incoming)*)? } $($check)?
        }
    )*};
    // A macro call cannot be a field's name, so this second step selects the first name in each pair of brackets.
    (@from_wire $wire:ident, $message:ident, $core:ty,
        $([$name:ident $($wire_name:ident)?] $value:expr,)* { $($incoming:tt)* } $($check:ident)?
    ) => {
        impl FromWire<pb::$message> for $core {
            #[inline]
            fn from_wire($wire: &pb::$message, field: &str) -> Validated<Self> {
                let convert = || -> Validated<Self> {
                    let converted = Self { $($name: $value?,)* $($incoming)* };
                    $($check(&converted)?;)?
                    Ok(converted)
                };
                convert().map_err(|error| error.within(field))
            }
        }
        impl FromWire<Option<pb::$message>> for $core {
            #[inline]
            fn from_wire(wire: &Option<pb::$message>, field: &str) -> Validated<Self> {
                Self::from_wire(required(wire.as_ref(), field)?, field)
            }
        }
        impl FromWire<Box<pb::$message>> for $core {
            #[inline]
            fn from_wire(wire: &Box<pb::$message>, field: &str) -> Validated<Self> {
                Self::from_wire(&**wire, field)
            }
        }
    };
}

/// Declares the mappings of events and records, which are only sent. A core name may be a path, such as `left.debit`.
macro_rules! one_way {
    (|$it:ident| $(
        $message:ident $(as $core:ty)? { $($field:ident $(: $($name:ident).+)?),* $(,)? }
        $(outgoing { $($outgoing:tt)* })?
        $(unmapped { $($unmapped:ident),* $(,)? })?;
    )*) => {$(
        impl ToWire<pb::$message> for first!($($core,)? $message) {
            #[inline]
            fn to_wire(&self) -> pb::$message {
                let $it = self;
                pb::$message {
                    $($field: first!($(($it.$($name).+),)? ($it.$field)).to_wire(),)*
                    $($($unmapped: Default::default(),)*)?
                    $($($outgoing)*)?
                }
            }
        }
        impl ToWire<Option<pb::$message>> for first!($($core,)? $message) {
            #[inline]
            fn to_wire(&self) -> Option<pb::$message> {
                Some(self.to_wire())
            }
        }
        impl ToWire<Box<pb::$message>> for first!($($core,)? $message) {
            #[inline]
            fn to_wire(&self) -> Box<pb::$message> {
                Box::new(self.to_wire())
            }
        }
    )*};
}

/// Declares the mapping between a required oneof and a core enum. Each alternative is written as
/// `WireVariant(field_name): CoreVariant = validator`.
macro_rules! oneof {
    ($module:ident::$oneof:ident as $core:ident {
        $($variant:ident($field:ident): $name:ident $(= $validator:ident)?),* $(,)?
    }) => {
        impl FromWire<Option<pb::$module::$oneof>> for $core {
            #[inline]
            fn from_wire(wire: &Option<pb::$module::$oneof>, field: &str) -> Validated<Self> {
                match required(wire.as_ref(), field)? {
                    $(pb::$module::$oneof::$variant(it) => {
                        first!($($validator,)? FromWire::from_wire)(it, stringify!($field)).map(Self::$name)
                    })*
                }
            }
        }
        impl ToWire<Option<pb::$module::$oneof>> for $core {
            #[inline]
            fn to_wire(&self) -> Option<pb::$module::$oneof> {
                Some(match self { $(Self::$name(it) => pb::$module::$oneof::$variant(it.to_wire()),)* })
            }
        }
    };
}

/// Expands to its first argument. It supplies the default for an optional part of a mapping.
macro_rules! first {
    ($given:tt, $($default:tt)*) => { $given };
    ($($default:tt)*) => { $($default)* };
}

pub(super) use {first, one_way, oneof, two_way};
