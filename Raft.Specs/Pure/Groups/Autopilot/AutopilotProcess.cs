using Raft.Actors.Autopilot;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Groups.Autopilot;

/// <summary>A process in an <see cref="AutopilotSimulation"/>, with all its restarts.</summary>
internal sealed class AutopilotProcess(int number, string zone)
{
    private readonly Queue<(TimeSpan At, Action<AutopilotDriver> Message)> _messages = new();
    private TimeSpan _lastMessageAt;

    public int Number => number;

    public NodeId Name { get; } = new($"n{number}");

    public string Zone => zone;

    public string Address { get; private set; } = AddressOf(number);

    public AutopilotDriver Driver { get; private set; } = null!;

    public bool IsUp { get; private set; }

    public TimeSpan StartedAt { get; private set; }

    public TimeSpan EndedAt { get; private set; }

    /// <summary>Whether it is a member in Akka.Cluster, reachable or not.</summary>
    public bool IsInCluster { get; set; }

    /// <summary>Whether its disk has the log of the group.</summary>
    public bool HasGroup { get; set; }

    /// <summary>The current status of its Raft node.</summary>
    public NodeStatus Status { get; set; } = null!;

    /// <summary>What its autopilot does or waits for.</summary>
    public string Reason { get; set; } = "";

    public static string AddressOf(int number) => $"host{number}:1";

    public void Start(TimeSpan now, string? address, AutopilotDriver driver)
    {
        (IsUp, IsInCluster, Driver, Address, StartedAt) = (true, true, driver, address ?? Address, now);
        _messages.Clear();
        _lastMessageAt = TimeSpan.Zero;
    }

    public void End(TimeSpan now) => (IsUp, EndedAt) = (false, now);

    /// <summary>Sends a message with a delay. Messages keep their order.</summary>
    public void Tell(TimeSpan at, Action<AutopilotDriver> news)
    {
        _lastMessageAt = at > _lastMessageAt ? at : _lastMessageAt;
        _messages.Enqueue((_lastMessageAt, news));
    }

    public void TakeNews(TimeSpan now)
    {
        while (_messages.TryPeek(out var next) && next.At <= now)
            _messages.Dequeue().Message(Driver);
    }
}
