using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Compares this node with the members of other releases. A new version takes effect only when the log's level rises,
/// so until then both must compute the same. Which release has the majority depends only on how far the rollout has
/// come, so a difference is reported and outvotes nobody. It lasts until one of the two restarts or gets a snapshot.
/// </summary>
internal sealed class ReleaseComparison(Differences known, INodeThread thread)
{
    private readonly List<(HashReport Own, HashReport Other, long Index)> _found = [];

    /// <summary>The problem <c>release-differs</c>, which the node with the newer release reports; or null.</summary>
    public Symptom? Symptom { get; private set; }

    /// <summary>Whether this node differs from a member with an older or a newer release.</summary>
    public bool Differs => _found.Count > 0;

    private IEnumerable<(NodeId Node, long Index)> Olders =>
        _found.Where(one => one.Other.Level < one.Own.Level).Select(one => (one.Other.Node, one.Index));

    /// <summary>Looks at the latest reports.</summary>
    public void Update(HashReport own)
    {
        var hasChanged = _found.RemoveAll(one => !IsAlive(one.Own) || !IsAlive(one.Other)) > 0;
        foreach (var other in known.Reports.Where(one => IsComparable(own, one)))
        {
            if (_found.Exists(one => one.Other.Node == other.Node) || FirstDifference(own, other) is not { } index)
                continue;
            _found.Add((own, other, index));
            hasChanged = true;
        }

        if (!hasChanged)
            return;
        var isNew = Symptom is null;
        Symptom = Olders.Any() ? new(ProblemCode.ReleaseDiffers, own.Node, $"{Describe()}.") : null;
        if (isNew && Symptom is not null)
            thread.Warn($"{Describe()} ({ProblemCode.ReleaseDiffers.Name()}). {Remedies.RollBack.TrimEnd('.')}", null);
    }

    private static bool IsComparable(HashReport own, HashReport other) =>
        other.Level != own.Level && other.ReplayGeneration == own.ReplayGeneration && other.DivergedAt == 0;

    // A class without the machine's kind of hash reports 0, and so does a second without a command.
    private static bool Differ(ulong? one, ulong? other) => one > 0 && other > 0 && one != other;

    private bool IsAlive(HashReport report) =>
        known.Reports.Any(latest => latest.Node == report.Node && latest.Life == report.Life);

    private long? FirstDifference(HashReport own, HashReport other)
    {
        var hasSameHash = own.HashKind != 0 && own.HashKind == other.HashKind;
        foreach (var (index, mine) in known.CheckpointsOf(own.Node))
        {
            if (known.CheckpointsOf(other.Node).TryGetValue(index, out var theirs)
                && (Differ(mine.Results, theirs.Results) || (hasSameHash && Differ(mine.State, theirs.State))))
                return index;
        }

        return null;
    }

    private string Describe() => "This node's release computes other results than the older one of "
        + string.Join(", ", Olders.Select(one => one.Node).Order())
        + FormattableString.Invariant($", at entry {Olders.Min(one => one.Index)} or before");
}
