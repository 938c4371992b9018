using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Offline;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Operations;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Groups.Shards.Placement;

/// <summary>
/// A simulated host's node of one shard, and its disk. Each step of a release can fail, or end in a crash.
/// </summary>
internal sealed class PlacedReplica(PlacedWorld world, PlacedProcess host, int shard, Server server) : IShardReplica
{
    private ReplicaSteps _steps = new();
    private OwnReplica _idle = new(NodeStage.Stopped, ClusterConfiguration.Empty);
    private TimeSpan? _bootedAt;                // null once it has been empty: a later replica is no part of the start
    private bool _hasTombstone;
    private bool _isReleasing;

    public Server Server => server;

    public bool HasFailed => IsStopped && _idle.Stop.BlamesRelease();

    public bool IsStopped => !server.Node.IsUp;

    /// <summary>Whether its disk has entries of the shard.</summary>
    public bool HasData => server.Node.Disk.Records.Any(StoredNode.ShowsHistory);

    public OwnReplica Describe() => server.IsRunning
        ? OwnReplica.Of(ReplicaFacts.Of(server.Node.State!, server.Status))
        : _idle;

    /// <summary>What a health check would collect.</summary>
    public HealthFacts Facts()
    {
        var (location, judge) = (host.LocationOf(shard), new GroupProblems($"bank-{shard + 1}"));
        var status = server.IsRunning ? server.Status : NodeStatus.Unstarted(host.Id);
        var (stop, placed) = (Describe().Stop, host.Latest?.Symptoms[shard] ?? []);
        Symptom[] ended = stop is null ? [] : [new(ProblemCode.NodeStopped, host.Id, "The node has stopped.")];
        var problems = location.IsElsewhere
            ? judge.Of(placed, location.Entry?.Members ?? ClusterConfiguration.Empty)
            : judge.Of(status with { Symptoms = [.. status.Symptoms, .. placed, .. ended] });
        return new(
            host.Id, problems, Shard: judge.Group, Serving: status.Serving, Stop: stop,
            StartingFor: server.HasBeenReady ? null : world.Now - _bootedAt, IsElsewhere: location.IsElsewhere,
            OthersServe: location.IsServed, NeedsEvidence: host.Latest?.Excused.Contains(shard) != true);
    }

    public void Boot()
    {
        (_bootedAt, server.HasBeenReady) = (world.Now, false);
        (_steps, _isReleasing) = (new(), false);
        StartNode();
    }

    public void Wipe()
    {
        server.Wipe();
        _hasTombstone = false;
    }

    /// <inheritdoc cref="PlacedProcess.Unmount"/>
    public Action Unmount()
    {
        var (disk, hasTombstone) = (server.Node.Disk, _hasTombstone);
        server.Node.Mount(new());
        return () =>
        {
            server.Node.Mount(disk);
            _hasTombstone = hasTombstone;
        };
    }

    public void Admit()
    {
        _idle = _idle with { Stage = NodeStage.Reading };
        server.Start();
    }

    /// <summary>Its node has stopped by itself.</summary>
    public void Failed()
    {
        world.Say($"{host.Id}: its replica of shard {shard + 1} fails: {server.Node.StopCause}");
        var ledger = server.Node.Disk.ReadLedger();
        _idle = new(NodeStage.Stopped, ledger.Configuration, ledger.Log.LastIndex, ledger.History?.Id ?? 0)
        {
            Stop = server.Node.StopCause,
            WasStarting = !server.HasBeenReady && _bootedAt is not null,
        };
    }

    public void StopAsOutdated()
    {
        world.Say($"{host.Id}: stops its outdated replica of shard {shard + 1}");
        world.Events.Add("Outdated");
        End(NodeStage.Stopped);
    }

    public void Release()
    {
        if (_isReleasing)
            return;
        _isReleasing = true;
        _steps.Release(this, Objection).ContinueWith(
            done =>
            {
                _isReleasing = false;
                if (done.Exception?.InnerException is { } failure and not IOException)
                    world.After(TimeSpan.Zero, () =>
                        throw new CheckFailed($"a release on {host.Id}: {failure.Message}"));
            },
            default, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    public Task Stop(TimeSpan limit) => Do(() => End(NodeStage.Reading), mayFail: false);

    public Task Start(ClusterConfiguration addresses) => Do(StartNode, mayFail: false);

    public Task AwaitEnd() => Do(() => { });

    public Task<bool> HasTombstone() => Task.FromResult(_hasTombstone);

    public async Task Delete()
    {
        await Do(() =>
        {
            if (!_hasTombstone)
                world.Writes.Discards(shard, server);
            _hasTombstone = true;
        });
        await Do(server.Wipe);
    }

    public Task Forget() => Do(() =>
    {
        world.Say($"{host.Id}: has erased its replica of shard {shard + 1}");
        world.Events.Add("Erased");
        _hasTombstone = false;
    });

    ShardReport IShardReplica.Report() => throw OnlyForRestores();

    string? IShardReplica.WhyUnfit(int backupLevel) => throw OnlyForRestores();

    Task<string> IShardReplica.Copy() => throw OnlyForRestores();

    Task IShardReplica.Mark() => throw OnlyForRestores();

    Task IShardReplica.Unmark() => throw OnlyForRestores();

    void IShardReplica.LogFailure(ShardStep step, Exception failure) => throw OnlyForRestores();

    private static CheckFailed OnlyForRestores() => new("a release takes a step of a restore");

    private void End(NodeStage stage)
    {
        var last = Describe();
        _idle = new(stage, last.Members, last.LastIndex, last.History);
        server.Stop();
    }

    /// <summary>A node reads its disk for a moment, and then waits for its host's permission.</summary>
    private void StartNode()
    {
        _idle = new(NodeStage.Reading, ClusterConfiguration.Empty);
        host.Later(world.UpTo(300), () =>
        {
            if (_hasTombstone)
                server.Wipe();                  // the node finishes the deletion, and stops
            var ledger = server.Node.Disk.ReadLedger();
            var stage = _hasTombstone ? NodeStage.Deleted
                : host.HasBadRelease && ledger.Log.LastIndex > 0 ? NodeStage.Refused
                : NodeStage.Waiting;
            _idle = new(stage, ledger.Configuration, ledger.Log.LastIndex, ledger.History?.Id ?? 0);
            _bootedAt = _idle.IsBlank ? null : _bootedAt;
        });
    }

    /// <summary>
    /// Asks one of the members that the host knows for a barrier, and then any of them for its status.
    /// </summary>
    private async Task<string?> Objection()
    {
        var ledger = server.Node.Disk.ReadLedger();
        var proof = new RemovalProof(host.Id, HistoryIdentity.TextOf(ledger), ledger.DataEpoch);
        return await Ask(new ClientRead(default, ReadConsistency.Linearizable)) is ReadAnswer.Value confirmed
            && await Ask(GetStatus.Instance) is NodeStatus { Leader: not null } status
                ? proof.Objection(confirmed.AppliedIndex, status)
                : "no majority responds";
    }

    private Task<ClientAnswer?> Ask(IClientRequest request)
    {
        var done = new TaskCompletionSource<ClientAnswer?>();
        host.Later(Site.Ms(1500), () => done.TrySetResult(null));
        if (host.LocationOf(shard).Entry is not { History: not 0 } entry)
            return done.Task;
        var (member, life) = (world[world.Pick(entry.Members.Voters)], host.Life);
        var call =
            new ClientCall(1, request, 0) { History = HistoryIdentity.NameOf(entry.History, entry.Members.Epoch) };
        world.Carry(host, member, () => member.Replicas[shard].Server.Node.Ask(
            call, answer => world.Carry(member, host, () => _ = life == host.Life && done.TrySetResult(answer))));
        return done.Task;
    }

    private Task Do(Action work, bool mayFail = true)
    {
        var done = new TaskCompletionSource();
        host.Later(world.UpTo(world.Happens(world.Loss) ? 2000 : 40), () =>
        {
            if (mayFail && world.Happens(world.Mishap))
            {
                done.SetException(new IOException("the disk has failed"));
                return;
            }

            work();
            if (!world.Happens(world.Mishap))
            {
                done.SetResult();
                return;
            }

            world.Events.Add("Crash in a release");
            host.Restart(withinMs: 1000);
        });
        return done.Task;
    }
}
