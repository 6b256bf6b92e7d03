# Thin on purpose: each target is a script of tools/, or one cargo command. `make help` lists them.
.DEFAULT_GOAL := help
.PHONY: help setup demo demo-pool demo-ring check test test-map test-stream test-pool test-ring test-full verify generate docs fix bench soak mutants package record release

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

TIER := python3 -B tools/tiers/main.py

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z -]+:.*## / { printf "  make %-10s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

setup: ## install what building and testing need beyond the toolchains
	@tools/setup.sh

demo: ## run the departures demo, consumers killed on the way: [LANG=rust|python|node|go|all] [URL=sqlite://flights.db|postgres://…|redis://…] [ARGS=--dashboard|…]
	@tools/demo.sh $(DEMO) $(ARGS)

demo-pool: ## count the same flights with a worker pool, in memory and on Redis: [LANG=rust|python|node|go|all] [URL=sqlite://flights.db|postgres://…|redis://…]
	@tools/demo.sh --pool $(DEMO)

demo-ring: ## count the same flights on a ring of peers, without a server; peers are killed on the way: [LANG=all]
	@$(if $(filter all,$(LANG)),tools/demo.sh --ring,cargo run --release -p ponos-example-departures --bin ponos-example-ring)

check: ## after each edit: formats, lints, generated files and unit tests
	@$(TIER) check

test: ## what CI runs: verify, build, package, install and test: [ONLY=pattern of stages] [BUILT=1]
	@$(TIER) test

test-map test-stream test-pool test-ring: ## the tests of one primitive, in all languages
	@PONOS_PRIMITIVE=$(@:test-%=%) $(TIER) primitive

test-full: ## before a release: test, then optimised packages, installs, other releases and servers, all seeds
	@$(if $(ONLY),,$(TIER) test)
	@$(TIER) full

verify: ## check format, lints, docs, types, released APIs, tree rules and licences; changes nothing
	@$(TIER) verify

generate: ## write anew what follows from bindings-core/src/api, docs/programs and benches/results
	@tools/generate.sh

docs: ## build the manual as a site, with the reference of each language, into target/manual/site: [BUILT=1]
	@$(if $(BUILT),,$(MAKE) --no-print-directory package)
	@tools/manual.sh

fix: ## mend what verify can mend
	@tools/fix.sh

bench: ## measure, beside peers: [ARGS="maps|streams|pools|queues|durable|sqlite|postgres|rings|apps|calls|jvm|servers|operator|costs ROUNDS"]
	@tools/bench.sh $(ARGS)

soak: ## run the long randomised tests: [ARGS=…]
	@PONOS_POOL_SEEDS=10000 cargo test --release -p ponos-pool-model random_commands
	@PONOS_WHY_SEEDS=3000 tools/sim.sh test --profile long why:: causes::
	@PONOS_SCRIPT_SEEDS=600 cargo test --release -p ponos --test integration pool_script::
	@PONOS_QUIET=1 PONOS_KILLS=10 cargo test --release -p ponos --test integration soon::failover:: -- --nocapture
	@PONOS_QUIET=1 cargo test --release -p ponos --test integration -- --nocapture --test-threads 1 handover:: work_goes_on_soon
	@for seconds in 10 100; do PONOS_PAUSE=$$seconds cargo test --release -p ponos --test integration pool::stopped:: -- --nocapture || exit; done
	@PONOS_SPLIT=120 cargo test --release -p ponos --test integration ring::faults:: -- --nocapture
	@cargo test --release -p ponos --test integration tombstones_are_collected -- --ignored
	@ulimit -n 20000; cargo test --release -p ponos --test integration a_hundred_peers -- --ignored --nocapture
	@PONOS_FILTERS=100000 cargo test --release -p ponos-apps --test apps knows_all_filters
	@PONOS_FUZZ=1000000 PONOS_SEED=$$(date +%s) cargo test -p ponos --lib wire::fuzz_tests::
	@tools/sim.sh ring --seeds 66667 # nine minutes of faults each: 10,000 simulated hours
	@cargo run --release -p ponos-tests --bin soak -- $(ARGS)
	@$(MAKE) --no-print-directory package # the peers of the next one are the installed packages and the Rust driver
	@cargo build --release -p ponos-tests --bin driver
	@cargo run --release -p ponos-tests --bin soak_ring -- $(ARGS)
	@PONOS_QUIET=1 PONOS_TASKS=1000000 cargo test --release -p ponos --test integration soon::many:: -- --nocapture --test-threads 1

mutants: ## try small wrong changes that a test has to notice; leaves the tree as it was: [ARGS=part of a name]
	@python3 tools/mutants.py $(if $(ARGS),'$(ARGS)')

package: ## build the packages, and install them under target/; or only build them: [TARGET=linux-x64|linux-arm64|linux-x64-musl|macos-arm64]
	@tools/setup.sh packaging
	@tools/package.sh all '$(PLATFORM)'
	@$(if $(PLATFORM),,tools/install.sh all)

record: ## put this version on record for later releases: API listings, stored data and an export
	@tools/setup.sh
	@tools/record.sh

release: ## build the packages with all optimisations, the sdist, the crates and the tagged repository ponos-go
	@tools/setup.sh packaging
	@tools/release.sh
