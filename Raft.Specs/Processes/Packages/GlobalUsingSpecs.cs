using Raft.Specs.Tools.Released;

namespace Raft.Specs.Processes.Packages;

/// <summary>The package adds a global using only to a project that needs it.</summary>
[Collection("processes")]
public sealed class GlobalUsingSpecs : IDisposable
{
    private readonly UserFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task A_program_of_the_first_version_compiles_and_so_does_one_with_a_Backup_of_its_own()
    {
        await _folder.Pack("Raft.Actors");
        await _folder.Write("program.csproj", """
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <TargetFramework>net10.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <RestorePackagesPath>obj/packages</RestorePackagesPath>
              </PropertyGroup>
              <ItemGroup><PackageReference Include="RaftAkka.Actors" Version="*" /></ItemGroup>
              <ItemGroup><Compile Remove="Domain/**" /><ProjectReference Include="Domain/*.csproj" /></ItemGroup>
            </Project>
            """);
        var first = Directory.GetFiles(Release.All[0].Folder, "*.cs.txt")
            .Select(file => (Name: Path.GetFileName(file)[..^4], file));
        foreach (var (name, file) in first)
            await _folder.Write(name, await File.ReadAllTextAsync(file));
        Assert.Equal(["using Raft.Actors.Client;"], await Build());

        foreach (var (name, _) in first)
            await _folder.Write(name, "");
        await _folder.Write("Own.cs", """
            using Raft.Actors;
            using Shop.Domain;

            public sealed record Nightly(Backup Last, RaftGroup Group);     // no TypedClient<A, B, C> here
            namespace Shop.Domain { public sealed record Backup; }
            """);
        Assert.Empty(await Build());

        Directory.CreateDirectory(Path.Combine(_folder.Path, "Domain"));
        await _folder.Write("Domain/Backup.cs", "namespace Shop.Domain; public sealed record Backup;");
        await _folder.Write("Domain/Domain.csproj", """
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><TargetFramework>net10.0</TargetFramework></PropertyGroup>
            </Project>
            """);
        await _folder.Write("Own.cs", "using Raft.Actors; using Shop.Domain; record Nightly(Backup A, RaftGroup B);");
        Assert.Empty(await Build());

        // An enum value has an old name, and an old program uses a later type. Neither may hide the project's Backup.
        await _folder.Write("Other.cs", """
            using Raft.Actors;

            enum Team { Leadership }
            record Old(RaftGroup Group, RaftClient Client, ChangesMissed Missed);
            """);
        Assert.Equal(["using Raft.Actors.Client;"], await Build());
    }

    private async Task<IEnumerable<string>> Build() => (await _folder.Dotnet("build", "-v", "m", "-tl:off"))
        .Split("Add this to your code: ").Skip(1).Select(rest => rest.Split('\n')[0].Trim());
}
