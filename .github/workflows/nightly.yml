name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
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
          target: test-full
