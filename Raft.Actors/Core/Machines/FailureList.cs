using System.Collections.Immutable;

namespace Raft.Actors.Machines;

/// <summary>What has failed while no client was waiting for it. Logs and snapshots have these numbers.</summary>
internal enum FailureKind : byte
{
    /// <summary>The command of a timer.</summary>
    Timer = 0,

    /// <summary>An effect that an operator has given up.</summary>
    GivenUp = 1,

    /// <summary>The command that an effect has returned.</summary>
    Result = 2,
}

/// <summary>A failure for which the machine had no handler, or whose handler has failed too.</summary>
/// <param name="Index">The position of its entry.</param>
/// <param name="Kind">What has failed.</param>
/// <param name="Name">The name of the timer, or the id of the effect.</param>
/// <param name="Type">The stored name of the command that has failed, or of the effect that was given up.</param>
/// <param name="Reason">Why. It can quote the state.</param>
internal sealed record UnhandledFailure(long Index, FailureKind Kind, string Name, string Type, string Reason)
{
    /// <summary>What has happened, without the reason.</summary>
    public string Summary => Kind switch
    {
        FailureKind.Timer => $"The command '{Type}' of the timer '{Name}' has failed at entry {Index}",
        FailureKind.GivenUp => $"The effect '{Type}' {Name} was dropped at entry {Index}",
        _ => $"The result '{Type}' of the effect {Name} has failed at entry {Index}",
    };

    public static UnhandledFailure Read(ref CompactReader from) =>
        new(from.Number(), (FailureKind)from.UpTo((byte)FailureKind.Result), from.Text(), from.Text(), from.Text());

    public CompactWriter WriteTo(CompactWriter to) =>
        to.Number(Index).Byte((byte)Kind).Text(Name).Text(Type).Text(Reason);

    public override string ToString() => $"{Summary}: {Reason}";
}

/// <summary>The unhandled failures that no operator has dismissed yet. They are replicated.</summary>
/// <param name="Count">The number of all of them.</param>
/// <param name="Latest">The last <see cref="MaxKept"/> of them, the oldest first.</param>
internal sealed record FailureList(long Count, ImmutableList<UnhandledFailure> Latest)
{
    public const int MaxKept = 100;

    public static readonly FailureList Empty = new(0, []);

    /// <exception cref="InvalidDataException">The bytes are not those of <see cref="Write"/>.</exception>
    public static FailureList Read(ReadOnlyMemory<byte> written)
    {
        var from = new CompactReader(written);
        var list = new FailureList(from.Number(), []);
        while (from is { Complete: false, Broken: false })
            list = list with { Latest = list.Latest.Add(UnhandledFailure.Read(ref from)) };
        return from.Complete ? list : throw new InvalidDataException("its list of failures is damaged");
    }

    public FailureList With(UnhandledFailure failure) =>
        new(Count + 1, (Latest.Count < MaxKept ? Latest : Latest.RemoveAt(0)).Add(failure));

    /// <summary>The failures after an entry. Those that are only counted go with the oldest one that is kept.</summary>
    public FailureList After(long index) => Latest.RemoveAll(failure => failure.Index <= index) is var rest
        && rest.Count < Latest.Count ? new(rest.Count, rest) : this;

    public ReadOnlyMemory<byte> Write() =>
        Latest.Aggregate(new CompactWriter().Number(Count), (to, failure) => failure.WriteTo(to)).Written;
}
