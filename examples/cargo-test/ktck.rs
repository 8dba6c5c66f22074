//! Reports each case of ktck as a test. Copy this file to `tests/ktck.rs` in the package that has
//! ktck.subject.yaml, run `cargo add --dev libtest-mimic serde_json`, and add to Cargo.toml:
//!
//!     [[test]]
//!     name = "ktck"
//!     harness = false
//!
//! `cargo test --test ktck` runs the tests of `--quick`, and `cargo test --test ktck produce/invalid-acks`
//! all tests of the matching cases.

use libtest_mimic::{Arguments, Completion, Failed, Trial};
use serde_json::Value;
use std::path::Path;
use std::process::{Command, ExitCode, Stdio};
use std::sync::OnceLock;

/// Whether `ktck run` has passed, and its report in CTRF.
static RUN: OnceLock<(bool, Value)> = OnceLock::new();

fn main() -> ExitCode {
    let arguments = Arguments::from_args();
    let (_, cases) = ktck(&["list", "--json"]);
    let cases = cases.as_array().expect("ktck list has failed");
    let trials: Vec<Trial> = cases
        .iter()
        .map(|case| text(&case["id"]).to_owned())
        .map(|id| Trial::ignorable_test(id.clone(), move || outcome(&id)))
        .filter(|trial| !arguments.is_filtered_out(trial))
        .collect();

    if !arguments.list && !trials.is_empty() {
        let mut args = vec!["run", "--format=ctrf=-"];
        if trials.len() == cases.len() {
            args.push("--quick");
        } else {
            args.extend(trials.iter().flat_map(|trial| ["--select", trial.name()]));
        }
        if Path::new("ktck.baseline.yaml").exists() {
            args.push("--baseline=ktck.baseline.yaml");
        }
        RUN.get_or_init(|| ktck(&args));
    }

    let conclusion = libtest_mimic::run(&arguments, trials);
    if let Some((false, _)) = RUN.get() {
        eprintln!("ktck run has not passed. Its summary is above the tests.");
        return ExitCode::FAILURE;
    }
    conclusion.exit_code()
}

/// Fails if a test of the case has failed, and is ignored if none has passed.
fn outcome(id: &str) -> Result<Completion, Failed> {
    let tests = RUN.wait().1["results"]["tests"].as_array();
    let mut completion = Completion::ignored_with("not in this run");
    let mut has_passed = false;
    for test in tests.ok_or("ktck has written no report")? {
        let [name, status, message, trace] =
            ["name", "status", "message", "trace"].map(|key| text(&test[key]));
        match status {
            _ if name.split('[').next() != Some(id) => {}
            "passed" => has_passed = true,
            "skipped" => completion = Completion::ignored_with(message),
            _ => return Err(format!("{name}: {message}\n{trace}").into()),
        }
    }
    Ok(if has_passed {
        Completion::Completed
    } else {
        completion
    })
}

/// Runs ktck, and returns whether it has exited with 0, and the JSON that it has printed.
fn ktck(args: &[&str]) -> (bool, Value) {
    let output = Command::new("ktck")
        .args(args)
        .stderr(Stdio::inherit())
        .output();
    let output = output.expect("ktck is not on the PATH");
    (
        output.status.success(),
        serde_json::from_slice(&output.stdout).unwrap_or_default(),
    )
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}
