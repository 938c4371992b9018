namespace Raft.Specs.Processes.Packages;

/// <summary>The analyzer in a user's project that has only the package.</summary>
[Collection("processes")]
public sealed class PackedAnalyzerSpecs : IDisposable
{
    private readonly UserFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task Mistakes_fail_the_build_with_a_remedy_unless_a_pragma_excuses_them()
    {
        await _folder.Pack("Raft.Actors");
        await _folder.Write("program.csproj", """
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <RestorePackagesPath>obj/packages</RestorePackagesPath>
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
            #pragma warning disable RAFT009
                    StartTimerAt("due", Context.UtcNow.Date, new Lend());
                });
            }
            """);
        await _folder.Dotnet("restore");

        var output = (await Assert.ThrowsAnyAsync<Exception>(
            () => _folder.Dotnet("build", "--no-restore", "-tl:off"))).Message;

        Assert.Contains("error RAFT001: DateTime.UtcNow differs from node to node. Use Context.UtcNow", output);
        Assert.Contains("error RAFT003: Guid.NewGuid differs from node to node. Use Context.NewGuid()", output);
        Assert.DoesNotContain("RAFT009", output);
    }
}
