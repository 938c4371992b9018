using System.Diagnostics;
using Microsoft.AspNetCore.Http;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;
using Raft.Specs.Tools.Verbs;

namespace Raft.Specs.Released;

/// <summary>Microsoft's ApiCompat finds no change that breaks a program of the latest release.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class ApiCompatSpecs
{
    public static TheoryData<string> Assemblies => [.. Release.Packages.Select(name => $"{name}.dll")];

    [Theory]
    [MemberData(nameof(Assemblies))]
    public async Task A_package_has_the_whole_API_of_the_latest_release(string assembly)
    {
        var released = Path.Combine((await Release.Last.Build()).Library, assembly);

        var (exitCode, output) = await Compare(released, Path.Combine(AppContext.BaseDirectory, assembly));

        Assert.True(exitCode == 0, output);
    }

    [Fact]
    public async Task A_removed_member_is_found()
    {
        var folder = TempFolder.Create("api");

        var (exitCode, output) = await Compare(Library("before", "public int Count;"), Library("after", ""));

        folder.Dispose();
        Assert.True(exitCode != 0 && output.Contains("CP0002", StringComparison.Ordinal), output);

        string Library(string name, string member)
        {
            var file = Path.Combine(Directory.CreateDirectory($"{folder}/{name}").FullName, "Shop.dll");
            var made = Compiler.Compile("Shop", [$"public class Cart {{ {member} }}"]);
            using var stream = File.Create(file);
            Assert.True(made.Emit(stream).Success);
            return file;
        }
    }

    private static async Task<(int ExitCode, string Output)> Compare(string before, string after)
    {
        string[] arguments =
        [
            "msbuild", Path.Combine(Repository.Root, "Raft.Specs", "Released", "ApiCompat.proj"), "-t:Compare",
            "-nologo", "-nodeReuse:false", $"-p:Before={before}", $"-p:After={after}",
            $"-p:References={FolderOf(typeof(ApiCompatSpecs))}", $"-p:Runtime={FolderOf(typeof(object))}",
            $"-p:AspNetCore={FolderOf(typeof(HttpContext))}",
        ];
        using var build = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true })!;
        using var late = new CancellationTokenSource(ProcessCluster.MaxWait);
        await using var end = late.Token.Register(() => build.Kill(entireProcessTree: true));
        var output = await build.StandardOutput.ReadToEndAsync(late.Token);
        await build.WaitForExitAsync(late.Token);
        return (build.ExitCode, output);
    }

    private static string? FolderOf(Type type) => Path.GetDirectoryName(type.Assembly.Location);
}
