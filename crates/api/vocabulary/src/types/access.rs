//! Access control types: principals, roles and resources.

use std::fmt;

use super::{AccountId, MarketId, PlantId};
use crate::codec::{Decode, DecodeError, Encode, Input, Output, newtype, numbered};

newtype! {
    /// A principal id: 1, 2, 3 … in the order of each principal's first grant. Zero means anonymous.
    pub struct PrincipalId(u32);
}

newtype! {
    /// The id of a prefix of account names: 1, 2, 3 … in the order of each prefix's first grant.
    pub struct PrefixId(u32);
}

/// The name that a certificate or token authenticates: UTF-8 without control characters, padded with zero bytes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PrincipalName([u8; PrincipalName::LEN_MAX]);

impl PrincipalName {
    /// The maximum length in bytes, which is that of a certificate's common name (RFC 5280, A.1).
    pub const LEN_MAX: usize = 64;

    /// Creates a name. Returns `None` if the text is empty, is too long, or has control characters or leading or
    /// trailing whitespace.
    #[must_use]
    #[inline]
    pub fn new(text: &str) -> Option<Self> {
        let legal = !text.is_empty() && text.len() <= Self::LEN_MAX && text.trim() == text;
        (legal && !text.chars().any(char::is_control)).then(|| {
            let mut bytes = [0; Self::LEN_MAX];
            bytes[..text.len()].copy_from_slice(text.as_bytes());
            Self(bytes)
        })
    }

    /// Returns the text.
    #[must_use]
    #[inline]
    pub fn as_str(&self) -> &str {
        let len = self.0.iter().position(|&byte| byte == 0).unwrap_or(Self::LEN_MAX);
        std::str::from_utf8(&self.0[..len]).unwrap_or_default()
    }

    /// Returns the padded bytes, for hashing.
    #[inline]
    pub const fn bytes(&self) -> &[u8] {
        &self.0
    }
}

impl fmt::Debug for PrincipalName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.as_str())
    }
}

impl fmt::Display for PrincipalName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

impl Encode for PrincipalName {
    fn encode<O: Output>(&self, out: &mut O) {
        self.0.encode(out);
    }
}

impl Decode for PrincipalName {
    const BYTES_MIN: usize = Self::LEN_MAX;

    fn decode<I: Input>(input: &mut I) -> Result<Self, DecodeError> {
        let bytes = <[u8; Self::LEN_MAX]>::decode(input)?;
        let text = std::str::from_utf8(&bytes).map(|text| text.trim_end_matches('\0'));
        let name = text.ok().and_then(Self::new).filter(|name| name.0 == bytes);
        name.ok_or(DecodeError::UnknownTag("PrincipalName", bytes[0]))
    }
}

numbered! {
    /// A role that can be granted to a principal.
    pub enum Role {
        /// May read. Every other role includes this one.
        Reader = 1,
        /// May transfer money and goods, and trade.
        Trader = 2,
        /// May manage stock, planning and production.
        Planner = 3,
        /// May manage assets, accounts, markets and plants, and operate the cluster.
        Operator = 4,
        /// May manage access control.
        Administrator = 5,
        /// May force a transaction past the limits of accounts and, as an operator, create money.
        Controller = 6,
    }
}

numbered! {
    /// An action other than a command that is recorded in the audit trail.
    pub enum AuditAct {
        /// A request was denied because of a missing permission.
        Refused = 1,
        /// The caller operated the cluster, for example by changing its membership or taking a backup.
        Operated = 2,
        /// The caller read the audit trail.
        Audited = 3,
    }
}

/// The resource that a role applies to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Over {
    /// All resources.
    Everything,
    /// An account.
    Account(AccountId),
    /// A market.
    Market(MarketId),
    /// A plant.
    Plant(PlantId),
    /// Membership of a group. The role applies to every resource over which the given principal (the group) was
    /// directly granted the same role. Groups do not nest.
    SameAs(PrincipalId),
    /// Every account whose name is, or is below, a prefix.
    Prefix(PrefixId),
}

impl Over {
    #[inline]
    const fn parts(self) -> (u8, u64) {
        match self {
            Self::Everything => (1, 0),
            Self::Account(AccountId(id)) => (2, id),
            Self::Market(MarketId(id)) => (3, id as u64),
            Self::Plant(PlantId(id)) => (4, id as u64),
            Self::SameAs(PrincipalId(id)) => (5, id as u64),
            Self::Prefix(PrefixId(id)) => (6, id as u64),
        }
    }
}

impl Encode for Over {
    fn encode<O: Output>(&self, out: &mut O) {
        let (kind, id) = self.parts();
        kind.encode(out);
        id.encode(out);
    }
}

impl Decode for Over {
    const BYTES_MIN: usize = 1 + size_of::<u64>();

    fn decode<I: Input>(input: &mut I) -> Result<Self, DecodeError> {
        let (kind, id) = (u8::decode(input)?, u64::decode(input)?);
        let wrong = DecodeError::UnknownTag("Over", kind);
        let small = u32::try_from(id).map_err(|_| wrong);
        match kind {
            1 if id == 0 => Ok(Self::Everything),
            2 => Ok(Self::Account(AccountId(id))),
            3 => Ok(Self::Market(MarketId(small?))),
            4 => Ok(Self::Plant(PlantId(small?))),
            5 => Ok(Self::SameAs(PrincipalId(small?))),
            6 => Ok(Self::Prefix(PrefixId(small?))),
            _ => Err(wrong),
        }
    }
}

impl fmt::Display for Over {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Everything => f.write_str("everything"),
            Self::Account(id) => write!(f, "account {id}"),
            Self::Market(id) => write!(f, "market {id}"),
            Self::Plant(id) => write!(f, "plant {id}"),
            Self::SameAs(id) => write!(f, "what principal {id} has"),
            Self::Prefix(id) => write!(f, "name prefix {id}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn principal_name_must_be_printable_text() {
        for name in ["alice", "Ana María", "CN of 64 letters".repeat(4).as_str(), "spiffe://bank/desk/7"] {
            let name = PrincipalName::new(name).expect("valid name");
            assert_eq!(PrincipalName::from_bytes(&name.to_bytes()), Ok(name));
        }
        for bad in ["", " alice", "alice\n", "a\0b", "x".repeat(65).as_str()] {
            assert_eq!(PrincipalName::new(bad), None, "{bad:?}");
        }
        let mut padded = PrincipalName::new("bob").expect("valid name").to_bytes();
        padded[10] = b'x';
        assert!(PrincipalName::from_bytes(&padded).is_err(), "the padding must be zero");
    }

    #[test]
    fn role_resource_round_trips() {
        let all = [
            Over::Everything,
            Over::Account(AccountId(u64::MAX)),
            Over::Market(MarketId(7)),
            Over::Plant(PlantId(u32::MAX)),
            Over::SameAs(PrincipalId(3)),
            Over::Prefix(PrefixId(2)),
        ];
        for over in all {
            assert_eq!(Over::from_bytes(&over.to_bytes()), Ok(over));
        }
        assert!(Over::from_bytes(&[3, 0, 0, 0, 0, 1, 0, 0, 0]).is_err(), "the market id exceeds 32 bits");
        assert!(Over::from_bytes(&[1, 1, 0, 0, 0, 0, 0, 0, 0]).is_err());
    }
}
