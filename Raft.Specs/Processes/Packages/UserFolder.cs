namespace Raft.Specs.Processes;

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
        </configuration>
        """);

    public TempFolder Path { get; } = TempFolder.Create("install");

    private static string MachineFolder =>
        Environment.GetEnvironmentVariable("NUGET_PACKAGES") ?? System.IO.Path.Combine(
            Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");

    /// <summary>Packs a project of this repository.</summary>
    public Task Pack(string project) => _packages.Pack(project);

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
