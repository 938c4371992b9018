using System.Net;
using System.Text;
using Raft.Host.Course.Controller;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Commands;

/// <summary>The walk-through of the course with a controller: five processes, and one datagram after another.</summary>
public sealed class ControllerSpecs : IAsyncLifetime
{
    private const int Size = 5;

    private readonly TempFolder _folder = TempFolder.Create("controller");
    private readonly int[] _httpPorts = Ports();
    private readonly int[] _peerPorts = Ports();
    private readonly int[] _controllerPorts = Ports();
    private readonly List<HostProcess> _processes = [];
    private readonly ControllerClient _controller = new(TimeSpan.FromMilliseconds(500));

    // For a request that must get a response. A new process on a busy machine can need seconds for its first ones.
    private readonly ControllerClient _patient = new(ProcessCluster.MaxWait);

    public Task InitializeAsync()
    {
        for (var n = 1; n <= Size; n++)
            _processes.Add(HostProcess.Start([
                "node", "--config", Path.Combine(AppContext.BaseDirectory, "hocon", "common.conf"), "--data", _folder,
                // Long election timeouts, so that only the spec causes elections, also on a busy machine.
                "--set", "raft.election-timeout.min=4s", "--set", "raft.election-timeout.max=6s",
                "--set", $"raft.node=Node{n}",
                "--set", $"raft.host.http.port={_httpPorts[n - 1]}",
                "--set", "raft.host.controller.enabled=on",
                "--set", "raft.host.log.style=controller",
                "--set", $"raft.host.controller.port={_controllerPorts[n - 1]}",
                .. Enumerable.Range(1, Size).SelectMany(
                    m => new[] { "--set", $"raft.members.Node{m}=127.0.0.1:{_peerPorts[m - 1]}" }),
            ]));
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        foreach (var process in _processes)
            await process.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_walk_through_of_the_course()
    {
        // If a node knows the leader over HTTP, it also answers its first datagram.
        await Until("the first node knows a leader", async () =>
            (await CliRun.Run("status", "--nodes", $"127.0.0.1:{_httpPorts[0]}")).Code == 0);
        Assert.DoesNotContain("null", await Ask(1, "LEADER_INFO", by: _patient), StringComparison.Ordinal);

        await AllAnswer();
        var first = await Leader("");
        var follower = Enumerable.Range(1, Size).First(n => n != first.Number);
        Assert.Equal(LeaderInfo(follower, first), await Ask(follower, "LEADER_INFO", by: _patient));
        Assert.Equal(LeaderInfo(follower, first), await Ask(follower, "STORE", "k0", "v0", _patient));
        Assert.Equal(LeaderInfo(follower, first), await Ask(follower, "RETRIEVE", by: _patient));

        Assert.Null(await Ask(first.Number, "STORE", "k1", "v1"));
        await Retrieved(first, (first.Term, 1));
        var entries = $$"""[{"term": {{first.Term}}, "key": "k1", "value": "v1"}]""";
        await Until("the leader's console shows it", () => Task.FromResult(
            _processes[first.Number - 1].Output.EndsWith(
                $"Current Term is: {first.Term}\nCurrent Entries are: []\nCurrent State is: leader\n"
                    + $"Forwarding the log to followers: {entries}\nLog entries are: {entries}\n",
                StringComparison.Ordinal)));
        Assert.Matches(
            @"\ACurrent Term is: \d+\nCurrent Entries are: \[\]\nCurrent State is: follower\n",
            _processes[follower - 1].Output);

        await Ask(first.Number, "SHUTDOWN");
        var second = await Leader($"Node{first.Number}");
        Assert.True(second.Term > first.Term);
        Assert.Null(await Ask(first.Number, "LEADER_INFO"));
        Assert.False(_processes[first.Number - 1].HasExited);
        await Ask(second.Number, "STORE", "k2", "v2");
        await Retrieved(second, (first.Term, 1), (second.Term, 2));

        await Ask(second.Number, "SHUTDOWN");
        var third = await Leader($"Node{first.Number}", $"Node{second.Number}");
        await Ask(third.Number, "STORE", "k3", "v3");
        await Retrieved(third, (first.Term, 1), (second.Term, 2), (third.Term, 3));

        await Ask(first.Number, "RESTART");
        await Until("the first leader is back and follows",
            async () => await Ask(first.Number, "LEADER_INFO") == LeaderInfo(first.Number, third));
        await Until("it has caught up", async () => (await CliRun.Run(
            "get", "k3", "--consistency", "stale", "--nodes", $"127.0.0.1:{_httpPorts[first.Number - 1]}")).Output
            == "v3\n");

        // TIMEOUT makes a node the leader although there is one. CONVERT_FOLLOWER makes the leader a follower.
        await Ask(first.Number, "TIMEOUT");
        var again = await Until($"Node{first.Number} leads",
            async () => await Leader() is { } one && one.Number == first.Number ? one : ((int, long)?)null);
        await Retrieved(again, (first.Term, 1), (second.Term, 2), (third.Term, 3));
        await Ask(again.Item1, "CONVERT_FOLLOWER");
        await Until("a later term has a leader", async () => await Leader() is { } later && later.Term > again.Item2);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_verbs_do_the_same_as_the_course_and_find_the_leader()
    {
        await AllAnswer();
        var leader = await WarmLeader();
        var follower = $"Node{(leader.Number % Size) + 1}";
        var leaderFirst = Enumerable.Range(1, Size).OrderByDescending(n => n == leader.Number);
        string[] nodes =
        [
            "--nodes",
            string.Join(',', leaderFirst.Select(n => $"Node{n}=127.0.0.1:{_controllerPorts[n - 1]}")),
            "--wait", "3s",
        ];

        var stored = await Verb("store", ["k1", "v1", "--to", follower]);
        Assert.Equal($"k1 is stored, in term {leader.Term}\n", stored.Error + stored.Output);
        Assert.EndsWith(
            $"\tv0\n{leader.Term}\tk1\tv1\n", (await Verb("retrieve", ["--to", follower])).Output,
            StringComparison.Ordinal);
        Assert.Equal($"Node{leader.Number} leads, term {leader.Term} (from {follower})\n",
            (await Verb("leader-info", ["--to", follower])).Output);
        Assert.Equal(0, (await Verb("shutdown", ["--to", $"Node{leader.Number}"])).Code);
        await Leader($"Node{leader.Number}");
        Assert.Contains("\tk1\tv1\n", (await Verb("retrieve", [])).Output, StringComparison.Ordinal);
        Assert.Equal(3, (await CliRun.Run(
            ["controller", "leader-info", "--to", $"Node{leader.Number}", nodes[0], nodes[1], "--wait", "50ms"])).Code);
        Assert.Equal(0, (await Verb("restart", ["--to", $"Node{leader.Number}"])).Code);
        await Until("it is back", async () => (await Verb("leader-info", ["--to", $"Node{leader.Number}"])).Code == 0);
        Assert.Equal(2, (await CliRun.Run("controller")).Code);

        Task<CliRun> Verb(string verb, string[] arguments) => CliRun.Run(["controller", verb, .. arguments, .. nodes]);
    }

    private static int[] Ports() => [.. Enumerable.Range(0, Size).Select(_ => FreePort.Next())];

    private static string LeaderInfo(int node, (int Number, long Term) leader) =>
        $$"""{"sender_name": "Node{{node}}", "request": "LEADER_INFO", "term": """
        + $$"""{{leader.Term}}, "key": "LEADER", "value": "Node{{leader.Number}}"}""";

    private async Task Retrieved((int Number, long Term) leader, params (long Term, int Number)[] stored)
    {
        var entries = string.Join(
            ", ", stored.Select(e => $$"""{"term": {{e.Term}}, "key": "k{{e.Number}}", "value": "v{{e.Number}}"}"""));
        var expected =
            $$"""{"sender_name": "Node{{leader.Number}}", "request": "RETRIEVE", "term": """
            + $$"""{{leader.Term}}, "key": "COMMITED_LOGS", "value": [{{entries}}]}""";
        await Until(expected, async () => await Ask(leader.Number, "RETRIEVE") == expected);
    }

    /// <summary>A majority has a leader before the slowest process listens.</summary>
    private async Task AllAnswer()
    {
        foreach (var node in Enumerable.Range(1, Size))
        {
            await Until($"Node{node} knows a leader", async () =>
                await Ask(node, "LEADER_INFO") is { } answer && !answer.Contains("null", StringComparison.Ordinal));
        }
    }

    /// <summary>
    /// A leader that has stored a value. The first write of new processes can take seconds on a busy machine, and a
    /// STORE has no response to wait for.
    /// </summary>
    private Task<(int Number, long Term)> WarmLeader() => Until("a leader has stored a value", async () =>
        await Leader() is { } leader && await Ask(leader.Number, "STORE", "k0", "v0") is null
            && await Ask(leader.Number, "RETRIEVE") is { } log && log.Contains("v0", StringComparison.Ordinal)
            ? leader
            : ((int, long)?)null);

    private Task<(int Number, long Term)> Leader(params string[] but) =>
        Until("all answers have the same leader", async () =>
            await Leader() is { } leader && !but.Contains($"Node{leader.Number}") ? leader : ((int, long)?)null);

    /// <summary>The leader in the answers of all running nodes, in the same term. Null if they differ.</summary>
    private async Task<(int Number, long Term)?> Leader()
    {
        var answers = await Task.WhenAll(Enumerable.Range(1, Size).Select(n => Ask(n, "LEADER_INFO")));
        var views = answers.OfType<string>()
            .Select(answer => ControllerMessage.Read(Encoding.UTF8.GetBytes(answer))!)
            .Select(message => (message.Term, message.Value)).Distinct().ToList();
        return answers.Count(answer => answer is not null) > Size / 2 && views is [({ } term, { } leader)]
            ? (leader[^1] - '0', term)
            : null;
    }

    private async Task<string?> Ask(
        int node, string request, string? key = null, string? value = null, ControllerClient? by = null)
    {
        var (answer, _) = await (by ?? _controller).Ask(
            new IPEndPoint(IPAddress.Loopback, _controllerPorts[node - 1]), request, key, value,
            CancellationToken.None);
        return answer is null ? null : Encoding.UTF8.GetString(answer);
    }

    private Task<bool> Until(string what, Func<Task<bool>> holds) =>
        Until(what, async () => await holds() ? true : (bool?)null);

    // Real processes elect a leader in real time. The limit is for a busy machine.
    private Task<T> Until<T>(string what, Func<Task<T?>> look)
        where T : struct => Wait.For(what, look, () => string.Join('\n', _processes.Select(p => p.Output + p.Error)));
}
