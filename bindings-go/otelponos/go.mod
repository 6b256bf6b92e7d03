module github.com/ponos-dev/ponos-go/otelponos

go 1.24.0

require github.com/ponos-dev/ponos-go v0.5.0

require (
	go.opentelemetry.io/otel v1.41.0
	go.opentelemetry.io/otel/trace v1.41.0
)

require (
	github.com/cespare/xxhash/v2 v2.3.0 // indirect
	github.com/go-logr/logr v1.4.3 // indirect
	github.com/go-logr/stdr v1.2.2 // indirect
	go.opentelemetry.io/auto/sdk v1.2.1 // indirect
	go.opentelemetry.io/otel/metric v1.41.0 // indirect
)

// For work in this folder. Programs that import the module get the released one.
replace github.com/ponos-dev/ponos-go => ../
