#!/usr/bin/env bash
# Builds the site of the manual into target/manual/site, with the reference of each language. A warning or a dead link fails it.
# The references are made of the installed packages: `make docs` makes those first.
set -euo pipefail
cd "$(dirname "$0")/../.."

folder=$PWD/target/manual

if ! cmp --silent tools/docs/manual/requirements.txt "$folder/tools/requirements.txt"; then
    echo "manual: installing tools/docs/manual/requirements.txt into target/manual/tools"
    python3 -m venv --clear "$folder/tools"
    "$folder/tools/bin/pip" install --quiet --requirement tools/docs/manual/requirements.txt
    cp tools/docs/manual/requirements.txt "$folder/tools"
fi

rm -rf "$folder/source"
python3 -B tools/docs/manual/sources.py "$folder/source"
tools/docs/reference.sh "$folder/source/reference"
cp tools/docs/manual/mkdocs.yml "$folder"
"$folder/tools/bin/zensical" build --strict --clean --config-file "$folder/mkdocs.yml"
echo "manual: to read it, with its search, run: python3 -m http.server --bind 127.0.0.1 --directory $folder/site"
