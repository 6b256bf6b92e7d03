"""@generated from bindings-core/src/api by `make generate`: import these names from `ponos`."""
