# Creates a release from a tag such as v0.1.0: the packages, the program for four systems (native for Linux), and the section of CHANGELOG.md for this version.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  specs:
    runs-on: ubuntu-24.04
    timeout-minutes: 330
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          # The specs build the last release from the history.
          fetch-depth: 0
      - uses: ./.github/actions/as-root
        with:
          command: .ci/run --all

  packages:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
      - uses: actions/setup-dotnet@d4c94342e560b34958eacfc5d055d21461ed1c5d # v5.0.0
        with:
          global-json-file: global.json
      - name: Compare the tag with the version and the changelog
        run: |
          version=${GITHUB_REF_NAME#v}
          grep -qF "<Version>$version</Version>" Directory.Build.props || { echo "Directory.Build.props has another version"; exit 1; }
          awk -v heading="## $version" 'index($0, heading) == 1 { found = 1; next } /^## / { found = 0 } found' CHANGELOG.md > notes.md
          [ -s notes.md ] || { echo "CHANGELOG.md has no section $version"; exit 1; }
          # The page of a release is outside the source tree, so its links need the address of the tag.
          sed -Ei "s,\]\(([^):#]+[#)]),]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/\1,g" notes.md
      - name: Pack
        env:
          # The links on the pages of the packages lead there: see Directory.Build.props.
          RepositoryUrl: ${{ github.server_url }}/${{ github.repository }}
        run: |
          git grep -lF '<IsPackable>true' -- '*.csproj' | while read -r project; do
            dotnet pack "$project" -c Release -o packages -p:ContinuousIntegrationBuild=true -p:PackForEachSystem=true </dev/null
          done
      - name: Publish the JIT build for machines without .NET
        run: |
          for system in linux-x64 linux-arm64 osx-arm64 win-x64; do
            dotnet publish Raft.Host -c Release -r "$system" --self-contained -p:PublishReadyToRun=true -o "raft-$system"
            tar -czf "packages/raft-$system.tar.gz" "raft-$system"
          done
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: release
          path: |
            packages
            notes.md

  native:
    # Each kind of machine needs its own build.
    strategy:
      matrix:
        include:
          - { system: linux-x64, runner: ubuntu-24.04 }
          - { system: linux-arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          fetch-depth: 0
      - uses: actions/setup-dotnet@d4c94342e560b34958eacfc5d055d21461ed1c5d # v5.0.0
        with:
          global-json-file: global.json
      # The program needs the glibc that it was built with, or a later one. So it is built on an older system.
      - run: |
          mkdir -p artifacts
          docker run --rm --volume "$PWD:/clone" --volume "$DOTNET_ROOT:/dotnet" ubuntu:22.04 sh -ec '
            apt-get update
            apt-get install -y --no-install-recommends ca-certificates clang git libicu70 zlib1g-dev
            export DOTNET_ROOT=/dotnet PATH="/dotnet:$PATH"
            cp -R /clone /source
            cd /source
            ./raft publish
            cp artifacts/raft artifacts/LICENSE artifacts/THIRD-PARTY-NOTICES.txt /clone/artifacts'
      - if: matrix.system == 'linux-x64'
        uses: ./.github/actions/as-root
        with:
          command: RAFT_PROGRAM=artifacts/raft .ci/with-tools ./raft test Raft.Specs.Processes
      # .ci/with-tools is not written for Arm, so the specs of other programs are skipped there.
      - if: matrix.system != 'linux-x64'
        run: RAFT_PROGRAM=artifacts/raft ./raft test Raft.Specs.Processes
      - run: tar -czf raft-native-${{ matrix.system }}.tar.gz -C artifacts raft LICENSE THIRD-PARTY-NOTICES.txt
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: native-${{ matrix.system }}
          path: raft-native-*.tar.gz

  publish:
    needs: [specs, packages, native]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    # The maintainers approve this step. Only this step gets a key for the registry.
    environment: release
    permissions:
      contents: write
      id-token: write
    steps:
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with:
          merge-multiple: true
      # Trusted publishing: the registry gives this workflow a short-lived key.
      - id: login
        uses: NuGet/login@8d196754b4036150537f80ac539e15c2f1028841 # v1.2.0
        with:
          user: ${{ secrets.NUGET_USER }}
      # This step can be repeated, and the next one cannot.
      - name: Publish the packages
        run: dotnet nuget push "packages/*.nupkg" --source https://api.nuget.org/v3/index.json --api-key "$NUGET_API_KEY" --skip-duplicate
        env:
          NUGET_API_KEY: ${{ steps.login.outputs.NUGET_API_KEY }}
      - name: Create the release
        run: gh release create "$GITHUB_REF_NAME" packages/* raft-native-*.tar.gz --repo "$GITHUB_REPOSITORY" --title "$GITHUB_REF_NAME" --notes-file notes.md
        env:
          GH_TOKEN: ${{ github.token }}
