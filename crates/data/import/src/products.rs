//! Recognizes lists in which `Product` is not the row's part but the product that contains it.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use crate::error::FileError;
use crate::evidence::Values;
use crate::header::Header;
use crate::headings::{Field, IDENTITY, key};
use crate::report::argument;
use crate::table::Row;
use crate::words::{Words, set};

/// Headings of a finished product.
pub static PRODUCTS: Words = LazyLock::new(|| {
    set("product products finishedgood finishedgoods finishedproduct endproduct finalproduct fg recipe menuitem dish \
         subassembly produkt endprodukt erzeugnis rezept produit produitfini recette producto productoterminado receta \
         produto 产品 成品")
});
/// Headings of a product's component.
pub static COMPONENTS: Words = LazyLock::new(|| {
    set("component components part item child material materials rawmaterial rm ingredient ingredients komponente \
         bauteil teil rohstoff zutat composant pièce matièrepremière ingrédient componente pieza insumo materiaprima \
         ingrediente 物料 零件 材料 原料 原材料 子件")
});

/// Returns whether a heading is one of `nouns`, and if so, whether it names a number rather than a name.
pub fn is_number_of(heading: &str, nouns: &Words) -> Option<bool> {
    let word = key(heading);
    let ends_in =
        |suffixes: &[&str]| suffixes.iter().filter_map(|it| word.strip_suffix(it)).any(|it| nouns.contains(it));
    if ends_in(&["id", "no", "code", "sku", "编码", "编号"]) {
        Some(true)
    } else {
        ends_in(&["", "name", "名称"]).then_some(false)
    }
}

/// Fails if a bill of materials without any other structure has a product column that groups its components.
pub fn check(header: &Header, rows: &[&Row]) -> Result<(), FileError> {
    let columns = |nouns: &Words| -> Vec<(usize, bool)> {
        let named = header.names.iter().enumerate().filter_map(|(column, it)| Some((column, is_number_of(it, nouns)?)));
        named
            .filter(|(column, _)| !header.dismissed.contains(column) && !Values { rows, column: *column }.is_empty())
            .collect()
    };
    let distinct = |column: usize| Values { rows, column }.cells().map(|it| &it.text).collect::<BTreeSet<_>>().len();
    let is_part =
        |column: usize| header.candidates.iter().any(|it| it.column == column && IDENTITY.contains(&it.field));
    let (mut products, mut components) = (columns(&PRODUCTS), columns(&COMPONENTS));
    components.retain(|(column, _)| !Values { rows, column: *column }.are_positions());
    let Some(variety) = components.iter().map(|(column, _)| distinct(*column)).max() else { return Ok(()) };
    products.retain(|(column, _)| {
        let (count, is_chosen) = (distinct(*column), header.chosen.iter().any(|it| it.1 == *column));
        !is_chosen && count * 2 <= rows.len() && variety > 1 && (count > 1 || is_part(*column))
    });
    let Some(&(product, _)) = products.first() else { return Ok(()) };
    let pair = |columns: &[(usize, bool)], is_number: bool, field: Field| {
        let (column, _) = columns.iter().find(|it| it.1 == is_number)?;
        Some(format!("{}={}", field.name(), header.reference(*column)))
    };
    let pairs = [
        pair(&products, true, Field::ParentNumber),
        pair(&products, false, Field::ParentName),
        pair(&components, true, Field::Number),
        pair(&components, false, Field::Name),
    ];
    let option = argument(&pairs.into_iter().flatten().collect::<Vec<_>>().join(","));
    let otherwise =
        if is_part(product) { header.assign_option(Field::Name, product) } else { header.ignore_option(product) };
    Err(FileError::Layout(format!(
        "column {:?} may name each part's assembly: specify --columns {option} if so, or else {otherwise}",
        header.name(product)
    )))
}
