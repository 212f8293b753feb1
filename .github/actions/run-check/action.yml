name: Run a check
description: Runs a command as root, with Node, micromamba and a cache of the programs that tests install.

inputs:
  command:
    description: The shell command.
    required: true
  cache:
    description: The name of this job's cache.
    required: true

runs:
  using: composite
  steps:
    - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
      with:
        node-version: 26
        cache: npm
    - uses: actions/cache@cdf6c1fa76f9f475f3d7449005a359c84ca0f306 # v5.0.3
      with:
        # Each entry has its version in its name, so an older cache is a safe start.
        path: ~/.cache/portcullis
        key: programs-${{ inputs.cache }}-${{ hashFiles('tools/check/programs.ts', 'tools/services/**', 'tools/pulumi/**', 'test/oracles/**', 'test/support/**') }}
        restore-keys: |
          programs-${{ inputs.cache }}-
          programs-ci-
    - name: Install micromamba
      shell: bash
      run: |
        "$CONDA/bin/conda" create --yes --quiet --prefix "$RUNNER_TEMP/mamba" --override-channels --channel conda-forge micromamba
        sudo ln -s "$RUNNER_TEMP/mamba/bin/micromamba" /usr/local/bin/micromamba
    # Booting a Vault node in its own namespaces needs root.
    - name: Check
      shell: bash
      env:
        COMMAND: ${{ inputs.command }}
      run: sudo --preserve-env env "PATH=$PATH" "HOME=$HOME" bash -c "$COMMAND"
    - name: Let the runner save its caches
      if: always()
      shell: bash
      run: sudo chown -R "$USER" ~/.cache ~/.npm
