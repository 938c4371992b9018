using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>How far a host's node of a shard has come.</summary>
internal enum NodeStage
{
    /// <summary>It reads its disk, or checks its replay.</summary>
    Reading,

    /// <summary>It could take a role, and waits for the host's permission.</summary>
    Waiting,

    Running,

    /// <summary>It has stopped or failed, or the application has not started it.</summary>
    Stopped,

    /// <summary>It has stopped, because its release would change the past.</summary>
    Refused,

    /// <summary>It has found a tombstone.</summary>
    Deleted,
}

/// <summary>A host's own node of a shard.</summary>
/// <param name="Stage">How far it has come.</param>
/// <param name="Members">The latest members in its log; none before it has read them.</param>
/// <param name="LastIndex">The end of its log.</param>
/// <param name="History">The stored identity of its history, or 0.</param>
internal sealed record OwnReplica(NodeStage Stage, ClusterConfiguration Members, long LastIndex = 0, long History = 0)
{
    /// <summary>More about a node that runs; otherwise null.</summary>
    public ReplicaFacts? Facts { get; private init; }

    /// <summary>Why it has stopped, or null.</summary>
    public StopCause? Stop { get; init; }

    /// <summary>Whether it has stopped before it was ever ready in this process.</summary>
    public bool WasStarting { get; init; }

    /// <summary>Whether its facts are outdated: see <see cref="HealthFacts.IsHanging"/>.</summary>
    public bool IsHanging { get; init; }

    /// <summary>The message of its failure, or an empty text.</summary>
    public string Failure { get; init; } = "";

    /// <summary>Whether it runs, but its release would misread the tables. The failure then says why.</summary>
    public bool IsIncompatible { get; init; }

    /// <summary>Whether it has read a disk with nothing of the shard on it.</summary>
    public bool IsBlank => Stage is NodeStage.Waiting or NodeStage.Running
        && LastIndex == 0 && History == 0 && Members.Members.IsEmpty;

    /// <summary>The position at which a restore or a recovery began its history, or 0.</summary>
    public long Start => Math.Max(Members.Base.Position, Members.Base.Jump);

    /// <inheritdoc cref="ReplicaTraits.Unjoined"/>
    public bool IsUnjoined => Members.AwaitedVoters > 0 || (Start > 0 && Members.Voters.Count == 1);

    public static OwnReplica Of(ReplicaFacts facts) =>
        new(NodeStage.Running, facts.Status.Configuration, facts.Status.LastIndex, facts.History) { Facts = facts };

    /// <summary>What the other hosts are told.</summary>
    /// <param name="shard">The shard's position.</param>
    /// <param name="isLongSilent">Whether a member that is silent now has been so for longer than a restart.</param>
    public ReplicaReport Report(int shard, Func<NodeId, bool> isLongSilent)
    {
        var status = Facts?.Status;
        var differs = status?.Divergence is not null || status?.Symptoms.Any(
            one => one.Code is ProblemCode.ReplayDiffers or ProblemCode.ReleaseDiffers) == true;
        var hasChanged = status?.Symptoms.Any(
            one => one.Code == ProblemCode.ReplayDiffers && one.Member == status.Node) == true;
        var isStarting = Stage is NodeStage.Reading or NodeStage.Waiting or NodeStage.Deleted;
        var traits = If(isStarting, ReplicaTraits.Starting)
            | If(Stage is NodeStage.Stopped or NodeStage.Refused, ReplicaTraits.Stopped)
            | If(Stage == NodeStage.Stopped && Stop.BlamesRelease(), ReplicaTraits.Failed)
            | If(IsIncompatible && !Members.IsVoter(status!.Node), ReplicaTraits.Failed)
            | If(status?.Serving.Has(Blockers.NotReplayed) == true, ReplicaTraits.NotReplayed)
            | If(LastIndex > 0, ReplicaTraits.HasData)
            | If(status is { Leader: not null, IsCutOff: false } && !IsHanging, ReplicaTraits.HasLeader)
            | If(Members.AwaitedVoters > 0, ReplicaTraits.AwaitsVoters)
            | If(status?.Serving.Has(Blockers.OtherDisk) == true, ReplicaTraits.OtherDisk)
            | If(status?.Symptoms.Any(one => one.Code.LacksEntries()) == true, ReplicaTraits.LacksEntries)
            | If(hasChanged, ReplicaTraits.ChangedPast)
            | If(Facts?.NeedsEarlierClass == true, ReplicaTraits.EarlierClass)
            | If(IsUnjoined, ReplicaTraits.Unjoined)
            | If(isStarting || Facts?.IsUnverified == true, ReplicaTraits.Unverified)
            | If(differs || Stage == NodeStage.Refused, ReplicaTraits.Differs);
        return new(shard, traits, History, LastIndex > 0 ? Members.Epoch : null, Start)
        {
            Lead = status is { Role: NodeRole.Leader } && History != 0 ? Lead(Facts!, isLongSilent) : null,
        };

        static ReplicaTraits If(bool holds, ReplicaTraits trait) => holds ? trait : ReplicaTraits.None;
    }

    private static LeaderReport Lead(ReplicaFacts facts, Func<NodeId, bool> isLongSilent)
    {
        var status = facts.Status;
        return new(status.Term, status.AreMembersCommitted, facts.MemoryBytes, facts.DiskBytes)
        {
            IsFull = status.SizeAlarm() is not null,
            Unwell = [.. With(code => code.TakesVote() || code == ProblemCode.MemberLagging)],
            Silent = [.. With(code => code == ProblemCode.MemberSilent).Where(isLongSilent)],
            Emptied = [.. With(code => code == ProblemCode.DiskLost)],
        };

        IEnumerable<NodeId> With(Func<ProblemCode, bool> has) => status.Symptoms
            .Where(one => has(one.Code) && one.Member != status.Node).Select(one => one.Member).OfType<NodeId>()
            .Distinct();
    }
}

/// <summary>What a host knows about itself.</summary>
/// <param name="Replicas">Its node of each shard.</param>
/// <param name="Cluster">
/// The addresses of the members of Akka.Cluster with the set's role; none until it has joined.
/// </param>
/// <param name="Levels">The feature levels of its release.</param>
/// <param name="Classes">See <see cref="PeerEnvelope.Classes"/>.</param>
/// <param name="MemoryRoom">The memory that new replicas may take.</param>
/// <param name="DiskRoom">The disk space that new replicas may take.</param>
/// <param name="MemoryReserve">See <see cref="HostReport.MemoryReserve"/>.</param>
internal sealed record HostFacts(
    IReadOnlyList<OwnReplica> Replicas, IReadOnlyList<string> Cluster, FeatureLevel Levels, IReadOnlyList<int>? Classes,
    long MemoryRoom, long DiskRoom, long MemoryReserve = 0);
