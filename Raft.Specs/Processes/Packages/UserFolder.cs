using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Packages;

/// <summary>
/// A folder outside this repository, in which a user installs the packages. The packed build and the package folder of
/// this machine are its only sources. So no network is needed, and nothing of the packed build reaches that folder.
/// </summary>
internal sealed class UserFolder : IDisposable
{
    private readonly PackedBuild _packages = new();

    public UserFolder() => File.WriteAllText(System.IO.Path.Combine(Path, "nuget.config"), $"""
        <configuration>
          <packageSources>
            <clear />
            <add key="packed" value="{_packages.Folder}" />
            <add key="machine" value="{MachineFolder}" />
          </packageSources>
          <packageSourceMapping>
            <packageSource key="packed"><package pattern="RaftAkka*" /></packageSource>
            <packageSource key="machine"><package pattern="*" /></packageSource>
          </packageSourceMapping>
          <fallbackPackageFolders>{Fallback}</fallbackPackageFolders>
        </configuration>
        """);

    public TempFolder Path { get; } = TempFolder.Create("install");

    private static string MachineFolder =>
        Environment.GetEnvironmentVariable("NUGET_PACKAGES") ?? System.IO.Path.Combine(
            Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");

    // A restore then need not unpack each package again. But it would prefer an older build of ours in that folder.
    private static string Fallback => Directory.GetDirectories(MachineFolder, "raftakka.*") is []
        ? $"<add key=\"machine\" value=\"{MachineFolder}\" />"
        : "";

    /// <summary>Packs a project of this repository.</summary>
    public Task Pack(string project) => _packages.Pack(project);

    /// <summary>Packs several projects of this repository with one start of the SDK.</summary>
    public async Task PackAll(IEnumerable<string> projects)
    {
        var solution = System.IO.Path.Combine(_packages.Folder, "packed.slnx");
        var files = projects.Select(project => System.IO.Path.Combine(Repository.Root, project))
            .Select(folder => $"<Project Path=\"{Directory.GetFiles(folder, "*.csproj").Single()}\" />");
        await File.WriteAllTextAsync(solution, $"<Solution>{string.Concat(files)}</Solution>");
        await _packages.Pack(solution, "-m:1");
    }

    /// <summary>The file of a package that has been packed.</summary>
    public string PackageOf(string id) => Directory.GetFiles(_packages.Folder, $"{id}.*.nupkg").Single();

    /// <summary>Runs a command of the .NET SDK in the folder. Returns its output.</summary>
    public Task<string> Dotnet(params string[] arguments) => PackedBuild.Dotnet(Path, arguments);

    /// <summary>Writes a file.</summary>
    public Task Write(string name, string text) => File.WriteAllTextAsync(System.IO.Path.Combine(Path, name), text);

    public void Dispose()
    {
        _packages.Dispose();
        Path.Dispose();
    }
}
