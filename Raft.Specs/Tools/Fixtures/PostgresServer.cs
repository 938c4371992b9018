namespace Raft.Specs.Tools.Fixtures;

/// <summary>
/// A PostgreSQL server with its default settings, in a new folder and on a free port of the loopback.
/// </summary>
internal sealed class PostgresServer : IAsyncDisposable
{
    private const string OfDebian = "/usr/lib/postgresql";

    private readonly TempFolder _folder = TempFolder.Create("postgres");
    private readonly int _port = FreePort.Next();
    private readonly List<PostgresServer> _standbys = [];
    private HostProcess? _process;

    /// <summary>The folder of its programs, or null if it is not installed.</summary>
    public static string? Programs { get; } =
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .Concat(Directory.Exists(OfDebian) ? Directory.GetDirectories(OfDebian).Select(one => $"{one}/bin") : [])
        .FirstOrDefault(folder => File.Exists($"{folder}/initdb") && File.Exists($"{folder}/createdb"));

    /// <summary>More arguments for it and for its standbys.</summary>
    public string[] Options { get; init; } = [];

    /// <summary>Its main process, and those of its standbys.</summary>
    public int[] ProcessIds => [_process!.Id, .. _standbys.SelectMany(one => one.ProcessIds)];

    // The server refuses to run as root. Then it runs as the user of Debian's package.
    private static string[] AsOwner => Environment.UserName == "root"
        ? ["setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups"]
        : [];

    public Task Start() => Start("initdb", "-E", "UTF8");

    /// <summary>Starts streaming standbys. From then on, one of them must have synced each commit.</summary>
    public async Task AddStandbys(int count)
    {
        while (_standbys.Count < count)
        {
            _standbys.Add(new() { Options = Options });
            await _standbys[^1].Start("pg_basebackup", "-h", "127.0.0.1", "-p", $"{_port}", "-R", "-c", "fast");
        }

        await Client(
            "psql", "-c", "ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (*)'", "-c", "SELECT pg_reload_conf()");
        await Wait.For(
            "the standbys are a quorum",
            () => Client("psql", "-Atc", "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'"),
            seen => seen.Printed.Trim() == $"{count}");
    }

    private async Task Start(string creator, params string[] arguments)
    {
        if (AsOwner.Length > 0)
            await Tool.Run(_folder, "chown", "postgres", _folder);
        await Tool.Run(
            _folder, "env", [.. AsOwner, $"{Programs}/{creator}", "-D", _folder, "-U", "postgres", "-N", .. arguments]);
        await Tool.Run(_folder, "chmod", "700", _folder);
        _process = HostProcess.StartFile(
            "env",
            [
                .. AsOwner, $"{Programs}/postgres", "-D", _folder, "-h", "127.0.0.1", "-p", $"{_port}", "-k", _folder,
                .. Options,
            ]);
        await Wait.Until(
            "PostgreSQL accepts connections", async () => (await Client("pg_isready")).Code == 0, () => _process.Error);
    }

    /// <summary>Creates a database, and returns its connection string.</summary>
    public async Task<string> NewDatabase()
    {
        var name = $"db{Guid.NewGuid():n}";
        Assert.Equal((0, ""), await Client("createdb", name));
        return $"Host=127.0.0.1;Port={_port};Username=postgres;Database={name};Maximum Pool Size=80";
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is { HasExited: false })
        {
            _process.Signal("INT");             // it ends its other processes too
            await _process.Exit(Wait.Limit);
            await _process.DisposeAsync();
        }

        foreach (var standby in _standbys)
            await standby.DisposeAsync();
        _folder.Dispose();
    }

    private Task<(int Code, string Printed)> Client(string program, params string[] arguments) => Tool.Try(
        _folder, $"{Programs}/{program}", ["-h", "127.0.0.1", "-p", $"{_port}", "-U", "postgres", .. arguments]);
}
