using Akka.Actor;
using Akka.Event;
using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors;

/// <summary>
/// In a set that an operator places by hand: looks after the shards that run on other hosts. If these are all down,
/// nobody else is left to report it. A host with all shards sends no message for this.
/// </summary>
internal sealed class GuestWatch(ShardSet set) : UntypedActor, IWithTimers
{
    /// <summary>The first question only finds a member, and an election may fall on the second.</summary>
    private const int MostFailures = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, int> _failures = [];
    private bool _hasExisted;
    private bool _asksDisk = true;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartSingleTimer(nameof(Due), new Due(), Interval);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Due: Ask(); break;
            case Answered answered: Judge(answered.IsServed); break;
            case Merged merged: (_hasExisted, _asksDisk) = (_hasExisted || merged.IsStored, !merged.IsStored); break;
            default: Unhandled(message); break;
        }
    }

    /// <summary>The status of a member with a leader, or null. Unlike a read, it leaves an idle leader idle.</summary>
    public static async Task<NodeStatus?> ServingStatus(RaftGroup shard)
    {
        try
        {
            var status = await shard.Client.AnyMember.Submit(RemoteNodes.AnyStatus, Interval, default)
                .ConfigureAwait(false);
            return status.Leader is null ? null : status;
        }
        catch (Exception silent) when (silent is TimeoutException or InvalidOperationException)
        {
            return null;
        }
    }

    private static async Task<(RaftGroup, bool)> IsServed(RaftGroup shard) =>
        (shard, await ServingStatus(shard).ConfigureAwait(false) is not null);

    private static Symptom Missing(RaftGroup shard) => new(
        ProblemCode.ShardMissing, null,
        "This host has no replica of the shard, and reaches none that has a leader."
        + (shard.Link.Members?.Members.Keys.Where(one => one != shard.Settings.Node).ToList() is [_, ..] last
            ? $" The last hosts that it knows of are {string.Join(", ", last)}."
            : ""));

    private void Ask()
    {
        var shards = set.Shards;
        _hasExisted |= shards.Exists(shard => shard.Link.History is not null || shard.Link.IsDeleted);
        foreach (var shard in shards.Where(one =>
            one.Own.State != ReplicaState.Elsewhere && _failures.Remove(one.Name)))
            shard.Link.Health.Report(set, []);
        Task.WhenAll(shards.Where(shard => shard.Own.State == ReplicaState.Elsewhere).Select(IsServed))
            .PipeTo(Self, success: all => new Answered(all), failure: _ => new Answered([]));
    }

    private void Judge((RaftGroup Shard, bool IsServed)[] answers)
    {
        Timers.StartSingleTimer(nameof(Due), new Due(), Interval);
        _hasExisted |= answers.Any(answer => answer.IsServed);
        if (_asksDisk && answers is [var any, ..])
            AskDisk(any.Shard.Settings);
        foreach (var (shard, isServed) in answers)
        {
            var failures = _failures[shard.Name] = isServed ? 0 : _failures.GetValueOrDefault(shard.Name) + 1;
            shard.Link.Health.Report(set, failures >= MostFailures && _hasExisted ? [Missing(shard)] : []);
        }
    }

    /// <summary>After a restart, there may be nobody left to tell this host that the set has existed.</summary>
    private void AskDisk(RaftSettings settings)
    {
        _asksDisk = false;
        new StoredShardCount(Context.System, settings, set.Name).MergeExistence(_hasExisted)
            .PipeTo(Self, success: isStored => new Merged(isStored), failure: _ => new Merged(false));
    }

    private sealed record Merged(bool IsStored) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed record Due : INoSerializationVerificationNeeded;

    private sealed record Answered((RaftGroup, bool)[] IsServed)
        : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
