name: Tier
description: Runs a tier of the tests, and keeps the logs of a failure
inputs:
  name:
    description: The name of the tier, for its logs
    required: true
  command:
    description: The command that runs it
    required: true
runs:
  using: composite
  steps:
    - uses: ./.github/actions/toolchains
    - uses: ./.github/actions/cache
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    # Tests that split a network or mount a file system need root, and a skipped test fails the run.
    - shell: bash
      env:
        TIER_COMMAND: ${{ inputs.command }}
      run: |
        git config --global --add safe.directory '*'
        chmod o+x "$HOME" # Postgres refuses root, and its user has to reach the tree
        sudo --preserve-env env "PATH=$PATH" "HOME=$HOME" bash -c "$TIER_COMMAND"
    # The cache is saved by the runner's own user.
    - if: always()
      shell: bash
      run: sudo chown --recursive "$USER" . ~/.cargo ~/.cache ~/go || true
    - if: failure()
      uses: actions/upload-artifact@v5
      with:
        name: logs-${{ inputs.name }}
        path: target/stages
