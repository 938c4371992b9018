using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using Akka.TestKit.Xunit2;
using Raft.Actors.Node;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>The pauses between two attempts to connect to a peer.</summary>
public sealed class UnreachableSpecs : TestKit
{
    private static readonly Address Peer = Address.Parse("akka.tcp://shop@10.0.0.1:9101");
    private static readonly Address Other = Address.Parse("akka.tcp://shop@10.0.0.2:9101");

    // The events arrive within milliseconds. The rest is for a busy machine.
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private TimeSpan _now = TimeSpan.FromHours(1);

    [Fact]
    public void Each_failed_attempt_starts_a_longer_pause_of_at_most_two_seconds()
    {
        var unreachable = new Unreachable(() => _now);
        Assert.False(unreachable.Has(Peer));

        var pauses = Enumerable.Range(0, 5).Select(_ => PauseAfterError(unreachable)).ToList();

        Assert.Equal([500, 1000, 2000, 2000, 2000], pauses);
        Assert.False(unreachable.Has(Other));
    }

    [Fact]
    public void A_connection_ends_the_pause_and_the_next_one_is_short_again()
    {
        var unreachable = new Unreachable(() => _now);
        PauseAfterError(unreachable);
        unreachable.Add(Peer);

        unreachable.Remove(Peer);

        Assert.False(unreachable.Has(Peer));
        Assert.Equal(500, PauseAfterError(unreachable));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void The_events_of_Akka_Remote_start_and_end_a_pause()
    {
        var unreachable = new Unreachable(() => _now);
        Sys.ActorOf(unreachable.Watcher());
        var refused = new InvalidOperationException("refused");

        AwaitCondition(
            () =>
            {
                Sys.EventStream.Publish(
                    new AssociationErrorEvent(refused, Other, Peer, inbound: false, LogLevel.WarningLevel));
                return unreachable.Has(Peer);
            },
            Limit);
        Sys.EventStream.Publish(new AssociatedEvent(Other, Peer, inbound: true));

        AwaitCondition(() => !unreachable.Has(Peer), Limit);
    }

    /// <summary>Reports an error twice, as Akka.Remote can. Returns the milliseconds without messages.</summary>
    private int PauseAfterError(Unreachable unreachable)
    {
        unreachable.Add(Peer);
        unreachable.Add(Peer);
        var length = 0;
        for (; unreachable.Has(Peer); length += 100)
            _now += TimeSpan.FromMilliseconds(100);
        return length;
    }
}
