namespace Raft.Specs.Processes.Packages;

/// <summary>The analyzer in a user's project that has only the package.</summary>
[Collection("processes")]
public sealed class PackedAnalyzerSpecs : IDisposable
{
    private readonly UserFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task Mistakes_get_warnings_with_a_remedy_which_fail_the_build_only_on_request()
    {
        await _folder.Pack("Raft.Actors");
        await _folder.Write("program.csproj", """
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <TargetFramework>net10.0</TargetFramework>
                <RestorePackagesPath>obj/packages</RestorePackagesPath>
                <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
                <WarningsNotAsErrors>NU1603</WarningsNotAsErrors>
                <NuGetAudit>false</NuGetAudit>
              </PropertyGroup>
              <ItemGroup><PackageReference Include="RaftAkka.Actors" Version="*" /></ItemGroup>
            </Project>
            """);
        await _folder.Write("Library.cs", """
            using System;
            using Raft.Actors.Machines;

            public sealed record Loan { public DateTime Since { get; init; } = DateTime.UtcNow; }
            [RaftType("lend")] public sealed record Lend : IRaftCommand;

            public sealed class Library : RaftMachine<RaftMap<Guid, Loan>>
            {
                public Library() : base([]) => Command((Lend _) =>
                {
                    State = State.SetItem(Guid.NewGuid(), new());
                    StartTimerAt("due", Context.UtcNow.Date, new Lend());
                });
            }
            """);
        await _folder.Dotnet("restore");

        var output = await _folder.Dotnet("build", "--no-restore", "-tl:off", "-warnaserror");
        var strict = await Assert.ThrowsAnyAsync<Exception>(
            () => _folder.Dotnet("build", "--no-incremental", "-tl:off", "-p:RaftWarningsAsErrors=true"));

        Assert.Contains("warning RAFT001: DateTime.UtcNow differs from node to node. Use Context.UtcNow", output);
        Assert.Contains("warning RAFT003: Guid.NewGuid differs from node to node. Use Context.NewGuid()", output);
        Assert.Contains("error RAFT001", strict.Message);
        Assert.Contains("error RAFT009", strict.Message);
    }
}
