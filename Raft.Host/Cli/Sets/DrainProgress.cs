using Raft.AspNetCore;

namespace Raft.Host.Cli;

/// <summary>How far the drain of a host has come, and whether <c>raft remove</c> should go on waiting.</summary>
/// <param name="node">The host.</param>
internal sealed class DrainProgress(string node)
{
    // A host that restarts, or a leader that changes, must not end the command.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private int _left = int.MaxValue;
    private TimeSpan _advancedAt;

    public bool IsDone { get; private set; }

    public bool IsStuck { get; private set; }

    /// <summary>The line for the operator.</summary>
    public string Text { get; private set; } = "";

    /// <summary>Takes the latest state of placement.</summary>
    /// <param name="placement">Null if no host has responded.</param>
    /// <param name="elapsed">The time since the order.</param>
    public void Update(PlacementBody? placement, TimeSpan elapsed)
    {
        var host = placement?.Hosts.FirstOrDefault(one => one.Node == node);
        // A host that falls silent counts as given up. Its replicas still move, and then it is no longer listed.
        IsDone = placement is not null && host?.State is null or PlacedHostBody.Drained;
        if (host?.Replicas < _left
            || (host is { State: PlacedHostBody.Draining } && placement!.State != PlacementBody.Blocked))
            _advancedAt = elapsed;
        (_left, IsStuck) = (host?.Replicas ?? _left, elapsed - _advancedAt > Patience);
        Text = placement is null
            ? "no host responds"
            : $"{node} has {_left} replicas{(host?.State is PlacedHostBody.GivenUp ? ", and is silent" : "")}. "
                + placement.Summary;
    }
}
