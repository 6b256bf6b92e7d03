//! Runs the programs of the docs on the installed packages: `readme [PAGE|docs/programs/NAME…]`.
//!
//! A block of `text` after a program, or `printed.txt` beside it, is what it has to print. Python and TypeScript are also type-checked, and links are followed.
#![allow(clippy::print_stdout, reason = "a program prints")]

use std::fs;
use std::io::{BufRead, BufReader, Read};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, Stdio};

use ponos_tests::driver::compile_kotlin;
use ponos_tests::report::Report;

/// Their blocks are files of larger projects or need a database, so tests of their own run them.
const PROJECTS: [&str; 10] = [
    "docs/celery-gradual.md",
    "docs/celery.md",
    "docs/django.md",
    "docs/error-tracking.md",
    "docs/frameworks.md",
    "docs/kubernetes-workers.md",
    "docs/limiter-recipes.md",
    "docs/postgres.md",
    "docs/transactions.md",
    "docs/tutorial.md",
];
/// It has a folder for each example that stands in all languages.
const EXAMPLES: &str = "docs/programs";
/// The files of such an example, by language.
const EXAMPLE_FILES: [(&str, &str); 5] =
    [("python", "main.py"), ("ts", "main.ts"), ("go", "main.go"), ("kotlin", "Main.kt"), ("rust", "main.rs")];
/// This example gets SIGTERM after its first line.
const DRAINS: &str = "docs/programs/drain";
/// The kinds of blocks that are no programs. Any other kind is run, so a misspelt one fails.
const NOT_PROGRAMS: [&str; 9] = ["", "xml", "text", "sh", "toml", "yaml", "json", "diff", "lua"];

struct Block {
    /// `page:line`, or a file.
    place: String,
    language: String,
    text: String,
    prints: Option<String>,
}

fn main() -> ExitCode {
    let root = std::env::var("PONOS_ROOT").unwrap_or_else(|_| ".".to_owned());
    std::env::set_current_dir(root).expect("PONOS_ROOT is a folder");
    let installed = fs::canonicalize("target/installed").expect("`make package` has run");
    for language in ["python", "node", "go"] {
        let folder = installed.join(language).join("snippets");
        drop(fs::remove_dir_all(&folder));
        fs::create_dir(folder).expect("the package of each language is installed");
    }
    let named: Vec<String> = std::env::args().skip(1).collect();
    let mut report = Report::default();
    let mut all = Vec::new();
    for page in if named.is_empty() { [pages(), entries(EXAMPLES)].concat() } else { named } {
        if page.starts_with(EXAMPLES) {
            all.extend(example(&page));
            continue;
        }
        report.add(&format!("links of {page}"), links(&page));
        if !PROJECTS.contains(&page.as_str()) && !page.starts_with("docs/internals/") {
            all.extend(programs(&page));
        }
    }
    let save = |block: &Block| save(&installed, block);
    let files: Vec<PathBuf> = all.iter().map(save).collect();
    let with = |extension: &str| -> Vec<&PathBuf> {
        files.iter().filter(|file| file.extension().is_some_and(|each| each == extension)).collect()
    };
    report.add("types of TypeScript", compile_typescript(&installed, &with("mts")));
    report.add("types of Go", compile_go(&installed, &with("go")));
    if !with("kt").is_empty() {
        report.add("types of Kotlin", compile_kotlin(Path::new(".")).map(drop));
    }
    std::thread::scope(|scope| {
        let mypy = scope.spawn(|| check_python(&installed, &with("py")));
        for (block, file) in all.iter().zip(&files) {
            report.add(&block.place, run(&installed, block, file));
        }
        report.add("types of Python", mypy.join().expect("the check does not panic"));
    });
    report.end()
}

/// The paths of what a folder has, in order.
fn entries(folder: &str) -> Vec<String> {
    let paths = fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
    let mut paths: Vec<String> =
        paths.map(|path| path.to_string_lossy().trim_start_matches("./").to_owned()).collect();
    paths.sort();
    paths
}

/// The pages at the root, in its folders and in the folders of `docs`.
fn pages() -> Vec<String> {
    let folders = [vec![".".to_owned()], entries("."), entries("docs")].concat();
    let mut pages: Vec<String> = folders.iter().flat_map(|folder| entries(folder)).collect();
    pages.retain(|page| !page.starts_with('.') && Path::new(page).extension().is_some_and(|end| end == "md"));
    pages
}

fn read(page: impl AsRef<Path>) -> String {
    fs::read_to_string(&page).unwrap_or_else(|error| panic!("{}: {error}", page.as_ref().display()))
}

/// An example in each language. All print the same.
fn example(folder: &str) -> [Block; 5] {
    EXAMPLE_FILES.map(|(language, file)| {
        let place = format!("{folder}/{file}");
        let prints = Some(read(format!("{folder}/printed.txt")));
        Block { text: read(&place), place, language: language.to_owned(), prints }
    })
}

/// The programs of a page, without its copies of examples.
fn programs(page: &str) -> Vec<Block> {
    let source = read(page);
    let mut lines = source.lines().zip(1..);
    let mut blocks: Vec<Block> = Vec::new();
    while let Some((line, number)) = lines.next() {
        if line.starts_with("<!-- example ") {
            lines.find(|(line, _)| *line == "<!-- /example -->");
        }
        let Some(language) = line.trim_start().strip_prefix("```") else { continue };
        let indent = line.len() - line.trim_start().len();
        let inside = lines.by_ref().take_while(|(line, _)| line.trim() != "```");
        let text: String = inside.flat_map(|(line, _)| [line.get(indent..).unwrap_or(""), "\n"]).collect();
        if let Some(before) = blocks.last_mut().filter(|_| language == "text") {
            before.prints = Some(text.clone());
        }
        blocks.push(Block {
            place: format!("{page}:{number}"),
            language: language.to_owned(),
            text,
            prints: None,
        });
    }
    blocks.retain(|block| !NOT_PROGRAMS.contains(&block.language.as_str()));
    blocks
}

/// Writes a program where it finds its package, under a name that says where it comes from.
fn save(installed: &Path, block: &Block) -> PathBuf {
    let name = block.place.replace(|letter: char| !letter.is_ascii_alphanumeric(), "_");
    let file = installed.join(match block.language.as_str() {
        "python" => format!("python/snippets/{name}.py"),
        "js" => format!("node/snippets/{name}.mjs"),
        "ts" => format!("node/snippets/{name}.mts"),
        "go" => format!("go/snippets/{name}.go"),
        // tools/packaging/kotlin.sh extracts these, each into a package of this name.
        "kotlin" => return format!("{name}.kt").into(),
        _ => return PathBuf::new(),
    });
    fs::write(&file, &block.text).expect("the folder can be written to");
    file
}

fn run(installed: &Path, block: &Block, file: &Path) -> Result<(), String> {
    let mut command = Command::new("timeout");
    // Without --foreground, it would pass a signal on twice.
    command.args(["--foreground", "300"]);
    match block.language.as_str() {
        "python" => command.arg(installed.join("python/bin/python")).arg(file),
        "js" | "ts" => command.arg("node").arg(file.with_extension("mjs")),
        "go" => command.arg(installed.join("go/snippets/all")).arg(file.file_stem().unwrap_or_default()),
        "kotlin" => {
            let options = format!("@{}", installed.join("kotlin/tests/options").display());
            command.args(["java", &options]).arg(file.with_extension("Main").file_name().unwrap_or_default())
        }
        "rust" => {
            let here = std::env::current_exe().map_err(|error| error.to_string())?;
            command.arg(here.with_file_name("readme_program")).arg(&block.text)
        }
        other => return Err(format!("blocks of {other:?} cannot be run")),
    };
    let printed = if block.place.starts_with(DRAINS) {
        output_with_sigterm(&mut command)?
    } else {
        output(&mut command)?
    };
    match &block.prints {
        Some(wanted) if *wanted != printed => Err(format!("it printed {printed:?}, not {wanted:?}")),
        _ => Ok(()),
    }
}

fn check_python(installed: &Path, files: &[&PathBuf]) -> Result<(), String> {
    if files.is_empty() {
        return Ok(());
    }
    let mut mypy = Command::new(installed.join("python/bin/python"));
    output(mypy.args(["-m", "mypy", "--strict", "--cache-dir", "target/mypy-snippets"]).args(files)).map(drop)
}

/// Checks the files, and writes each as JavaScript beside it.
fn compile_typescript(installed: &Path, files: &[&PathBuf]) -> Result<(), String> {
    if files.is_empty() {
        return Ok(());
    }
    let modules = fs::canonicalize("bindings-node/node_modules").map_err(|error| error.to_string())?;
    let flags = "--ignoreConfig --strict --target es2022 --module nodenext --lib esnext --types node";
    let mut tsc = Command::new("node");
    tsc.arg(modules.join("typescript/bin/tsc")).args(flags.split(' ')).current_dir(installed.join("node"));
    output(tsc.arg("--typeRoots").arg(modules.join("@types")).args(files)).map(drop)
}

/// Links the programs into one, which runs the one that its argument names. Each link of the library takes seconds.
fn compile_go(installed: &Path, files: &[&PathBuf]) -> Result<(), String> {
    let folder = installed.join("go/snippets");
    let mut imports = Vec::new();
    let mut entries = Vec::new();
    for file in files {
        let name = file.file_stem().unwrap_or_default().to_string_lossy();
        let package =
            read(file).replace("package main", "package snippet").replace("func main()", "func Main()");
        fs::create_dir(folder.join(&*name)).expect("the folder can be written to");
        fs::write(folder.join(&*name).join("snippet.go"), package).expect("the folder can be written to");
        imports.push(format!("import {name} \"installed/snippets/{name}\"\n"));
        entries.push(format!("{name:?}: {name}.Main"));
    }
    let programs = format!("var programs = map[string]func(){{{}}}", entries.join(", "));
    let main = "func main() { programs[os.Args[1]]() }";
    let source = format!("package main\nimport \"os\"\n{}{programs}\n{main}\n", imports.concat());
    fs::write(folder.join("all.go"), source).expect("the folder can be written to");
    let mut go = Command::new("go");
    go.env("GOENV", installed.join("go/goenv")).current_dir(folder);
    output(go.args(["build", "all.go"])).map(drop)
}

fn output(command: &mut Command) -> Result<String, String> {
    let output = command.output().map_err(|error| format!("{command:?}: {error}"))?;
    let printed = String::from_utf8_lossy(&output.stdout).into_owned();
    if output.status.success() {
        return Ok(printed);
    }
    Err(format!("{}\n{printed}{}", output.status, String::from_utf8_lossy(&output.stderr)))
}

/// Sends SIGTERM after the first line.
fn output_with_sigterm(command: &mut Command) -> Result<String, String> {
    let mut child =
        command.stdout(Stdio::piped()).spawn().map_err(|error| format!("{command:?}: {error}"))?;
    let mut lines = BufReader::new(child.stdout.take().expect("it is piped"));
    let mut printed = String::new();
    lines.read_line(&mut printed).map_err(|error| error.to_string())?;
    output(Command::new("sh").args(["-c", &format!("kill -TERM {}", child.id())]))?;
    lines.read_to_string(&mut printed).map_err(|error| error.to_string())?;
    let status = child.wait().map_err(|error| error.to_string())?;
    if status.success() { Ok(printed) } else { Err(format!("{status}\n{printed}")) }
}

/// Every link within the tree leads to a file, and to a heading if it names one.
fn links(page: &str) -> Result<(), String> {
    let text = read(page);
    let prose: String = text.split("```").step_by(2).flat_map(|part| part.split('`').step_by(2)).collect();
    let targets = prose.split("](").skip(1).filter_map(|rest| Some(rest.split_once(')')?.0));
    let is_broken = |target: &&str| {
        let (file, anchor) = target.split_once('#').unwrap_or((target, ""));
        let file = if file.is_empty() { page.into() } else { Path::new(page).with_file_name(file) };
        !file.exists() || (!anchor.is_empty() && !read(file).lines().any(|line| anchor_of(line) == anchor))
    };
    let broken: Vec<&str> = targets.filter(|target| !target.contains("://")).filter(is_broken).collect();
    if broken.is_empty() { Ok(()) } else { Err(format!("these lead nowhere: {}", broken.join(", "))) }
}

/// The anchor of a heading; empty for other lines.
fn anchor_of(line: &str) -> String {
    let heading = line.strip_prefix('#').unwrap_or_default().trim_start_matches('#').trim().to_lowercase();
    heading.replace(' ', "-").replace(|letter: char| !letter.is_alphanumeric() && !"-_".contains(letter), "")
}
