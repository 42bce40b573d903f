//! The words that parts lists use in their cells, in several languages.

use std::collections::HashSet;
use std::sync::LazyLock;

use unicode_normalization::UnicodeNormalization as _;
use unicode_normalization::char::is_combining_mark;

/// A set of folded words. It is built from a text that separates them with spaces.
pub type Words = LazyLock<HashSet<String>>;

pub fn set(words: &str) -> HashSet<String> {
    words.split_whitespace().map(folded).collect()
}

/// Reduces a text to lower-case letters and digits without accents: `Qté.` becomes `qte`.
pub fn folded(text: &str) -> String {
    if text.is_ascii() {
        return text.chars().filter(char::is_ascii_alphanumeric).map(|letter| letter.to_ascii_lowercase()).collect();
    }
    let letters = text.nfkd().filter(|letter| letter.is_alphanumeric() && !is_combining_mark(*letter));
    letters.flat_map(char::to_lowercase).collect::<String>().replace('ß', "ss")
}

/// Splits a text into folded words.
pub fn words(text: &str) -> impl Iterator<Item = String> {
    text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty()).map(folded)
}

/// Returns whether a letter belongs to a script that does not separate words with spaces.
pub fn is_east_asian(letter: char) -> bool {
    matches!(letter, '\u{1100}'..='\u{11ff}' | '\u{2e80}'..='\u{d7ff}')
}

/// Returns whether a text contains one of the keywords. A short keyword must be a whole word, because `slot` has
/// nothing to do with `lot`.
pub fn mentions(text: &str, keywords: &Words) -> bool {
    const PART_OF_WORD_LETTERS_MIN: usize = 6;
    if !text.contains(char::is_alphabetic) {
        return false;
    }
    let whole = folded(text);
    let is_long = |word: &str| word.chars().count() >= PART_OF_WORD_LETTERS_MIN || word.starts_with(is_east_asian);
    keywords.contains(&whole)
        || words(text).any(|word| keywords.contains(&word))
        || keywords.iter().any(|word| word.len() < whole.len() && whole.contains(word) && is_long(word))
}

static YES: Words =
    LazyLock::new(|| set("true yes y 1 x wahr ja j vrai oui verdadero sí vero sim tak ano да истина 是 有 はい 예"));
static NO: Words =
    LazyLock::new(|| set("false no n 0 falsch nein faux non falso não nee nej nie ne нет ложь 否 无 いいえ 아니오"));

/// Parses a flag. Returns `None` for any other text, including an empty one.
pub fn flag(text: &str) -> Option<bool> {
    let word = folded(text.strip_suffix(".0").unwrap_or(text));
    if YES.contains(&word) || text.starts_with(['✓', '✔', '☑', '✅', '√']) {
        return Some(true);
    }
    (NO.contains(&word) || text.starts_with(['✗', '✘', '☐', '❌'])).then_some(false)
}

/// Returns whether a text stands for a missing value.
pub fn is_placeholder(text: &str) -> bool {
    const PLACEHOLDERS: [&str; 11] = ["n/a", "na", "n.a.", "n.a", "tbd", "tba", "none", "null", "nan", "k.a.", "无"];
    text.chars().all(|letter| "-–—~/?. ".contains(letter))
        || PLACEHOLDERS.iter().any(|placeholder| placeholder.eq_ignore_ascii_case(text))
}

/// Returns whether a text is the error of a spreadsheet formula, such as `#REF!`, `#N/A` or `#WERT!`.
pub fn is_formula_error(text: &str) -> bool {
    let is_named = |name: &str| {
        let is_capitals = name.starts_with(char::is_alphabetic) && !name.contains(char::is_lowercase);
        is_capitals && (name.ends_with(['!', '?']) || ["N/A", "NV", "N/D", "Н/Д"].contains(&name))
            || name.len() > 1 && name.bytes().all(|byte| byte == b'#')
    };
    text.strip_prefix('#').is_some_and(is_named)
        || text.strip_prefix("Err:").is_some_and(|code| code.parse::<u16>().is_ok())
}

/// The labels of total rows.
pub static TOTALS: Words = LazyLock::new(|| {
    set("total totals subtotal grandtotal sum summe gesamt gesamtsumme zwischensumme endsumme insgesamt somme \
         soustotal totalgénéral totaux suma totale subtotale totaal subtotaal soma summa totalt ialt yhteensä razem \
         łącznie celkem součet spolu összesen ukupno skupaj toplam σύνολο итого итог всего сумма разом всього \
         المجموع الإجمالي סהכ कुल รวม tổng tổngcộng jumlah 合计 总计 小计 共计 总价 总数 合計 總計 小計 総計 합계 총계 소계")
});
/// The labels of rows without a quantity that add a cost or sum up costs.
pub static CHARGES: Words = LazyLock::new(|| {
    set("shipping postage freight tax taxes vat gst discount customs gesamtpreis gesamtkosten gesamtbetrag versand \
         versandkosten mwst rabatt livraison fraisdeport tva remise envío iva 运费 邮费")
});
/// Marks of a part that is not placed.
pub static NOT_PLACED: Words = LazyLock::new(|| {
    set("dnp dnf dni dnl dnm donotplace donotpopulate donotfit donotinstall donotload donotmount donotstuff \
         dontpopulate notplaced notpopulated notfitted notinstalled notmounted notloaded nofit nopop noload nostuff \
         nomount unpopulated excludedfrombom excludefrombom nichtbestückt nichtbestücken unbestückt nonmonté \
         nepasmonter noncâblé nomontar 不贴 不焊 不装 不上件 未実装")
});
/// Inventor's BOM structure of a part that is drawn only for context.
pub static REFERENCE_PARTS: Words = LazyLock::new(|| set("reference referenz referencia riferimento 参考 参考件 参照"));
/// Marks of a part that is placed.
pub static PLACED: Words = LazyLock::new(|| {
    set("fit fitted place placed populate populated install installed mount mounted load loaded bestückt monté 贴")
});
/// Words in the heading of a section whose parts may not all be required.
pub static OPTIONAL: Words = LazyLock::new(|| {
    set(
        "optional option options optionnel facultatif opcional alternativ alternate spare spares ersatzteile 可选 选配 替代",
    )
});
/// The marks in [`NOT_PLACED`] that have no other meaning within a longer text, unlike `no-load`.
pub static NOT_PLACED_IN_TEXT: Words =
    LazyLock::new(|| set("dnp dnf donotpopulate notpopulated nichtbestückt nichtbestücken 不贴"));
/// States of stock that must not be used.
static BLOCKED: Words = LazyLock::new(|| {
    set("blocked quarantine quarantined hold onhold reject rejected recall recalled damaged defective destroyed lost \
         expired scrap scrapped restricted unavailable unusable gesperrt sperrbestand sperrlager quarantäne abgelaufen \
         defekt ausschuss rückruf bloqué bloqués quarantaine périmé périmés rebut bloqueado cuarentena caducado 冻结 \
         隔离 不合格 过期 已过期 报废 召回 待检")
});
/// States of stock that can be used.
static USABLE: Words = LazyLock::new(|| {
    set("ok good available released approved accepted passed unrestricted usable use active normal new used low \
         instock outofstock reorder attention returned frei freigegeben verfügbar aktiv neu gebraucht disponible libéré \
         conforme actif neuf enstock 合格 正常 可用 在库")
});

/// Returns whether each word is negated, and the word. A negation applies only to the word after it.
fn with_negations(text: &str) -> impl Iterator<Item = (bool, String)> {
    const NEGATIONS: [&str; 6] = ["not", "no", "non", "nicht", "pas", "never"];
    words(text)
        .scan(false, |is_negated, word| Some((std::mem::replace(is_negated, NEGATIONS.contains(&word.as_str())), word)))
}

/// Returns whether a text calls stock blocked, expired or otherwise unusable.
pub fn mentions_blocked(text: &str) -> bool {
    !text.contains("://") && with_negations(text).any(|(is_negated, word)| !is_negated && BLOCKED.contains(&word))
}

/// Returns whether a status means that stock is blocked, or `None` if the status is unknown.
pub fn is_blocked(status: &str) -> Option<bool> {
    let has = |negated, known: &Words| with_negations(status).any(|it| it.0 == negated && known.contains(&it.1));
    if mentions_blocked(status) || has(true, &USABLE) {
        return Some(true);
    }
    let is_usable =
        is_placeholder(status) || USABLE.contains(&folded(status)) || has(false, &USABLE) || has(true, &BLOCKED);
    is_usable.then_some(false)
}
/// The months as a spreadsheet abbreviates them when it turns `1/2` into `2-Jan`.
pub static MONTHS: Words = LazyLock::new(|| {
    set("jan feb mar apr may jun jul aug sep sept oct nov dec mär mrz mai okt dez janv févr mars avr juin juil août \
         ene abr ago dic 月")
});

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keywords_match_whole_words_unless_they_are_long() {
        for (text, expected) in [
            ("COSTO TOTAL", true),
            ("Sump pump", false),
            ("Total général", true),
            ("材料合计：", true),
            ("Summer", false),
        ] {
            assert_eq!(mentions(text, &TOTALS), expected, "{text}");
        }
        assert!(mentions("10k (do not populate)", &NOT_PLACED));
    }

    #[test]
    fn formula_errors_differ_from_screw_sizes() {
        assert!(["#N/A", "#REF!", "#DIV/0!", "#NAME?", "#WERT!", "Err:502", "####"].into_iter().all(is_formula_error));
        assert!(!["#4-40 screw", "#6", "#", "Error lamp"].into_iter().any(is_formula_error));
    }
}
