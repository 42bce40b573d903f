//! What columns are called in files of parts, by the programs that write them and by people.
//!
//! Names are compared by their letters and digits alone: `QTY.`, `Qty` and `qty` are one.

/// What a column says.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Field {
    /// The assembly that a row belongs to: its number in an `InvenTree`, its part number, its name.
    ParentId,
    ParentNumber,
    ParentName,
    /// How many of the assembly the product needs.
    Times,
    /// How many units the quantities are for.
    Output,
    /// The part, in the same three ways, and by the numbers of others.
    PartId,
    Number,
    MakerNumber,
    SupplierNumber,
    Name,
    /// What tells parts apart that have no name of their own: 100n, C_0805, C-EUC0805K.
    Value,
    Footprint,
    Device,
    Description,
    Quantity,
    /// C1, C2: where the parts are placed, one each.
    Designators,
    /// 1, 1.1, 1.2: the place in the tree of parts.
    ItemNumber,
    Level,
    /// A row's own number, by which one that stands twice is known.
    RowId,
    Price,
    Minimum,
    Unit,
    Optional,
    /// Says that a part is not placed; or that it is.
    NotPlaced,
    Placed,
    /// Whether the product is a kit: never stocked as such.
    Kit,
    /// What is needed besides: per cent; per cent, or units of an order; units of an order; whole packs.
    Loss,
    Overage,
    SetUp,
    Multiple,
}

/// Whether a file lists what products are made of, or what there is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Bill,
    Stock,
}

/// The names that `--columns` has for fields.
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

/// The name of a field on the command line.
pub fn named(field: Field) -> &'static str {
    NAMED.iter().find(|(_, other)| *other == field).map_or("part", |(name, _)| name)
}

/// A program whose columns mean something else than the same words mean elsewhere.
pub struct Program {
    /// Of each of these one has to be there.
    needs: &'static [&'static [&'static str]],
    /// Its columns, and of those that say the same the best first. Others are not looked at.
    pub columns: &'static [(&'static str, Field)],
    /// Whether a row without an assembly belongs to the one above.
    pub continues: bool,
}

/// Odoo writes names of fields, or what its forms call them.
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

/// Those that are known, the most particular first.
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
    // Its stock items, new and old. Their parents are stock items too, and no assemblies.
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
    // InvenTree before.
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
    // InvenTree's parts, old and new.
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
    // Eagle: a part is what is placed, and the device what it is.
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

/// What columns are called elsewhere. Of two that are there the one in the earlier group counts, and of two in one group
/// nobody knows which.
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

/// What the quantity is called in lists of stock besides; before `quantity`, which may be something else there.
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

/// Currencies that a price's column is named after.
const CURRENCIES: &[&str] =
    &["usd", "eur", "gbp", "chf", "jpy", "cny", "inr", "cad", "aud", "sek", "nok", "dkk", "pln", "czk"];

/// A column's name by its letters and digits.
pub fn plain(name: &str) -> String {
    name.chars().filter(|letter| letter.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}

/// The program that writes these columns, if its words have a meaning of their own.
pub fn program(names: &[String]) -> Option<&'static Program> {
    let has = |any: &&[&str]| any.iter().any(|name| names.iter().any(|other| other == name));
    PROGRAMS.iter().find(|program| program.needs.iter().all(has))
}

/// What a column can be, by its usual names: the field, and how good a name for it this is, from 0 on.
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

/// The currency that the name of a price's column ends with.
pub fn currency(name: &str) -> Option<String> {
    CURRENCIES.iter().find(|currency| name.ends_with(*currency)).map(|currency| currency.to_uppercase())
}
