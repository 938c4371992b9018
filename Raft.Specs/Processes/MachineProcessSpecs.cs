using System.Globalization;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes;

/// <summary>A RaftMachine in three processes, each with its own culture and hash codes, and a heap limit.</summary>
[Collection("processes")]
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class MachineProcessSpecs : IAsyncLifetime
{
    private static readonly string[] Cultures = ["en_US", "da_DK", "tr_TR"];

    private readonly TempFolder _folder = TempFolder.Create("machine");
    private readonly int[] _ports = [FreePort.Next(), FreePort.Next(), FreePort.Next()];
    private readonly HostProcess[] _nodes = new HostProcess[3];
    private readonly List<HostProcess> _started = [];
    private int _asked;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var process in _started)
            await process.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Each_hold_expires_and_each_payment_has_one_id_although_the_leader_is_killed_twice()
    {
        Start(isLarge: false, 0, 1, 2);
        foreach (var seats in new string[][] { ["aa", "I"], ["i", "Z"] })
        {
            foreach (var line in seats.SelectMany(seat => new[] { $"hold {seat}2", $"hold {seat}", $"buy {seat}" }))
                await Ask(0, line);
            var leader = (await Ask(0, "leader"))[^1] - '1';
            Assert.Equal("Committed", await Ask(leader, "snapshot"));
            await _nodes[leader].Kill();
            Start(isLarge: false, leader);
        }

        // A hold expires after 20 s.
        using var late = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        for (var node = 0; node < _nodes.Length; node++)
        {
            while (await Ask(node, "seats") != "I:Sold Z:Sold aa:Sold i:Sold")
                await Task.Delay(500, late.Token);
        }

        var charges = _started.SelectMany(process => process.Output.Split('\n'))
            .Where(line => line.StartsWith("charge ")).Distinct().ToList();
        Assert.Equal((4, 4), (charges.Count, charges.DistinctBy(line => line.Split(' ')[2]).Count()));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task A_state_of_over_270_MiB_takes_snapshots_restarts_and_fills_a_node_within_768_MiB()
    {
        Start(isLarge: true, 0, 1, 2);
        Assert.Equal("0", await Ask(2, "count"));
        await _nodes[2].Kill();
        for (var i = 0; i < 100; i++)
            await Ask(0, "fill");
        Assert.Equal("500000", await Ask(1, "count"));
        Assert.Equal(["Committed", "Committed"], await Task.WhenAll(Ask(0, "snapshot"), Ask(1, "snapshot")));

        await _nodes[1].Kill();
        Start(isLarge: true, 1, 2);

        for (var node = 0; node < _nodes.Length; node++)
        {
            Assert.Equal(("500000", "768"), (await Ask(node, "count"), await Ask(node, "limit")));
            Assert.InRange(int.Parse(await Ask(node, "heap"), CultureInfo.InvariantCulture), 270, 400);
        }

        await _nodes[2].WaitForOutput("Received snapshot");
    }

    private void Start(bool isLarge, params int[] nodes)
    {
        foreach (var node in nodes)
        {
            var file = Path.Combine(_folder, $"{node}.conf");
            File.WriteAllText(file, $$"""
                large = {{(isLarge ? "on" : "off")}}
                separator = "{{".,/"[node]}}"
                akka.actor.provider = remote
                akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_ports[node]}} }
                {{EmbeddedNode.Configure(_folder, node, _ports)}}
                raft { snapshot.retain-entries = 0, election-timeout { min = 2s, max = 4s } }
                """);
            Dictionary<string, string> variables =
                new() { ["LC_ALL"] = $"{Cultures[node]}.UTF-8", ["DOTNET_GCHeapHardLimit"] = "30000000" };
            _started.Add(_nodes[node] = HostProcess.StartVersion(
                typeof(MachineMember).Assembly.Location, variables, MachineMember.Verb, file));
        }
    }

    private async Task<string> Ask(int node, string line)
    {
        var number = ++_asked;
        _nodes[node].Type($"{number} {line}");
        await _nodes[node].WaitForOutput($"</{number}>");
        return _nodes[node].Output.Split($"<{number}>")[1].Split('<')[0];
    }
}
