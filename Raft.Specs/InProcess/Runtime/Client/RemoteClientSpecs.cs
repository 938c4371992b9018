using Akka.Actor;
using Akka.Configuration;
using Akka.TestKit.Xunit2;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Specs.InProcess.Fixtures;

namespace Raft.Specs.InProcess.Runtime.Client;

/// <summary>A client and a node in two actor systems with Akka.Remote. The spec is the node.</summary>
public sealed class RemoteClientSpecs() : TestKit(Remoting)
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    /// <summary>The longest wait for a message between the systems. It needs a few milliseconds.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    private static readonly Config Remoting = ConfigurationFactory.ParseString("""
        akka {
          actor.provider = remote
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0, maximum-frame-size = 4MiB }
        }
        """);

    /// <summary>The commands wait together for the session of the client.</summary>
    [Fact]
    public async Task Commands_that_wait_together_are_sent_in_one_message()
    {
        using var here = ActorSystem.Create("client", Remoting);
        SystemDefaults.AddTo(here);
        SystemDefaults.AddTo(Sys);
        var node = TestActor.Path.ToStringWithAddress(((ExtendedActorSystem)Sys).Provider.DefaultAddress);
        var client = GatewaySpecs.ClientOf(here, ((ExtendedActorSystem)here).Provider.ResolveActorRef(node));

        var writes = Enumerable.Range(0, 20).Select(i => client.Execute(new byte[i], Hour)).ToList();
        var opening = ExpectMsg<ClientCall>(MaxWait);
        // All commands are in the mailbox of the client when this answer arrives.
        LastSender.Tell(new ClientReturn(opening.Call, new CommandAnswer.Committed(7, 1, default)));
        var calls = ExpectMsg<CallBatch>(MaxWait).Calls;
        Assert.Equal(20, calls.Count);
        foreach (var call in calls)
            LastSender.Tell(new ClientReturn(call.Call, new CommandAnswer.Committed(8, 1, default)));

        Assert.All(
            await Task.WhenAll(writes).WaitAsync(MaxWait), answer => Assert.IsType<CommandAnswer.Committed>(answer));
    }

    [Fact]
    public async Task A_node_answers_each_of_many_requests_from_another_system()
    {
        await using var there = new GroupHosts();
        using var here = ActorSystem.Create("client", Remoting);
        there.Start("kv", () => new KeyValueMachine());
        var store = new KeyValueStore(RaftClient.Connect(here, "kv", there.AddressOf(0)));

        var writes = await Task.WhenAll(Enumerable.Range(0, 500).Select(
            i => store.Put($"key-{i}", new byte[i], null, null, MaxWait)));
        var reads = await Task.WhenAll(Enumerable.Range(0, 500).Select(
            i => store.Get($"key-{i}", new Freshness(ReadConsistency.Linearizable), MaxWait)));

        Assert.All(writes, reply => Assert.IsType<KeyValueReply.Written>(reply));
        Assert.Equal(
            Enumerable.Range(0, 500),
            reads.Select(reply => Assert.IsType<KeyValueReply.Found>(reply).Item.Value.Length));
    }
}
