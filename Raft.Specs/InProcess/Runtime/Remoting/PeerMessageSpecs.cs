using Akka.Actor;
using Akka.Remote;
using Raft.Actors;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Runtime.Remoting;

/// <summary>Messages between nodes pass through Akka.Remote, on real sockets.</summary>
public sealed class PeerMessageSpecs
{
    [Fact]
    public async Task They_keep_their_order_among_the_messages_of_the_application()
    {
        await using var from = Start(GuestSpecs.OwnTransport);
        await using var to = Start(GuestSpecs.OwnTransport);
        var (arrived, sender) = (to.NewRecorder("node"), from.NewRecorder("node").Ref);
        var node = from.Resolve(to, "/user/node");

        for (var number = 0L; number < 400; number += 2)
        {
            node.Tell(number, sender);
            Bundles.Of(from.System).Send("g", node, Batch(number + 1, 10), sender);
        }

        Assert.Equal(
            Enumerable.Range(0, 400).Select(number => (long)number),
            (await arrived.Take(400, "for all messages")).Select(one => one as long? ?? AppendIn(one).Request));
    }

    [Fact]
    public async Task None_arrives_from_a_quarantined_system_that_connects_again()
    {
        await using var from = Start(GuestSpecs.OwnTransport);
        await using var to = Start(GuestSpecs.OwnTransport);
        var (arrived, sender) = (to.NewRecorder("node"), from.NewRecorder("node").Ref);
        var (node, quarantines) = (from.Resolve(to, "/user/node"), await to.Listen<QuarantinedEvent>());
        Bundles.Of(from.System).Send("g", node, Batch(1, 10), sender);
        await arrived.Next("for the first message");
        var ends = await from.Listen<DisassociatedEvent>();
        ((RemoteActorRefProvider)to.Provider).Quarantine(from.Address, AddressUidExtension.Uid(from.System));
        await quarantines.Next("for the quarantine");
        await ends.Next("for the end of the connection");

        // This actor refuses the next connection. On a busy system, frames arrive before it has done so.
        var gate = (IInternalActorRef)await to.System.ActorSelection("/system/endpointManager")
            .ResolveOne(Timeouts.MaxWait);
        var connections = await from.Listen<AssociatedEvent>();
        gate.Suspend();
        await Wait.Until("it has connected again", () =>
        {
            Bundles.Of(from.System).Send("g", node, Batch(2, 10), sender);
            return connections.SoFar().Count > 0;
        }, limit: Timeouts.MaxWait);
        await from.System.Terminate();          // flushes its messages
        gate.Resume();
        await gate.Ask<ActorIdentity>(new Identify(null), Timeouts.MaxWait);

        Assert.Empty(arrived.SoFar());
    }

    [Theory]
    [InlineData(GuestSpecs.OwnTransport, true)]
    [InlineData("akka.remote.untrusted-mode = on", false)]
    public async Task Any_host_confirms_bulk_data_and_so_gets_the_rest_in_order(string settings, bool readsBundles)
    {
        await using var from = Start(settings);
        await using var to = Start(settings);
        var (arrived, sender) = (to.NewRecorder("node"), from.NewRecorder("node").Ref);
        var node = from.Resolve(to, "/user/node");
        if (readsBundles)
            _ = Bundles.Of(to.System);

        for (var index = 1; index <= 30; index++)
            HostWindows.Of(from.System).Send("g", node, Batch(index, 200_000), sender);

        for (var index = 1; index <= 30; index++)
            Assert.Equal(index, AppendIn(
                await arrived.NextOf<PeerEnvelope>("for a batch", one => AppendIn(one).Entries.Count > 0)).Request);
    }

    private static Peer Start(string settings) => Peer.Start("raft", settings, defaults: RaftSettings.DefaultConfig());

    private static AppendEntries AppendIn(object message) => (AppendEntries)((PeerEnvelope)message).Message;

    private static PeerEnvelope Batch(long index, int bytes)
    {
        var entry = new LogEntry { Index = index, Term = 1, Kind = EntryKind.Command, Payload = new byte[bytes] };
        return new("c", new NodeId("a"), 7, new NodeId("b"), new AppendEntries(1, index - 1, 1, [entry], 0, 1, index));
    }
}
