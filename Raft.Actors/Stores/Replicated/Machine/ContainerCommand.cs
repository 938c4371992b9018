using System.Text;
using Blob = System.ReadOnlyMemory<byte>;

namespace Raft.Actors.Replicated;

/// <summary>
/// A write to a container. <see cref="Of"/> and <see cref="ToFrame"/> define the frame of each command.
/// </summary>
/// <param name="Name">The container's name.</param>
internal abstract record ContainerCommand(string Name)
{
    // ---- values ----

    /// <summary>Stores a value, for a time or for ever.</summary>
    internal sealed record SetValue(string Name, Blob Value, long? LiveMs = null) : ContainerCommand(Name);

    /// <summary>Stores a value if the last write is at a position; 0 means that there must be no value.</summary>
    internal sealed record SetValueIf(string Name, Blob Value, long IfIndex) : ContainerCommand(Name);

    internal sealed record AddToValue(string Name, long Amount) : ContainerCommand(Name);

    internal sealed record DeleteValue(string Name) : ContainerCommand(Name);

    // ---- dictionaries ----

    /// <summary>Stores the values of keys, for a time or for ever. Each key is followed by its value.</summary>
    internal sealed record SetKeys(string Name, IReadOnlyList<Blob> Pairs, long? LiveMs = null)
        : ContainerCommand(Name);

    /// <summary>Stores the value of a key if it does not exist, for a time or for ever.</summary>
    internal sealed record AddKey(string Name, Blob Key, Blob Value, long? LiveMs = null) : ContainerCommand(Name);

    internal sealed record RemoveKey(string Name, Blob Key) : ContainerCommand(Name);

    /// <summary>Removes all items from a dictionary or a list.</summary>
    internal sealed record Clear(string Name) : ContainerCommand(Name);

    // ---- lists ----

    internal sealed record Append(string Name, IReadOnlyList<Blob> Items) : ContainerCommand(Name);

    internal sealed record Replace(string Name, ListPlace At, Blob Item) : ContainerCommand(Name);

    internal sealed record RemoveAt(string Name, ListPlace At) : ContainerCommand(Name);

    // ---- locks ----

    internal sealed record Acquire(string Name, string Owner, long ForMs) : ContainerCommand(Name);

    /// <summary>
    /// Acquires a lock. If another owner has it, this takes or keeps a place in its queue for a time.
    /// </summary>
    internal sealed record AcquireOrWait(string Name, string Owner, long ForMs, long WaitMs) : ContainerCommand(Name);

    internal sealed record Renew(string Name, string Owner, long ForMs, long Token) : ContainerCommand(Name);

    /// <summary>Renews many locks. Each renewal has the bytes of a <see cref="Renew"/>.</summary>
    internal sealed record RenewAll(IReadOnlyList<Blob> Renewals) : ContainerCommand(AllLocks);

    internal sealed record Release(string Name, string Owner, long Token) : ContainerCommand(Name);

    /// <summary>Releases a lock with any token, or leaves its queue.</summary>
    internal sealed record ReleaseOrLeave(string Name, string Owner) : ContainerCommand(Name);

    // ---- time ----

    /// <summary>
    /// Changes nothing. It brings the cluster's time to the state machine, so reads after it do not return what has
    /// expired.
    /// </summary>
    internal sealed record Tick(string Name) : ContainerCommand(Name);

    // A frame has a name, but a renewal of many locks belongs to no single container.
    private const string AllLocks = "*";

    /// <summary>Reads the command of a frame. Returns null if this version does not know it.</summary>
    public static ContainerCommand? Of(ContainerFrame frame) => frame switch
    {
        { Op: ContainerOp.SetValue, Blobs: [var value] } => new SetValue(frame.Text, value),
        { Op: ContainerOp.SetValueFor, Blobs: [var value], Numbers: [var liveMs] } =>
            new SetValue(frame.Text, value, liveMs),
        { Op: ContainerOp.SetValueIf, Blobs: [var value], Numbers: [var index] } =>
            new SetValueIf(frame.Text, value, index),
        { Op: ContainerOp.AddToValue, Blobs: [var json] } when WholeNumber.Read(json) is { } amount =>
            new AddToValue(frame.Text, amount),
        { Op: ContainerOp.DeleteValue } => new DeleteValue(frame.Text),
        { Op: ContainerOp.SetKeys, Blobs: var pairs } when pairs.Count % 2 == 0 => new SetKeys(frame.Text, pairs),
        { Op: ContainerOp.SetKeysFor, Blobs: var pairs, Numbers: [var liveMs] } when pairs.Count % 2 == 0 =>
            new SetKeys(frame.Text, pairs, liveMs),
        { Op: ContainerOp.AddKey, Blobs: [var key, var value] } => new AddKey(frame.Text, key, value),
        { Op: ContainerOp.AddKeyFor, Blobs: [var key, var value], Numbers: [var liveMs] } =>
            new AddKey(frame.Text, key, value, liveMs),
        { Op: ContainerOp.RemoveKey, Blobs: [var key] } => new RemoveKey(frame.Text, key),
        { Op: ContainerOp.Clear } => new Clear(frame.Text),
        { Op: ContainerOp.Append } => new Append(frame.Text, frame.Blobs),
        { Op: ContainerOp.Replace, Blobs: [var item], Numbers: [var at, var fromEnd] } =>
            new Replace(frame.Text, new ListPlace(at, fromEnd != 0), item),
        { Op: ContainerOp.RemoveAt, Numbers: [var at, var fromEnd] } =>
            new RemoveAt(frame.Text, new ListPlace(at, fromEnd != 0)),
        { Op: ContainerOp.Acquire, Blobs: [var owner], Numbers: [var forMs] } =>
            new Acquire(frame.Text, TextOf(owner), forMs),
        { Op: ContainerOp.AcquireOrWait, Blobs: [var owner], Numbers: [var forMs, var waitMs] } =>
            new AcquireOrWait(frame.Text, TextOf(owner), forMs, waitMs),
        { Op: ContainerOp.Renew, Blobs: [var owner], Numbers: [var forMs, var token] } =>
            new Renew(frame.Text, TextOf(owner), forMs, token),
        { Op: ContainerOp.RenewAll } => new RenewAll(frame.Blobs),
        { Op: ContainerOp.Release, Blobs: [var owner], Numbers: [var token] } =>
            new Release(frame.Text, TextOf(owner), token),
        { Op: ContainerOp.ReleaseOrLeave, Blobs: [var owner] } => new ReleaseOrLeave(frame.Text, TextOf(owner)),
        { Op: ContainerOp.Tick } => new Tick(frame.Text),
        _ => null,
    };

    /// <summary>Writes the frame that <see cref="Of"/> reads.</summary>
    public ContainerFrame ToFrame() => this switch
    {
        SetValue { LiveMs: { } ms } one => Frame(ContainerOp.SetValueFor, [ms], one.Value),
        SetValue one => Frame(ContainerOp.SetValue, [], one.Value),
        SetValueIf one => Frame(ContainerOp.SetValueIf, [one.IfIndex], one.Value),
        AddToValue one => Frame(ContainerOp.AddToValue, [], WholeNumber.Write(one.Amount)),
        DeleteValue => Frame(ContainerOp.DeleteValue, []),
        SetKeys { LiveMs: { } ms } one => Frame(ContainerOp.SetKeysFor, [ms], one.Pairs),
        SetKeys one => Frame(ContainerOp.SetKeys, [], one.Pairs),
        AddKey { LiveMs: { } ms } one => Frame(ContainerOp.AddKeyFor, [ms], one.Key, one.Value),
        AddKey one => Frame(ContainerOp.AddKey, [], one.Key, one.Value),
        RemoveKey one => Frame(ContainerOp.RemoveKey, [], one.Key),
        Clear => Frame(ContainerOp.Clear, []),
        Append one => Frame(ContainerOp.Append, [], one.Items),
        Replace one => Frame(ContainerOp.Replace, one.At.ToNumbers(), one.Item),
        RemoveAt one => Frame(ContainerOp.RemoveAt, one.At.ToNumbers()),
        Acquire one => Frame(ContainerOp.Acquire, [one.ForMs], Utf8(one.Owner)),
        AcquireOrWait one => Frame(ContainerOp.AcquireOrWait, [one.ForMs, one.WaitMs], Utf8(one.Owner)),
        Renew one => Frame(ContainerOp.Renew, [one.ForMs, one.Token], Utf8(one.Owner)),
        RenewAll one => Frame(ContainerOp.RenewAll, [], one.Renewals),
        Release one => Frame(ContainerOp.Release, [one.Token], Utf8(one.Owner)),
        ReleaseOrLeave one => Frame(ContainerOp.ReleaseOrLeave, [], Utf8(one.Owner)),
        Tick => Frame(ContainerOp.Tick, []),
        _ => throw new InvalidOperationException($"{GetType().Name} has no frame"),
    };

    /// <summary>Writes the bytes for the log.</summary>
    public Blob ToBytes() => ToFrame().ToBytes();

    private ContainerFrame Frame(ContainerOp op, IReadOnlyList<long> numbers, params IReadOnlyList<Blob> blobs) =>
        new(op, Name, numbers, blobs);

    private static string TextOf(Blob utf8) => Encoding.UTF8.GetString(utf8.Span);

    private static Blob Utf8(string text) => Encoding.UTF8.GetBytes(text);
}

/// <summary>
/// A position in a list: from the start, where 0 is the first item, or from the end, where 1 is the last item.
/// </summary>
internal readonly record struct ListPlace(long At, bool IsFromEnd)
{
    public static ListPlace Of(Index at) => new(at.Value, at.IsFromEnd);

    public IReadOnlyList<long> ToNumbers() => [At, IsFromEnd ? 1 : 0];

    /// <summary>
    /// Returns the position from the start in a list of a given length, or null if the list has no such item.
    /// </summary>
    public int? In(int length)
    {
        var place = IsFromEnd ? length - At : At;
        return place >= 0 && place < length ? (int)place : null;
    }
}
