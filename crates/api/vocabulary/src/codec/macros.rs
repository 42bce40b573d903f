//! The macros that declare encodable types.

/// Declares an integer newtype that implements `Encode`, `Decode` and `Display`.
#[macro_export]
macro_rules! newtype {
    ($(#[$meta:meta])* $vis:vis struct $name:ident($int:ty);) => {
        $(#[$meta])*
        #[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
        $vis struct $name(pub $int);

        impl $crate::codec::Encode for $name {
            #[inline]
            fn encode<O: $crate::codec::Output>(&self, out: &mut O) {
                self.0.encode(out);
            }
        }
        impl $crate::codec::Decode for $name {
            const BYTES_MIN: usize = size_of::<$int>();

            #[inline]
            fn decode<I: $crate::codec::Input>(input: &mut I) -> Result<Self, $crate::codec::DecodeError> {
                <$int>::decode(input).map(Self)
            }
        }
        impl std::fmt::Display for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                self.0.fmt(f)
            }
        }
    };
}

/// Declares a struct that is encoded as its fields, in order. Numbered [optional fields](super::optional) may follow
/// in an `optional { … }` section. The fields of a `form { … }` section are not encoded: they select a
/// [`Form`](super::Form).
#[macro_export]
macro_rules! record {
    ($(#[$meta:meta])* $vis:vis struct $name:ident {
        $($(#[$field_meta:meta])* $field_vis:vis $field:ident: $ty:ty,)*
    } $(optional {
        $($(#[$optional_meta:meta])* $number:literal => $optional_vis:vis $optional:ident: $optional_ty:ty,)*
    })? $(form {
        $($(#[$form_meta:meta])* $form_vis:vis $form:ident: $form_ty:ty,)*
    })?) => {
        $(#[$meta])*
        #[derive(Debug, Clone, PartialEq, Eq)]
        $vis struct $name {
            $($(#[$field_meta])* $field_vis $field: $ty,)*
            $($($(#[$optional_meta])* $optional_vis $optional: $optional_ty,)*)?
            $($($(#[$form_meta])* $form_vis $form: $form_ty,)*)?
        }

        #[allow(unused_variables)]
        impl $crate::codec::Encode for $name {
            fn encode<O: $crate::codec::Output>(&self, out: &mut O) {
                $($crate::codec::Encode::encode(&self.$field, out);)*
            }

            #[inline]
            fn has_optional(&self) -> bool {
                false $(|| $crate::codec::Encode::has_optional(&self.$field))*
                    $($(|| $crate::codec::optional::is_set(&self.$optional))*)?
            }

            fn encode_optional<O: $crate::codec::Output>(&self, out: &mut O) {
                $($crate::codec::Encode::encode_optional(&self.$field, out);)*
                $($($crate::codec::optional::put_field($number, &self.$optional, out);)*)?
            }
        }
        #[allow(unused_variables)]
        impl $crate::codec::Decode for $name {
            const BYTES_MIN: usize = 0 $(+ <$ty as $crate::codec::Decode>::BYTES_MIN)*;
            const OPTIONAL_FIELDS: u128 = $crate::codec::optional::distinct(&[
                $(<$ty as $crate::codec::Decode>::OPTIONAL_FIELDS,)* $($(1 << $number,)*)?
            ]);

            fn decode<I: $crate::codec::Input>(input: &mut I) -> Result<Self, $crate::codec::DecodeError> {
                Ok(Self {
                    $($field: $crate::codec::Decode::decode(input)?,)*
                    $($($optional: Default::default(),)*)?
                    $($($form: Default::default(),)*)?
                })
            }

            fn decode_optional<I: $crate::codec::Input>(
                &mut self,
                next: &mut u8,
                input: &mut I,
            ) -> Result<(), $crate::codec::DecodeError> {
                $($crate::codec::Decode::decode_optional(&mut self.$field, next, input)?;)*
                $($($crate::codec::optional::take_field($number, &mut self.$optional, next, input)?;)*)?
                Ok(())
            }
        }
    };
}

/// Declares a fieldless enum. Each variant has a stable number, which is used on disk and on the wire.
#[macro_export]
macro_rules! numbered {
    ($(#[$meta:meta])* $vis:vis enum $name:ident {
        $($(#[$variant_meta:meta])* $variant:ident = $number:literal,)*
    }) => {
        $(#[$meta])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[repr(u8)]
        $vis enum $name { $($(#[$variant_meta])* $variant = $number,)* }

        impl $name {
            /// All variants, in numeric order.
            pub const ALL: &'static [Self] = &[$(Self::$variant,)*];

            /// Returns the stable number of this variant.
            #[must_use]
            #[inline]
            pub const fn number(self) -> u8 {
                self as u8
            }

            /// Returns the variant with this number.
            #[must_use]
            #[inline]
            pub const fn from_number(number: u8) -> Option<Self> {
                match number {
                    $($number => Some(Self::$variant),)*
                    _ => None,
                }
            }
        }
        impl $crate::codec::Encode for $name {
            #[inline]
            fn encode<O: $crate::codec::Output>(&self, out: &mut O) {
                out.put(&[self.number()]);
            }
        }
        impl $crate::codec::Decode for $name {
            const BYTES_MIN: usize = 1;

            #[inline]
            fn decode<I: $crate::codec::Input>(input: &mut I) -> Result<Self, $crate::codec::DecodeError> {
                let number = u8::decode(input)?;
                Self::from_number(number)
                    .ok_or($crate::codec::DecodeError::UnknownTag(stringify!($name), number))
            }
        }
    };
}

/// Declares an enum whose variants each hold one value, encoded as a stable tag byte followed by the value. A
/// `forms { … }` section gives a tag and a name to each other [`Form`](super::Form) of a variant.
#[macro_export]
macro_rules! tagged {
    ($(#[$meta:meta])* $vis:vis enum $name:ident {
        $($(#[$variant_meta:meta])* $tag:literal => $variant:ident($ty:ty),)*
    } $(forms {
        $($form_tag:literal => $form:ident as $target:ident,)*
    })?) => {
        $(#[$meta])*
        #[derive(Debug, Clone, PartialEq, Eq)]
        $vis enum $name { $($(#[$variant_meta])* $variant($ty),)* }

        impl $name {
            /// Returns the name of this variant.
            #[allow(dead_code, reason = "not every enum's variant names are displayed")]
            $vis fn name(&self) -> &'static str {
                match self {
                    $($(Self::$target(value) if $form::of(value).is_some() => stringify!($form),)*)?
                    $(Self::$variant(_) => stringify!($variant),)*
                }
            }

            /// Returns the stable tag of this variant.
            #[allow(dead_code, reason = "not every enum's variants are counted")]
            #[inline]
            $vis fn tag(&self) -> u8 {
                match self {
                    $($(Self::$target(value) if $form::of(value).is_some() => $form_tag,)*)?
                    $(Self::$variant(_) => $tag,)*
                }
            }

            /// The tag and the name of every variant.
            #[allow(dead_code, reason = "not every enum's variants are counted")]
            $vis const VARIANTS: &'static [(u8, &'static str)] =
                &[$(($tag, stringify!($variant)),)* $($(($form_tag, stringify!($form)),)*)?];
        }
        $($(impl From<$form> for $name {
            #[inline]
            fn from(form: $form) -> Self {
                Self::$target(form.translate().into())
            }
        })*)?
        impl $crate::codec::Encode for $name {
            fn encode<O: $crate::codec::Output>(&self, out: &mut O) {
                match self {
                    $($(Self::$target(value) if let Some(form) = $form::of(value) => {
                        $crate::codec::optional::put_tagged($form_tag, &form, out);
                    })*)?
                    $(Self::$variant(value) => $crate::codec::optional::put_tagged($tag, value, out),)*
                }
            }
        }
        impl $crate::codec::Decode for $name {
            // One tag byte plus the minimum size of the smallest variant.
            const BYTES_MIN: usize = 1 + {
                let mut least = usize::MAX;
                $(if <$ty as $crate::codec::Decode>::BYTES_MIN < least {
                    least = <$ty as $crate::codec::Decode>::BYTES_MIN;
                })*
                least
            };

            fn decode<I: $crate::codec::Input>(input: &mut I) -> Result<Self, $crate::codec::DecodeError> {
                const { $(assert!($tag < $crate::codec::optional::FLAG, "the top bit of a tag is reserved");)* }
                match u8::decode(input)? {
                    $($tag => Ok(Self::$variant($crate::codec::Decode::decode(input)?)),)*
                    $($($form_tag => $form::decode(input).map(Self::from),)*)?
                    $($(tag if $form::OPTIONAL_FIELDS != 0 && tag == $form_tag | $crate::codec::optional::FLAG => {
                        $crate::codec::optional::take_flagged::<$form, I>(input).map(Self::from)
                    })*)?
                    $(tag if <$ty as $crate::codec::Decode>::OPTIONAL_FIELDS != 0
                        && tag == $tag | $crate::codec::optional::FLAG =>
                    {
                        $crate::codec::optional::take_flagged(input).map(Self::$variant)
                    })*
                    tag => Err($crate::codec::DecodeError::UnknownTag(stringify!($name), tag)),
                }
            }
        }
    };
}

pub use {newtype, numbered, record, tagged};
