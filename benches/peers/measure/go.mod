module ponos-bench/measure

go 1.27.0
