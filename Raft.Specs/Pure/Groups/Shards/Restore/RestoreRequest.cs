using Raft.Actors.Autopilot;
using Raft.Actors.Client;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Operations;

namespace Raft.Specs.Pure.Groups.Shards.Restore;

/// <summary>How the request for a restore has ended.</summary>
internal enum RequestOutcome
{
    Restored,
    Refused,
    Incomplete,
    HostCrashed,
}

/// <summary>One <c>raft restore</c> of the shard: the product's driver on a simulated host.</summary>
internal sealed class RestoreRequest(ShardWorld world, ShardHost host, (byte[] File, Write Last) saved)
    : IShardRestoreEffects
{
    private static readonly DateTimeOffset Today = new(2027, 3, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly int _life = host.Life;
    private Task<RequestOutcome>? _run;

    /// <summary>The outcome, or null while the restore runs.</summary>
    public RequestOutcome? Outcome => _run switch
    {
        { IsCompleted: true } => _run.GetAwaiter().GetResult(),
        _ when _run is null || host.Life != _life => RequestOutcome.HostCrashed,
        _ => null,
    };

    /// <summary>Why it has failed.</summary>
    public string Message { get; private set; } = "";

    public TimeSpan Now => world.Site.Cluster.Now;

    public DateTimeOffset UtcNow => Today + Now;

    public ExpectedVoters? Autopilot => null;

    public string? EndedBecause => host.IsStopped ? "this node has stopped" : null;

    public void Begin(IReadOnlyCollection<NodeId> without, bool again) => _run = host.IsUp ? Run(without, again) : null;

    public bool IsHere(string address) => address == host.Server.Member.Address;

    public Task Delay(TimeSpan time) => Expect<bool>(time).Task;

    public void Warn(string sentence) => world.Say(sentence);

    public Task<ShardReport> Serve(ReplicaRequest order, Func<Task>? first = null) => host.Serve(order, first);

    public Task<string?> GiveUp(NodeId gone, TimeSpan limit) => throw new NotSupportedException("it is not placed");

    public async Task Restore(RestorePlan plan)
    {
        using var backup = Open();
        await host.Restore(plan, backup, saved.Last);
    }

    public Task<ShardReport?> Send(Member to, ReplicaRequest order, TimeSpan limit)
    {
        var answer = Expect<ShardReport?>(limit);
        var other = world.Hosts.Single(one => one.Server.Id == to.Node);
        world.Carry($"{order.Step} from {host.Server.Id} to {to.Node}", () => _ = Answer());
        return answer.Task;

        async Task Answer()
        {
            if (other.IsUp && await other.Serve(order, null) is var report)
                world.Carry($"the report of {to.Node} on {order.Step} {report.Problem}", () => Give(answer, report));
        }
    }

    public Task<bool> Change(Func<ClusterConfiguration, ChangeMembership?> change, TimeSpan limit)
    {
        if (host.IsStopped || change(host.Server.Ledger.Configuration) is not { } request)
            return Task.FromResult(false);
        var done = Expect<bool>(Site.Ms(1000));     // after which a real client would send it again
        host.Server.Node.Ask(
            new ClientCall(1, request, 0),
            answer => world.After(TimeSpan.Zero, () => Give(done, answer is CommandAnswer.Committed)));
        return done.Task;
    }

    private Backup Open() => Backup.Open(new MemoryStream(saved.File));

    private async Task<RequestOutcome> Run(IReadOnlyCollection<NodeId> without, bool again)
    {
        using var backup = Open();
        var driver = new ShardRestoreDriver(
            ShardWorld.Shard, backup.Snapshot with { Shards = ShardWorld.Shard.Count },
            new Runbook(world.Site).NewDisk(host.Server), without, again, this);
        try
        {
            var plan = await driver.Plan();
            await Delay(Site.Ms(world.Site.Pick([0, 0, 2000])));    // a pause of the process, in which the plan ages
            await driver.Run(plan, TimeSpan.FromSeconds(10));
            world.Say($"the restore on {host.Server.Id} succeeds");
            return RequestOutcome.Restored;
        }
        catch (Exception failure) when (failure is InvalidDataException or IOException)
        {
            world.Say($"the restore on {host.Server.Id} fails: {Message = failure.Message}");
            return failure is IOException ? RequestOutcome.Incomplete : RequestOutcome.Refused;
        }
    }

    /// <summary>An answer that becomes the default value after a time.</summary>
    private TaskCompletionSource<T?> Expect<T>(TimeSpan limit)
    {
        var answer = new TaskCompletionSource<T?>();
        world.After(limit, () => Give(answer, default));
        return answer;
    }

    private void Give<T>(TaskCompletionSource<T> answer, T value)
    {
        if (host.Life == _life)
            answer.TrySetResult(value);
    }
}
