#!/bin/sh
# build.sh REPOSITORY VERSION FOLDER: builds Raft.Host of the last release from the history, with today's packages.
set -eu
repository=$1 version=$2 folder=$3
commit=$(sed -n "s/.*new(\"$version\", [0-9]*, \"\([0-9a-f]*\)\").*/\1/p" "$repository/Raft.Specs/Tools/Released/Release.cs")
[ -n "$commit" ] || {
    echo "Raft.Specs/Tools/Released/Release.cs has no commit of $version" >&2
    exit 3
}
git -C "$repository" cat-file -e "$commit^{commit}" 2>/dev/null || {
    echo "this clone does not have commit $commit: run 'git fetch --unshallow' first" >&2
    exit 3
}
rm -rf "$folder"
git clone -q --shared --no-checkout "$repository" "$folder"
cd "$folder"
git checkout -q "$commit"
# It is built with today's SDK, and runs on today's runtime.
cp "$repository/global.json" .
build() {
    AkkaVersion=1.5.75 AkkaSource=packages \
        dotnet build "$1" -c Release -v q --nologo -o "$folder/$2" -p:TreatWarningsAsErrors=false -p:RunAnalyzers=false -nodeReuse:false \
        -p:CopyLocalLockFileAssemblies=true -p:RollForward=LatestMajor -p:RestoreLockedMode=false
}
# The packages with their dependencies, with which ProductBuild compiles programs.
build Raft.Specs/TestKit packages
build Raft.Actors/Persistence packages
build Raft.Actors/AspNetCore packages
# The program comes last, because it shows that the build is complete.
build Raft.Host out
