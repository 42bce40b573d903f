//! The export formats of programs whose headings do not have their usual meanings.

use crate::headings::Field;

/// A program's export format. Headings are in their [plain](crate::headings::plain) form.
#[derive(Debug)]
pub struct Program {
    pub name: &'static str,
    /// Groups of headings. The format matches if the header has a heading from every group.
    needs: &'static [&'static [&'static str]],
    /// The format's headings, in order of preference within a field.
    pub columns: &'static [(&'static str, Field)],
    /// Whether a row without an assembly belongs to the assembly of the previous row.
    pub continues: bool,
    /// Whether users add columns of their own, which have their usual meanings. Otherwise other columns are ignored.
    pub is_extensible: bool,
}

/// Shopify writes a product's title only in the row of its first variant.
pub const SHOPIFY: &str = "Shopify";

/// Odoo exports use either technical field names or form labels.
const ODOO: Program = Program {
    name: "Odoo",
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
    is_extensible: false,
};

/// The known formats, most specific first.
const PROGRAMS: &[Program] = &[
    // InvenTree since 0.17.
    Program {
        name: "InvenTree",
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
        is_extensible: false,
    },
    // InvenTree stock items, in the new and the old format. A parent column in these files refers to a stock item, not
    // to an assembly.
    Program {
        name: "InvenTree",
        needs: &[&["part"], &["partname"], &["partipn", "partdescription"], &["quantity"]],
        columns: &[
            ("part", Field::PartId),
            ("partipn", Field::Number),
            ("partname", Field::Name),
            ("quantity", Field::Quantity),
            ("locationname", Field::Location),
            ("batch", Field::Lot),
            ("batchcode", Field::Lot),
            ("expirydate", Field::Expiry),
            ("status", Field::Status),
        ],
        continues: false,
        is_extensible: false,
    },
    Program {
        name: "InvenTree",
        needs: &[&["stockitemid"], &["partid"], &["partname"], &["quantity"]],
        columns: &[
            ("partid", Field::PartId),
            ("partname", Field::Name),
            ("quantity", Field::Quantity),
            ("locationname", Field::Location),
            ("batch", Field::Lot),
            ("batchcode", Field::Lot),
            ("expirydate", Field::Expiry),
            ("status", Field::Status),
        ],
        continues: false,
        is_extensible: false,
    },
    // InvenTree before 0.17.
    Program {
        name: "InvenTree",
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
        is_extensible: false,
    },
    // InvenTree parts, old and new format.
    Program {
        name: "InvenTree",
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
        is_extensible: false,
    },
    Program {
        name: "InvenTree",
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
        is_extensible: false,
    },
    ODOO,
    // ERPNext, in English and German.
    Program {
        name: "ERPNext",
        needs: &[
            &["item", "itemtomanufacture", "artikel"],
            &["itemcodeitems", "artikelcodeartikel"],
            &["qtyitems", "mengeartikel"],
        ],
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
            ("currency", Field::Currency),
            ("währung", Field::Currency),
            ("artikel", Field::ParentNumber),
            ("artikelname", Field::ParentName),
            ("menge", Field::Output),
            ("artikelcodeartikel", Field::Number),
            ("artikelnameartikel", Field::Name),
            ("mengeartikel", Field::Quantity),
            ("einheitartikel", Field::Unit),
            ("einzelpreisartikel", Field::Price),
        ],
        continues: true,
        is_extensible: false,
    },
    // Shopify's inventory export and product export.
    Program {
        name: SHOPIFY,
        needs: &[&["handle"], &["title"], &["option1value"], &["onhand", "onhandcurrent", "variantinventoryqty"]],
        columns: &[
            ("title", Field::Name),
            ("sku", Field::Number),
            ("variantsku", Field::Number),
            ("option1value", Field::Value),
            ("option2value", Field::Value),
            ("option3value", Field::Value),
            ("handle", Field::Variant),
            ("location", Field::Location),
            ("onhandcurrent", Field::Quantity),
            ("onhand", Field::Quantity),
            ("variantinventoryqty", Field::Quantity),
            ("costperitem", Field::Price),
        ],
        continues: false,
        is_extensible: false,
    },
    // Eagle: `Part` is the reference designator, and `Device` is the kind of part.
    Program {
        name: "Eagle",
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
        is_extensible: true,
    },
];

/// Returns the format that matches these plain headings.
pub fn find(names: &[String]) -> Option<&'static Program> {
    let has = |any: &&[&str]| any.iter().any(|name| names.iter().any(|other| other == name));
    PROGRAMS.iter().find(|program| program.needs.iter().all(has))
}
