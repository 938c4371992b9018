using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Specs.Pure.Typed;
using Raft.Testing;
using static Raft.Specs.Pure.Typed.Diary;

namespace Raft.Specs.InProcess.Typed.Immutable;

/// <summary>A drill with <c>raft.hold-effects</c> does not act on the world.</summary>
public sealed class HeldEffectSpecs
{
    private const string Hold = "raft.hold-effects = on";

    private readonly List<string> _sent = [];

    [Fact]
    public void Timers_fire_but_no_leader_runs_an_effect_and_each_node_says_so()
    {
        using var cluster = DiaryCluster.Of(NewDiary, hocon: Hold);
        cluster.Send(new Post("invoice"));
        cluster.Send(new Later("rang", 1));

        cluster.Pass(60);
        cluster.Crash(cluster.WaitForLeader());
        cluster.Pass(60);

        Assert.Equal(("rang", 0), (cluster.Agreed(), _sent.Count));
        Assert.Equal(3, cluster.Log.Count(line => line.Contains("raft.hold-effects is on")));
        var health = NodeChecks.Ready(cluster.WaitForLeader().Group());
        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Contains("1 effect is held", health.Description);
    }

    [Fact]
    public void A_held_effect_runs_once_after_a_start_without_the_setting()
    {
        using var cluster = new RaftTestCluster(node => node.Start("diary", NewDiary), nodes: 1, hocon: Hold);
        cluster.Send(new Post("invoice"));
        cluster.Pass(10);
        Assert.Empty(_sent);
        var settings = cluster.Nodes[0].Group().Settings with { HoldsEffects = false };

        cluster.Restart(cluster.Nodes[0], node => RaftGroups.Get(node.System).Start("diary", settings, NewDiary));
        cluster.Pass(10);

        Assert.Equal(("invoice", "invoice"), (cluster.Agreed(), Assert.Single(_sent)));
    }

    [Fact]
    public void Each_shard_holds_its_effects()
    {
        using var cluster = new RaftTestCluster(
            node => RaftGroups.Get(node.System).StartShards("diary", 2, NewDiary), hocon: Hold);
        string[] shards = ["diary-1", "diary-2"];

        foreach (var shard in shards)
            cluster.Wait(cluster.WaitForLeader(shard).Group(shard).Client.For<Diary>().Send(new Post(shard)));
        cluster.Pass(60);

        Assert.Empty(_sent);
        Assert.All(shards, shard => Assert.Contains(cluster.Log, line => line.Contains($"{shard} runs no effects")));
    }

    private Diary NewDiary() => new(send: (text, _) =>
    {
        _sent.Add(text);
        return Task.CompletedTask;
    });
}
