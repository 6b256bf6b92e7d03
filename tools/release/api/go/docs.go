package main

import (
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
)

// undocumented prints the exported names of a package that have no comment, also fields and the methods of interfaces.
func undocumented(folder string) error {
	context := build.Default
	context.CgoEnabled = true
	found, err := context.ImportDir(folder, 0)
	if err != nil {
		return err
	}
	var declarations []ast.Decl
	for _, name := range slices.Concat(found.GoFiles, found.CgoFiles) {
		file, err := parser.ParseFile(files, filepath.Join(folder, name), nil, parser.ParseComments)
		if err != nil {
			return err
		}
		declarations = append(declarations, file.Decls...)
	}
	inner := embedded(declarations)
	for _, declaration := range declarations {
		switch d := declaration.(type) {
		case *ast.FuncDecl:
			if owner := names(d)[0]; token.IsExported(owner) || inner[owner] {
				report([]*ast.Ident{d.Name}, d.Doc)
			}
		case *ast.GenDecl:
			reportSpecs(d)
		}
	}
	return nil
}

// embedded is the types that others embed: programs see their methods, even if the types are not exported.
func embedded(declarations []ast.Decl) map[string]bool {
	found := map[string]bool{}
	for _, declaration := range declarations {
		ast.Inspect(declaration, func(node ast.Node) bool {
			if spec, is := node.(*ast.TypeSpec); is {
				for _, member := range members(spec) {
					if len(member.Names) == 0 {
						found[typeName(member.Type)] = true
					}
				}
			}
			return true
		})
	}
	return found
}

func reportSpecs(declaration *ast.GenDecl) {
	for _, spec := range declaration.Specs {
		switch spec := spec.(type) {
		case *ast.ValueSpec:
			report(spec.Names, spec.Doc, spec.Comment, declaration.Doc)
		case *ast.TypeSpec:
			report([]*ast.Ident{spec.Name}, spec.Doc, declaration.Doc)
			for _, member := range members(spec) {
				report(member.Names, member.Doc, member.Comment)
			}
		}
	}
}

func members(spec *ast.TypeSpec) []*ast.Field {
	switch of := spec.Type.(type) {
	case *ast.StructType:
		return of.Fields.List
	case *ast.InterfaceType:
		return of.Methods.List
	}
	return nil
}

func report(names []*ast.Ident, comments ...*ast.CommentGroup) {
	if slices.ContainsFunc(comments, func(comment *ast.CommentGroup) bool { return comment.Text() != "" }) {
		return
	}
	for _, name := range names {
		if name.IsExported() {
			fmt.Printf("%s: %s\n", files.Position(name.Pos()), name.Name)
		}
	}
}
