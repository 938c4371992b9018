using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Operations;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Groups.Shards.Restore;

/// <summary>What a host does during a restore. Each of these can fail, or be followed by a crash.</summary>
internal enum HostStep
{
    Stop,
    AwaitEnd,
    Copy,
    Mark,
    Tombstone,
    Erase,
    Forget,
    Restore,
    Start,
    Unmark,
}

/// <summary>
/// A simulated process with its replica of the shard. It makes no decisions. A crash ends all its work, because the
/// tasks of an earlier life never complete.
/// </summary>
internal sealed class ShardHost(ShardWorld world, Server server) : IShardReplica
{
    private readonly SimulatedFolder _folder = new((ShardWorld.Shard.Group, server));
    private readonly string _id = StoredNode.IdOf(ShardWorld.Shard.Group, server.Id);
    private readonly List<RaftEvent[]> _copies = [];
    private ReplicaSteps _steps = new();
    private ClusterConfiguration? _tombstone;
    private ClusterConfiguration? _deletedAtStart;
    private bool _mayStillWrite;

    public Server Server => server;

    /// <summary>The number of crashes.</summary>
    public int Life { get; private set; }

    public bool IsUp { get; private set; }

    public bool IsAtWork { get; private set; }

    public bool IsStopped => !server.Node.IsUp;

    private IEnumerable<RaftEvent> Records => server.Node.Disk.Records;

    private bool HasData => Records.Any(StoredNode.ShowsHistory);

    /// <summary>Starts the process, which starts its node.</summary>
    public void Boot()
    {
        IsUp = true;
        _steps = new ReplicaSteps();
        StartNode();
    }

    public void Crash()
    {
        world.Say($"the process of {server.Id} ends");
        IsUp = IsAtWork = false;
        Life++;
        server.Node.Crash(stores: world.Site.Coin());
    }

    public Task<ShardReport> Serve(ReplicaRequest order, Func<Task>? first) => _steps.Serve(order, this, first);

    // As a real host does, it answers from the memory of its last node, also when the disk has been emptied since.
    public ShardReport Report()
    {
        var ledger = server.Ledger;
        var report = _deletedAtStart is { } members
            ? new ShardReport("", members)
            : new ShardReport("", ledger.Configuration, ledger.Log.LastIndex) { LastTerm = ledger.Log.LastTerm };
        return report with
        {
            Members = report.Members.Members.IsEmpty ? server.File : report.Members,
            Hosts = Site.FileOf(world.Hosts.Select(host => host.Server)),
        };
    }

    public string? WhyUnfit(int backupLevel) => null;

    public Task Stop(TimeSpan limit) => Do(HostStep.Stop, server.Stop);

    public Task Start(ClusterConfiguration addresses) => IsStopped
        ? Do(HostStep.Start, StartNode)
        : throw new InvalidOperationException("the group already runs in this system");

    public Task AwaitEnd() => Do(HostStep.AwaitEnd, () => _mayStillWrite = !IsStopped);

    public Task<bool> HasTombstone() => Task.FromResult(_tombstone is not null);

    public async Task<string> Copy()
    {
        await Do(HostStep.Copy, () =>
        {
            if (HasData && (_mayStillWrite || _tombstone is not null))
                throw new CheckFailed($"{server.Id} sets data aside that is still written, or partly erased");
            _copies.Add([.. Records]);
        });
        return HasData ? $"set-aside/{_copies.Count}" : "";
    }

    public Task Mark() => Do(HostStep.Mark, () => _folder.Markers.Add(_id));

    public Task Unmark() => Do(HostStep.Unmark, () => _folder.Markers.Remove(_id));

    public async Task Delete()
    {
        await Do(HostStep.Tombstone, () =>
        {
            if (HasData && !_copies.Exists(copy => copy.SequenceEqual(Records)))
                throw new CheckFailed($"{server.Id} deletes data of which it has no whole copy");
            world.Writes.Discards(server);
            _tombstone ??= server.Node.Disk.ReadLedger().Configuration;
        });
        await Do(HostStep.Erase, server.Wipe);
    }

    public Task Forget() => Do(HostStep.Forget, () => _tombstone = null);

    /// <summary>Carries out a plan. The process may crash between any two of its steps.</summary>
    public Task Restore(RestorePlan plan, Backup backup, Write last) => Do(HostStep.Restore, () =>
    {
        var killedAt = world.Faults.KillsRestore();
        _folder.Restore(plan, backup, killedAt);
        if (HasData)
            world.Writes.GoesBackTo(last);
        if (killedAt is not null)
            world.Faults.Crash(this);
    });

    public void LogFailure(ShardStep step, Exception failure)
    {
        if (failure is not IOException)
            world.After(TimeSpan.Zero, () => throw new CheckFailed($"{step} fails on {server.Id}: {failure}"));
    }

    private void StartNode()
    {
        _deletedAtStart = _tombstone;
        if (_tombstone is not null)
        {
            server.Wipe();                      // the node finishes the deletion, and stops
            return;
        }

        _mayStillWrite = true;
        server.Node.FindVeto = () => EmptyNodeCheck.Of(ShardWorld.Shard.Group, server.Id, _folder.List());
        server.Start();
    }

    private Task Do(HostStep step, Action work)
    {
        var (done, life) = (new TaskCompletionSource(), Life);
        IsAtWork = true;
        world.After(world.Faults.TimeOf(step), () =>
        {
            if (life != Life)
                return;
            IsAtWork = false;
            var fails = world.Faults.FailsDisk();
            world.Say($"{server.Id}: {step}{(fails ? " fails" : "")}");
            if (fails)
            {
                done.SetException(new IOException("the disk has failed"));
                return;
            }

            work();
            world.Faults.Passed(this, step);
            if (life == Life)
                done.SetResult();
        });
        return done.Task;
    }
}
