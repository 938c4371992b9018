using Akka.Actor;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing;

namespace Raft.Specs.InProcess.Typed.Mutable;

[RaftType("go")]
internal sealed record Go;

/// <summary>Has one value as its state and as each answer.</summary>
internal sealed class Holder<T> : TypedMachine<Go, Go, T, T>
    where T : notnull
{
    public Holder(T value) => Value = value;

    public T Value { get; private set; }

    protected override T Apply(CommandContext context, Go command) => Value;

    protected override T Query(Go query) => Value;

    protected override Holder<T> CreateEmpty() => new(Value);

    protected override T Capture() => Value;

    protected override void Restore(T state) => Value = state;
}

/// <summary>Adds up what its commands are worth.</summary>
internal sealed class Sum<TCommand> : TypedMachine<TCommand, string, long, long>
    where TCommand : notnull
{
    private readonly Func<TCommand, long> _worth;
    private readonly ActorSystem? _akka;
    private long _sum;

    public Sum(Func<TCommand, long> worth) => _worth = worth;

    public Sum(Func<TCommand, long> worth, ActorSystem akka)
        : base(akka) => (_worth, _akka) = (worth, akka);

    protected override long Apply(CommandContext context, TCommand command) => _sum += _worth(command);

    protected override long Query(string query) => _sum;

    protected override Sum<TCommand> CreateEmpty() => _akka is null ? new(_worth) : new(_worth, _akka);

    protected override long Capture() => _sum;

    protected override void Restore(long state) => _sum = state;
}

/// <summary>Calls of a typed client that wait in virtual time.</summary>
internal static class Calls
{
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    public static TypedAnswer<long> Add<TCommand>(this RaftTestCluster cluster, TestNode node, TCommand command)
        where TCommand : notnull =>
        cluster.Wait(new TypedClient<TCommand, string, long>(node.Group()).Execute(command, Limit));

    public static long SumAt<TCommand>(this RaftTestCluster cluster, TestNode node)
        where TCommand : notnull => cluster.Wait(
        new TypedClient<TCommand, string, long>(node.Group()).Read("sum", ReadConsistency.Linearizable, Limit)).Value;

    public static CommandAnswer Snapshot(this RaftTestCluster cluster, TestNode node) =>
        cluster.Wait(node.Group().Client.TakeSnapshot(Limit));

    public static TestNode Lead(this RaftTestCluster cluster, TestNode node)
    {
        cluster.Advance(TimeSpan.FromSeconds(1));
        var client = cluster.WaitForLeader().Group().Client;
        cluster.Wait(client.TransferLeadership(node.Group().Settings.Node, Limit));
        cluster.Advance(TimeSpan.FromSeconds(2));
        Assert.Same(node, cluster.WaitForLeader());
        return node;
    }

    /// <summary>The bytes of an object, in the format that a client of the machine prefers.</summary>
    public static ReadOnlyMemory<byte> Write<T>(this IStateMachine machine, T value)
        where T : notnull
    {
        var bytes = ((ITypedMachine)machine).Bytes;
        return bytes.TryWrite(value, typeof(T), bytes.HasJson, out var problem) ?? throw new FormatException(problem);
    }

    public static long Apply(this IStateMachine machine, ReadOnlyMemory<byte> command) =>
        (long)((ITypedMachine)machine).Bytes.Read(machine.Apply(new(1, 1), command), typeof(long)).Value!;

    public static MemoryStream Image(this IStateMachine machine)
    {
        var image = new MemoryStream();
        machine.Capture().WriteTo(image);
        image.Position = 0;
        return image;
    }
}
