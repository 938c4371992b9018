#!/bin/sh
# build.sh REPOSITORY VERSION FOLDER: builds Raft.Host of a release from the history, with today's packages.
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
case $version in
0.0.1)
    # No package source has Akka.Persistence.Sqlite for this Akka.NET. The commit has an implementation with the same
    # tables; its methods need the parameter that Akka.NET added later.
    plugin=$(echo Akka.*/Akka.Persistence.Sqlite)
    cat >$plugin/Akka.Persistence.Sqlite.csproj <<'XML'
<Project Sdk="Microsoft.NET.Sdk">
  <ItemGroup>
    <PackageReference Include="Akka.Persistence" />
    <PackageReference Include="Microsoft.Data.Sqlite.Core" />
    <PackageReference Include="SQLitePCLRaw.bundle_e_sqlite3" />
    <Compile Remove="Journal/BatchingSqliteJournal.cs" />
    <EmbeddedResource Include="sqlite.conf" LogicalName="Akka.Persistence.Sqlite.sqlite.conf" />
  </ItemGroup>
</Project>
XML
    sed -i '/Idle.targets/d' Akka.*/Directory.Build.targets
    sed -i "s|<PackageReference Include=\"Akka.Persistence.Sqlite\" />|<ProjectReference Include=\"../$plugin/Akka.Persistence.Sqlite.csproj\" />|" \
        Raft.Actors/Raft.Actors.csproj
    added='CancellationToken cancellationToken'
    sed -i -E "s/(override .*Async\((IEnumerable<AtomicWrite> messages|string persistenceId, long (from|to)SequenceNr|string persistenceId, SnapshotSelectionCriteria criteria|SnapshotMetadata metadata(, object snapshot)?))\)/\1, $added)/" \
        $plugin/*/Sqlite*.cs
    ;;
esac
build() {
    AkkaVersion=1.5.75 AkkaSource=packages \
        dotnet build "$1" -c Release -v q --nologo -o "$folder/$2" -p:TreatWarningsAsErrors=false -p:RunAnalyzers=false -nodeReuse:false \
        -p:CopyLocalLockFileAssemblies=true
}
# The packages that the release has, with their dependencies: ApiCompatSpecs compares them, and UserProgram compiles with them.
case $version in
0.0.*) ;;
*) build Raft.Specs/TestKit packages ;;
esac
[ ! -d Raft.Actors/Persistence ] || build Raft.Actors/Persistence packages
[ ! -d Raft.Actors/AspNetCore ] || build Raft.Actors/AspNetCore packages
# The program comes last, because it shows that the build is complete.
build Raft.Host out
