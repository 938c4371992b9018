using System.Net;
using Raft.Specs.InProcess.Host.Store;
using Raft.Specs.Tools.Fixtures;
using Xunit.Abstractions;

namespace Raft.Specs.Processes.Shipped;

/// <summary>
/// Patroni keeps a pair of PostgreSQL servers on the JSON form of etcd's API, with the settings that docs/etcd.md has.
/// </summary>
public sealed class PatroniSpecs(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromSeconds(10) };

    // The servers refuse to run as root. Then the folder and the processes belong to this user of Debian's package.
    private static readonly bool IsRoot = Environment.UserName == "root";

    private readonly TempFolder _folder = TempFolder.Create("patroni");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        // The servers belong to the folder. They outlive Patroni, so that it can be restarted.
        foreach (var file in Directory.GetFiles(_folder, "postmaster.pid", SearchOption.AllDirectories))
            await Stop(file);
        foreach (var log in Directory.GetFiles(_folder, "*.log"))
            output.WriteLine($"{log}:\n{string.Join('\n', File.ReadLines(log).TakeLast(40))}");
        _folder.Dispose();
    }

    [ProgramFact("patroni", "pg_ctl", "psql", "setpriv")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_second_server_takes_over_when_the_first_is_killed_and_has_all_data()
    {
        await using var cluster = ProcessCluster.Prepare(3);
        string[] pages = [.. Enumerable.Range(1, 3).SelectMany(node => new[]
        {
            "--set", $"raft.host.dashboard.nodes.node-{node}={cluster.AddressOf(node)}",
        })];
        for (var node = 1; node <= 3; node++)
            cluster.Start(node, pages);
        var leader = await cluster.Leader();
        await AddUsers(cluster, leader);
        var (first, second) = (Server.Next("pg-1"), Server.Next("pg-2"));

        await using var one = await Start(first, cluster);
        await cluster.Until("pg-1 is the primary", () => Is(first, "primary"));
        await using var two = await Start(second, cluster);
        await cluster.Until("pg-2 is a replica", () => Is(second, "replica"));
        await Run(first, "create table orders (id int); insert into orders values (4)");
        // PostgreSQL answers before its replica has a write.
        await cluster.Until("pg-2 has the table", async () =>
            (await Tool.Try(_folder, "psql", Command(second, "select id from orders"))).Code == 0);

        // The store loses its leader at the same time.
        await cluster[leader].Kill();
        one.Signal("KILL");
        await Stop(Path.Combine(first.Folder(_folder), "postmaster.pid"));

        await cluster.Until("pg-2 accepts a write", async () =>
            (await Tool.Try(_folder, "psql", Command(second, "insert into orders values (8)"))).Code == 0);
        Assert.Equal("4,8", (await Run(second, "select string_agg(id::text, ',' order by id) from orders")).Trim());
    }

    /// <summary>Patroni gets a user who may use only the keys below <c>/service/</c>.</summary>
    private static async Task AddUsers(ProcessCluster cluster, int node)
    {
        using var client = new ThreeProtocols(cluster.AddressOf(node));
        (string Method, string Request)[] calls =
        [
            ("UserAdd", """{"name":"root","options":{"no_password":true}}"""),
            ("UserGrantRole", """{"user":"root","role":"root"}"""),
            ("UserAdd", """{"name":"patroni","password":"only-for-this-cluster"}"""),
            ("RoleAdd", """{"name":"patroni"}"""),
            ("RoleGrantPermission",
                """{"name":"patroni","perm":{"permType":2,"key":"L3NlcnZpY2Uv","range_end":"L3NlcnZpY2Uw"}}"""),
            ("UserGrantRole", """{"user":"patroni","role":"patroni"}"""),
            ("AuthEnable", "{}"),
        ];
        foreach (var (method, request) in calls)
            await cluster.Until($"{method} is done", async () => (await client.Json(method, request)).Status
                is var status && (status.Detail.Length == 0 || status.Detail.Contains("already exists")));
    }

    private static async Task<bool> Is(Server server, string role)
    {
        try
        {
            using var answer = await Http.GetAsync(new Uri($"http://127.0.0.1:{server.Api}/{role}"));
            return answer.StatusCode == HttpStatusCode.OK;
        }
        catch (Exception early) when (early is HttpRequestException or TaskCanceledException)
        {
            return false;
        }
    }

    private static async Task Stop(string pidFile)
    {
        if (File.Exists(pidFile))
            await Tool.Try(Path.GetTempPath(), "kill", "-QUIT", (await File.ReadAllLinesAsync(pidFile))[0]);
    }

    private async Task<HostProcess> Start(Server server, ProcessCluster cluster)
    {
        var programs = Path.GetDirectoryName(
            File.ResolveLinkTarget(ProgramFactAttribute.Find("pg_ctl")!, returnFinalTarget: true)?.FullName
                ?? ProgramFactAttribute.Find("pg_ctl")!);
        var hosts = string.Join(',', Enumerable.Range(1, cluster.Size).Select(n => cluster.AddressOf(n).Authority));
        var settings = Path.Combine(_folder, $"{server.Name}.yml");
        await File.WriteAllTextAsync(settings, $$"""
            scope: shop
            name: {{server.Name}}
            restapi: { listen: "127.0.0.1:{{server.Api}}", connect_address: "127.0.0.1:{{server.Api}}" }
            etcd3:
              hosts: {{hosts}}
              username: patroni
              password: only-for-this-cluster
            bootstrap:
              dcs: { ttl: 40, loop_wait: 2, retry_timeout: 15 }
              initdb: [ encoding: UTF8 ]
              pg_hba: [ host all all 127.0.0.1/32 trust, host replication all 127.0.0.1/32 trust ]
            postgresql:
              listen: 127.0.0.1:{{server.Port}}
              connect_address: 127.0.0.1:{{server.Port}}
              data_dir: {{server.Folder(_folder)}}
              bin_dir: {{programs}}
              pgpass: {{server.Folder(_folder)}}.pass
              parameters: { unix_socket_directories: "{{_folder}}" }
              authentication:
                superuser: { username: postgres, password: only-for-this-server }
                replication: { username: copy, password: only-for-this-server }

            """);
        await Tool.Run(_folder, "chown", "-R", IsRoot ? "postgres" : Environment.UserName, _folder);
        // The servers inherit the output. If it were a pipe, the end of Patroni would be visible only after theirs.
        var user = IsRoot ? "setpriv --reuid=postgres --regid=postgres --clear-groups " : "";
        // Patroni waits for ever for its server if its user cannot enter the working directory.
        return HostProcess.StartFile(
            "sh", "-c", $"cd {_folder} && exec {user}patroni {settings} > {settings}.log 2>&1");
    }

    private Task<string> Run(Server server, string command) => Tool.Run(_folder, "psql", Command(server, command));

    private static string[] Command(Server server, string command) =>
    [
        "--no-psqlrc", "--tuples-only", "--quiet", "--set=ON_ERROR_STOP=1", "--command", command,
        $"host=127.0.0.1 port={server.Port} user=postgres dbname=postgres",
    ];

    private sealed record Server(string Name, int Port, int Api)
    {
        public static Server Next(string name) => new(name, FreePort.Next(), FreePort.Next());

        public string Folder(string parent) => Path.Combine(parent, Name);
    }
}
