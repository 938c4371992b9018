using Raft.Specs.InProcess.Samples;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Packages;

/// <summary>A user installs the packages outside this repository.</summary>
[Collection("processes")]
public sealed class InstallSpecs : IDisposable
{
    private readonly UserFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task A_console_project_that_references_the_library_runs_the_sample_of_the_manual()
    {
        await _folder.Pack("Raft.Actors");
        await _folder.Write("shop.csproj", """
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <RestorePackagesPath>packages</RestorePackagesPath>
              </PropertyGroup>
            </Project>
            """);
        var manual = EmbeddingSpecs.Document("docs/actor-system.md");
        await _folder.Write("Sample.cs", EmbeddingSpecs.Text("Sample.cs"));
        await _folder.Write("bank.conf", manual.Split("```hocon\n")[1].Split("```")[0]);
        await _folder.Write(
            "Program.cs", """Console.WriteLine(await Shop.Embedded.Run(File.ReadAllText("bank.conf")));""");

        await _folder.Dotnet("add", "package", "RaftAkka.Actors");
        var output = await _folder.Dotnet("run");

        Assert.Equal("4", output.TrimEnd().Split('\n')[^1]);
    }

    [UnixFact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task The_installed_tool_runs_the_demo_and_answers_to_its_commands()
    {
        await _folder.Pack("Raft.Host");
        await _folder.Dotnet("tool", "install", "RaftAkka.Host", "--tool-path", "tools");
        var raft = Path.Combine(_folder.Path, "tools", "raft");
        var offset = FreePort.Rows() - 8001;

        await using var demo = HostProcess.StartFile(
            raft, "demo", "--data", Path.Combine(_folder.Path, "data"), "--port-offset", $"{offset}");
        await demo.WaitForOutput("Ctrl-C stops all of them");
        var nodes = string.Join(',', Enumerable.Range(8001 + offset, 3).Select(port => $"127.0.0.1:{port}"));
        await using var set = HostProcess.StartFile(raft, "set", "ana", "4", "--nodes", nodes, "--timeout", "50s");

        Assert.Equal((0, "ana set to 4\n"), (await set.Exit(ProcessCluster.MaxWait), set.Output));
        demo.Signal("TERM");
        Assert.Equal(0, await demo.Exit(ProcessCluster.MaxWait));
    }
}
