name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  ci-long:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/tier
        with:
          name: ci-long
          command: make ci-long KEEP_GOING=1

  test-full:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # earlier releases are built from the history
          persist-credentials: false
      - name: Make room for the builds of all platforms
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet
      - uses: ./.github/actions/tier
        with:
          name: test-full
          command: make test-full ONLY=. KEEP_GOING=1 # without the tiers that other jobs run
