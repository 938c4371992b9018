using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Host;
using Raft.Specs.Library.Node;
using Raft.Specs.Processes;
using static Raft.Specs.Embedding.LoopbackGroup;

namespace Raft.Specs.Embedding;

/// <summary>A client in a process without a node finds its group, over real connections.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class FollowingClientSpecs
{
    [Fact]
    public async Task A_client_keeps_its_session_when_the_only_node_that_it_was_given_is_removed()
    {
        await using var group = new LoopbackGroup();
        using var system = ActorSystem.Create("client", Remoting("remote", 0));
        var client = RaftClient.Connect(system, "kv", group.AddressOf(0));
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
        await using var own = new LoopbackGroup();
        await using var other = new LoopbackGroup();
        await Task.WhenAll(Write(own[0].Client), Write(other[0].Client));
        using var system = ActorSystem.Create("client", Remoting("remote", 0));
        using var client = RaftClient.Connect(system, "kv", own.AddressOf(0), other.AddressOf(0));
        await Write(client);
        // On a busy machine the second address can be the first that responds.
        var history = (await client.Status(MaxWait)).History;
        var chosen = history == (await own[0].Client.Status(MaxWait)).History ? own : other;

        await Task.WhenAll(Enumerable.Range(0, 3).Select(node => chosen[node].Stop()));

        // Long enough to give up the members, and to try each of them and the other address.
        Assert.IsType<ReadAnswer.Unavailable>(await client.Barrier(TimeSpan.FromSeconds(15)));
    }

    [Fact]
    public async Task A_client_finds_a_node_that_starts_later_by_its_address_or_its_role()
    {
        var (folder, port) = (TempFolder.Create("client"), FreePort.Next());
        var system = ActorSystem.Create("shop", Remoting("cluster", port)
            .WithFallback(EmbeddedNode.Configure(folder.Path, 0, [port]))
            .WithFallback(RaftSettings.DefaultConfig()));
        var cluster = Cluster.Get(system);
        using var byAddress = RaftClient.Connect(system, "kv", cluster.SelfAddress);
        using var byRole = RaftClient.ConnectToRole(system, "kv");

        cluster.Join(cluster.SelfAddress);
        var group = RaftGroups.Get(system).Start("kv", () => new KeyValueMachine());
        group.Client.Dispose();

        await Task.WhenAll(Write(byAddress), Write(byRole), Write(group.Client));
        await system.Terminate();
        folder.Dispose();
    }

    private static Config Remoting(string provider, int port) => ConfigurationFactory.ParseString($$"""
        akka { loglevel = OFF, actor.provider = {{provider}}, cluster.roles = [raft] }
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
        """);

    private static async Task Write(RaftClient client) =>
        Assert.IsType<CommandAnswer.Committed>(await client.Execute(KeyValues.Put("x", "1"), MaxWait));
}
