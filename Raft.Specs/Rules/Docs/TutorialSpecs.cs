using System.Text.RegularExpressions;
using Raft.Host.Cli;
using Raft.Specs.Processes.Packages;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Rules.Docs;

/// <summary>A newcomer follows the README and the tutorial outside the clone, with the packed packages.</summary>
[Collection("processes")]
[Trait(SpecRun.Trait, SpecRun.Nightly)]
public sealed partial class TutorialSpecs : IDisposable
{
    private readonly UserFolder _folder = new();
    private readonly int _offset = FreePort.Rows() - 8101;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_sample_of_the_README_can_be_pasted_and_keeps_its_bookings()
    {
        var blocks = Blocks("README.md");
        var run = blocks.Single(block => block.Text.StartsWith("dotnet run", StringComparison.Ordinal))
            .Text.Trim().Split(' ')[2..];
        await Install("Raft.Actors");

        // The data is beside the project, so the project must not be the temporary folder itself.
        var project = Directory.CreateDirectory(Path.Combine(_folder.Path, "Seats")).FullName;
        Task<string> Dotnet(params string[] arguments) => PackedBuild.Dotnet(project, arguments);

        await Dotnet("new", "web");
        await Dotnet("add", "package", "RaftAkka.Actors");
        await _folder.Write("Seats/Program.cs", blocks.Last(block => block.Kind == "csharp").Text);

        Assert.Contains("96 seats are free", await Dotnet(["run", .. run]), StringComparison.Ordinal);
        var second = await Dotnet(["run", "--no-build", .. run]);
        Assert.Contains("92 seats are free", second, StringComparison.Ordinal);
        Assert.DoesNotContain("info:", second, StringComparison.Ordinal);
    }

    [ShellTheory]
    [InlineData("Raft.Actors/docs/tutorial.md")]
    public async Task The_tutorial_works_as_written(string page)
    {
        await Install("Raft.Actors", "Raft.Actors/AspNetCore", "Raft.Specs/TestKit");
        var shell = new Terminal(_folder.Path, ["-e"], new Dictionary<string, string>());
        try
        {
            // The nodes are jobs of the shell, and must not outlive a step that fails.
            shell.Type("trap 'jobs -p > jobs; kill -9 $(cat jobs) 2>/dev/null || :; wait' EXIT; trap exit TERM");
            shell.Type($"raft() {{ dotnet '{typeof(CommandLine).Assembly.Location}' \"$@\"; }}");
            foreach (var (kind, file, text) in Blocks(page))
            {
                await (kind switch
                {
                    "sh" => Type(shell, text),
                    "diff" => Patch(file, text),
                    _ => _folder.Write(file, text),
                });
            }

            Assert.Matches(@"Failed: +0, Passed: +1,", shell.Output);
        }
        finally
        {
            await shell.Close();
        }
    }

    /// <summary>Runs a block. A command with <c># =&gt;</c> ends the shell unless it prints that line.</summary>
    private static async Task Type(Terminal shell, string block)
    {
        var done = $"-- done {shell.Output.Length} --";
        var script = Expectation().Replace(block, """said=$$($1); echo "$$said" 'expected: $2'; [ "$$said" = '$2' ]""");
        shell.Type($"{{ {script}}} </dev/null; echo '{done}'");
        await Wait.Until("the block has ended", () => shell.HasExited || IsDone(), () => shell.Output);
        Assert.True(IsDone(), $"This block fails:\n{block}\n{shell.Output}");

        bool IsDone() => shell.Output.Contains(done, StringComparison.Ordinal);
    }

    private async Task Patch(string file, string diff)
    {
        var lines = diff.TrimEnd('\n').Split('\n');
        var text = await File.ReadAllTextAsync(Path.Combine(_folder.Path, file));

        Assert.Contains(Without('+'), text, StringComparison.Ordinal);
        await _folder.Write(file, text.Replace(Without('+'), Without('-'), StringComparison.Ordinal));

        string Without(char mark) => string.Join('\n', lines.Where(line => line[0] != mark).Select(line => line[1..]));
    }

    private async Task Install(params string[] projects)
    {
        foreach (var project in projects)
            await _folder.Pack(project);
        // The folder has no network, so the template for xunit gets the versions that this machine has restored.
        await _folder.Write("Directory.Build.targets", """
            <Project>
              <PropertyGroup>
                <RestorePackagesPath>$(MSBuildThisFileDirectory).packages</RestorePackagesPath>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Remove="coverlet.collector" />
                <PackageReference Update="Microsoft.NET.Test.Sdk;xunit;xunit.runner.visualstudio" Version="*" />
              </ItemGroup>
            </Project>
            """);
    }

    /// <summary>The fenced blocks of a page, with free ports in place of the page's.</summary>
    private List<(string Kind, string File, string Text)> Blocks(string page) =>
    [
        .. Fence().Matches(Port().Replace(Document.At(page).Text, port => $"{int.Parse(port.Value, null) + _offset}"))
            .Select(fence => (fence.Groups[1].Value, fence.Groups[2].Value, fence.Groups[3].Value)),
    ];

    [GeneratedRegex(@"(?ms)^```(\w+) ?([^\n]*)\n(.*?)^```$")]
    private static partial Regex Fence();

    [GeneratedRegex(@"\b[89]10[0-3]\b")]
    private static partial Regex Port();

    [GeneratedRegex(@"(?m)^(.+?) +# => (.+)$")]
    private static partial Regex Expectation();
}
