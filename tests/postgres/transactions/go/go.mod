module transactions

go 1.26.0

require (
	github.com/jackc/pgx/v5 v5.13.0
	github.com/ponos-dev/ponos-go v0.3.0
	github.com/ponos-dev/ponos-go/otelponos v0.3.0
	go.opentelemetry.io/otel v1.41.0
)

replace github.com/ponos-dev/ponos-go => ../../../../bindings-go

replace github.com/ponos-dev/ponos-go/otelponos => ../../../../bindings-go/otelponos
