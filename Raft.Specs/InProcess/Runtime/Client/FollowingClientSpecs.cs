using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Fixtures;
using static Raft.Specs.InProcess.Fixtures.GroupHosts;

namespace Raft.Specs.InProcess.Runtime.Client;

/// <summary>A client in a process without a node finds its group, over real connections.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class FollowingClientSpecs
{
    [Fact]
    public async Task A_client_keeps_its_session_when_the_only_node_that_it_was_given_is_removed()
    {
        await using var hosts = new GroupHosts(3);
        var group = hosts.Start("kv", Ballast.Create);
        using var system = ActorSystem.Create("client", Remoting);
        var client = RaftClient.Connect(system, "kv", hosts.AddressOf(0));
        await Write(client);
        var first = (await client.Status(MaxWait)).Node;

        Assert.IsType<CommandAnswer.Committed>(await group[1].Client.Members.Remove(first, MaxWait));
        await group[0].Stop();
        await Write(client);

        await group[1].Client.Barrier(MaxWait);
        var commands = (await group[1].Client.ReadLog(1, 100, MaxWait)).Entries.Where(e => e.Kind == EntryKind.Command);
        Assert.Single(commands.Select(entry => entry.Session).Distinct());
        await Assert.ThrowsAsync<TimeoutException>(() => client.Status(TimeSpan.FromMilliseconds(200)));
        client.Dispose();
        Assert.Equal(new ReadAnswer.Unavailable("the client is disposed"), await client.Barrier(MaxWait));
    }

    [Fact]
    public async Task A_client_does_not_move_to_another_group_while_its_own_is_down()
    {
        await using var own = new GroupHosts(3);
        await using var other = new GroupHosts(3);
        var (ours, theirs) = (own.Start("kv", Ballast.Create), other.Start("kv", Ballast.Create));
        await Task.WhenAll(Write(ours[0].Client), Write(theirs[0].Client));
        using var system = ActorSystem.Create("client", Remoting);
        using var client = RaftClient.Connect(system, "kv", own.AddressOf(0), other.AddressOf(0));
        await Write(client);
        // On a busy machine the second address can be the first that responds.
        var history = (await client.Status(MaxWait)).History;
        var chosen = history == (await ours[0].Client.Status(MaxWait)).History ? ours : theirs;

        await Task.WhenAll(Enumerable.Range(0, 3).Select(node => chosen[node].Stop()));

        // Long enough to give up the members, and to try each of them and the other address.
        Assert.IsType<ReadAnswer.Unavailable>(await client.Barrier(TimeSpan.FromSeconds(15)));
    }

    [Fact]
    public async Task A_client_finds_a_node_that_starts_later_by_its_address_or_its_role()
    {
        await using var hosts = new GroupHosts(hocon: "akka { actor.provider = cluster, cluster.roles = [raft] }");
        var system = hosts.Systems[0];
        var cluster = Cluster.Get(system);
        using var byAddress = RaftClient.Connect(system, "kv", cluster.SelfAddress);
        using var byRole = RaftClient.ConnectToRole(system, "kv");

        cluster.Join(cluster.SelfAddress);
        var group = RaftGroups.Get(system).Start("kv", Ballast.Create);
        group.Client.Dispose();

        await Task.WhenAll(Write(byAddress), Write(byRole), Write(group.Client));
    }

    private static Config Remoting => ConfigurationFactory.ParseString("""
        akka { loglevel = OFF, actor.provider = remote }
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        """);
}
