name: rejoin
description: >-
  Searches scenarios of a replicated system for failures: first those that earlier runs saved, then
  new seeds. Keeps each failure as a small file that replays it.

inputs:
  scenarios:
    description: Scenario files to search; * is expanded, and a name with spaces goes in quotes
    required: true
  run:
    description: Scenario files to run first, as they are, such as failures that were mended
    default: ""
  program:
    description: >-
      A rejoin that is there, as a path or a name. Without it the action builds its own, on Debian 12
      (`container: debian:12`)
    default: ""
  max-time:
    description: How long to search each file; shrinking what failed may take as long again
    default: 5m
  seed:
    description: >-
      The first seed, a number or a hash. By default the commit, or in a scheduled run its number, so
      that every run looks elsewhere
    default: ""
  runs:
    description: How many seeds; 1000000, so that max-time ends the search
    default: ""
  seeds:
    description: "A..B: these seeds, instead of seed and runs"
    default: ""
  sync:
    description: Sync mechanisms instead of those of the files, as A or A+B
    default: ""
  args:
    description: "More flags of rejoin fuzz, such as --set versions=timestamp"
    default: ""
  name:
    description: Of the artifact, and of the failures that are kept; one for each job that uses this
    default: rejoin

# Inputs reach the script by the environment: written into it, they would be code.
runs:
  using: composite
  steps:
    - name: Name the sources
      id: sources
      if: inputs.program == ''
      shell: sh
      run: |
        key=$("$GITHUB_ACTION_PATH/fuzz.sh" key)
        echo "key=$key" >>"$GITHUB_OUTPUT"
    - name: Restore what was compiled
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
    - name: Keep what was compiled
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
    - name: Keep saved failures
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
