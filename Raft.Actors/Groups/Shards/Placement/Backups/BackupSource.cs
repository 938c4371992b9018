using Akka.Actor;
using Akka.Event;
using Raft.Actors.Client;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Actors.Placement;

/// <summary>
/// Gives other hosts the backups of this host's replicas, one part for each request. So a transfer never fills the link
/// that the heartbeats need, and one that its receiver has abandoned just expires.
/// </summary>
internal sealed class BackupSource(PlacedSet set) : UntypedActor, IWithTimers
{
    /// <summary>Each open backup may hold an image on the disk.</summary>
    private const int MostOpen = 4;

    private const int MostPartBytes = 512 << 10;

    private static readonly TimeSpan IdleLimit = TimeSpan.FromSeconds(30), TakeLimit = TimeSpan.FromHours(1);

    private readonly Dictionary<long, Task<Backup>> _open = [];
    private readonly int _partBytes =
        Math.Min(MostPartBytes, Transport.Of(Context.System).FrameBytes - (2 * RaftCodec.FrameOverheadBytes));

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>The actor's name below <c>/user</c>. No group's guardian can have it.</summary>
    public static string NameOf(string set) => $"raft_backups-{set}";

    protected override void PostStop() => _open.Keys.ToList().ForEach(Close);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case FetchBackup request when request.ClusterId == set.Settings.ClusterId: Serve(request); break;
            case Expired expired: Close(expired.Id); break;
            default: break;                     // the placement's actor warns of a wrong secret or cluster
        }
    }

    private static async Task<Backup> Take(RaftGroup shard, bool mayBeStale)
    {
        var fresh = new Freshness(mayBeStale ? ReadConsistency.Stale : ReadConsistency.Linearizable);
        return await shard.Client.CatchUp(fresh, shard.Settings.AskTimeout, default).ConfigureAwait(false) is { } behind
            ? throw new TimeoutException($"it is not up to date: {behind}")
            : await shard.Client.Backup(TakeLimit).ConfigureAwait(false);
    }

    private static BackupPart Refusal(string problem) => new(null, default, problem);

    private void Serve(FetchBackup request)
    {
        if (!_open.TryGetValue(request.Id, out var taken))
        {
            var shard = RaftGroups.Get(Context.System).Find(set.Settings.PlaceOf(request.Shard).Group);
            var problem = request.Offset != 0 ? "the transfer has expired"
                : shard is not { Own.State: not ReplicaState.Elsewhere } ? "it has no replica that runs"
                : _open.Count == MostOpen ? $"it sends {MostOpen} backups already"
                : null;
            if (problem is not null)
            {
                Sender.Tell(Refusal(problem));
                return;
            }

            _open[request.Id] = taken = Take(shard!, request.MayBeStale);
        }

        Timers.StartSingleTimer(request.Id, new Expired(request.Id), IdleLimit);
        var (self, partBytes) = (Self, _partBytes);
        Task.Run(() => PartOf(taken, request, partBytes, self)).PipeTo(
            Sender, Self, failure: cause => Refusal(cause.GetBaseException().Message));
    }

    /// <summary>
    /// Waits for the backup only briefly, so that the receiver can tell a slow host from a silent one.
    /// </summary>
    private static async Task<BackupPart> PartOf(Task<Backup> taken, FetchBackup request, int most, IActorRef self)
    {
        await ((Task)taken.WaitAsync(ShardBackups.AnswerLimit / 2))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!taken.IsCompleted)
            return new(null, default);
        if (!taken.IsCompletedSuccessfully)
            self.Tell(new Expired(request.Id), ActorRefs.NoSender);
        var backup = await taken.ConfigureAwait(false);
        lock (backup)
        {
            var data = new byte[Math.Clamp(backup.Image.Length - request.Offset, 0, most)];
            backup.Image.Position = request.Offset;
            backup.Image.ReadExactly(data);
            if (request.Offset + data.Length == backup.Image.Length)
                self.Tell(new Expired(request.Id), ActorRefs.NoSender);
            return new(backup.Snapshot, data);
        }
    }

    private void Close(long id)
    {
        Timers.Cancel(id);
        if (_open.Remove(id, out var taken))
            taken.ContinueWith(Dispose, TaskScheduler.Default);

        static void Dispose(Task<Backup> done)
        {
            if (done.Exception is null && !done.IsCanceled)
                lock (done.Result)
                    done.Result.Dispose();
        }
    }

    private sealed record Expired(long Id) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
