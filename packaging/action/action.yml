# A GitHub Action around `faultline app` and `faultline run` (docs/guides/testing/ci.md). The work is in
# run.py, which can be tested without GitHub.
name: Faultline
description: Test an application under faults, show the result, and keep the report of a failure
inputs:
  arguments:
    description: >-
      The arguments of faultline, from `app` or `run` on, without --json and --out. The default runs
      the tests of faultline.toml
    default: app
  program:
    description: The path of the program, from the workspace, or its name on the PATH
    default: faultline
  working-directory:
    description: The directory in which the test runs
    default: .
  artifact:
    description: The name of the artifact with the reports. Each use in a workflow needs its own
    default: faultline-report
  prepare:
    description: Whether to lift Ubuntu's restriction of user namespaces, with sudo
    default: "true"
outputs:
  exit-status:
    description: The exit status of the test
    value: ${{ steps.test.outputs.exit-status }}
  report:
    description: The folder with result.json and the reports
    value: ${{ steps.test.outputs.report }}
runs:
  using: composite
  steps:
    - id: test
      shell: bash
      run: exec python3 "$GITHUB_ACTION_PATH/run.py"
      # The inputs travel in variables, so that no shell interprets them.
      env:
        INPUT_ARGUMENTS: ${{ inputs.arguments }}
        INPUT_PROGRAM: ${{ inputs.program }}
        INPUT_WORKING_DIRECTORY: ${{ inputs.working-directory }}
        INPUT_ARTIFACT: ${{ inputs.artifact }}
        INPUT_PREPARE: ${{ inputs.prepare }}
    - if: always() && steps.test.outputs.report != ''
      uses: actions/upload-artifact@v4
      with:
        name: ${{ inputs.artifact }}
        path: ${{ steps.test.outputs.report }}
