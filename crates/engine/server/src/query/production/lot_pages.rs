//! Pages of lots. A token names the last lot that was listed, because lots can disappear between two pages.

use std::fmt::Write as _;

use crate::paging::{Cursor, PageQuery};
use counterfoil_core::production::records::Lot;
use counterfoil_core::types::{AccountId, AssetId, Code, Sequence};
use counterfoil_proto::convert::{Invalid, Reason};
use counterfoil_proto::v1 as pb;

/// Separates the balance, the age and the number in a token.
const SEPARATOR: char = '-';

/// A validated request for a page of lots.
#[derive(Debug, Clone, Copy)]
pub(super) struct LotPage {
    page: PageQuery,
    after: Option<(AccountId, AssetId, Sequence, Code)>,
}

impl LotPage {
    /// Like [`PageQuery::of`].
    pub fn of(wire: Option<&pb::Page>, list: &str, filters: &[u64]) -> Result<Self, Invalid> {
        let wire = wire.cloned().unwrap_or_default();
        let (token, lot) = wire.token.split_once(SEPARATOR).filter(|it| !it.0.is_empty()).unwrap_or((&wire.token, ""));
        let page = PageQuery::of(Some(&pb::Page { token: token.to_owned(), ..wire }), list, filters)?;
        let read = |at: Cursor| {
            let (since, number) = read_lot(lot)
                .ok_or_else(|| Invalid::new("page.token", Reason::Malformed, "is not a valid page token"))?;
            Ok::<_, Invalid>((AccountId(at.key), AssetId(at.offset), since, number))
        };
        Ok(Self { page, after: page.after.map(read).transpose()? })
    }

    /// Returns a page of lots that are sorted by the rank of their balance, their age and their number.
    pub fn pick<'a, R: Ord>(
        &self,
        lots: impl Iterator<Item = &'a Lot>,
        rank: impl Fn(AccountId, AssetId) -> R,
    ) -> (Vec<&'a Lot>, String) {
        let after = self.after.map(|(account, asset, since, number)| (rank(account, asset), since, number));
        let keyed = lots.map(|lot| ((rank(lot.account, lot.asset), lot.since, lot.number), lot));
        let mut listed: Vec<&Lot> = self.page.following(keyed, after.as_ref()).into_iter().map(|it| it.1).collect();
        let mut token = self.page.cut(&mut listed, |lot| Cursor { key: lot.account.0, offset: lot.asset.0 });
        if let Some(last) = listed.last().filter(|_| !token.is_empty()) {
            // Writing to a string cannot fail.
            let _ = write!(token, "{SEPARATOR}{}{SEPARATOR}", last.since);
            last.number.as_str().bytes().for_each(|byte| _ = write!(token, "{byte:02x}"));
        }
        (listed, token)
    }
}

fn read_lot(text: &str) -> Option<(Sequence, Code)> {
    let (since, digits) = text.split_once(SEPARATOR)?;
    let letter = |at: usize| u8::from_str_radix(digits.get(at..at + 2)?, 16).ok().map(char::from);
    let number: String = (0..digits.len()).step_by(2).map(letter).collect::<Option<_>>()?;
    Some((Sequence(since.parse().ok()?), Code::new(&number)?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use counterfoil_core::types::Quantity;

    #[test]
    fn removing_the_lots_of_a_page_skips_no_other_lot() {
        let lot = |index: u64| Lot {
            account: AccountId(1 + index / 5),
            asset: AssetId(2),
            number: Code::new(&format!("#{index}")).expect("a valid code"),
            since: Sequence(7),
            quantity: Quantity(1),
        };
        for (descending, removes) in [(false, false), (false, true), (true, false), (true, true)] {
            let mut stock: Vec<Lot> = (0..8).map(lot).collect();
            let mut wire = pb::Page { size: 2, descending, ..Default::default() };
            let mut seen: Vec<Lot> = Vec::new();
            for _ in 0..4 {
                let page = LotPage::of(Some(&wire), "lots", &[]).expect("a valid token");
                let (listed, token) = page.pick(stock.iter(), |account, _| account);
                seen.extend(listed);
                wire.token = token;
                stock.retain(|lot| !removes || !seen.contains(lot));
            }
            if descending {
                seen.reverse();
            }
            assert_eq!((seen, wire.token), ((0..8).map(lot).collect(), String::new()));
        }
    }
}
