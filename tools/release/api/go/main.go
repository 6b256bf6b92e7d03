// Command api lists the declarations of a package, and says what of one listing another one breaks.
//
//	api list FOLDER
//	api compare OLD NEW
//	api undocumented FOLDER
package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/format"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
)

var files = token.NewFileSet()

func main() {
	err := errors.New("usage: api list FOLDER | api compare OLD NEW | api undocumented FOLDER")
	switch args := os.Args[1:]; {
	case len(args) == 2 && args[0] == "list":
		err = list(args[1])
	case len(args) == 3 && args[0] == "compare":
		err = compare(args[1], args[2])
	case len(args) == 2 && args[0] == "undocumented":
		err = undocumented(args[1])
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// source is the declarations of a package by their names, a method by that of its type; and its imports as they are written.
type source struct {
	declared map[string][]ast.Decl
	imports  map[string]string
}

// list prints one file with the exported declarations and all that they name, without the bodies of functions.
func list(folder string) error {
	context := build.Default
	context.CgoEnabled = true
	found, err := context.ImportDir(folder, 0)
	if err != nil {
		return err
	}
	all := source{map[string][]ast.Decl{}, map[string]string{}}
	for _, name := range slices.Concat(found.GoFiles, found.CgoFiles) {
		file, err := parser.ParseFile(files, filepath.Join(folder, name), nil, 0)
		if err != nil {
			return err
		}
		all.add(file)
	}
	needed := all.needed()
	fmt.Printf("package %s\n\n", found.Name)
	for _, name := range needed {
		if imported, is := all.imports[name]; is {
			fmt.Println("import", imported)
		}
	}
	printed := map[ast.Decl]bool{}
	for _, name := range needed {
		for _, declaration := range all.declared[name] {
			if !printed[declaration] {
				printed[declaration] = true
				var text strings.Builder
				if err := format.Node(&text, token.NewFileSet(), declaration); err != nil {
					return err
				}
				fmt.Println(text.String())
			}
		}
	}
	return nil
}

func (s source) add(file *ast.File) {
	for _, imported := range file.Imports {
		from := strings.Trim(imported.Path.Value, `"`)
		if imported.Name == nil {
			s.imports[path.Base(from)] = imported.Path.Value
		} else if imported.Name.Name != "_" {
			s.imports[imported.Name.Name] = imported.Name.Name + " " + imported.Path.Value
		}
	}
	for _, declaration := range file.Decls {
		for _, name := range names(declaration) {
			s.declared[name] = append(s.declared[name], declaration)
		}
		if function, is := declaration.(*ast.FuncDecl); is {
			function.Body = nil
		}
	}
}

// names is what a declaration declares; of a method, its type.
func names(declaration ast.Decl) (found []string) {
	switch d := declaration.(type) {
	case *ast.FuncDecl:
		if d.Recv == nil {
			return []string{d.Name.Name}
		}
		return []string{typeName(d.Recv.List[0].Type)}
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				found = append(found, spec.Name.Name)
			case *ast.ValueSpec:
				for _, name := range spec.Names {
					found = append(found, name.Name)
				}
			}
		}
	}
	return found
}

// typeName is the name of a type, without a star and type arguments.
func typeName(of ast.Expr) string {
	name, _, _ := strings.Cut(strings.TrimPrefix(types.ExprString(of), "*"), "[")
	return name
}

// needed is the exported names and all names that their declarations lead to, sorted.
func (s source) needed() []string {
	seen := map[string]bool{}
	var visit func(ast.Node) bool
	visit = func(node ast.Node) bool {
		if name, is := node.(*ast.Ident); is && !seen[name.Name] {
			seen[name.Name] = true
			for _, declaration := range s.declared[name.Name] {
				ast.Inspect(declaration, visit)
			}
		}
		return true
	}
	for name := range s.declared {
		if token.IsExported(name) {
			visit(ast.NewIdent(name))
		}
	}
	return slices.Sorted(maps.Keys(seen))
}

func compare(before, after string) error {
	imports := importer.ForCompiler(files, "gc", nil)
	old, err := load(before, imports)
	if err != nil {
		return err
	}
	now, err := load(after, imports)
	if err != nil {
		return err
	}
	return apidiff.Changes(old, now).TextIncompatible(os.Stdout, false)
}

func load(listing string, imports types.Importer) (*types.Package, error) {
	file, err := parser.ParseFile(files, listing, nil, 0)
	if err != nil {
		return nil, err
	}
	// Go wants a body for a generic function, also one that it does not check.
	for _, declaration := range file.Decls {
		if function, is := declaration.(*ast.FuncDecl); is {
			function.Body = &ast.BlockStmt{}
		}
	}
	config := types.Config{Importer: imports, FakeImportC: true, IgnoreFuncBodies: true}
	return config.Check(file.Name.Name, files, []*ast.File{file}, nil)
}
