//! The generated scripts are current, and mistakes in a source are refused.

use super::source::{self, Files, pattern};
use super::{generate, read_folder};

/// The script `a.lua` without its first line. It may include `b.lua`.
fn script(main: &str, included: &str) -> Result<String, String> {
    let files = [("prelude.lua", ""), ("a.lua", main), ("b.lua", included)];
    let sources = Files::from(files.map(|(path, text)| (path.to_owned(), text.to_owned())));
    Ok(generate(&sources)?["a.lua"].split_once('\n').unwrap().1.to_owned())
}

#[test]
fn the_generated_scripts_are_those_of_the_sources() {
    let scripts = generate(&read_folder("lua").unwrap()).unwrap();
    assert!(scripts == read_folder("generated").unwrap(), "the scripts are outdated: run make generate");
}

#[test]
fn the_lua_of_pools_has_no_literal_tag_layout_or_offset() {
    let layout_or_tag = r"'>|\\\d|'[A-Za-z]'|commands\[\d";
    // A string begins at 1, and -1 is its end.
    let offset = r"\b(sub|byte|read)\([^()]*, -?([2-9]|\d\d+)[,)]|\b(at|behind|#\w+) [+-] \d\d";
    let literal = pattern(&format!("{layout_or_tag}|{offset}"));
    let sources = read_folder("lua").unwrap();
    let of_pools = sources.iter().filter(|(path, _)| path.starts_with("pool/"));
    let lines: Vec<_> = of_pools.flat_map(|(path, text)| source::lines(path, text)).collect();
    assert!(lines.len() > 1_000);
    let offenders = lines.iter().filter(|line| literal.is_match(&line.code));
    let offenders: Vec<_> = offenders.map(|line| line.error(&line.code)).collect();
    assert!(offenders.is_empty(), "name these in the pool's schema:\n{}", offenders.join("\n"));
}

#[test]
fn a_tag_is_a_byte_in_a_string_and_a_number_elsewhere() {
    let code =
        r#"f('<Reply.Closed>1', "<Key.HEAD>", <Reply.Closed>, '<Claim>', a < b and c > d, '--') -- <No>"#;
    let wanted = r#"f('\0091', "j", 9, '>I2c0I8', a < b and c > d, '--')"#;
    assert_eq!(script(code, "").unwrap(), format!("--@a.lua:1\n{wanted}\n"));
}

#[test]
fn markers_name_the_source_of_each_line() {
    let generated = script("f()\n--#include b.lua\nh()", "-- About b.\n\ng()\n-- More.\ng()").unwrap();
    assert_eq!(generated, "--@a.lua:1\nf()\n--@b.lua:3\ng()\n\ng()\n--@a.lua:3\nh()\n");
}

#[test]
fn a_module_imports_only_the_exports_that_it_uses() {
    let generated = script("--#export f g h\n--#module b.lua", "x = t.f .. 'g'..h").unwrap();
    assert!(generated.contains("\ndo local h = exports[3] --"), "{generated}");
}

#[test]
fn a_mistake_is_refused_with_its_file_and_line() {
    for (line, cause) in [
        ("f(<Command.RunNov>)", "<Command.RunNov> is not defined"),
        ("f(<Head>)", "<Head> is a string"),
        ("f(<Part.SUMMARY>)", "<Part.SUMMARY> is a string"),
        ("machine.missing()", "machine.missing is not defined"),
        ("function machine.first() end", "this function is defined twice"),
        ("commands[<Command.Add>] = f", "commands[<Command.Accept>] is not defined"),
        ("--#include c.lua", "there is no file c.lua"),
        ("--#include b.lua", "b.lua includes itself"),
        ("--#inclde c.lua", "the directives are"),
        ("--#export f f", "f is exported twice"),
    ] {
        let error = script("--#include b.lua", &format!("function machine.first() end\n{line}")).unwrap_err();
        assert!(error.starts_with(&format!("core/crates/redis/lua/b.lua:2: {cause}")), "{error}");
    }
}

#[test]
fn state_is_local_in_a_script_and_assigned_in_each_call_of_a_library() {
    let module = "--#state a, b = {}, <Reply.Closed>\n--#state c";
    let generated = script("--#module b.lua", module).unwrap();
    assert!(generated.contains("local a, b = {}, 9\nlocal c\n"), "{generated}");
    let generated = script("--#library\n--#module b.lua\n--#reset\n--#reset\n--#clear", module).unwrap();
    let code: Vec<_> = generated.lines().map(|line| line.split("--").next().unwrap().trim()).collect();
    let wanted = "local a, b, c do end a, b = {}, 9 c = nil a, b, c = nil";
    assert_eq!(code.join(" ").split_whitespace().collect::<Vec<_>>().join(" "), wanted);
}

#[test]
fn a_library_refuses_a_variable_that_would_outlive_its_call() {
    for (module, cause) in [
        ("local seen = {}", "b.lua:1: declare this variable with --#state"),
        ("local last", "b.lua:1: declare this variable with --#state"),
        ("--#state a\n--#state b, a", "b.lua:2: the state a is declared twice"),
    ] {
        let error = script("--#library\n--#module b.lua", module).unwrap_err();
        assert!(error.contains(cause), "{error}");
    }
}
