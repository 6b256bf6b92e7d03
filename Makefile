# Thin on purpose: each target is a script of tools/, or one cargo command. `make help` lists them.
.DEFAULT_GOAL := help
.PHONY: help toolchains setup develop ci ci-long demo demo-pool demo-ring check test test-map test-stream test-pool test-ring test-full verify generate docs fix bench soak mutants package record release prepare-release

# LANG is also the locale's name in every environment: it means a language only on make's own command line,
# and then it is kept from the programs, whose locale it is not.
ifeq ($(origin LANG),command line)
unexport LANG
DEMO += --lang '$(LANG)'
endif
ifeq ($(origin URL),command line)
DEMO += --url '$(URL)'
endif
# Some environments set TARGET for compilers of their own.
ifeq ($(origin TARGET),command line)
unexport TARGET
PLATFORM := $(TARGET)
else
PLATFORM :=
endif

# It is a regular expression, in which make must leave `$` alone.
override ONLY := $(value ONLY)
export ONLY

TIER := python3 -B tools/test/tiers/main.py
# In these tiers, a test that cannot run is a failure.
ci ci-long test-full: export STRICT ?= 1
# They lint Rust while they compile it. `make ci-long` then finds the build of `make ci`.
ci ci-long: export RUSTC_WORKSPACE_WRAPPER := $(CURDIR)/tools/lint/clippy-rustc.sh

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z -]+:.*## / { printf "  make %-15s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

# `make test` is the only target that needs no Go.
toolchains:
	@tools/setup/programs.sh toolchains go

develop: toolchains ## build the libraries and put them in place, for plain pytest, npm test and go test
	@tools/packaging/develop.sh

setup: toolchains ## install all programs of make ci ahead of time; each tier also installs its own
	@tools/setup/programs.sh $$($(TIER) formats test ci long --programs)

demo: ## run the departures demo, consumers killed on the way: [LANG=rust|python|node|go|all] [URL=sqlite://flights.db|postgres://…|redis://…] [ARGS=--dashboard|…]
	@tools/demo.sh $(DEMO) $(ARGS)

demo-pool: ## count the same flights with a worker pool, in memory and on Redis: [LANG=rust|python|node|go|all] [URL=sqlite://flights.db|postgres://…|redis://…]
	@tools/demo.sh --pool $(DEMO)

demo-ring: ## count the same flights on a ring of peers, without a server; peers are killed on the way, also all at once: [LANG=all]
	@$(if $(filter all,$(LANG)),tools/demo.sh --ring,cargo run --release -p ponos-example-departures --bin ponos-example-ring)

check: toolchains ## after each edit: formats, lints, generated files and unit tests
	@$(TIER) check

test: ## set up and test Rust, Python and Node, on memory, SQLite and Redis: [ONLY=pattern of stages] [BUILT=1] [KEEP_GOING=1]
	@tools/setup/programs.sh toolchains
	@$(TIER) test

ci: toolchains ## formats, test, then lints, types, released APIs, the simulator, Postgres, Go, Kotlin and the system suites: [ONLY=…] [BUILT=1] [PART=… of ci-long]
	@$(if $(ONLY),,$(TIER) formats $(if $(RESUME),&& $(TIER) test))
	@$(TIER) ci $(if $(PART),long)

ci-long: toolchains ## the slow tests, which CI need not run each time: [PART=1…6|commit] [ONLY=…] [BUILT=1]
	@$(TIER) long

test-map test-stream test-pool test-ring: toolchains ## the tests of one primitive, in all languages
	@PONOS_PRIMITIVE=$(@:test-%=%) $(TIER) primitive

test-full: toolchains ## before a release: ci and ci-long, then optimised packages, installs, other releases and servers, all seeds: [RESUME=1]
	@$(if $(ONLY),,$(MAKE) --no-print-directory ci PART=all)
	@$(TIER) full

verify: toolchains ## check format, lints, docs, types, released APIs, tree rules and licences; changes nothing
	@$(TIER) verify

generate: ## write anew what follows from bindings-core/src/api, the Lua sources, docs/programs and benches/results
	@tools/generate/all.sh

docs: ## build the manual as a site, with the reference of each language, into target/manual/site: [BUILT=1]
	@$(if $(BUILT),,$(MAKE) --no-print-directory package)
	@tools/docs/site.sh

fix: ## mend what verify can mend
	@tools/lint/fix.sh

bench: ## measure, beside peers: [ARGS="maps|streams|pools|queues|durable|sqlite|postgres|rings|apps|calls|jvm|servers|shards|operator|costs ROUNDS"]
	@tools/bench/run.sh $(ARGS)

soak: ## run the long randomised tests: [ARGS=…]
	@tools/setup/programs.sh nextest redis ip
	@PONOS_POOL_SEEDS=10000 cargo test --release -p ponos-pool-model random_commands -- --include-ignored
	@PONOS_WHY_SEEDS=3000 tools/test/sim.sh test --profile long why:: causes::
	@PONOS_SCRIPT_SEEDS=600 cargo test --release -p ponos --test integration pool_script:: -- --include-ignored
	@PONOS_QUIET=1 PONOS_KILLS=10 cargo test --release -p ponos --test integration soon::failover:: -- --include-ignored --nocapture
	@PONOS_QUIET=1 cargo test --release -p ponos --test integration -- --include-ignored --nocapture --test-threads 1 handover:: work_goes_on_soon
	@for seconds in 10 100; do PONOS_PAUSE=$$seconds cargo test --release -p ponos --test integration pool::stopped:: -- --include-ignored --nocapture || exit; done
	@PONOS_SPLIT=120 cargo test --release -p ponos --test integration ring::faults:: -- --include-ignored --nocapture
	@cargo test --release -p ponos --test integration tombstones_are_collected -- --ignored
	@ulimit -n 20000; cargo test --release -p ponos --test integration a_hundred_peers -- --ignored --nocapture
	@PONOS_FILTERS=100000 cargo test --release -p ponos-apps --test apps knows_all_filters -- --include-ignored
	@PONOS_FUZZ=1000000 PONOS_SEED=$$(date +%s) cargo test -p ponos-ring --lib wire::fuzz_tests:: -- --include-ignored
	@tools/test/sim.sh ring --seeds 66667 # nine minutes of faults each: 10,000 simulated hours
	@cargo run --release -p ponos-soak --bin soak -- $(ARGS)
	@$(MAKE) --no-print-directory package # the peers of the next one are the installed packages and the Rust driver
	@cargo build --release -p ponos-tests --bin driver
	@cargo run --release -p ponos-soak --bin soak_ring -- $(ARGS)
	@PONOS_QUIET=1 PONOS_TASKS=1000000 cargo test --release -p ponos --test integration soon::many:: -- --include-ignored --nocapture --test-threads 1

mutants: ## try small wrong changes that a test has to notice; leaves the tree as it was: [ARGS=part of a name|--sample=20]; Kotlin's need make package first
	@tools/setup/programs.sh nextest redis postgres ip frameworks postgres-drivers
	@tools/packaging/develop.sh
	@python3 tools/test/mutants/main.py $(if $(ARGS),'$(ARGS)')

package: toolchains ## build the packages, and install them under target/; or only build them: [TARGET=linux-x64|linux-arm64|linux-x64-musl|macos-arm64|windows-x64]
	@tools/packaging/package.sh all '$(PLATFORM)'
	@$(if $(PLATFORM),,tools/packaging/install.sh all)

record: ## put this version on record for later releases: API listings, stored data and an export
	@tools/setup/programs.sh redis postgres mypy frameworks jdk
	@tools/release/record.sh

release: toolchains ## build the packages with all optimisations, the sdist, the crates and the tagged repository ponos-go
	@tools/release/release.sh

prepare-release: toolchains ## record, test-full and release in one; a second run repeats only the stages whose inputs have changed
	@tools/release/prepare.sh
