using System.Text.RegularExpressions;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos.Fuzz;

/// <summary>
/// Three real processes with tokens and a secret. They have no TLS, because it would hide them. Another node without
/// tokens gets the requests of foreign web pages.
/// </summary>
internal sealed partial class FuzzCluster : IAsyncDisposable
{
    public const int Size = 3;
    public const string Token = "writer-0123456789";
    public const string AdminToken = "admin-0123456789";
    public const string UserToken = "user-0123456789abcdef";
    public const string Secret = "a secret of the fuzz run";

    // The runtime uses the memory of the machine before it collects. With this limit a node with a memory leak ends.
    private const long HeapBytes = 256L << 20;

    private readonly ProcessCluster _cluster = ProcessCluster.Prepare(Size);
    private readonly ProcessCluster _open = ProcessCluster.Prepare(1);
    private readonly int[] _udpPorts = [.. Enumerable.Range(0, Size).Select(_ => FreePort.Next())];
    private readonly int[] _textPorts = [.. Enumerable.Range(0, Size).Select(_ => FreePort.Next())];

    public ProcessCluster Processes => _cluster;

    public async Task Start()
    {
        _cluster.Show(Token);
        _cluster.LimitHeap(HeapBytes);
        _open.LimitHeap(HeapBytes);
        for (var n = 1; n <= Size; n++)
        {
            _cluster.Start(n,
            [
                "--set", $"raft.secret.text={Secret}",
                "--set", $"raft.host.http.tokens.write=[\"{Token}\"]",
                "--set", $"raft.host.http.tokens.admin=[\"{AdminToken}\"]",
                // Short, so that slow requests end soon, and snapshots and compaction happen during the run.
                "--set", "raft.host.http.header-timeout=2s",
                "--set", "raft.host.http.idle-timeout=2s",
                "--set", "raft.host.max-request-timeout=10s",
                "--set", "akka.remote.dot-netty.tcp.connection-timeout=2s",
                "--set", "raft.snapshot.every-entries=2000",
                "--set", "raft.host.audit.enabled=on",
                "--set", "raft.host.audit.max-file-size=1MiB",
                "--set", "raft.host.controller.enabled=on",
                "--set", $"raft.host.controller.port={_udpPorts[n - 1]}",
                "--set", "raft.host.controller.max-requests-per-second=1000000",
                "--set", "raft.host.classic.enabled=on",
                "--set", $"raft.host.classic.port={_textPorts[n - 1]}",
                "--set", "raft.host.classic.idle-timeout=2s",
                "--set", "raft.host.security.i-accept-that-anyone-can-read-and-write=on",
            ]);
        }
        _open.Start(1);
        await _cluster.Leader();
        await _open.Leader();
        await AddUser();
    }

    private async Task AddUser()
    {
        using var http = new HttpClient { BaseAddress = _cluster.AddressOf(1), Timeout = ProcessCluster.MaxWait };
        http.DefaultRequestHeaders.Add("Authorization", $"Bearer {AdminToken}");
        foreach (var (path, body) in new[]
        {
            ("/v1/users", $$"""{"name":"user","token":"{{UserToken}}"}"""),
            ("/v1/users/user/rights", """{"right":"write","prefix":"own/"}"""),
        })
        {
            using var answer = await http.PostAsync(
                new Uri($"{path}?timeout=10s", UriKind.Relative), new StringContent(body));
            answer.EnsureSuccessStatusCode();
        }
    }

    /// <summary>The port of the node without tokens.</summary>
    public int OpenPort => _open.AddressOf(1).Port;

    /// <summary>The error of the node without tokens, or null if it runs and is still empty.</summary>
    public async Task<string?> OpenProblem()
    {
        if (!_open.Running.Any())
            return $"the node without tokens has ended:\n{_open[1].Output}{_open[1].Error}";
        var (status, body) = await _open.Send(1, HttpMethod.Get, "/v1/kv");
        return status == 200 && body.GetProperty("items").GetArrayLength() == 0
            ? null
            : $"the node without tokens should be empty, and answers {status} {body}";
    }

    public int HttpPort(FuzzRandom random) => _cluster.AddressOf(random.Next(Size) + 1).Port;

    public int UdpPort(FuzzRandom random) => _udpPorts[random.Next(Size)];

    public int TextPort(FuzzRandom random) => _textPorts[random.Next(Size)];

    public int PeerPort(FuzzRandom random) => PeerPort(random.Next(Size) + 1);

    public int PeerPort(int node) => int.Parse(_cluster.PeerAddressOf(node).Split(':')[1], null);

    /// <summary>The working set of each node in mebibytes, or 0 if it has ended.</summary>
    public IReadOnlyList<long> Memory() => [.. Enumerable.Range(1, Size).Select(Memory)];

    /// <summary>
    /// The number of log lines. A client that causes a line with each request could fill the disk. Lines about
    /// commands of a controller, and about the elections after them, do not count.
    /// </summary>
    public IReadOnlyList<int> Lines() => [.. Enumerable.Range(1, Size).Select(
        n => _cluster[n].Output.Split('\n').Count(line => !Obeys().IsMatch(line))
            + _cluster[n].Error.AsSpan().Count('\n'))];

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        await _open.DisposeAsync();
    }

    private long Memory(int node) => _cluster[node].HasExited ? 0 : _cluster[node].Memory.Now >> 20;

    [GeneratedRegex(@"^\S+\s+(R007|R1\d\d)\s")]
    private static partial Regex Obeys();
}
