using Akka.Actor;
using Akka.Remote;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.AkkaFacts;

/// <summary>How a node learns that a peer is gone, and how it reaches the peer again.</summary>
public sealed class ConnectionSpecs
{
    [Fact]
    public async Task The_connecting_side_publishes_that_its_peer_has_disconnected()
    {
        await using var here = Peer.Start("here");
        var there = Peer.Start("there");
        var lost = await here.Listen<DisassociatedEvent>();
        await Connect(here, there);
        await there.DisposeAsync();
        var disassociated = await lost.NextOf<DisassociatedEvent>("for the event");
        Assert.Equal(there.Address, disassociated.RemoteAddress);
        Assert.Equal(here.Address, disassociated.LocalAddress);
    }

    [Fact]
    public async Task The_listening_side_publishes_that_its_peer_has_disconnected()
    {
        var here = Peer.Start("here");
        await using var there = Peer.Start("there");
        var lost = await there.Listen<DisassociatedEvent>();
        await Connect(here, there);
        await here.DisposeAsync();
        var disassociated = await lost.NextOf<DisassociatedEvent>("for the event");
        Assert.Equal(here.Address, disassociated.RemoteAddress);
        Assert.True(disassociated.IsInbound);
    }

    [Fact]
    public async Task A_restarted_peer_is_reached_again_by_a_path_without_uid()
    {
        var port = FreePort.Next();
        await using var here = Peer.Start("here");
        var target = here.Provider.ResolveActorRef($"akka.tcp://there@127.0.0.1:{port}/user/echo");
        await Reached(port, target);
        await Reached(port, target);
    }

    private static Task<ActorIdentity> Connect(Peer here, Peer there) =>
        here.Select(there, "/user/nobody").Ask<ActorIdentity>(new Identify(null), Timeouts.MaxWait);

    private static async Task Reached(int port, IActorRef target)
    {
        await using var there = Peer.Start("there", port: port);
        there.Echo("echo");
        await Wait.Until("the peer responds", () => Answers(target));
    }

    private static async Task<bool> Answers(IActorRef target)
    {
        try
        {
            return await target.Ask<string>("hello", TimeSpan.FromMilliseconds(250)) is "hello";
        }
        catch (AskTimeoutException)
        {
            return false;       // the gate was still closed, or the connection on its way
        }
    }
}
