//! The short forms in which values appear in history keys.

use counterfoil_core::digest::hash64;
use counterfoil_core::types::{AssetId, Code};

/// The hash of a reference or a metadata value, used because the text does not fit in a key. Texts with the same hash
/// share one history, so readers must filter the events.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TextDigest(pub(super) u64);

impl From<&str> for TextDigest {
    fn from(text: &str) -> Self {
        Self(hash64(text.as_bytes()))
    }
}

/// The hash of a lot number, used because a lot number does not fit in a key. Lots with the same hash share one
/// history, so readers must filter the events.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LotDigest(pub(super) u64);

impl From<Code> for LotDigest {
    fn from(number: Code) -> Self {
        Self(hash64(number.as_str().as_bytes()))
    }
}

/// A transfer's code, its code and asset, or the hash of its user data. Readers must filter the events.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TransferTag(pub(super) u64);

impl TransferTag {
    /// Returns the distinct tags of the values that are not zero, with the one that is usually rarest first.
    pub fn all(code: u32, user_data: u128, asset: Option<AssetId>) -> impl Iterator<Item = Self> {
        const DATA_MARK: u64 = 1 << 63;
        const ASSET_MARK: u64 = 1 << 62;
        let of_data = (user_data != 0).then(|| hash64(&user_data.to_be_bytes()) | DATA_MARK);
        let of_code = (code != 0).then_some(u64::from(code));
        let of_asset =
            of_code.zip(asset).map(|(code, asset)| (code | u64::from(asset.0) << 32 | ASSET_MARK) & !DATA_MARK);
        [of_data, of_asset, of_code].into_iter().flatten().map(Self)
    }
}
