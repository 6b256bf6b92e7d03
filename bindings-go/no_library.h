// Included if the native library is missing, as it is in git. The linker would only report its name.
#error "ponos: this copy of the Go module has no native library for this platform. Run tools/go-library.sh in a clone of Ponos and use its bindings-go by a replace directive, or use the repository ponos-go that `make release` writes. To test Ponos itself, run `make develop`."
