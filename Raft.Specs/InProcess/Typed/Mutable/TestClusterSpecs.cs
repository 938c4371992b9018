using Akka.Actor;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Client;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Replicated;
using Raft.Testing;
using Shop.Mutable;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>The code of a user runs in the virtual time of a test cluster.</summary>
public sealed class TestClusterSpecs
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void A_lock_of_an_isolated_node_ends_there_before_another_node_gets_it()
    {
        using var cluster = new RaftTestCluster(node => node.Start("shared", () => new ContainerMachine()));
        var first = cluster.Wait(Shared(cluster.Nodes[0]).Lock("door").Acquire());
        var second = Shared(cluster.Nodes[1]).Lock("door").Acquire();
        cluster.Advance(Second * 45);
        Assert.Equal((true, false), (first.IsValid, second.IsCompleted));

        cluster.Isolate(cluster.Nodes[0]);

        Assert.True(cluster.Wait(second).Token > first.Token);
        Assert.True(first.Ended.IsCancellationRequested);
    }

    [Fact]
    public void A_misspelt_setting_is_refused()
    {
        var wrong = Assert.Throws<RaftConfigException>(() => new RaftTestCluster(
            node => node.Start("shared", () => new ContainerMachine()), hocon: "akka.a = 1, raft.ask-timout = 1s"));

        Assert.Contains("did you mean raft.ask-timeout?", wrong.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void An_entry_expires_when_its_TTL_has_passed()
    {
        using var cluster = new RaftTestCluster(node => node.Start("shared", () => new ContainerMachine()));
        var offer = Shared(cluster.WaitForLeader()).Value<int>("offer");
        cluster.Wait(offer.Set(1, Second * 20));

        cluster.Advance(Second * 19);
        Assert.True(cluster.Wait(offer.Get()).Value.Exists);
        cluster.Advance(Second * 2);
        Assert.False(cluster.Wait(offer.Get()).Value.Exists);
    }

    [Fact]
    public void The_store_of_the_document_works_and_its_key_expires()
    {
        using var cluster = new RaftTestCluster(node => node.Start("store", () => new KeyValueMachine()));
        var group = cluster.WaitForLeader().Group();
        cluster.Advance(Second * 2);

        Assert.Equal("0, 2", cluster.Wait(cluster.Start(() => Shop.Catalog.Run(group))));
        cluster.Advance(Second * 32);

        var get = new KeyValueStore(group.Client).Get("price/sample", new(ReadConsistency.Stale), Second);
        Assert.IsType<KeyValueReply.Missing>(cluster.Wait(get));
    }

    [Fact]
    public void Time_waits_for_the_code_after_an_Ask()
    {
        using var cluster = new RaftTestCluster(node => node.Start("bank", () => new Bank()));
        var bank = cluster.WaitForLeader().Group().Node;

        // Time cannot wait for a thread that the system suspends just after it has taken its work from the pool.
        Assert.Contains(Enumerable.Range(0, 3).Select(_ => TimeOfFifty()), time => time <= Second);

        TimeSpan TimeOfFifty()
        {
            var begun = cluster.Now;
            cluster.Wait(cluster.Start(async () =>
            {
                for (var i = 0; i < 50; i++)
                    await bank.Ask(new Deposit("ana", 1));
            }));
            return cluster.Now - begun;
        }
    }

    [Fact]
    public void Two_groups_have_leaders_of_their_own_and_a_seed_repeats_its_run()
    {
        Assert.Equal(Run(7), Run(7));
        Assert.NotEqual(Run(7), Run(8));

        static string Run(int seed)
        {
            using var cluster = new RaftTestCluster(
                node => Array.ForEach(["a", "b"], name => node.Start(name, () => new Bank())), seed: seed);
            return $"{cluster.WaitForLeader("a")} {cluster.WaitForLeader("b")} {cluster.Now}";
        }
    }

    [Fact]
    public void A_wait_without_an_end_names_its_condition()
    {
        using var cluster = new RaftTestCluster(_ => { }, nodes: 1);

        var late = Assert.ThrowsAny<TimeoutException>(() => cluster.AdvanceUntil(() => cluster.Nodes.Count > 1));

        Assert.Contains("cluster.Nodes.Count > 1", late.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_is_not_ready_while_it_lacks_committed_entries_and_can_be_removed_and_added()
    {
        const string slow = "raft { batch.max-size = 1B, window.max-messages = 1 }";
        using var cluster = new RaftTestCluster(node => node.Start("bank", () => new Bank()), hocon: slow);
        var leader = cluster.WaitForLeader();
        var late = cluster.Nodes.First(node => node != leader);
        cluster.Isolate(late);
        var bank = new TypedClient<Deposit, BalanceOf, Balance>(leader.Group());
        cluster.Wait(Task.WhenAll(Enumerable.Range(0, 800).Select(_ => bank.Execute(new("ana", 1), Second * 30))));

        cluster.Heal();

        cluster.AdvanceUntil(() => NodeChecks.Ready(late.Group()).Description!.Contains("catching up"));
        cluster.AdvanceUntil(() => NodeChecks.Ready(late.Group()).Status == HealthStatus.Healthy);
        var (members, name, wait) = (leader.Group().Client.Members, new NodeId(late.Name), TimeSpan.FromMinutes(1));
        Assert.IsType<CommandAnswer.Committed>(cluster.Wait(members.Remove(name, wait)));
        Assert.IsType<CommandAnswer.Committed>(
            cluster.Wait(members.AddVoter(new Member(name, "new:1"), wait)));
    }

    private static ReplicatedContainers Shared(TestNode node) => new(node.Group().Client);
}
