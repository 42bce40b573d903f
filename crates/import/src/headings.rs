//! The column headings that programs and people use in parts lists.
//!
//! Headings are compared by letters and digits only, ignoring case: `QTY.`, `Qty` and `qty` are equal.

/// The meaning of a column.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Field {
    /// The row's assembly, by `InvenTree` id, part number or name.
    ParentId,
    ParentNumber,
    ParentName,
    /// The quantity of the assembly in the product.
    Times,
    /// The number of units that the quantities produce.
    Output,
    /// The part, by `InvenTree` id, part number, manufacturer's or supplier's number, or name.
    PartId,
    Number,
    MakerNumber,
    SupplierNumber,
    Name,
    /// Attributes that distinguish parts without a name, such as `100n`, `C_0805` and `C-EUC0805K`.
    Value,
    Footprint,
    Device,
    Description,
    Quantity,
    /// Reference designators such as `C1, C2`, one per placed part.
    Designators,
    /// The position in the parts tree, such as 1, 1.1 or 1.2.
    ItemNumber,
    Level,
    /// A row's id, used to recognize repeated rows.
    RowId,
    Price,
    Minimum,
    Unit,
    Optional,
    /// Flags that mark a part as not placed, or as placed.
    NotPlaced,
    Placed,
    /// Whether the product is a kit (phantom), which is never stocked.
    Kit,
    /// Extra quantities. `Loss` is a percentage, `Overage` a percentage or units per order, `SetUp` units per order,
    /// and `Multiple` a pack size.
    Loss,
    Overage,
    SetUp,
    Multiple,
}

/// Whether a file contains bills of materials or stock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Bill,
    Stock,
}

/// The field names used in a column mapping.
pub const NAMED: &[(&str, Field)] = &[
    ("part", Field::Name),
    ("number", Field::Number),
    ("quantity", Field::Quantity),
    ("assembly", Field::ParentName),
    ("times", Field::Times),
    ("makes", Field::Output),
    ("item", Field::ItemNumber),
    ("level", Field::Level),
    ("value", Field::Value),
    ("footprint", Field::Footprint),
    ("designators", Field::Designators),
    ("description", Field::Description),
    ("price", Field::Price),
    ("minimum", Field::Minimum),
    ("unit", Field::Unit),
    ("optional", Field::Optional),
    ("not-placed", Field::NotPlaced),
    ("loss", Field::Loss),
    ("set-up", Field::SetUp),
    ("multiple", Field::Multiple),
];

/// Returns a field's name in a column mapping.
pub fn named(field: Field) -> &'static str {
    NAMED.iter().find(|(_, other)| *other == field).map_or("part", |(name, _)| name)
}

/// The export format of a specific program, whose headings do not have their usual meanings.
pub struct Program {
    /// Groups of headings. The format matches if the header has a heading from every group.
    needs: &'static [&'static [&'static str]],
    /// The format's headings, in order of preference within a field. Other columns are ignored.
    pub columns: &'static [(&'static str, Field)],
    /// Whether a row without an assembly belongs to the assembly of the previous row.
    pub continues: bool,
}

/// Odoo exports use either technical field names or form labels.
const ODOO: Program = Program {
    needs: &[
        &["producttmplid", "producttmplidname", "productid", "product"],
        &["bomlineidsproductid", "bomlineidsproductidname", "bomlinescomponent", "bomlinescomponentname"],
        &["bomlineidsproductqty", "bomlinesquantity"],
    ],
    columns: &[
        ("producttmplid", Field::ParentName),
        ("producttmplidname", Field::ParentName),
        ("productid", Field::ParentName),
        ("product", Field::ParentName),
        ("productqty", Field::Output),
        ("quantity", Field::Output),
        ("type", Field::Kit),
        ("bomtype", Field::Kit),
        ("bomlineidsproductid", Field::Name),
        ("bomlineidsproductidname", Field::Name),
        ("bomlinescomponent", Field::Name),
        ("bomlinescomponentname", Field::Name),
        ("bomlineidsproductiddefaultcode", Field::Number),
        ("bomlinescomponentinternalreference", Field::Number),
        ("bomlineidsproductqty", Field::Quantity),
        ("bomlinesquantity", Field::Quantity),
        ("bomlineidsproductuomid", Field::Unit),
        ("bomlinesproductunitofmeasure", Field::Unit),
        ("bomlinesunitofmeasure", Field::Unit),
        ("bomlinesunit", Field::Unit),
    ],
    continues: true,
};

/// The known formats, most specific first.
const PROGRAMS: &[Program] = &[
    // InvenTree since 0.17.
    Program {
        needs: &[&["assembly"], &["component"], &["componentname", "componentipn"], &["quantity"]],
        columns: &[
            ("assembly", Field::ParentId),
            ("component", Field::PartId),
            ("componentipn", Field::Number),
            ("componentname", Field::Name),
            ("componentdescription", Field::Description),
            ("quantity", Field::Quantity),
            ("optional", Field::Optional),
            ("setupquantity", Field::SetUp),
            ("attrition", Field::Loss),
            ("roundingmultiple", Field::Multiple),
            ("id", Field::RowId),
        ],
        continues: false,
    },
    // InvenTree stock items, in the new and the old format. A parent column in these files refers to a stock item, not
    // to an assembly.
    Program {
        needs: &[&["part"], &["partname"], &["partipn", "partdescription"], &["quantity"]],
        columns: &[
            ("part", Field::PartId),
            ("partipn", Field::Number),
            ("partname", Field::Name),
            ("quantity", Field::Quantity),
        ],
        continues: false,
    },
    Program {
        needs: &[&["stockitemid"], &["partid"], &["partname"], &["quantity"]],
        columns: &[("partid", Field::PartId), ("partname", Field::Name), ("quantity", Field::Quantity)],
        continues: false,
    },
    // InvenTree before 0.17.
    Program {
        needs: &[&["parentid"], &["partid", "childid"], &["quantity", "qty"]],
        columns: &[
            ("parentid", Field::ParentId),
            ("parentipn", Field::ParentNumber),
            ("parentname", Field::ParentName),
            ("parent", Field::ParentName),
            ("partid", Field::PartId),
            ("childid", Field::PartId),
            ("partipn", Field::Number),
            ("partname", Field::Name),
            ("child", Field::Name),
            ("description", Field::Description),
            ("quantity", Field::Quantity),
            ("qty", Field::Quantity),
            ("optional", Field::Optional),
            ("overage", Field::Overage),
            ("setupquantity", Field::SetUp),
            ("attrition", Field::Loss),
            ("roundingmultiple", Field::Multiple),
            ("bomitemid", Field::RowId),
        ],
        continues: false,
    },
    // InvenTree parts, old and new format.
    Program {
        needs: &[&["partid"], &["partname", "part"], &["instock", "quantity", "qty"]],
        columns: &[
            ("partid", Field::PartId),
            ("partname", Field::Name),
            ("part", Field::Name),
            ("ipn", Field::Number),
            ("instock", Field::Quantity),
            ("quantity", Field::Quantity),
            ("qty", Field::Quantity),
            ("minimumstock", Field::Minimum),
        ],
        continues: false,
    },
    Program {
        needs: &[&["id"], &["name"], &["ipn"], &["instock", "totalstock"]],
        columns: &[
            ("id", Field::PartId),
            ("name", Field::Name),
            ("ipn", Field::Number),
            ("instock", Field::Quantity),
            ("totalstock", Field::Quantity),
            ("minimumstock", Field::Minimum),
        ],
        continues: false,
    },
    ODOO,
    // ERPNext.
    Program {
        needs: &[&["item", "itemtomanufacture"], &["itemcodeitems"], &["qtyitems"]],
        columns: &[
            ("item", Field::ParentNumber),
            ("itemtomanufacture", Field::ParentNumber),
            ("itemname", Field::ParentName),
            ("quantity", Field::Output),
            ("itemcodeitems", Field::Number),
            ("itemnameitems", Field::Name),
            ("qtyitems", Field::Quantity),
            ("uomitems", Field::Unit),
            ("rateitems", Field::Price),
        ],
        continues: true,
    },
    // Eagle: `Part` is the reference designator, and `Device` is the kind of part.
    Program {
        needs: &[&["part", "parts"], &["device"], &["package"]],
        columns: &[
            ("part", Field::Designators),
            ("parts", Field::Designators),
            ("qty", Field::Quantity),
            ("value", Field::Value),
            ("device", Field::Device),
            ("package", Field::Footprint),
            ("description", Field::Description),
            ("mpn", Field::MakerNumber),
        ],
        continues: false,
    },
];

/// The generic headings of each field, in groups of decreasing preference. Two matches in the same group are ambiguous.
const USUAL: &[(Field, &[&[&str]])] = &[
    (
        Field::ParentNumber,
        &[&["parentpartnumber", "parentnumber", "parentitemcode", "assemblynumber", "assemblypartnumber"]],
    ),
    (
        Field::ParentName,
        &[&["assembly", "parent", "parentname", "parentpart", "parentitem", "parentassembly", "baugruppe"]],
    ),
    (Field::Times, &[&["assemblymultiplier", "assemblyqty", "assemblyquantity"]]),
    (
        Field::Number,
        &[
            &[
                "partnumber",
                "partno",
                "partnum",
                "partnr",
                "pn",
                "itemcode",
                "artikelnummer",
                "artikelnr",
                "teilenummer",
            ],
            &[
                "ipn",
                "internalpartnumber",
                "internalreference",
                "articlenumber",
                "articleno",
                "sachnummer",
                "materialnummer",
            ],
            &["number", "itemnumber", "sku"],
        ],
    ),
    (
        Field::MakerNumber,
        &[&[
            "mpn",
            "manufacturerpartnumber",
            "manufacturerpartno",
            "manufacturerpart",
            "manufacturerpartnumber1",
            "mfrpartnumber",
            "mfgpartnumber",
        ]],
    ),
    (
        Field::SupplierNumber,
        &[&[
            "lcsc",
            "lcscpart",
            "lcscpartnumber",
            "jlcpcbpart",
            "supplierpart",
            "supplierpartnumber",
            "supplierpartnumber1",
        ]],
    ),
    (
        Field::Name,
        &[
            &["name", "partname", "itemname", "productname", "componentname", "bezeichnung", "benennung", "label"],
            &[
                "part",
                "item",
                "component",
                "child",
                "product",
                "article",
                "artikel",
                "teil",
                "bauteil",
                "pièce",
                "pieza",
            ],
        ],
    ),
    (Field::Value, &[&["value", "comment", "designation", "wert"]]),
    (Field::Footprint, &[&["footprint", "package", "gehäuse"]]),
    (Field::Description, &[&["description", "beschreibung", "descripción"]]),
    (
        Field::Quantity,
        &[&[
            "quantity",
            "qty",
            "qnty",
            "qtyperassembly",
            "quantityperassembly",
            "menge",
            "anzahl",
            "stückzahl",
            "stück",
            "quantité",
            "qté",
            "cantidad",
            "quantità",
            "aantal",
            "количество",
            "数量",
        ]],
    ),
    (
        Field::Designators,
        &[&[
            "designator",
            "designators",
            "reference",
            "references",
            "referencedesignator",
            "referencedesignators",
            "refdes",
            "refs",
            "ref",
        ]],
    ),
    (
        Field::ItemNumber,
        &[&[
            "itemno",
            "item",
            "pos",
            "posnr",
            "position",
            "index",
            "no",
            "nr",
            "line",
            "lineno",
            "",
            "id",
            "number",
            "itemnumber",
        ]],
    ),
    (Field::Level, &[&["level", "bomlevel", "indentlevel", "ebene", "stufe"]]),
    (
        Field::Price,
        &[
            &[
                "unitcost",
                "unitprice",
                "priceperunit",
                "supplierunitprice",
                "supplierunitprice1",
                "stückpreis",
                "einzelpreis",
            ],
            &["price", "preis", "rate", "standardcost"],
        ],
    ),
    (
        Field::Minimum,
        &[&["minimumstock", "minstock", "minimum", "reorderpoint", "reorderlevel", "mindestbestand", "meldebestand"]],
    ),
    (Field::Unit, &[&["unit", "uom", "unitofmeasure", "einheit", "stockuom"]]),
    (Field::Optional, &[&["optional"]]),
    (Field::NotPlaced, &[&["dnp", "donotplace", "donotpopulate", "dnf", "dni", "excludefrombom"]]),
    (Field::Placed, &[&["fitted"]]),
    (Field::Loss, &[&["attrition", "loss", "losspercent"]]),
    (Field::SetUp, &[&["setupquantity"]]),
    (Field::Multiple, &[&["roundingmultiple"]]),
];

/// Additional headings for the quantity in stock lists. They take precedence over `quantity`, which may mean something
/// else there.
const IN_STOCK: &[&str] = &[
    "instock",
    "onhand",
    "qtyonhand",
    "quantityonhand",
    "onhandquantity",
    "stock",
    "totalstock",
    "balanceqty",
    "actualqty",
    "bestand",
    "lagerbestand",
];

/// Currency codes that can end the heading of a price column.
const CURRENCIES: &[&str] =
    &["usd", "eur", "gbp", "chf", "jpy", "cny", "inr", "cad", "aud", "sek", "nok", "dkk", "pln", "czk"];

/// Normalizes a heading to lower-case letters and digits.
pub fn plain(name: &str) -> String {
    name.chars().filter(|letter| letter.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}

/// Returns the known export format that matches these normalized headings.
pub fn program(names: &[String]) -> Option<&'static Program> {
    let has = |any: &&[&str]| any.iter().any(|name| names.iter().any(|other| other == name));
    PROGRAMS.iter().find(|program| program.needs.iter().all(has))
}

/// Returns the fields that a generic heading can mean, each with a rank. Rank 0 is the best match.
pub fn usual(name: &str, kind: Kind) -> impl Iterator<Item = (Field, usize)> + '_ {
    let currency = CURRENCIES.iter().find_map(|currency| name.strip_suffix(currency));
    let groups = USUAL
        .iter()
        .flat_map(|(field, groups)| groups.iter().enumerate().map(move |(rank, group)| (*field, rank, *group)));
    let named = groups.filter(move |(field, _, group)| {
        let is_price = *field == Field::Price && currency.is_some_and(|name| group.contains(&name));
        group.contains(&name) || is_price
    });
    let in_stock = (kind == Kind::Stock && IN_STOCK.contains(&name)).then_some((Field::Quantity, 0));
    let later = usize::from(kind == Kind::Stock);
    named
        .map(move |(field, rank, _)| (field, if field == Field::Quantity { rank + later } else { rank }))
        .chain(in_stock)
}

/// Returns the currency code at the end of a price column's heading.
pub fn currency(name: &str) -> Option<String> {
    CURRENCIES.iter().find(|currency| name.ends_with(*currency)).map(|currency| currency.to_uppercase())
}
