//! Tests an offset index, a time index and a checksum with ktck, without a broker:
//!
//!     ktck run 'stdio:rustc -O adapter.rs && exec ./adapter'
//!
//! Replace the first part by your library, and list in OPERATIONS what it has. ktck writes one JSON line for
//! each operation to standard input, and reads one line with the answer. int64 values are decimal strings,
//! bytes are base64. Log to standard error.
use std::io::{stdin, BufRead};

// The library under test.

/// The position of the last key at or below the target.
fn last_at_or_below(keys: &[i64], target: i64) -> Option<usize> {
    keys.partition_point(|&key| key <= target).checked_sub(1)
}

fn crc32c(bytes: &[u8]) -> u32 {
    !bytes.iter().fold(!0, |crc, &byte| {
        (0..8).fold(crc ^ u32::from(byte), |crc, _| (crc >> 1) ^ (0x82f6_3b78 * (crc & 1)))
    })
}

// The adapter.

const OPERATIONS: &str = r#"["checksum.crc32c","offsetIndex.lookup","timeIndex.lookup"]"#;

/// All values of a field, in their order. ktck writes no blanks, and the fields in the order of the schema.
/// With a JSON crate you do not need this.
fn values<'a>(line: &'a str, name: &str) -> Vec<&'a str> {
    let key = format!("\"{name}\":");
    let starts = line.match_indices(&key).map(|(at, _)| line[at + key.len()..].trim_start_matches('"'));
    starts.map(|rest| rest.split(['"', ',', '}']).next().unwrap_or("")).collect()
}

fn number(text: &str) -> Result<i64, String> {
    text.parse().map_err(|_| format!("{text} is no int64"))
}

fn base64(text: &str) -> Vec<u8> {
    let digit = |byte: u8| match byte {
        b'A'..=b'Z' => byte - b'A',
        b'a'..=b'z' => byte - b'a' + 26,
        b'0'..=b'9' => byte - b'0' + 52,
        b'+' => 62,
        _ => 63,
    };
    let digits: Vec<u32> = text.bytes().filter(|&byte| byte != b'=').map(|byte| digit(byte).into()).collect();
    let group = |four: &[u32]| {
        let bits = four.iter().enumerate().fold(0, |bits, (at, digit)| bits | digit << (18 - 6 * at));
        bits.to_be_bytes()[1..four.len()].to_vec()
    };
    digits.chunks(4).flat_map(group).collect()
}

/// Looks up the last value of `key` in the others. Returns the found entry, or (missing, other).
fn look_up<'a>(line: &'a str, key: &str, value: &str, default: (&'a str, &'a str)) -> Result<(&'a str, &'a str), String> {
    let mut keys = values(line, key);
    let target = number(keys.pop().ok_or("the target is missing")?)?;
    let numbers = keys.iter().map(|text| number(text)).collect::<Result<Vec<_>, _>>()?;
    Ok(last_at_or_below(&numbers, target).map_or(default, |at| (keys[at], values(line, value)[at])))
}

fn perform(operation: &str, line: &str) -> Result<String, String> {
    let first = |name| values(line, name).first().copied().unwrap_or("");
    match operation {
        "hello" => Ok(format!(
            r#"{{"protocol":1,"name":"my-index","version":"0.1.0","operations":{OPERATIONS}}}"#
        )),
        "checksum.crc32c" => Ok(format!(r#"{{"checksum":{}}}"#, crc32c(&base64(first("bytes"))))),
        "offsetIndex.lookup" => {
            let (offset, position) = look_up(line, "offset", "position", (first("baseOffset"), "0"))?;
            Ok(format!(r#"{{"offset":"{offset}","position":{position}}}"#))
        }
        "timeIndex.lookup" => {
            let (timestamp, offset) = look_up(line, "timestamp", "offset", ("-1", first("baseOffset")))?;
            Ok(format!(r#"{{"timestamp":"{timestamp}","offset":"{offset}"}}"#))
        }
        _ => Err(format!("{operation} is not in OPERATIONS")),
    }
}

fn main() {
    for line in stdin().lock().lines().map_while(Result::ok) {
        let (id, operation) = (values(&line, "id")[0], values(&line, "operation")[0]);
        match perform(operation, &line) {
            Ok(ok) => println!(r#"{{"id":{id},"ok":{ok}}}"#),
            Err(message) => println!(r#"{{"id":{id},"error":{{"code":"FAILED","message":"{message}"}}}}"#),
        }
    }
}
