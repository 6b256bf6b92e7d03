name: Build cache
description: Keeps the compiled dependencies of Rust and Go, and the jars of Maven, from one run of a job to the next
runs:
  using: composite
  steps:
    # Only main writes this cache, because it is large.
    - uses: Swatinem/rust-cache@v2
      with:
        workspaces: |
          . -> target
          . -> target/sim
        save-if: ${{ github.ref == 'refs/heads/main' }}
    - uses: actions/cache@v4
      with:
        path: |
          ~/.cache/go-build
          ~/go/pkg/mod
          target/maven
        key: ${{ github.job }}-${{ runner.os }}-${{ hashFiles('**/go.mod', 'bindings-kotlin/**/pom.xml') }}
