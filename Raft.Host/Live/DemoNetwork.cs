using Akka.Actor;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Threads;
using Raft.AspNetCore;
using Raft.Host.Api;

namespace Raft.Host.Live;

/// <summary>
/// Controls a node's clock and network for the demo's page. It slows them down, so that a user can follow an election
/// message by message, or drops messages. Only the nodes of <c>raft demo</c> have it.
/// </summary>
/// <param name="self">The node's name.</param>
/// <param name="token">The token that its requests need.</param>
internal sealed class DemoNetwork(string self, string token) : AspNetCore.IDemoNetwork
{
    /// <summary>
    /// The environment variable with the demo's address and token for its nodes: other users can read a command line.
    /// </summary>
    public const string Variable = "RAFT_DEMO_CONTROL";

    /// <summary>The header with the token.</summary>
    public const string TokenHeader = "X-Demo-Token";

    /// <summary>The largest slow-down.</summary>
    public const double Slowest = 100;

    // With a clock that is 50 times slower a message takes a second, which is a small part of an election timeout.
    private const double MessageMs = 20;

    private readonly Lock _gate = new();
    private Func<TimeSpan> _clock = () => TimeSpan.Zero;
    private TimeSpan _outerStart;
    private TimeSpan _innerStart;
    private volatile DemoConditions _conditions = new([], 1);

    /// <summary>The demo that started this process, if one did.</summary>
    public static DemoAccess? Access() =>
        Environment.GetEnvironmentVariable(Variable)?.Split(' ') is [var control, var token]
            ? new DemoAccess(control, token)
            : null;

    /// <summary>The token that its requests need.</summary>
    public string Token => token;

    /// <summary>Makes the node's election timer expire; set when the node runs.</summary>
    public Action TimeOut { get; set; } = () => { };

    /// <summary>How many times slower the clock is.</summary>
    public double Slow => _conditions.Slow;

    /// <summary>The delay of a message, by the wall clock.</summary>
    public double DelayMs => Slow > 1 ? MessageMs * Slow : 0;

    /// <summary>Whether messages to a node are dropped.</summary>
    public bool Drops(string to)
    {
        var (isolated, side) = (_conditions.Isolated, _conditions.Side ?? []);
        return isolated.Contains(self) || isolated.Contains(to) || side.Contains(self) != side.Contains(to);
    }

    /// <summary>Gives the node this clock and this network.</summary>
    public NodeSetup Adjust(NodeSetup setup)
    {
        _clock = setup.Clock;
        _outerStart = _innerStart = _clock();
        return setup with { Clock = Clock, Peers = new Peers(this, setup.Peers) };
    }

    /// <summary>Changes the network and the speed of the clock, which continues from its current time.</summary>
    public void Change(DemoConditions conditions)
    {
        lock (_gate)
        {
            _innerStart = Clock();
            _outerStart = _clock();
            _conditions = conditions with { Slow = Math.Clamp(conditions.Slow, 1, Slowest) };
        }
    }

    private TimeSpan Clock()
    {
        lock (_gate)
            return _innerStart + ((_clock() - _outerStart) / _conditions.Slow);
    }

    /// <summary>
    /// Delays and drops messages. A timer's thread sends the delayed ones, so a lock protects the inner object.
    /// </summary>
    private sealed class Peers(DemoNetwork network, IPeers inner) : IPeers
    {
        private readonly Lock _sending = new();

        public void UpdateMembers(ClusterConfiguration configuration)
        {
            lock (_sending)
                inner.UpdateMembers(configuration);
        }

        public void RecordSender(NodeId from, IActorRef at)
        {
            lock (_sending)
                inner.RecordSender(from, at);
        }

        public NodeId? At(Address address)
        {
            lock (_sending)
                return inner.At(address);
        }

        public void Send(NodeId to, object message, IActorRef sender) => Send(to, message, sender, network.DelayMs);

        private void Send(NodeId to, object message, IActorRef sender, double delayMs)
        {
            if (delayMs > 0 || network._conditions.IsHeld)
            {
                TimerThread.Shared.CreateTimer(
                    _ => Send(to, message, sender, 0), null, TimeSpan.FromMilliseconds(Math.Max(delayMs, MessageMs)),
                    Timeout.InfiniteTimeSpan);
            }
            else if (!network.Drops(to.Value))
            {
                lock (_sending)
                    inner.Send(to, message, sender);
            }
        }
    }
}
