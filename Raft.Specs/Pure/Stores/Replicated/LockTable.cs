using Microsoft.Extensions.Time.Testing;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Replicated;

namespace Raft.Specs.Pure.Stores.Replicated;

/// <summary>
/// A state machine with locks, and a process that holds them, in virtual time. The spec decides whether the "cluster"
/// answers at once, later or never.
/// </summary>
internal sealed class LockTable
{
    private readonly FakeTimeProvider _time = new();
    private readonly ContainerMachine _machine = new();
    private readonly List<TaskCompletionSource> _held = [];
    private long _index;

    public LockTable() => Renewer = new LockRenewer(Execute, _time);

    /// <summary>The class under test.</summary>
    public LockRenewer Renewer { get; }

    /// <summary>The number of renewals in each command that reached the cluster.</summary>
    public List<int> Batches { get; } = [];

    /// <summary>Whether the group has a leader. Without a leader it commits nothing.</summary>
    public bool HasLeader { get; set; } = true;

    /// <summary>Whether answers wait for <see cref="Deliver"/>.</summary>
    public bool HoldsAnswers { get; set; }

    private long ClockMs => (long)Renewer.Now.TotalMilliseconds;

    /// <summary>Advances the time.</summary>
    public void Pass(double seconds)
    {
        for (var left = (int)(seconds * 100); left > 0; left--)
            _time.Advance(TimeSpan.FromMilliseconds(10));
    }

    /// <summary>Delivers the waiting answers.</summary>
    public void Deliver()
    {
        SynchronizationContext.SetSynchronizationContext(null);     // the code after an await runs within SetResult
        _held.ForEach(one => one.SetResult());
        _held.Clear();
    }

    /// <summary>Acquires a lock for ten seconds, and renews it every three.</summary>
    public HeldLock Hold(string name, double every = 3)
    {
        var grant = Acquire(name, "ana")!;
        var one = new ReplicatedLock(new ContainerClient(null!, default, null!, Renewer, 0.1), name, "ana", 0.1);
        return one.Keep(one.GrantOf(grant.Value, Renewer.Now, Ten), Ten, TimeSpan.FromSeconds(every));
    }

    /// <summary>Acquires a lock for ten seconds. Returns null if another owner has it.</summary>
    public long? Acquire(string name, string owner) =>
        Apply(new ContainerFrame(ContainerOp.Acquire, name, [(long)Ten.TotalMilliseconds], [Utf8(owner)]).ToBytes())
            is { Numbers: [1, var token] } ? token : null;

    /// <summary>Releases a lock of ana. Its holder does not notice this.</summary>
    public void Release(string name, long token) =>
        Apply(new ContainerFrame(ContainerOp.Release, name, [token], [Utf8("ana")]).ToBytes());

    private static byte[] Utf8(string text) => System.Text.Encoding.UTF8.GetBytes(text);

    private static TimeSpan Ten => TimeSpan.FromSeconds(10);

    private ContainerFrame Apply(ReadOnlyMemory<byte> command) =>
        ContainerFrame.Read(_machine.Apply(new CommandContext(++_index, 1, ClockMs), command), out _)!;

    private async Task<CommandAnswer> Execute(ReadOnlyMemory<byte> command, TimeSpan timeout)
    {
        if (!HasLeader)
            return new CommandAnswer.NotCommitted("there is no leader");
        var answer = Apply(command);
        Batches.Add(answer.Numbers.Count);
        if (HoldsAnswers)
        {
            var held = new TaskCompletionSource();
            _held.Add(held);
            await held.Task.ConfigureAwait(false);
        }

        return new CommandAnswer.Committed(_index, 1, answer.ToBytes());
    }
}
