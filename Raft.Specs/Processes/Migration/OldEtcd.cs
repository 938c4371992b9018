using System.Text.Json.Nodes;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Migration;

/// <summary>A real etcd, and the commands of the manual that move its data to a cluster.</summary>
internal sealed class OldEtcd : IAsyncDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("old-etcd");
    private readonly HostProcess _process;

    private OldEtcd()
    {
        var member = $"http://127.0.0.1:{FreePort.Next()}";
        _process = HostProcess.StartFile(
            "etcd", "--data-dir", Path.Combine(_folder, "data"), "--listen-client-urls", Address,
            "--advertise-client-urls", Address, "--listen-peer-urls", member, "--initial-advertise-peer-urls", member,
            "--initial-cluster", $"default={member}", "--bcrypt-cost=4");
    }

    public string Address { get; } = $"http://127.0.0.1:{FreePort.Next()}";

    public string Snapshot => Path.Combine(_folder, "etcd.db");

    /// <summary>Starts etcd, and waits until it serves.</summary>
    public static async Task<OldEtcd> Start()
    {
        var etcd = new OldEtcd();
        try
        {
            await etcd.Run("get", "any");
            return etcd;
        }
        catch
        {
            await etcd.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs etcdctl. Returns its exit code and what it prints.</summary>
    public static Task<(int Code, string Printed)> Try(string endpoints, params string[] arguments) => Tool.Try(
        Path.GetTempPath(), "etcdctl",
        [$"--endpoints={endpoints}", "--dial-timeout=60s", "--command-timeout=60s", .. arguments]);

    /// <summary>Runs a command of etcdctl that must succeed.</summary>
    public static async Task<string> RunAt(string endpoints, params string[] arguments)
    {
        var (code, printed) = await Try(endpoints, arguments);
        Assert.True(code == 0, $"etcdctl {string.Join(' ', arguments)} ended with {code}:\n{printed}");
        return printed;
    }

    /// <summary>The revision of a store, and all keys with all their fields.</summary>
    public static async Task<(long Revision, string[] Keys)> Everything(string endpoints, params string[] more)
    {
        var all = JsonNode.Parse(await RunAt(endpoints, ["get", "", "--prefix", "-w", "json", .. more]))!;
        return ((long)all["header"]!["revision"]!, [.. all["kvs"]!.AsArray().Select(key => key!.ToJsonString())]);
    }

    public Task<string> Run(params string[] arguments) => RunAt(Address, arguments);

    /// <summary>Saves a snapshot, stops etcd, and restores and starts each node.</summary>
    /// <param name="cluster">Nodes that have not run yet.</param>
    /// <param name="user">The options of etcdctl for the user.</param>
    /// <param name="restore">More options of the restore.</param>
    public async Task MoveTo(ProcessCluster cluster, string[] user, params string[] restore)
    {
        await Run([.. user, "snapshot", "save", Snapshot]);
        await _process.Kill();
        Assert.Equal(0, (await CliRun.Run("verify", Snapshot)).Code);
        for (var node = 1; node <= cluster.Size; node++)
        {
            var done = await CliRun.Run(
                ["restore", Snapshot, "--config", cluster.ConfigOf(node), "--data", cluster.Data, .. restore]);
            Assert.True(done.Code == 0, done.Error);
        }

        for (var node = 1; node <= cluster.Size; node++)
            cluster.Start(node);
    }

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        _folder.Dispose();
    }
}
