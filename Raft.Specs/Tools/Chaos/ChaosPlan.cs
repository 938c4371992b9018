namespace Raft.Specs.Tools.Chaos;

/// <summary>The options of a chaos run.</summary>
/// <param name="Length">The time with clients and faults. The start, the healing and the check come on top.</param>
/// <param name="Nodes">1 to 7.</param>
/// <param name="Seed">The seed of the faults and the requests. Their order in real time differs between runs.</param>
/// <param name="History">
/// The file for the operations, as JSON lines. If it is null, only a failed run writes them.
/// </param>
internal sealed record ChaosPlan(TimeSpan Length, int Nodes, int Seed, string? History)
{
    /// <summary>The number of Akka.Clusters to split instead. A Raft group has their lease.</summary>
    public int Splits { get; init; }

    /// <summary>How often to restart each node under load instead.</summary>
    public int Restarts { get; init; }

    /// <summary>The number of operations and mistakes of an operator instead.</summary>
    public int Operations { get; init; }

    /// <summary>The number of an operator's slips in the runbooks instead.</summary>
    public int Slips { get; init; }

    /// <summary>With operations or slips: parts of the names to run, with | between; null for all.</summary>
    public string? Only { get; init; }

    /// <summary>Enough clients to overlap on every key, and not too many for two cores.</summary>
    public const int Clients = 12;
}
