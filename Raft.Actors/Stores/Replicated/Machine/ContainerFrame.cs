using Raft.Actors.Machines;

namespace Raft.Actors.Replicated;

/// <summary>
/// The operation of a <see cref="ContainerFrame"/>. The numbers must never change, because logs have them.
/// </summary>
internal enum ContainerOp : byte
{
    SetValue = 1,
    SetValueIf = 2,
    DeleteValue = 3,
    AddToValue = 4,
    SetValueFor = 5,

    SetKeys = 10,
    RemoveKey = 11,
    Clear = 12,
    AddKey = 13,
    SetKeysFor = 14,
    AddKeyFor = 15,

    Append = 20,
    Replace = 21,
    RemoveAt = 22,

    Acquire = 30,
    Renew = 31,
    Release = 32,
    RenewAll = 33,
    AcquireOrWait = 34,
    ReleaseOrLeave = 35,

    Tick = 40,

    GetValue = 64,
    GetKey = 65,
    GetAt = 66,
    Length = 67,
    PageOfItems = 68,
    PageOfKeys = 69,
    PageOfValues = 70,
    PageOfList = 71,
    Holder = 72,

    Done = 128,
    Refused = 129,

    /// <summary>
    /// As <see cref="Done"/>, with one more number: the cluster's time at which the answer may be out of date, because
    /// an entry expires.
    /// </summary>
    DoneUntil = 130,
}

/// <summary>
/// The format of all commands, queries and answers: an operation, a text, numbers and blobs.
/// <see cref="ContainerCommand"/>, <see cref="ContainerMachine"/> and the classes of the containers define their
/// meaning.
/// </summary>
/// <param name="Op">The operation.</param>
/// <param name="Text">The container's name. In a refusal, the reason.</param>
/// <param name="Numbers">The numbers. None is negative.</param>
/// <param name="Blobs">Keys and values.</param>
internal sealed record ContainerFrame(
    ContainerOp Op, string Text, IReadOnlyList<long> Numbers, IReadOnlyList<ReadOnlyMemory<byte>> Blobs)
{
    private const byte Version = 1;

    /// <summary>
    /// Whether the bytes are a command or a query for a lock. No command or query for keys begins with the same two
    /// bytes, so a state machine can have keys and locks.
    /// </summary>
    public static bool IsForLock(ReadOnlyMemory<byte> bytes) => bytes.Span is [Version, var op, ..]
        && (ContainerOp)op is >= ContainerOp.Acquire and <= ContainerOp.ReleaseOrLeave or ContainerOp.Holder;

    /// <summary>Whether a command stores values or items. Locks and counters work in a full state too.</summary>
    public static bool AddsData(ReadOnlyMemory<byte> command) => command.Span is [Version, var op, ..]
        && (ContainerOp)op is ContainerOp.SetValue or ContainerOp.SetValueIf or ContainerOp.SetValueFor
            or ContainerOp.SetKeys or ContainerOp.AddKey or ContainerOp.SetKeysFor or ContainerOp.AddKeyFor
            or ContainerOp.Append or ContainerOp.Replace;

    /// <summary>
    /// The feature level that a command needs. A command of a later version needs more than any level.
    /// </summary>
    public static int LevelOf(ReadOnlyMemory<byte> command) => command.Span is not [Version, var op, ..]
        ? 0
        : (ContainerOp)op switch
        {
            ContainerOp.AddToValue or ContainerOp.SetValueFor or ContainerOp.AddKey or ContainerOp.SetKeysFor
                or ContainerOp.AddKeyFor or ContainerOp.RenewAll or ContainerOp.AcquireOrWait
                or ContainerOp.ReleaseOrLeave or ContainerOp.Tick => 1,
            var known when known >= ContainerOp.GetValue || Enum.IsDefined(known) => 0,
            _ => int.MaxValue,
        };

    /// <summary>In the answer to a command: whether the command had an effect.</summary>
    public bool WasDone => Numbers[0] == 1;

    /// <summary>In the answer to a write that had an effect: its position in the log.</summary>
    public long Index => Numbers[1];

    /// <summary>In the answer to a query: the cluster's time at which it may be out of date, or null.</summary>
    public long? UntilMs => Op == ContainerOp.DoneUntil && Numbers.Count > 0 ? Numbers[^1] : null;

    /// <summary>The same answer without <see cref="UntilMs"/>.</summary>
    public ContainerFrame WithoutExpiry() =>
        UntilMs is null ? this : this with { Op = ContainerOp.Done, Numbers = [.. Numbers.SkipLast(1)] };

    // A frame that has more parts than bytes is damaged.
    private const int LeastBytesPerPart = 1;

    /// <summary>Creates a successful answer.</summary>
    public static ContainerFrame Done(IReadOnlyList<long> numbers, IReadOnlyList<ReadOnlyMemory<byte>> blobs) =>
        new(ContainerOp.Done, "", numbers, blobs);

    /// <summary>Creates a successful answer that has only numbers.</summary>
    public static ContainerFrame Done(params IReadOnlyList<long> numbers) => Done(numbers, []);

    /// <summary>Creates a refusal with its reason.</summary>
    public static ContainerFrame Refused(string reason) => new(ContainerOp.Refused, reason, [], []);

    /// <summary>Writes the frame as bytes.</summary>
    public ReadOnlyMemory<byte> ToBytes()
    {
        var writer = new CompactWriter(64 + Text.Length + Blobs.Sum(blob => blob.Length + 5));
        writer.Byte(Version).Byte((byte)Op).Text(Text).Number(Numbers.Count);
        foreach (var number in Numbers)
            writer.Number(number);
        writer.Number(Blobs.Count);
        foreach (var blob in Blobs)
            writer.Blob(blob.Span);
        return writer.Written;
    }

    /// <summary>Reads the bytes of <see cref="ToBytes"/>. For other bytes, returns null and the reason.</summary>
    public static ContainerFrame? Read(ReadOnlyMemory<byte> bytes, out string problem)
    {
        var reader = new CompactReader(bytes);
        if (reader.Byte() is not Version and var version)
        {
            problem = $"the format version is {version}, but this node reads version {Version}";
            return null;
        }

        var (op, text) = ((ContainerOp)reader.Byte(), reader.Text());
        var numbers = new long[Count(ref reader, bytes.Length)];
        for (var i = 0; i < numbers.Length; i++)
            numbers[i] = reader.Number();
        var blobs = new ReadOnlyMemory<byte>[Count(ref reader, bytes.Length)];
        for (var i = 0; i < blobs.Length; i++)
            blobs[i] = reader.Blob();
        problem = reader.Complete ? "" : "the bytes are damaged";
        return reader.Complete ? new ContainerFrame(op, text, numbers, blobs) : null;
    }

    private static int Count(ref CompactReader reader, int bytes) =>
        reader.Number() is var count && count <= bytes / LeastBytesPerPart ? (int)count : 0;
}
