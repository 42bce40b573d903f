//! Recognizes units of measure, and converts a part's quantities between them, such as grams in a bill of materials and
//! kilograms in a stock list.

use std::collections::HashMap;
use std::sync::LazyLock;

use counterfoil_client::amounts;
use counterfoil_core::command::Units;
use counterfoil_core::production::UnitError;
use counterfoil_core::types::UnitName;

use crate::lists::Loss;
use crate::numbers::Decimal;
use crate::words::{Words, folded, set};

/// The maximum number of decimal places of a converted quantity when the part's scale is not known yet.
const PLACES: u8 = 6;

/// The spellings of each unit. The first is the name that the ledger knows.
const MEASURES: &[&str] = &[
    "mg milligram milligrams 毫克",
    "g gr gram grams gramm gramme grammes gramo gramos г 克",
    "kg kgs kilo kilos kilogram kilograms kilogramm kilogramme кг 千克 公斤",
    "t tonne tonnes tonnen 吨",
    "oz ounce ounces",
    "lb lbs pound pounds",
    "mm millimeter millimeters millimetre millimetres мм 毫米",
    "cm centimeter centimeters centimetre centimetres zentimeter см 厘米",
    "m mtr meter meters metre metres metro metros lfm м 米",
    "km kilometer kilometre",
    "in inch inches zoll",
    "ft foot feet",
    "mm2",
    "cm2",
    "m2 sqm qm squaremeter squaremetre м2 平方米",
    "ml milliliter millilitre мл 毫升",
    "cl",
    "l ltr liter liters litre litres litro litros л 升",
    "m3 cbm cubicmeter cubicmetre м3 立方米",
];
static SPELLINGS: LazyLock<HashMap<String, &str>> = LazyLock::new(|| {
    let of_unit = |spellings: &'static str| {
        spellings.split(' ').map(move |spelling| (folded(spelling), spellings.split(' ').next().unwrap_or_default()))
    };
    MEASURES.iter().copied().flat_map(of_unit).collect()
});
/// Units that mean "pieces".
static PIECES: Words = LazyLock::new(|| {
    set(
        "x u ea each pc pcs pce pces piece pieces unit units no nos stk st stck stück stueck unité unités un und ud uds \
         unidad unidades pz pza pezzi stuk stuks szt ks шт 个 只 件 颗 片 根 块 台 枚 個 개",
    )
});
/// Units whose size depends on the part.
static PACKS: Words = LazyLock::new(|| {
    set(
        "box boxes pack packs pk pkg bag bags set sets pair pairs roll rolls reel reels sheet sheets bottle bottles can \
         tube kit dozen carton pallet satz paar rolle packung karton boîte paire rouleau sachet 套 包 盒 卷 对 箱 瓶",
    )
});

/// Returns the ledger's name for a built-in unit, an empty text for pieces, and any other unit unchanged.
pub fn canonical(unit: &str) -> String {
    let word = folded(unit);
    match SPELLINGS.get(&word) {
        // Lookups ignore case, so handle `Mg` first: it is a megagram (a tonne), not a milligram.
        _ if unit == "Mg" => "t".to_owned(),
        Some(name) => (*name).to_owned(),
        None if PIECES.contains(&word) || unit == "×" => String::new(),
        None => unit.trim_end_matches('.').to_owned(),
    }
}

/// Returns whether a unit measures a mass, a length, an area or a volume.
pub fn is_measure(unit: &str) -> bool {
    SPELLINGS.contains_key(&folded(unit))
}

/// Returns whether a text is a common unit of any kind.
pub fn is_known(unit: &str) -> bool {
    let word = folded(unit);
    SPELLINGS.contains_key(&word) || PIECES.contains(&word) || PACKS.contains(&word)
}

/// Returns the number of working days in a unit of time.
pub fn working_days(unit: &str) -> Option<u32> {
    static DAYS: Words =
        LazyLock::new(|| set("d day days workingdays businessdays tag tage tagen arbeitstage j jour jours días 天 日"));
    static WEEKS: Words = LazyLock::new(|| set("w wk wks week weeks woche wochen semaine semaines semanas 周"));
    let word = folded(unit);
    DAYS.contains(&word).then_some(1).or(WEEKS.contains(&word).then_some(5))
}

/// A conversion from a row's unit to its part's stock unit.
pub struct Converter<'a> {
    pub from: &'a str,
    pub units: Units,
    pub scale: u8,
}

impl<'a> Converter<'a> {
    /// Returns a converter to `to`, the first unit that the files use for the part, or `None` if no conversion is
    /// needed.
    pub fn to_first(from: &'a str, to: &str) -> Option<Self> {
        let differs = !from.is_empty() && !to.is_empty() && !from.eq_ignore_ascii_case(to);
        differs.then(|| Self {
            from,
            units: Units { stock: UnitName::cut(to), conversions: Vec::new() },
            scale: PLACES,
        })
    }

    /// Converts a quantity, or returns the reason why it cannot be converted.
    pub fn quantity(&self, value: Decimal) -> Result<Decimal, String> {
        let (from, to) = (self.from, self.kept_in());
        let number = value.to_string();
        let converted = self.units.quantity(&number, from, self.scale).or_else(|error| match error {
            UnitError::Unknown => self.canonical_units().quantity(&number, from, self.scale),
            error => Err(error),
        });
        let converted = converted.and_then(|quantity| {
            Decimal::read(&amounts::format(quantity.0, self.scale.into())).map_err(UnitError::Number)
        });
        converted.map_err(|error| match error {
            UnitError::Unknown => {
                format!("is counted in {from} here but in {to} elsewhere, and there is no conversion")
            }
            UnitError::Inexact => format!("is counted in {to}, with too few decimal places for {value} {from}"),
            UnitError::Number(error) => format!("has {value} {from}: {error}"),
        })
    }

    /// Fails if the row has a price, because the price could be per the row's unit or per the part's stock unit.
    pub fn price(&self, price: Option<Decimal>) -> Result<(), String> {
        let (from, to) = (self.from, self.kept_in());
        price.filter(|_| canonical(from) != canonical(to)).map_or(Ok(()), |price| {
            Err(format!("costs {price}, which could be per {from} or per {to}: use {to} in this row"))
        })
    }

    /// Converts a component's quantity and losses in place.
    pub fn need(&self, quantity: &mut Decimal, loss: &mut Option<Loss>) -> Result<(), String> {
        let losses = loss.iter_mut().flat_map(|loss| [&mut loss.set_up, &mut loss.multiple]);
        losses.chain([quantity]).try_for_each(|value| self.quantity(*value).map(|converted| *value = converted))
    }

    /// Returns the part's units under their canonical names. An item can store another spelling, such as `Litre`.
    fn canonical_units(&self) -> Units {
        let mut units = self.units.clone();
        for name in units.conversions.iter_mut().map(|conversion| &mut conversion.unit).chain([&mut units.stock]) {
            *name = UnitName::cut(&canonical(name.as_str()));
        }
        units
    }

    fn kept_in(&self) -> &str {
        Some(self.units.stock.as_str()).filter(|unit| !unit.is_empty()).unwrap_or("pieces")
    }
}
