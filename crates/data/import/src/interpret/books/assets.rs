//! Resolves currency codes and symbols to the ledger's assets.

use std::collections::BTreeMap;

use counterfoil_client::{api, id_to_bytes, random_id};
use counterfoil_proto::convert::command::command;
use counterfoil_proto::currencies::may_have_no_decimals;

use crate::base::{ImportError, Question, ids};
use crate::map::books::BooksOptions;
use crate::notation::{SIGNS, currencies};

/// The code and the scale of a currency that the user has yet to specify, while further questions are collected.
pub const UNKNOWN: &str = "(unknown)";
pub const ASSUMED_SCALE: u32 = 2;

/// The assets that exist or that the import creates.
#[derive(Debug)]
pub struct Assets {
    by_id: BTreeMap<u32, api::Asset>,
    ids: BTreeMap<String, u32>,
    symbols: BTreeMap<String, String>,
    /// The assets to create.
    pub new: Vec<api::CreateAsset>,
}

impl Assets {
    pub fn new(existing: Vec<api::Asset>, options: &BooksOptions) -> Result<Self, ImportError> {
        let mut assets = Self {
            ids: existing.iter().map(|asset| (asset.code.clone(), asset.asset_id)).collect(),
            by_id: existing.into_iter().map(|asset| (asset.asset_id, asset)).collect(),
            symbols: options.symbols.iter().cloned().collect(),
            new: Vec::new(),
        };
        for (code, scale) in &options.new_assets {
            assets.add(code, *scale).map_err(|reason| ImportError::option("--new-asset", reason))?;
        }
        Ok(assets)
    }

    fn add(&mut self, code: &str, scale: u32) -> Result<(), String> {
        match self.ids.get(code).map(|id| self.get(*id).scale) {
            Some(existing) if existing == scale => return Ok(()),
            Some(existing) => return Err(format!("{code} already exists with {existing} decimal places")),
            None => {}
        }
        if scale == 0 && !may_have_no_decimals(code) {
            return Err(format!(
                "{code} requires decimal places, such as {code}=2. If it has only whole units, first create it with \
                 `asset create --kind security`"
            ));
        }
        let mut asset_id = ids::number(&["currency", code]);
        while self.by_id.contains_key(&asset_id) {
            asset_id += 1;
        }
        let kind = api::AssetKind::Currency.into();
        let new = api::CreateAsset { asset_id, code: code.to_owned(), scale, kind };
        let body = Some(api::command::Body::CreateAsset(new.clone()));
        command(&api::Command { id: id_to_bytes(random_id()), linked: false, body })
            .map_err(|invalid| format!("{code}: {invalid}"))?;
        self.ids.insert(code.to_owned(), asset_id);
        self.by_id.insert(asset_id, api::Asset { asset_id, code: code.to_owned(), scale, kind });
        self.new.push(new);
        Ok(())
    }

    /// Returns an asset by an id that [`Self::of_amount`] returned.
    pub fn get(&self, id: u32) -> &api::Asset {
        &self.by_id[&id]
    }

    /// Returns whether a text is an asset's code, or a symbol that the user mapped to one.
    pub fn has(&self, text: &str) -> bool {
        self.symbols.contains_key(text) || self.id_of(text).is_some()
    }

    fn id_of(&self, code: &str) -> Option<u32> {
        self.ids.get(code).or_else(|| self.ids.get(&code.to_uppercase())).copied()
    }

    /// Returns the asset of an amount, given the symbol in its cell, the currency of its row or column, and the default
    /// currency. Each may be empty.
    pub fn of_amount(&self, symbol: &str, stated: &str, default: &str) -> Result<&api::Asset, Question> {
        let currency = if stated.is_empty() { default } else { stated };
        match (symbol, currency) {
            ("", "") => Err(Question::new(
                "the amount has no currency: specify --currency CODE, and --new-asset CODE=DECIMALS if it is new",
            )
            .assuming(format!("--currency {UNKNOWN}"))),
            ("", currency) => self.find(currency, default),
            (symbol, currency) if stated.is_empty() => self.find(symbol, currency),
            (symbol, currency) => {
                let expected = self.find(currency, default)?;
                let asset = self.find(symbol, &expected.code)?;
                let conflict =
                    || format!("the amount is in {}, but its currency is {}", asset.code, expected.code).into();
                (asset == expected).then_some(asset).ok_or_else(conflict)
            }
        }
    }

    /// Looks up a code or a symbol. A symbol that several currencies share means `likely`, if that is one of them.
    fn find(&self, text: &str, likely: &str) -> Result<&api::Asset, Question> {
        let common = || {
            let Some((_, codes)) = SIGNS.iter().find(|(symbol, _)| *symbol == text) else {
                return currencies::of_label(text).filter(|code| code.eq_ignore_ascii_case(likely) && text.is_ascii());
            };
            codes.split(' ').find(|code| code == codes || code.eq_ignore_ascii_case(likely))
        };
        let own_code = || self.id_of(text).map(|_| text);
        let code = self.symbols.get(text).map(String::as_str).or_else(own_code).or_else(common);
        let code = code.or_else(|| currencies::of_name(text)).unwrap_or(text);
        self.id_of(code).map(|id| self.get(id)).ok_or_else(|| {
            if code.bytes().all(|byte| byte.is_ascii_alphanumeric()) {
                let text = format!(
                    "the ledger has no asset {code}: create it with --new-asset {code}=DECIMALS, or map it to another \
                     asset with --symbol {code}=CODE"
                );
                Question::new(text).assuming(format!("--new-asset {code}={ASSUMED_SCALE}"))
            } else {
                let text = format!(
                    "the currency symbol {code:?} is unknown or ambiguous: specify --symbol '{code}=CODE', and \
                     --new-asset CODE=DECIMALS if the ledger does not have it"
                );
                Question::new(text).assuming(format!("--symbol {code}={UNKNOWN}"))
            }
        })
    }
}
