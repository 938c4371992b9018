namespace Raft.Testing.Simulation;

/// <summary>The faults of the network and the disks.</summary>
internal sealed record FaultMix
{
    /// <summary>No faults: a message takes 1 ms, a write up to 2 ms.</summary>
    public static readonly FaultMix None = new();

    /// <summary>The fraction of messages that are lost.</summary>
    public double Loss { get; init; }

    /// <summary>The fraction of messages that arrive twice.</summary>
    public double Duplication { get; init; }

    /// <summary>The minimum delay of a message.</summary>
    public TimeSpan DelayMin { get; init; } = TimeSpan.FromMilliseconds(1);

    /// <summary>The maximum delay of a message.</summary>
    public TimeSpan DelayMax { get; init; } = TimeSpan.FromMilliseconds(1);

    /// <summary>The fraction of messages that are delayed for one or two election timeouts.</summary>
    public double LongDelays { get; init; }

    /// <summary>Whether a message can arrive before an earlier one.</summary>
    public bool Reorders { get; init; } = true;

    /// <summary>The bandwidth of each link between two nodes, or 0 for no limit.</summary>
    public long BytesPerSecond { get; init; }

    /// <summary>The minimum time of a write.</summary>
    public TimeSpan WriteMin { get; init; } = TimeSpan.Zero;

    /// <summary>The maximum time of a write.</summary>
    public TimeSpan WriteMax { get; init; } = TimeSpan.FromMilliseconds(2);

    /// <summary>
    /// The fraction of writes at which the node crashes, just before or just after the write is durable.
    /// </summary>
    public double CrashAtWrite { get; init; }

    internal TimeSpan Delay(Random random)
    {
        var delay = Draw(random, DelayMin, DelayMax);
        return LongDelays > 0 && random.NextDouble() < LongDelays
            ? delay + Draw(random, TimeSpan.Zero, MaxLongDelay)
            : delay;
    }

    internal TimeSpan WriteTime(Random random) => Draw(random, WriteMin, WriteMax);

    private static readonly TimeSpan MaxLongDelay = TimeSpan.FromSeconds(3);

    private static TimeSpan Draw(Random random, TimeSpan least, TimeSpan most) =>
        least >= most ? least : least + TimeSpan.FromTicks(random.NextInt64((most - least).Ticks));
}
