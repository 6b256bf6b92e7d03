module ponos-driver

go 1.27.0

require github.com/ponos-dev/ponos-go v0.5.0
