# Builds and tests the packages on a runner of each platform. For a tag it also publishes them: see docs/internals/packaging.md.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  version:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
      - name: Check that the tag names the version
        if: github.ref_type == 'tag'
        run: grep -Fx "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml

  test:
    needs: [version]
    uses: ./.github/workflows/ci.yml

  package:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { platform: linux-x64, runner: ubuntu-24.04 }
          - { platform: linux-arm64, runner: ubuntu-24.04-arm }
          - { platform: macos-arm64, runner: macos-15 }
    runs-on: ${{ matrix.runner }}
    env:
      PONOS_PROFILE: fat
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/toolchains
      - if: runner.os == 'Linux'
        run: sudo apt-get update && sudo apt-get install --yes redis-server
      - if: runner.os == 'macOS'
        run: brew install bash redis # tools/test/installs.sh needs a newer bash than Apple's
      - name: Build the packages, install them as docs/install.md says, and run its program
        run: |
          PONOS_TRIAL=1 tools/release/release.sh
          for language in go python node kotlin rust; do tools/test/installs.sh installs "$language" package; done
      - name: Run the scenarios on the installed packages
        run: |
          tools/packaging/install.sh all
          cargo build --package ponos-tests --bins
          target/debug/scenarios
      - uses: actions/upload-artifact@v5
        with:
          name: ${{ matrix.platform }}
          path: |
            target/packages
            !target/packages/ponos-go
          if-no-files-found: error

  # No runner has musl, and the scripts need Unix. So these packages are built on Linux with glibc.
  package-cross:
    strategy:
      matrix:
        include:
          - { platform: linux-x64-musl, triple: x86_64-unknown-linux-musl }
          - { platform: windows-x64, triple: x86_64-pc-windows-gnu }
    runs-on: ubuntu-24.04
    env:
      PONOS_PROFILE: fat
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/toolchains
      - run: rustup target add ${{ matrix.triple }}
      - run: make package TARGET=${{ matrix.platform }}
      - uses: actions/upload-artifact@v5
        with:
          name: ${{ matrix.platform }}
          path: target/packages/${{ matrix.platform }}
          if-no-files-found: error

  # One job for each registry, so that a failed upload can be repeated alone.
  publish:
    if: github.event_name == 'push'
    needs: [test, package, package-cross]
    strategy:
      fail-fast: false
      matrix:
        registry: [pypi, npm, crates, go, github]
    runs-on: ubuntu-24.04
    environment: release
    permissions:
      contents: write
      id-token: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchains
      - uses: actions/download-artifact@v6
        with:
          pattern: "{linux,macos,windows}-*"
          path: target/packages
      - if: matrix.registry == 'go'
        uses: actions/checkout@v5
        with:
          repository: ponos-dev/ponos-go
          ssh-key: ${{ secrets.PONOS_GO_DEPLOY_KEY }}
          path: target/ponos-go
          fetch-depth: 0
      - name: Combine the tested packages
        env:
          PONOS_BUILT: 1
          PONOS_PLATFORMS: linux-arm64 linux-x64-musl macos-arm64 windows-x64
          PONOS_GO_REPOSITORY: ${{ matrix.registry == 'go' && 'target/ponos-go' || '' }}
        run: |
          mv target/packages/linux-x64/* target/packages
          tools/release/release.sh
          mkdir target/pypi
          cp target/packages/{*.whl,*/*.whl,ponos-[0-9]*.tar.gz} target/pypi
      - if: matrix.registry == 'pypi'
        uses: pypa/gh-action-pypi-publish@release/v1
        with:
          packages-dir: target/pypi
          skip-existing: true
      - if: matrix.registry == 'npm'
        name: Publish to npm, the libraries before the package that depends on them
        env:
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
        run: |
          registry=$(npm config get registry)
          echo "${registry#https:}:_authToken=\${NPM_TOKEN}" >>~/.npmrc
          for tarball in ./target/packages/npm/ponos-ponos-{[a-z],[0-9]}*.tgz; do
            release=$(tar -xOf "$tarball" package/package.json | jq --raw-output '.name + "@" + .version')
            [ -n "$(npm view "$release" version 2>/dev/null)" ] || npm publish --access public --provenance "$tarball"
          done
      - if: matrix.registry == 'crates'
        env:
          CARGO_REGISTRY_TOKEN: ${{ secrets.CARGO_REGISTRY_TOKEN }}
        run: cargo publish --workspace --locked
      - if: matrix.registry == 'go'
        run: git -C target/ponos-go push --atomic --follow-tags origin HEAD
      - if: matrix.registry == 'github'
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes "See CHANGELOG.md." \
            target/pypi/* target/packages/{npm/*.tgz,*.jar,windows-x64/*.zip,ponos-crates-*.tar.gz}

  manual:
    if: github.event_name == 'push'
    needs: [publish]
    runs-on: ubuntu-24.04
    environment: github-pages
    permissions:
      contents: read
      id-token: write
      pages: write
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/toolchains
      - run: make docs
      - uses: actions/upload-pages-artifact@v4
        with:
          path: target/manual/site
      - uses: actions/deploy-pages@v4
