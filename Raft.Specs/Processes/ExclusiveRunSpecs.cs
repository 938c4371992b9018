using Akka.Actor;
using Raft.Actors.Replicated;
using Raft.Specs.Tools.Chaos;
using Xunit.Abstractions;

namespace Raft.Specs.Processes;

/// <summary><c>use-lease</c> of a cluster singleton and of sharding, in real processes.</summary>
public sealed class ExclusiveRunSpecs(ITestOutputHelper output)
{
    private const int Kills = 2;

    private static readonly string Settings = $$"""
        {{SplitMember.Work}} = "{{typeof(ExclusiveMember).AssemblyQualifiedName}}"
        akka.cluster {
          downing-provider-class = ""
          # The coordinators of the shards have no lease, so each side starts the shard. ExclusiveMember gives its
          # singleton a lease.
          singleton.use-lease = ""
          sharding { state-store-mode = ddata, distributed-data.durable.keys = [] }
        }
        """;

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_singleton_and_a_shard_never_run_twice_when_both_sides_of_a_split_continue()
    {
        await using var leases = new LeaseGroup();
        await using var cluster = new SplitRound(leases, "shop", Settings, work: typeof(ExclusiveMember));
        using var reader = ActorSystem.Create("reader", $$"""
            akka {
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
              coordination.lease.raft.nodes = [{{leases.Addresses}}]
            }
            """);
        var singleton = RunEntry.LogOf(reader, ExclusiveMember.Singleton);
        var shard = RunEntry.LogOf(reader, ExclusiveMember.Shard);
        await cluster.Form(CancellationToken.None);
        var (one, other) = (await Next(cluster, singleton, 0), await Next(cluster, shard, 0));

        await leases.Kill(0);
        await cluster.SplitIntoTwo([1, 2], CancellationToken.None);
        leases.RestartEnded();
        for (var kill = 1; kill <= Kills; kill++)
        {
            await cluster.Kill(one.Port);
            if (other.Port != one.Port)
                await cluster.Kill(other.Port);
            (one, other) = (await Next(cluster, singleton, one.Token), await Next(cluster, shard, other.Token));
        }

        foreach (var log in new[] { singleton, shard })
        {
            var runs = Runs((await log.Items()).Value!);
            output.WriteLine($"{log.Name}: {string.Join(", ", runs.Select(run => $"{run.Token} at {run.Port}"))}");
            Assert.True(runs.Count > Kills);
            Assert.All(runs.Zip(runs.Skip(1)), pair => Assert.True(pair.First.Token < pair.Second.Token));
        }
    }

    /// <summary>Waits for a run with a higher token.</summary>
    private static async Task<RunEntry> Next(SplitRound cluster, ReplicatedList<RunEntry> log, long token)
    {
        RunEntry? last = null;
        await cluster.Until(
            $"the {log.Name} runs with a token above {token}",
            async () => (last = (await log.Get(^1)).Value.Value)?.Token > token,
            CancellationToken.None);
        return last!;
    }

    /// <summary>The first entry of each run. An entry after one of another run begins a run again.</summary>
    private static List<RunEntry> Runs(IReadOnlyList<RunEntry> log) =>
        [.. log.Where((entry, at) => at == 0 || entry != log[at - 1])];
}
