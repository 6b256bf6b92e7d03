name: CI

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/tier
        with:
          name: ci
          command: .ci/run

  macos:
    runs-on: macos-15
    timeout-minutes: 60
    env:
      PONOS_PROFILE: dev
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchains
      - uses: ./.github/actions/cache
      - run: brew install bash redis
      - run: |
          tools/setup/programs.sh pytest
          tools/packaging/package.sh python,node,go
          tools/packaging/install.sh python,node,go
          cargo build --package ponos-tests --bins
          PONOS_TIER="test" target/debug/scenarios

  windows-packages:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchains
      - uses: ./.github/actions/cache
      - run: rustup target add x86_64-pc-windows-gnu
      - run: PONOS_PROFILE=dev make package TARGET=windows-x64
      - uses: actions/upload-artifact@v5
        with:
          name: unoptimised-windows-x64
          path: target/packages/windows-x64

  windows:
    needs: [windows-packages]
    runs-on: windows-2025
    timeout-minutes: 60
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchains
      - uses: ./.github/actions/cache
      - uses: actions/download-artifact@v6
        with:
          name: unoptimised-windows-x64
          path: target/packages
      - name: Python
        run: |
          pip install target/packages/*.whl pytest
          pytest tests/system/windows/native
      - name: Node
        working-directory: target/packages
        run: |
          npm init --yes
          npm install ./*.tgz
          sed 's,"memory://","sqlite://first.db",' ../../docs/programs/first/main.ts >main.mjs
          node main.mjs
      - name: Rust, with Microsoft's compiler
        run: cargo run --package ponos-cli --features sqlite -- ls --url sqlite://target/packages/first.db
