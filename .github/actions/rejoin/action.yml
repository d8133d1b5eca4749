name: rejoin
description: >-
  Searches scenarios of a replicated system for failures. Replays the failures that earlier runs
  saved, tries new seeds, and saves each failure as a small file that reproduces it.

inputs:
  scenarios:
    description: Scenario files to search. * is expanded. Quote names that contain spaces.
    required: true
  run:
    description: Scenario files to run once before the search, such as regression tests.
    default: ""
  program:
    description: >-
      The path or name of an installed rejoin. By default the action builds rejoin, which needs
      Debian 12 (`container: debian:12`).
    default: ""
  max-time:
    description: The time limit for searching each file. Shrinking may take the same time again.
    default: 5m
  seed:
    description: >-
      The first seed, as a number or a hash. The default is the commit, or the run number in a
      scheduled run, so that every run tries different seeds.
    default: ""
  runs:
    description: The number of seeds. The default is 1000000, so that max-time ends the search.
    default: ""
  seeds:
    description: "A range of seeds, A..B. Replaces seed and runs."
    default: ""
  sync:
    description: Sync mechanisms, as A or A+B. Overrides those in the files.
    default: ""
  args:
    description: "More flags for rejoin fuzz, such as -v or --set versions=timestamp."
    default: ""
  name:
    description: The name of the artifact and of the failure cache. Use a different one in each job.
    default: rejoin

# Inputs reach the script by the environment: written into it, they would be code.
runs:
  using: composite
  steps:
    - name: Compute the cache key
      id: sources
      if: inputs.program == ''
      shell: sh
      run: |
        key=$("$GITHUB_ACTION_PATH/fuzz.sh" key)
        echo "key=$key" >>"$GITHUB_OUTPUT"
    - name: Restore the compiler cache
      id: compiled
      if: inputs.program == ''
      uses: actions/cache/restore@v5
      with:
        path: ~/.cache/ccache
        key: rejoin-compiled/${{ runner.arch }}/${{ steps.sources.outputs.key }}
        restore-keys: rejoin-compiled/${{ runner.arch }}/
    - name: Build rejoin
      if: inputs.program == ''
      shell: sh
      run: '"$GITHUB_ACTION_PATH/fuzz.sh" build'
    # Before the search: a run that finds something is red, and compiled all the same.
    - name: Save the compiler cache
      if: inputs.program == '' && steps.compiled.outputs.cache-hit != 'true'
      uses: actions/cache/save@v5
      with:
        path: ~/.cache/ccache
        key: rejoin-compiled/${{ runner.arch }}/${{ steps.sources.outputs.key }}
    - name: Restore saved failures
      uses: actions/cache/restore@v5
      with:
        path: results/fuzz
        key: rejoin-failures/${{ inputs.name }}/${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: rejoin-failures/${{ inputs.name }}/
    - name: Search
      shell: sh
      env:
        REJOIN_SCENARIOS: ${{ inputs.scenarios }}
        REJOIN_RUN: ${{ inputs.run }}
        REJOIN_PROGRAM: ${{ inputs.program }}
        REJOIN_MAX_TIME: ${{ inputs.max-time }}
        REJOIN_SEED: ${{ inputs.seed }}
        REJOIN_RUNS: ${{ inputs.runs }}
        REJOIN_SEEDS: ${{ inputs.seeds }}
        REJOIN_SYNC: ${{ inputs.sync }}
        REJOIN_ARGS: ${{ inputs.args }}
      run: '"$GITHUB_ACTION_PATH/fuzz.sh"'
    # Also of a run that failed, was cancelled or ran out of time: those have something to keep.
    - name: Cache saved failures
      if: always()
      uses: actions/cache/save@v5
      with:
        path: results/fuzz
        key: rejoin-failures/${{ inputs.name }}/${{ github.run_id }}-${{ github.run_attempt }}
    - name: Upload failures and reports
      if: always()
      uses: actions/upload-artifact@v7
      with:
        name: ${{ inputs.name }}
        path: results/fuzz
        if-no-files-found: ignore
