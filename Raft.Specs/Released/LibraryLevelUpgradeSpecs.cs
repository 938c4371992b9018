using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Released;

/// <summary>Processes of 0.3.0 and of this version, before and after a command needs the library's level.</summary>
[Trait(SpecRun.Trait, SpecRun.Nightly)]
public sealed class LibraryLevelUpgradeSpecs : IAsyncLifetime
{
    // The new command has no Version, so only the library's level keeps it from the old node.
    private const string Program = """
        using Akka.Actor;
        using Raft.Actors;
        using Raft.Actors.Client;
        using Raft.Actors.Machines;

        using var system = ActorSystem.Create("shop", File.ReadAllText(args[0]));
        var group = RaftGroups.Get(system).Start("tickets", () => new Tickets());
        _ = group.Stopped.ContinueWith(end => Console.WriteLine($"stopped: {end.Exception}"));
        var (limit, tickets) = (TimeSpan.FromSeconds(30), group.Client.For<Tickets>());
        while (Console.ReadLine() is { } line)
        {
            object? answer = line.Split(' ')[0] switch
            {
                "plain" => (await tickets.TrySend(new Plain())).Outcome,
                "dated" => (await tickets.TrySend(new Dated())).Outcome,
                "lead" when group.Leadership.IsLeader => "leads",
                "lead" => await group.Client.TransferLeadership(group.Settings.Node, limit),
                "snapshot" => await group.Client.TakeSnapshot(limit),
                _ => await tickets.Read(new All()),
            };
            Console.WriteLine($"{line} = {answer}");
        }

        [RaftType("plain")] public sealed record Plain : IRaftCommand;
        [RaftType("dated")] public sealed record Dated : IRaftCommand;
        [RaftType("all")] public sealed record All : IRaftQuery<string>;

        public sealed class Tickets : RaftMachine<string>
        {
            public Tickets() : base("")
            {
                Command((Plain _) => State += "+");
                Query((All _) => State);
        #if PRESENT
                Command((Dated _) => State += $"{Context.NewGuid()}@{Context.UtcNow.ToUnixTimeSeconds()}");
        #endif
            }
        }
        """;

    private readonly TempFolder _folder = TempFolder.Create("level");
    private readonly Dictionary<int, HostProcess> _running = [];
    private string _old = "", _present = "";
    private int _questions;

    [Fact]
    public async Task A_cluster_can_go_back_to_0_3_0_until_all_members_are_upgraded_and_reads_no_time_before()
    {
        await Start(1, _present);
        await Start(2, _present);
        await Start(3, _old);
        Assert.StartsWith("Committed", await Ask(3, "plain"));
        await Wait.Until("node-1 leads", async () => await Ask(1, "lead") == "leads");
        Assert.Matches("^NeedsUpgrade.*node-3", await Ask(2, "dated"));

        Assert.StartsWith("Committed", await Ask(2, "plain"));
        Assert.StartsWith("Committed", await Ask(2, "snapshot"));
        await Start(2, _old);
        Assert.Equal("++", await Ask(2, "read"));

        await Start(2, _present);
        await Ask(2, "read");
        await Start(3, _present);
        await Ask(3, "read");
        var before = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        Assert.StartsWith("Committed", await Ask(3, "dated"));
        var state = await Ask(3, "read");
        Assert.InRange(long.Parse(state.Split('@')[1], null), before, DateTimeOffset.UtcNow.ToUnixTimeSeconds());

        // A node takes a snapshot when the level rises. Until that is complete, only its journal has the level.
        foreach (var reason in (string[])["does not know the entry kind 5|format version 4", "format version 4"])
        {
            await Start(3, _old);
            await _running[3].WaitForOutput("stopped: ");
            Assert.Matches(reason, _running[3].Output);
            await Start(3, _present);
            Assert.Equal((state, state), (await Ask(3, "read"), await Ask(2, "read")));
            Assert.StartsWith("Committed", await Ask(3, "snapshot"));
        }
    }

    public async Task InitializeAsync()
    {
        _old = (await Release.Of("0.3.0").Build()).Compile(Path.Combine(_folder, "old"), "Shop", [Program]);
        _present = ProductBuild.Present.Compile(Path.Combine(_folder, "new"), "Shop", [$"#define PRESENT\n{Program}"]);
        int[] ports = [.. MixedCluster.Members.Select(_ => FreePort.Next())];
        foreach (var node in MixedCluster.Members)
        {
            await File.WriteAllTextAsync(ConfigOf(node), $$"""
                akka {
                  loglevel = WARNING
                  actor.provider = remote
                  remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{ports[node - 1]}} }
                }
                {{EmbeddedNode.Configure(_folder, node - 1, ports)}}
                {{UpgradePace.Shared.Elections}}
                """);
        }
    }

    public async Task DisposeAsync()
    {
        foreach (var process in _running.Values)
            await process.DisposeAsync();
        _folder.Dispose();
    }

    private string ConfigOf(int node) => Path.Combine(_folder, $"node-{node}.conf");

    private async Task Start(int node, string program)
    {
        if (_running.Remove(node, out var before))
        {
            await before.Kill();
            await before.DisposeAsync();
        }

        _running[node] = HostProcess.StartVersion(program, UpgradePace.Shared.Variables, ConfigOf(node));
    }

    private async Task<string> Ask(int node, string question)
    {
        var (process, line) = (_running[node], $"{question} {++_questions}");
        process.Type(line);
        await process.WaitForOutput($"{line} = ");
        return process.Output.Split($"{line} = ")[1].Split('\n')[0].Trim();
    }
}
