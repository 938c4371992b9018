using Akka.Actor;
using Raft.Actors.Consensus;
using Raft.Actors.Timing;

namespace Raft.Actors.Threads;

/// <summary>
/// Counts the nodes of an actor system, and estimates how long they wait for threads, the journal and their peers. The
/// estimate rises quickly and falls slowly, because the longest waits cause the elections. Any thread may use it.
/// </summary>
/// <param name="clock">The monotonic clock.</param>
internal sealed class HostLoad(Func<TimeSpan> clock) : IExtension
{
    // Each wait counts only a little, so that one node whose state machine blocks does not slow down all elections.
    private const int RiseDivisor = 16;
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan FallTime = TimeSpan.FromSeconds(3);

    private int _nodes;
    private long _lagTicks;
    private long _sampledAtTicks;

    /// <summary>The present values.</summary>
    public LoadScaling LoadScaling => new(Volatile.Read(ref _nodes), new TimeSpan(Volatile.Read(ref _lagTicks)));

    public static HostLoad Of(ActorSystem system) => Provider.Instance.Apply(system);

    /// <summary>A node has started.</summary>
    public void Join() => Interlocked.Increment(ref _nodes);

    /// <summary>A node has stopped.</summary>
    public void Leave() => Interlocked.Decrement(ref _nodes);

    /// <summary>A node has waited for this time. Of two simultaneous calls, one may be lost.</summary>
    public void Waited(TimeSpan time)
    {
        if (!LoadScaling.IsMany)
            return;
        var (now, lag) = (clock().Ticks, Volatile.Read(ref _lagTicks));
        var elapsed = now - Interlocked.Exchange(ref _sampledAtTicks, now);
        var difference = Math.Clamp(time.Ticks, 0, LongestWait.Ticks) - lag;
        var weight = difference > 0 ? 1.0 / RiseDivisor : Math.Clamp((double)elapsed / FallTime.Ticks, 0, 1);
        Volatile.Write(ref _lagTicks, lag + (long)(difference * weight));
    }

    private sealed class Provider : ExtensionIdProvider<HostLoad>
    {
        public static readonly Provider Instance = new();

        public override HostLoad CreateExtension(ExtendedActorSystem system) => new(MachineClock.Of(system));
    }
}
