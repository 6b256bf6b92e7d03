name: Tier
description: Runs a tier of the tests, and keeps the logs of a failure
inputs:
  target:
    description: The target of make
    required: true
runs:
  using: composite
  steps:
    - uses: ./.github/actions/toolchains
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    # Tests that split a network or mount a file system need root, and a skipped test fails the run.
    - shell: bash
      env:
        TARGET_NAME: ${{ inputs.target }}
      run: |
        git config --global --add safe.directory '*'
        chmod o+x "$HOME" # Postgres refuses root, and its user has to reach the tree
        sudo --preserve-env env "PATH=$PATH" "HOME=$HOME" make "$TARGET_NAME"
    - if: failure()
      uses: actions/upload-artifact@v5
      with:
        name: logs-${{ inputs.target }}
        path: target/stages
