//! A shortened error has at most three answers to each question, and counts repeated messages.

use super::answers::stock_error;
use super::books::assert_contains;
use super::journals::legs;
use crate::base::{collect_all, counted};
use crate::{ImportError, Question};

fn joined(errors: impl IntoIterator<Item = ImportError>) -> ImportError {
    collect_all(errors.into_iter().map(Err::<(), _>)).expect_err("errors")
}

#[test]
fn the_first_a_likely_and_the_ignoring_answer_remain() {
    let options = ["--columns a=X", "--columns b=X", "--columns c=X", "--columns d=X", "--ignore-columns X"];
    let question = options.into_iter().fold(Question::new("X"), |question, option| question.answer(option, "if so"));
    let question = question.assuming(options[4]).or_assuming([options[3].to_owned()]);
    for error in [ImportError::Questions(vec![question.clone()]), ImportError::in_file("list.csv", question)] {
        assert_contains(&error.to_string(), &options);
        let error = error.shortened();
        let kept: Vec<String> = error.questions().remove(0).answers.into_iter().map(|it| it.option).collect();
        assert_eq!(kept, [options[0], options[3], options[4]]);
        assert_contains(&error.to_string(), &["(2 more with --output json)"]);
    }
}

#[test]
fn items_with_the_same_problem_share_a_question() {
    let problems = [("A", "is odd (line 2)"), ("B", "is even (line 3)"), ("C", "is odd (line 4)"), ("D", "is odd")];
    let error = joined(problems.map(|(name, reason)| ImportError::Item { name: name.into(), reason: reason.into() }));
    assert_eq!(error.questions().len(), 4);
    let texts: Vec<String> = error.shortened().questions().into_iter().map(|it| it.text).collect();
    let odd = "A is odd (line 2); nothing was changed. The same applies to 2 more: C (line 4), D";
    assert_eq!(texts, [odd, "B is even (line 3); nothing was changed"]);
}

#[test]
fn the_same_problem_in_another_file_is_another_question() {
    let question = |file: &str| Question::new("is unknown").case_of("Status", "Q1".to_owned()).at(file);
    let error = ImportError::Questions(vec![question("a.csv"), question("b.csv"), question("a.csv")]);
    assert_eq!(error.shortened().questions().len(), 2);
}

#[test]
fn further_errors_about_one_option_are_counted() {
    let error = joined(["A", "B", "C"].map(|item| ImportError::option("--unlisted-lots", format!("{item} has lots"))));
    assert_eq!(error.shortened().to_string(), "--unlisted-lots: A has lots\n(2 more with --output json)");
}

#[test]
fn a_message_that_repeats_for_further_lines_is_counted() {
    let messages = ["line 2: a", "line 3: b", "line 4: a", "line 5: a", "no line"].map(str::to_owned);
    assert_eq!(counted(&messages), "line 2: a (3 times, also lines 4-5); line 3: b; no line");
    assert_contains(&stock_error("Part,Qty\nA,x\nB,x\nC,2", &[]), &["line 2, Qty", "(2 times, also line 3)"]);
    let journal = "Id,Date,Account,Amount\n1,2024-01-02,a,5\n1,2024-01-02,b,-4\n2,2024-01-02,a,5\n2,2024-01-02,b,-4";
    assert_contains(&legs("", journal, &[]), &["exceed credits by 1 USD (2 times, also line 4)"]);
}
