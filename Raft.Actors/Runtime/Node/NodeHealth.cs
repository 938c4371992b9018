using System.Collections.Immutable;
using Raft.Actors.Protocol;

namespace Raft.Actors.Node;

/// <summary>
/// What a process knows of its node's health without sending it a message: a recent status, and the symptoms that arise
/// outside of the node's turns. Any thread may use it.
/// </summary>
/// <param name="time">The time of the actor system.</param>
internal sealed class NodeHealth(TimeProvider time)
{
    // Longer than any pause between two turns of a node that works.
    private static readonly TimeSpan LongestTurn = TimeSpan.FromSeconds(10);

    private readonly long _startedAt = time.GetTimestamp();
    private volatile bool _hasCaughtUp;
    private volatile Shown? _shown;
    private volatile string? _snapshotProblem;
    private volatile Symptom? _effects;
    private volatile ShownBackups? _backups;
    private ImmutableDictionary<object, Symptom[]> _reported = ImmutableDictionary<object, Symptom[]>.Empty;
    private volatile string? _servedBy;
    private volatile Driver.ReplicaFacts? _facts;

    /// <summary>In a placed set: the facts as of the status that was shown last. Otherwise null.</summary>
    public Driver.ReplicaFacts? Facts
    {
        get => _facts;
        set => _facts = value;
    }

    /// <summary>Returns what placement has found wrong with the node's shard.</summary>
    public Func<Symptom[]?>? Placement { private get; init; }

    /// <inheritdoc cref="IPeers.IsQuarantined"/>
    public Func<NodeId, bool> IsQuarantined { private get; init; } = _ => false;

    /// <summary>Why the last snapshot could not replace the log, or null.</summary>
    public string? SnapshotProblem
    {
        get => _snapshotProblem;
        set => _snapshotProblem = value;
    }

    /// <summary>On the leader: the effects that fail, or null.</summary>
    public Symptom? Effects
    {
        get => _effects;
        set => _effects = value;
    }

    /// <summary>The scheduled backups, with their age as of now; null without a schedule.</summary>
    public BackupReport? Backups
    {
        get => _backups is var (report, at) ? report.After((long)time.GetElapsedTime(at).TotalMilliseconds) : null;
        set => _backups = value is null ? null : new(value, time.GetTimestamp());
    }

    /// <summary>How many gaps this process has found in the log backup.</summary>
    public int LogGaps { get; set; }

    /// <summary>The member that has last served this process's requests in place of the node, or null.</summary>
    public string? ServedBy
    {
        get => _servedBy;
        set => _servedBy = value;
    }

    /// <summary>In a strict set without placement: whether other hosts serve a shard that is starting here.</summary>
    public bool OthersServe { get; set; }

    /// <summary>Why the node has failed. It is set before the node stops.</summary>
    public StopCause StopCause { get; set; }

    /// <summary>
    /// Whether the start of its host no longer waits for the node: it has been ready, replaces an earlier one, or has
    /// nothing to prove.
    /// </summary>
    public bool HasCaughtUp
    {
        get => _hasCaughtUp;
        set => _hasCaughtUp = value;
    }

    /// <summary>The speed of the node's disk.</summary>
    public DiskWatch Disk { get; } = new(time);

    /// <summary>The time since the node started.</summary>
    public TimeSpan Age => time.GetElapsedTime(_startedAt);

    /// <summary>Returns the node's certificates. The node's thread calls it too, so it must not read a file.</summary>
    public Func<IReadOnlyList<NodeCertificate>> Certificates { get; init; } = () => [];

    /// <summary>Called by the node after a turn.</summary>
    public void Show(NodeStatus status) => _shown = new(status, time.GetTimestamp());

    /// <summary>The symptoms of placement, and of the work beside the node. An empty node has those too.</summary>
    public IEnumerable<Symptom> BesideNode =>
        Volatile.Read(ref _reported).Values.SelectMany(some => some).Concat(Placement?.Invoke() ?? []);

    /// <summary>Replaces the symptoms of some work beside the node, such as a leader's service.</summary>
    public void Report(object source, Symptom[] symptoms) => ImmutableInterlocked.Update(
        ref _reported, all => symptoms.Length == 0 ? all.Remove(source) : all.SetItem(source, symptoms));

    /// <inheritdoc cref="HealthFacts.IsHanging"/>
    public bool IsHanging(Driver.NodeSettings node) => _shown is { At: var at }
        && time.GetElapsedTime(at) > LongestTurn + (2 * (node.Consensus.IdlePause + node.Consensus.ElectionTimeoutMax));

    /// <summary>The status as of a recent turn, with all symptoms. An old one is no evidence of health.</summary>
    public NodeStatus Known(Driver.NodeSettings node, bool cannotServe)
    {
        var status = _shown?.Status ?? NodeStatus.Unstarted(node.Node);
        var outside = Symptoms(node.Node, cannotServe);
        if ((status.Serving.IsReady || status.Serving.Has(Blockers.NotReplayed)) && IsHanging(node))
        {
            // It has not heard of a leader only because it hears nothing.
            status = status with { Symptoms = [.. status.Symptoms.Where(one => one.Code != ProblemCode.NoLeader)] };
            outside = outside.Append(ServingSymptoms.Hanging(node.Node));
        }

        return status with { Symptoms = [.. status.Symptoms, .. outside] };
    }

    /// <summary>The symptoms that the node's driver does not know.</summary>
    /// <param name="node">The node's name.</param>
    /// <param name="cannotServe">Whether requests of this process go to other members, if there are any.</param>
    public IEnumerable<Symptom> Symptoms(NodeId node, bool cannotServe)
    {
        if (SnapshotProblem is { } problem)
            yield return new(
                ProblemCode.SnapshotsFailing, node, "The log grows, because a snapshot would not restore the state.")
            {
                Detail = problem,
            };
        if (_shown?.Status is { Leader: null } status
            && status.Configuration.Members.Keys.Where(IsQuarantined).ToList() is [_, ..] blocked)
            yield return new(
                ProblemCode.Quarantined, node,
                $"A quarantine of Akka.Remote blocks its messages to these members: {string.Join(", ", blocked)}.");
        if (Effects is { } effects)
            yield return effects;
        if (Driver.SlowDisk.SymptomOf(node, Disk.WriteDelay) is { } slow)
            yield return slow;
        foreach (var reported in BesideNode)
            yield return reported;
        if (cannotServe && ServedBy is { } other)
            yield return new(ProblemCode.FailedOver, node, $"The requests of this process go through {other}.");
        var now = time.GetUtcNow();
        // A list has only the first problem of each kind for a node.
        var certificates = Certificates().OrderBy(one => one.MayBeUnused && one.End < now).ThenBy(one => one.End);
        foreach (var symptom in certificates.Select(one => one.SymptomAt(now, node)).OfType<Symptom>())
            yield return symptom;
    }

    private sealed record Shown(NodeStatus Status, long At);

    private sealed record ShownBackups(BackupReport Report, long At);
}
