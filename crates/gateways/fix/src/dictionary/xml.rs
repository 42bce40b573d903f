//! Reads a dictionary in the XML format of QuickFIX. The input is part of the build, never from a client.

use std::collections::BTreeMap;

use quick_xml::events::{BytesStart, Event};

use super::{Dictionary, Field, Format, Member};

#[derive(Debug, Default)]
struct Element {
    kind: String,
    attributes: BTreeMap<String, String>,
    children: Vec<Element>,
}

impl Element {
    fn parse(xml: &str) -> Option<Self> {
        let (mut reader, mut open) = (quick_xml::Reader::from_str(xml), vec![Self::default()]);
        loop {
            match reader.read_event().ok()? {
                Event::Start(start) => open.push(Self::new(&start)),
                Event::Empty(start) => open.last_mut()?.children.push(Self::new(&start)),
                Event::End(_) => {
                    let element = open.pop()?;
                    open.last_mut()?.children.push(element);
                }
                Event::Eof => return open.pop()?.children.pop(),
                _ => {}
            }
        }
    }

    fn new(start: &BytesStart<'_>) -> Self {
        let attributes = start.attributes().flatten().map(|it| (it.key.as_ref().to_owned(), it.value.into_owned()));
        Self { kind: start.name().as_ref().to_owned(), attributes: attributes.collect(), children: Vec::new() }
    }

    fn attribute(&self, name: &str) -> &str {
        self.attributes.get(name).map_or("", String::as_str)
    }

    fn section(&self, kind: &str) -> &[Self] {
        self.children.iter().find(|child| child.kind == kind).map_or(&[], |section| &section.children)
    }

    fn by_name(&self, section: &str) -> BTreeMap<&str, &Self> {
        self.section(section).iter().map(|element| (element.attribute("name"), element)).collect()
    }
}

struct Definitions<'a> {
    fields: BTreeMap<&'a str, &'a Element>,
    components: BTreeMap<&'a str, &'a Element>,
}

impl Definitions<'_> {
    /// Resolves names and expands components. The fields of an optional component are all optional.
    fn members(&self, elements: &[Element], is_parent_required: bool) -> Option<Vec<Member>> {
        let mut members = Vec::new();
        for element in elements {
            let name = element.attribute("name");
            let is_required = is_parent_required && element.attribute("required") == "Y";
            if element.kind == "component" {
                members.extend(self.members(&self.components.get(name)?.children, is_required)?);
            } else {
                let tag = self.fields.get(name)?.attribute("number").parse().ok()?;
                members.push(Member { tag, is_required, group: self.members(&element.children, true)? });
            }
        }
        Some(members)
    }
}

impl Dictionary {
    /// Parses a dictionary. Returns `None` if it is malformed or uses an undefined name.
    pub fn parse(xml: &str) -> Option<Self> {
        let root = Element::parse(xml)?;
        let definitions = Definitions { fields: root.by_name("fields"), components: root.by_name("components") };
        let message =
            |it: &Element| Some((it.attribute("msgtype").to_owned(), definitions.members(&it.children, true)?));
        Some(Self {
            fields: root.section("fields").iter().map(field).collect::<Option<_>>()?,
            header: definitions.members(root.section("header"), true)?,
            trailer: definitions.members(root.section("trailer"), true)?,
            messages: root.section("messages").iter().map(message).collect::<Option<_>>()?,
            is_ignored: |_, _| false,
        })
    }
}

fn field(element: &Element) -> Option<(u32, Field)> {
    let format = match element.attribute("type") {
        "INT" => Format::Integer,
        "LENGTH" | "NUMINGROUP" | "SEQNUM" => Format::Unsigned,
        "AMT" | "FLOAT" | "PERCENTAGE" | "PRICE" | "PRICEOFFSET" | "QTY" => Format::Decimal,
        "CHAR" => Format::Character,
        "BOOLEAN" => Format::Boolean,
        "UTCTIMESTAMP" => Format::Timestamp,
        "LOCALMKTDATE" | "UTCDATEONLY" => Format::Date,
        "MULTIPLEVALUESTRING" => Format::List,
        "DATA" => Format::Data,
        _ => Format::Text,
    };
    let values = element.children.iter().map(|value| value.attribute("enum").to_owned()).collect();
    Some((element.attribute("number").parse().ok()?, Field { format, values }))
}
