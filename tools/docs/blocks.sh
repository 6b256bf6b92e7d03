# shellcheck shell=bash
# Reads the programs of the docs. To be sourced at the root of the tree.
#
#   block PAGE LANGUAGE    prints the first block of code in this language

pages=$PWD

block() { awk -v fence="\`\`\`$2" 'inside && $0 == "```" { exit } inside; $0 == fence { inside = 1 }' "$pages/$1"; }
