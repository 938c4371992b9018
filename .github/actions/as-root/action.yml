name: as-root
description: Installs the SDK and runs a script of .ci as root, which the specs with mounts and network namespaces need.
inputs:
  command:
    description: The command line.
    required: true
runs:
  using: composite
  steps:
    - uses: actions/setup-dotnet@67a3573c9a986a3f9c594539f4ab511d57bb3ce9 # v4.3.1
      with:
        global-json-file: global.json
    - shell: bash
      run: sudo --preserve-env --set-home env "PATH=$PATH" bash -ec "$COMMAND"
      env:
        COMMAND: ${{ inputs.command }}
