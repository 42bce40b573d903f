//! Keeps apart the rows of a bill of materials that share a name but are different parts: an assembly and one of its
//! own components, two assemblies with different contents, or parts that still have a CAD program's default name.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_vocabulary::command::DefineBom;

use crate::base::{LineRemarks, Question};
use crate::interpret::conversion::{Rate, in_base_unit};
use crate::interpret::member::{Key, Member};
use crate::interpret::naming;
use crate::map::{Kind, PARENTS, SimilarRows};
use crate::notation::Decimal;

/// Deeper lists are rejected later, so the searches can stop at this depth.
const LEVELS_MAX: usize = DefineBom::LEVELS_MAX as usize;

/// The total quantity of each component, by part and unit.
type Contents<Quantity> = BTreeMap<(Key, String), Option<Quantity>>;

/// Renames the different parts that share a name. Fails instead if there are such parts and the user gave no
/// `--similar-rows` choice. With `--similar-rows merge`, a shared CAD default name alone causes no rename.
pub fn separate(
    members: &mut [Member<'_>],
    remarks: &mut [LineRemarks],
    choice: Option<SimilarRows>,
) -> Result<(), Question> {
    if members.iter().all(|member| member.columns.kind != Kind::Bill) {
        return Ok(());
    }
    let mut renamer = Renamer { taken: members.iter().map(Member::key).collect(), members, remarks, choice };
    if choice != Some(SimilarRows::Merge) {
        renamer.separate_default_names()?;
    }
    renamer.separate_from_components()?;
    // Renaming an assembly changes the contents of the assemblies above it.
    for _ in 0..LEVELS_MAX {
        if !renamer.separate_by_contents()? {
            break;
        }
    }
    Ok(())
}

struct Renamer<'a, 'r> {
    members: &'r mut [Member<'a>],
    remarks: &'r mut [LineRemarks],
    choice: Option<SimilarRows>,
    /// The identifiers that are in use.
    taken: BTreeSet<Key>,
}

impl Renamer<'_, '_> {
    /// Separates parts that share a default name: Onshape calls the first part of every document `Part 1`. Two such
    /// rows are certain to be the same part only if both are the nth row with that name in the same assembly.
    fn separate_default_names(&mut self) -> Result<(), Question> {
        let mut counts: BTreeMap<(Key, Option<usize>), usize> = BTreeMap::new();
        let mut places = BTreeMap::new();
        for (index, member) in self.members.iter().enumerate() {
            let (part, columns) = (&member.fact.part, member.columns);
            let is_default = part.name.ends_with(char::is_numeric) && naming::is_default(&part.name);
            if is_default && part.number.is_empty() && columns.kind == Kind::Bill && !columns.has_any(PARENTS) {
                let count = counts.entry((member.key(), member.parent)).or_default();
                *count += 1;
                let place = (member.parent.map(|parent| self.members[parent].key()), *count);
                let of_part: &mut BTreeMap<_, Vec<usize>> = places.entry(member.key()).or_default();
                of_part.entry(place).or_default().push(index);
            }
        }
        for places in places.into_values().filter(|places| places.len() > 1) {
            let reason = "has a CAD program's default name, like the part";
            self.number(places.into_values().collect(), reason, ", or --similar-rows merge if they are the same")?;
        }
        Ok(())
    }

    fn separate_from_components(&mut self) -> Result<(), Question> {
        let keys: Vec<Key> = self.members.iter().map(Member::key).collect();
        // For each row, the number of nested levels below it that repeat its name. The loop runs backward, because
        // components come after their assemblies.
        let mut depths = vec![0_usize; keys.len()];
        for index in (0..keys.len()).rev() {
            let above = std::iter::successors(self.members[index].parent, |above| self.members[*above].parent);
            let Some(assembly) = above.take(LEVELS_MAX).find(|above| keys[*above] == keys[index]) else { continue };
            if self.choice.is_none() {
                let reason = "is a component of the assembly with the same name";
                return Err(self.conflict(index, assembly, reason, ""));
            }
            depths[assembly] = depths[assembly].max(depths[index] + 1);
        }
        let mut assemblies: BTreeMap<(&Key, usize), Vec<usize>> = BTreeMap::new();
        for (index, depth) in depths.into_iter().enumerate().filter(|(_, depth)| *depth > 0) {
            assemblies.entry((&keys[index], depth)).or_default().push(index);
        }
        for rows in assemblies.into_values() {
            let suffixes = std::iter::once("assembly".to_owned()).chain((2..).map(|n: u64| format!("assembly {n}")));
            self.rename(&rows, suffixes, "it has a component with the same name");
            rows.iter().for_each(|index| self.members[*index].fact.own_number.clear());
        }
        Ok(())
    }

    /// Renames assemblies that have the same name but different components, and returns whether there were any. A row
    /// without nested components is not compared, because it only refers to an assembly that is listed elsewhere.
    fn separate_by_contents(&mut self) -> Result<bool, Question> {
        let mut contents: BTreeMap<usize, Contents<Decimal>> = BTreeMap::new();
        let mut batches = BTreeMap::new();
        for member in self.members.iter() {
            let (Some(parent), Some(quantity)) = (member.parent, member.quantity) else { continue };
            let (quantity, unit) = in_base_unit(quantity, &member.fact.unit);
            let sum = contents.entry(parent).or_default().entry((member.key(), unit));
            sum.and_modify(|sum| *sum = sum.and_then(|sum| sum.plus(quantity))).or_insert(Some(quantity));
            batches.insert(parent, member.batch);
        }
        let mut variants: BTreeMap<Key, BTreeMap<Contents<Rate>, Vec<usize>>> = BTreeMap::new();
        for (index, contents) in contents {
            let of_part = variants.entry(self.members[index].key()).or_default();
            let rates =
                contents.into_iter().map(|(part, sum)| (part, sum.map(|it| Rate::new(it, "", batches[&index]))));
            of_part.entry(rates.collect()).or_default().push(index);
        }
        variants.retain(|_, variants| variants.len() > 1);
        let has_variants = !variants.is_empty();
        for variants in variants.into_values() {
            self.check_continued(&variants)?;
            let reason = "has different components or quantities than the assembly with the same name";
            self.number(variants.into_values().collect(), reason, "")?;
        }
        Ok(has_variants)
    }

    /// Fails if the user chose to merge, and an assembly has entirely different components in another table.
    fn check_continued(&self, variants: &BTreeMap<Contents<Rate>, Vec<usize>>) -> Result<(), Question> {
        let (contents, first) = variants.iter().map(|it| (it.0, it.1[0])).min_by_key(|it| it.1).expect("a variant");
        let continues = |(other, rows): &(&Contents<Rate>, &Vec<usize>)| {
            self.members[rows[0]].table != self.members[first].table
                && other.keys().all(|it| !contents.contains_key(it))
        };
        let Some((_, rows)) = variants.iter().find(continues).filter(|_| self.choice == Some(SimilarRows::Merge))
        else {
            return Ok(());
        };
        let reason = "may continue the assembly of another table";
        Err(self.conflict(rows[0], first, reason, ", or else list all its components below one row"))
    }

    /// Appends a number to the names of two or more parts that share a name, in file order. Each element of `parts`
    /// holds the rows of one part. Fails if the user has not allowed renaming.
    fn number(&mut self, mut parts: Vec<Vec<usize>>, reason: &str, alternative: &str) -> Result<(), Question> {
        parts.sort_unstable();
        if self.choice.is_none() {
            return Err(self.conflict(parts[1][0], parts[0][0], reason, alternative));
        }
        for (first, rows) in (1_u64..).zip(parts) {
            self.rename(&rows, (first..).map(|number| number.to_string()), "a different part has the same name");
        }
        Ok(())
    }

    fn conflict(&self, index: usize, other: usize, reason: &str, alternative: &str) -> Question {
        let (member, other) = (&self.members[index], self.members[other].row.line);
        let reason = format!(
            "{reason} in line {other}: specify --similar-rows separate if they are different parts{alternative}"
        );
        Question::of_part(member.row.line, &member.key().1, reason).assuming("--similar-rows separate")
    }

    /// Appends the first suffix that gives the rows of one part an unused identifier.
    fn rename(&mut self, rows: &[usize], mut suffixes: impl Iterator<Item = String>, reason: &str) {
        let (kind, text) = self.members[rows[0]].key();
        let Some(suffix) = suffixes.find(|suffix| self.taken.insert((kind, format!("{text} ({suffix})")))) else {
            return;
        };
        for index in rows {
            let member = &mut self.members[*index];
            let part = &mut member.fact.part;
            for text in [&mut part.number, &mut part.name].into_iter().filter(|text| !text.is_empty()) {
                *text = format!("{text} ({suffix})");
            }
            self.remarks[member.table].add(member.row.line, format!("renamed to {:?}: {reason}", part.name));
        }
    }
}
