using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Host.Http;

namespace Raft.Specs.InProcess.Host.Fixtures;

/// <summary>A node that accepts every command, or gives a fixed answer.</summary>
internal sealed class FakeOperations(Func<NodeStatus?> status) : INodeOperations
{
    /// <summary>The answers to the next commands.</summary>
    public Queue<CommandAnswer> Answers { get; } = new();

    public List<IClientRequest> Orders { get; } = [];

    /// <summary>Answers the next commands, or null. It gets what ends when the caller gives up.</summary>
    public Func<CancellationToken, Task<CommandAnswer>>? Answer { get; set; }

    /// <summary>Why the node cannot catch up, or null.</summary>
    public string? Behind { get; set; }

    public LogPage Page { get; set; } = new(1, 0, 0, []);

    public ulong? HashValue { get; set; } = 0xAB;

    public ulong? StateValue { get; set; }

    public Divergence? Divergence => status()?.Divergence;

    public (long From, int Count) Asked { get; private set; }

    public LedgerSnapshot? Image { get; set; }

    public NodeId? LastLeader { get; set; }

    public bool IsCutOff { get; set; }

    public Blockers? Reported { get; set; }

    public bool HasLostDisk { get; set; }

    Serving Raft.AspNetCore.IRunningNode.Serving => new(
        (IsCutOff ? Blockers.NoLeaderForLong : 0) | (Reported ?? 0)
        | (IsCutOff || status()?.Leader is null ? Blockers.NoLeader : 0)
        | (HasLostDisk ? Blockers.OtherDisk : 0));

    public string? Autopilot { get; set; }

    public GroupMembers Members => new(
        async (_, cancel) => Behind is null ? (await Status(cancel), null) : (null, Behind), Order);

    /// <summary>How long the node needs for its status.</summary>
    public TimeSpan Delay { get; set; }

    /// <summary>The exception of each status request, or null.</summary>
    public Exception? Failure { get; set; }

    public async Task<NodeStatus?> Status(CancellationToken cancel)
    {
        if (Failure is { } failure)
            throw failure;
        await Task.Delay(Delay, cancel);
        return Reported is { } given ? status()! with { Blockers = given } : status();
    }

    /// <summary>How often the node caught up.</summary>
    public int CatchUps { get; private set; }

    public Task<string?> CatchUp(TimeSpan timeout, CancellationToken cancel)
    {
        CatchUps++;
        return Task.FromResult(Behind);
    }

    public Task<(NodeId? Leader, long Term)> NextLeader(long term, TimeSpan timeout, CancellationToken cancel) =>
        Task.FromResult((status()?.Leader, status()?.Term ?? term));

    public Task<CommandAnswer> Order(IClientRequest<CommandAnswer> order, TimeSpan timeout, CancellationToken cancel)
    {
        Orders.Add(order);
        return Answer is not null ? Answer(cancel)
            : Task.FromResult(Answers.Count > 0 ? Answers.Dequeue() : new CommandAnswer.Committed(12, 3, default));
    }

    public Task<LogPage> ReadLog(long from, int count, TimeSpan timeout, CancellationToken cancel)
    {
        Asked = (from, count);
        return Task.FromResult(Page);
    }

    public Task<StateHash> Hash(long index, TimeSpan timeout, CancellationToken cancel) =>
        Task.FromResult(new StateHash(index == 0 ? 7 : index, HashValue) { State = StateValue });

    /// <summary>How long the node needs for a backup.</summary>
    public TimeSpan BackupDelay { get; set; }

    public async Task<Backup> Backup(TimeSpan timeout, CancellationToken cancel)
    {
        await Task.Delay(BackupDelay, cancel);
        return Image is { } image
            ? new Backup(image, new MemoryStream(image.Image.ToArray()))
            : throw new TimeoutException("the disk hangs");
    }
}
